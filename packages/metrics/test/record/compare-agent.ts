/**
 * Compares our text with that of the real Java agent, for configuration files of your choice:
 *
 *     node --conditions=@millrace/source --import tsx packages/metrics/test/record/compare-agent.ts config.yml …
 *
 * Without files it writes the data of the tests: the MBeans of a new Apache broker, and what the agent makes of them for each
 * configuration in test/data. Needs Java, Maven, and Kafka's jars in tests/.cache/kafka.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { doubleText } from '@millrace/text/java-numbers';
import { data, exportedLines, kafkaLines, readCompressed } from './apache-beans.js';

const VERSION = '1.0.1';
const cache = fileURLToPath(new URL('../../../../tests/.cache/', import.meta.url));
const agent = join(cache, `jmx_prometheus_javaagent-${VERSION}.jar`);
const program = fileURLToPath(new URL('ApacheMetrics.java', import.meta.url));
const classPath = ['-cp', join(cache, 'kafka/*')];
const home = mkdtempSync(join(tmpdir(), 'compare-agent-'));

try {
  await main(process.argv.slice(2));
} finally {
  rmSync(home, { recursive: true, force: true });
}

async function main(files: readonly string[]): Promise<void> {
  if (!existsSync(agent))
    execFileSync('mvn', [
      '-q',
      '-B',
      'dependency:copy',
      `-Dartifact=io.prometheus.jmx:jmx_prometheus_javaagent:${VERSION}`,
      `-DoutputDirectory=${cache}`,
    ]);
  if (files.length === 0) await recordBeans();
  const beans = join(home, 'mbeans.txt');
  writeFileSync(beans, readCompressed('mbeans.txt.gz'));
  const directory = fileURLToPath(data);
  const configs = files.length > 0 ? files : readdirSync(directory).flatMap((name) => (name.endsWith('.yml') ? join(directory, name) : []));
  for (const config of configs) {
    const { text, names } = await runAgent(config, beans);
    if (files.length === 0) {
      writeFileSync(config.replace(/yml$/, 'txt.gz'), gzipSync(text, { level: 9 }));
      writeFileSync(new URL('mbeans.txt.gz', data), gzipSync(sorted(readFileSync(beans, 'utf8'), names), { level: 9 }));
    }
    report(basename(config), kafkaLines(text, doubleText), await exportedLines(readFileSync(config, 'utf8')));
  }
}

function report(name: string, expected: readonly string[], actual: readonly string[]): void {
  // Where several MBeans give one metric, the description can be that of any of them.
  const isValue = (line: string): boolean => !line.startsWith('# HELP');
  const missing = without(expected, actual).filter(isValue);
  const added = without(actual, expected).filter(isValue);
  console.log(`${name}: ${expected.length} lines of the agent, ${missing.length} of them missing, ${added.length} others`);
  for (const line of missing.slice(0, 10)) console.log(`- ${line}`);
  for (const line of added.slice(0, 10)) console.log(`+ ${line}`);
}

function without(lines: readonly string[], others: readonly string[]): string[] {
  const known = new Set(others);
  return lines.filter((line) => !known.has(line));
}

async function recordBeans(): Promise<void> {
  const [port, controllerPort] = [await freePort(), await freePort()];
  const properties = join(home, 'server.properties');
  writeFileSync(
    properties,
    [
      'process.roles=broker,controller',
      'node.id=1',
      `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
      'controller.listener.names=CONTROLLER',
      `controller.quorum.voters=1@127.0.0.1:${controllerPort}`,
      `log.dirs=${join(home, 'data')}`,
      'offsets.topic.replication.factor=1',
      'offsets.topic.num.partitions=2',
      'transaction.state.log.replication.factor=1',
      'transaction.state.log.min.isr=1',
      'transaction.state.log.num.partitions=2',
      'share.coordinator.state.topic.replication.factor=1',
      'share.coordinator.state.topic.min.isr=1',
      'share.coordinator.state.topic.num.partitions=2',
      'group.initial.rebalance.delay.ms=0',
    ].join('\n'),
  );
  execFileSync('java', [...classPath, 'kafka.tools.StorageTool', 'format', '-t', 'MkU3OEVBNTcwNTJENDM2Qg', '-c', properties]);
  const beans = join(home, 'mbeans.txt');
  execFileSync('java', [...classPath, program, 'record', properties, `127.0.0.1:${port}`, beans], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  writeFileSync(new URL('mbeans.txt.gz', data), gzipSync(readFileSync(beans), { level: 9 }));
}

/** Puts the MBeans into the order in which the agent visits them. */
function sorted(beans: string, names: readonly string[]): string {
  const byName = new Map(beans.split(/(?<=\n)(?=kafka)/).map((bean) => [bean.split('\n')[0], bean]));
  return names.map((name) => byName.get(name)).join('');
}

/** What the agent serves for the recorded MBeans, and their names in its order. */
async function runAgent(config: string, beans: string): Promise<{ text: string; names: string[] }> {
  const port = await freePort();
  const java = spawn('java', [`-javaagent:${agent}=127.0.0.1:${port}:${config}`, ...classPath, program, 'replay', beans], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    const names = await namesFrom(java);
    const response = await fetch(`http://127.0.0.1:${port}/metrics`);
    const text = await response.text();
    if (!response.ok) throw new Error(`${config}: the agent responded with ${response.status}: ${text}`);
    return { text, names };
  } finally {
    java.kill('SIGKILL');
  }
}

async function namesFrom(java: ChildProcess): Promise<string[]> {
  const names: string[] = [];
  for await (const line of createInterface(java.stdout!)) {
    if (line === 'ready') return names;
    names.push(line);
  }
  throw new Error('java ended');
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as { port: number };
  server.close();
  return port;
}
