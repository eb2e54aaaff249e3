/** `--bootstrap-server`: runs workloads on any Kafka cluster. */
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { adminTable, backslashWarnings, propertiesRecord } from '@millrace/config';
import { configProviders } from '@millrace/config/config-providers';
import { decodeText, type TextKind } from '@millrace/text/decode-text';
import { connectionOptions, type Properties } from '../applications/connection.js';
import { PREFIX } from '../applications/own-topic.js';
import { ArgumentError, type BenchOptions } from '../arguments.js';
import { counted, formatNumber } from '../table.js';
import { warmupMsOf } from './measure-workload.js';
import { userDirectory } from './report-files.js';
import { reportedRun } from './reported-run.js';
import { workloadText } from './run-report.js';
import { fittedTo, namedWorkloads, spreadOver } from './workloads.js';

const CONNECT_LIMIT_MS = 15_000;
/** At a fixed rate, the user knows beforehand how much a round writes. At peak throughput, only this limits it. */
const PEAK_GIGABYTES = 50;

/** Returns the exit code. */
export async function runOnUsersCluster(options: BenchOptions, bootstrapServers: string): Promise<number> {
  // The file of --command-config can name keystores by relative paths.
  process.chdir(userDirectory);
  const properties = options.commandConfig === null ? {} : readCommandConfig(options.commandConfig, bootstrapServers);
  const brokers = await countBrokers(bootstrapServers, properties);
  const replicas = options.replicationFactor ?? Math.min(3, brokers);
  const maxGigabytes = options.maxGigabytes ?? (options.rate === 0 ? PEAK_GIGABYTES : null);
  const maxBytes = maxGigabytes === null ? Number.MAX_SAFE_INTEGER : maxGigabytes * 1e9;
  const cluster = { bootstrapServers, properties, replicas, pids: [], maxBytes };
  const description = `${bootstrapServers}, ${counted(brokers, 'broker')}, ${counted(replicas, 'replica')}, ${properties['security.protocol'] ?? 'PLAINTEXT'}`;
  const durationMs = options.durationMs ?? (options.quick ? 10_000 : 60_000);
  const names = options.workloads ?? ['omb-16'];
  // The compiled clients must be inside the repository to find a library that a login loads, such as the signer of Amazon MSK.
  const directory = join(import.meta.dirname, '../../reports');
  return reportedRun(
    { ...options, directory },
    {
      workloads: names.length,
      rounds: options.rounds ?? 1,
      durationMs,
      afterMs: 0,
      describe: () => Promise.resolve({ cluster: description, hardware: null }),
      async run({ measure }) {
        for (const name of names) {
          const workload = fittedTo(options, namedWorkloads[name]);
          const processes = options.clientProcesses ?? Math.min(availableParallelism(), workload.producers + workload.consumers);
          const bytes = (workload.rate * workload.recordBytes * replicas * (warmupMsOf(durationMs) + durationMs)) / 1000;
          const amount = bytes === 0 || bytes > maxBytes ? `up to about ${maxGigabytes} GB` : `${formatNumber(bytes / 1e6)} MB`;
          const counting = workload.codec === 'none' ? 'replicas included' : 'replicas included and before compression';
          console.error(`${name}: ${workloadText(spreadOver(workload, processes), processes)}`);
          console.error(`A round writes ${amount}, ${counting}, to a new topic ${PREFIX}…, and then deletes it.`);
          await measure(cluster, workload, processes);
        }
      },
    },
  );
}

function readCommandConfig(path: string, bootstrapServers: string): Properties {
  const readText = (file: string, kind?: TextKind): string => decodeText(readFileSync(file), file, kind);
  try {
    const text = readText(path, 'properties');
    for (const warning of backslashWarnings(text, path)) console.error(`Warning: ${warning}`);
    const written = propertiesRecord(text);
    const replace = configProviders(written, { environment: process.env, readText }, 'throw');
    const properties = Object.fromEntries(Object.entries(written).map(([name, value]) => [name, replace(value)]));
    // This checks the values, while an error can still name the file.
    connectionOptions(bootstrapServers, properties);
    const unused = Object.keys(properties).filter((name) => !adminTable.has(name) && !name.startsWith('config.providers'));
    if (unused.length > 0) console.error(`Warning: only the connection settings of ${path} apply, and not ${unused.join(', ')}.`);
    return properties;
  } catch (error) {
    throw new ArgumentError(`--command-config ${path}: ${(error as Error).message}`);
  }
}

async function countBrokers(bootstrapServers: string, properties: Properties): Promise<number> {
  let admin: Admin | undefined;
  try {
    admin = new Admin({ ...connectionOptions(bootstrapServers, properties), bootstrapTimeoutMs: CONNECT_LIMIT_MS, logLevel: 'silent' });
    return (await admin.describeCluster()).brokers.length;
  } catch (error) {
    const advice = 'Check the address, and the settings for TLS and authentication in the file of --command-config.';
    throw new ArgumentError(`--bootstrap-server ${bootstrapServers}: ${(error as Error).message}\n${advice}`);
  } finally {
    await admin?.close();
  }
}
