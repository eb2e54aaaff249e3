/** Runs the connectors for every pair of clusters in an `mm2.properties`, in a worker for each pair that keeps its state in the target. */
import { propertiesRecord } from '@millrace/config';
import { ConfigError, type Config, type RunningWorker } from '@millrace/connect';
import { startWorkerWithInternalApi } from '@millrace/connect/internal';
import type { Platform } from '@millrace/platform';
import { mirrorCheckpoint } from './checkpoint.js';
import { flowMetrics } from './flow-metrics.js';
import { mirrorHeartbeat } from './heartbeat.js';
import { mirrorSource } from './source.js';

export interface MirrorMakerOptions {
  /** The text of `mm2.properties`. */
  readonly text: string;
  /** Runs only the connectors that write to these clusters. Default: all. */
  readonly targets?: readonly string[];
  readonly environment?: Readonly<Record<string, string | undefined>>;
  readonly platform?: Platform;
}

export interface RunningMirrorMaker extends AsyncDisposable {
  stop(): Promise<void>;
}

const connectors = [mirrorSource, mirrorCheckpoint, mirrorHeartbeat];
const clientSetting = /^(?:bootstrap\.servers$|security\.protocol$|ssl\.|sasl\.)/;
const kindOfClient = /^(?:producer|consumer|admin)\./;
/** Settings of workers that may be given for all of them. */
const workerSetting =
  /^(?:offset\.storage|config\.storage|status\.storage|(?:key|value|header)\.converter|task\.shutdown|config\.providers|offset\.flush|exactly\.once\.source|inter\.worker\.|worker\.|internal\.topics\.|connector\.client\.|org\.apache\.kafka\.sasl\.)/;
const BYTES = 'org.apache.kafka.connect.converters.ByteArrayConverter';

/** @throws ConfigError */
export async function startMirrorMaker(options: MirrorMakerOptions): Promise<RunningMirrorMaker> {
  const config = propertiesRecord(options.text);
  const clusters = listOf(config['clusters']);
  if (clusters.length < 2) throw new ConfigError(`clusters=${config['clusters'] ?? ''}: expected the names of two or more clusters`);
  const unknown = (options.targets ?? []).filter((target) => !clusters.includes(target));
  if (unknown.length > 0) throw new ConfigError(`--clusters ${unknown.join(' ')}: expected some of ${clusters.join(', ')}`);
  const targets = options.targets ?? clusters;
  const { platform } = options;
  const workers: RunningWorker[] = [];
  let hasPlainFlow = false;
  const stop = async (): Promise<void> => void (await Promise.all(workers.map((worker) => worker.stop())));
  try {
    for (const source of clusters)
      for (const target of targets) {
        const start = source === target ? [] : connectorsOf(config, source, target);
        if (start.length === 0) continue;
        // Dashboards expect Kafka's names, so the first flow that copies topics keeps them.
        const isPlain: boolean = !hasPlainFlow && start.some((connector) => connector['enabled'] === 'true');
        hasPlainFlow ||= isPlain;
        workers.push(
          await startWorkerWithInternalApi(
            {
              properties: workerProperties(config, source, target),
              connectors,
              start,
              ...(options.environment !== undefined && { environment: options.environment }),
              ...(platform !== undefined && { platform }),
            },
            (metrics) => (isPlain ? metrics : flowMetrics(metrics, `${source}->${target}`)),
          ),
        );
      }
  } catch (error) {
    await stop();
    throw error;
  }
  return { stop, [Symbol.asyncDispose]: stop };
}

/** Heartbeats are written also where no topic is copied: the opposite direction carries them. */
function connectorsOf(config: Config, source: string, target: string): Config[] {
  const pair = withPrefix(config, `${source}->${target}.`);
  const isOn = (name: string, fallback: string): boolean => (pair[name] ?? config[name] ?? fallback).trim().toLowerCase() === 'true';
  const isEnabled = (pair['enabled'] ?? 'false').trim().toLowerCase() === 'true';
  if (!isEnabled && !isOn('emit.heartbeats.enabled', 'true')) return [];
  const common: Config = {
    'source.cluster.alias': source,
    'target.cluster.alias': target,
    ...Object.fromEntries(Object.entries(config).filter(([name]) => isForConnectors(name, listOf(config['clusters'])))),
    ...sideProperties(config, source, 'source'),
    ...sideProperties(config, target, 'target'),
    ...pair,
  };
  // Checkpoints and heartbeats may come twice, so the requirement is only for the records.
  const { 'exactly.once.support': _support, ...repeatable } = common;
  // A connector that is turned off is stored too, or it would go on with the config of an earlier start.
  return connectors.map((connector) => ({
    ...(connector === mirrorSource && isEnabled ? common : repeatable),
    enabled: String(isEnabled && (connector !== mirrorCheckpoint || isOn('emit.offset-syncs.enabled', 'true'))),
    name: connector.name.split('.').at(-1)!,
    'connector.class': connector.name,
  }));
}

/** The login of a third cluster must not be stored in the target of this pair. */
function isForConnectors(name: string, clusters: readonly string[]): boolean {
  if (connectors.some(({ options }) => Object.hasOwn(options, name))) return true;
  const isOfCluster = clientSetting.test(name) || clusters.some((cluster) => name.startsWith(`${cluster}.`));
  return !isOfCluster && !workerSetting.test(name) && !/->|^clusters$|^metrics\./.test(name);
}

/** `A.producer.acks` becomes `source.producer.acks`, and `A.bootstrap.servers` becomes `source.cluster.bootstrap.servers`. */
function sideProperties(config: Config, cluster: string, side: 'source' | 'target'): Config {
  return Object.fromEntries(
    Object.entries(clusterProperties(config, cluster)).map(([name, value]) => [
      `${side}.${kindOfClient.test(name) ? '' : 'cluster.'}${name}`,
      value,
    ]),
  );
}

/** The settings of a cluster, and those of clients that are given for all clusters. */
function clusterProperties(config: Config, cluster: string): Config {
  return {
    ...Object.fromEntries(Object.entries(config).filter(([name]) => clientSetting.test(name))),
    ...withPrefix(config, `${cluster}.`),
  };
}

function workerProperties(config: Config, source: string, target: string): Config {
  return {
    'group.id': `${source}-mm2`,
    'config.storage.topic': `mm2-configs.${source}.internal`,
    'offset.storage.topic': `mm2-offsets.${source}.internal`,
    'status.storage.topic': `mm2-status.${source}.internal`,
    'key.converter': BYTES,
    'value.converter': BYTES,
    'header.converter': BYTES,
    ...Object.fromEntries(Object.entries(config).filter(([name]) => workerSetting.test(name))),
    ...clusterProperties(config, target),
    // Each pair of clusters has its own worker, so they cannot share a fixed port.
    listeners: 'http://127.0.0.1:0',
  };
}

function withPrefix(config: Config, prefix: string): Config {
  return Object.fromEntries(
    Object.entries(config).flatMap(([name, value]) => (name.startsWith(prefix) ? [[name.slice(prefix.length), value]] : [])),
  );
}

function listOf(text: string | undefined): string[] {
  return (text ?? '').split(',').flatMap((name) => (name.trim() === '' ? [] : [name.trim()]));
}
