/** Gives a herder the logs, the group and the calls to its leader that the settings of the worker ask for. */
import { Admin } from '@millrace/admin';
import { adminOptionTable } from '@millrace/admin/internal';
import type { ClientOptions } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { addressText } from '@millrace/text/address';
import { ConnectGroup } from '../group/connect-group.js';
import { protocolVersions, type ProtocolName } from '../group/connect-protocol.js';
import { Herder } from './herder.js';
import { alone, type Membership } from './membership.js';
import type { CallWorker } from '../http/call-worker.js';
import { urlOf } from '../http/listeners.js';
import { unreachableFrom } from '../http/loopback.js';
import { SessionKeys } from '../http/session-key.js';
import { LogLevels } from '../log-levels.js';
import { configWithPrefix, type Config } from '../options/option.js';
import { Plugins } from '../plugins.js';
import type { WorkerSettings, WorkerConfig } from '../settings/worker-settings.js';
import type { StopDeadline } from '../stop-deadline.js';
import { MemoryLog, type ConnectLog } from '../store/connect-log.js';
import { KafkaLog } from '../store/kafka-log.js';
import { LeaderWriter } from '../store/leader-writer.js';
import { SourceOffsets } from '../store/source-offsets.js';
import { clientOptionsOf } from '../worker/client-options.js';
import { connectionSettings } from '../settings/other-settings.js';

/** A leader that may not write, for example because of an ACL, must not keep the group in rebalances. */
const REJOIN_AFTER_MS = 500;

/** Where the other workers reach this one. The port is known once the server listens. */
export interface Address {
  readonly scheme: string;
  readonly host: string;
  port: number;
  /** The operator has not chosen the host, and other machines cannot reach it. */
  readonly isLoopbackOnly: boolean;
}

interface Parts {
  readonly platform: Platform;
  readonly plugins: Plugins;
  readonly client: Client;
  readonly offsets: SourceOffsets;
  readonly stopDeadline: StopDeadline;
  readonly address: Address;
  readonly levels: LogLevels;
  readonly callWorker: CallWorker;
  readonly sessionKeys: SessionKeys | null;
}

type Client = ClientOptions & { readonly platform: Platform };

export function herderOf(worker: WorkerSettings, parts: Parts): Herder {
  const { platform, plugins, client, offsets, stopDeadline, address, levels } = parts;
  const { settings, isDistributed, providers } = worker;
  const leaderWriter =
    !isDistributed || !fencesLeaders(settings)
      ? null
      : new LeaderWriter({
          client: ownClient(client, worker.config, '-leader'),
          groupId: settings.string('group.id'),
          topic: settings.string('config.storage.topic'),
          onFenced: () => void platform.timers.schedule(REJOIN_AFTER_MS, () => herder.membership.onConfigChange(), { keepAlive: false }),
        });
  const herder: Herder = new Herder({
    leaderWriter,
    platform,
    plugins,
    providers,
    configs: isDistributed ? kafkaLog('config', worker, client, stopDeadline) : new MemoryLog(),
    statuses: isDistributed ? kafkaLog('status', worker, client, stopDeadline) : new MemoryLog(),
    membership: isDistributed ? groupOf(worker, parts, leaderWriter, () => herder) : alone,
    workerId: () => addressText(address),
    tracksTopics: settings.boolean('topic.tracking.enable'),
    services: {
      levels,
      platform,
      plugins,
      client,
      config: worker.config,
      offsets,
      stopDeadline,
      flushIntervalMs: settings.longOrNull('offset.flush.interval.ms'),
      stopTimeoutMs: settings.long('task.shutdown.graceful.timeout.ms'),
    },
    publishTasks: (leaderUrl, connector, configs) =>
      callLeader(leaderUrl, 'POST', `/connectors/${encodeURIComponent(connector)}/tasks`, JSON.stringify(configs), herder, parts),
    exactlyOnce: !isDistributed
      ? null
      : {
          isEnabled: settings.string('exactly.once.source.support').toLowerCase() === 'enabled',
          groupId: settings.string('group.id'),
          offsetsTopic: settings.string('offset.storage.topic'),
          async fenceProducers(transactionalIds) {
            await using admin = new Admin(client);
            await Promise.all(transactionalIds.map((id) => admin.fenceProducer(id)));
          },
          requestFencing: (leaderUrl, connector) =>
            callLeader(leaderUrl, 'PUT', `/connectors/${encodeURIComponent(connector)}/fence`, '', herder, parts),
        },
  });
  return herder;
}

/** Adds the settings for the worker's own connections, which connectors do not inherit. */
function ownClient(client: Client, config: Config, suffix: string): Client {
  const given = Object.fromEntries(Object.entries(config).filter(([name]) => connectionSettings.includes(name)));
  const { clientId = '', ...options } = clientOptionsOf<ClientOptions>(adminOptionTable, given);
  return { ...options, ...client, ...(clientId !== '' && { clientId: clientId + suffix }) };
}

function fencesLeaders(settings: WorkerConfig): boolean {
  return settings.string('exactly.once.source.support').toLowerCase() !== 'disabled';
}

export function kafkaLog(
  name: 'config' | 'offset' | 'status',
  { settings, config }: WorkerSettings,
  client: Client,
  stopDeadline: StopDeadline,
): ConnectLog {
  const prefix = `${name}.storage.`;
  const { topic: _topic, partitions: _partitions, 'replication.factor': _factor, ...topicConfigs } = configWithPrefix(config, prefix);
  return new KafkaLog({
    client: ownClient(client, config, `-${name}`),
    stopDeadline,
    mayCreate: settings.boolean('internal.topics.automatic.creation.enable'),
    setting: `${prefix}topic`,
    topic: settings.string(`${prefix}topic`),
    partitions: name === 'config' ? 1 : settings.int(`${prefix}partitions`),
    replicationFactor: settings.isGiven(`${prefix}replication.factor`) ? settings.int(`${prefix}replication.factor`) : null,
    topicConfigs,
    hasOnePartition: name === 'config',
    hasTransactions: name === 'offset' || (name === 'config' && fencesLeaders(settings)),
    startsAtOpenTransaction: name === 'offset',
  });
}

function groupOf(
  { settings, config }: WorkerSettings,
  { client, address, sessionKeys }: Parts,
  writer: LeaderWriter | null,
  herder: () => Herder,
): Membership {
  const protocols = (Object.keys(protocolVersions) as ProtocolName[]).filter(
    (name) => name === 'compatible' || settings.string('connect.protocol') === name,
  );
  return new ConnectGroup({
    client: ownClient(client, config, ''),
    groupId: settings.string('group.id'),
    url: () => `${urlOf(address)}/`,
    problemWith: (otherUrls) => (address.isLoopbackOnly ? unreachableFrom(`${urlOf(address)}/`, otherUrls) : null),
    protocols,
    sessionTimeoutMs: settings.int('session.timeout.ms'),
    heartbeatIntervalMs: settings.int('heartbeat.interval.ms'),
    rebalanceTimeoutMs: settings.int('rebalance.timeout.ms'),
    maxDelayMs: settings.int('scheduled.rebalance.max.delay.ms'),
    stopTimeoutMs: settings.long('task.shutdown.graceful.timeout.ms'),
    runnerOf: (task) => {
      const status = herder().statuses.of(task);
      return status?.state === 'RUNNING' ? status.workerId : null;
    },
    state: () => herder().configs,
    readConfigs: () => herder().readConfigs(),
    onLead: (isNew) => {
      writer?.claim(isNew);
      void sessionKeys?.rotate(herder());
    },
  });
}

/** Sends a request to the leader of the workers, signed with the key that all of them know. */
async function callLeader(
  leaderUrl: string,
  method: string,
  path: string,
  body: string,
  herder: Herder,
  { callWorker, sessionKeys }: Parts,
): Promise<void> {
  const key = herder.configs.sessionKey;
  if (leaderUrl === '' || key === null || sessionKeys === null) throw new Error('the leader of the workers is not known yet');
  const { status, text } = await callWorker({ method, url: new URL(path, leaderUrl), headers: sessionKeys.sign(body, key), body });
  if (status >= 300) throw new Error(`the leader ${leaderUrl} refused ${method} ${path}: ${text}`);
}
