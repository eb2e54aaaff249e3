/**
 * The offsets of one source. With `offsets.storage.topic` they are in a topic of its own, in the cluster that it writes to. The store of the
 * worker then gets a copy and fills in what that topic lacks, so that the setting can be added and removed (KIP-618).
 */
import { logFailure } from '@millrace/platform/log-failure';
import type { SourcePosition } from '../connector.js';
import type { LogRecord } from '../herder/config-state.js';
import type { Config } from '../options/option.js';
import { connectorClientOptions } from '../worker/client-options.js';
import type { SharedServices } from '../worker/task.js';
import { KafkaLog } from './kafka-log.js';
import { SourceOffsets, type SourceOffset } from './source-offsets.js';

type Services = Pick<SharedServices, 'platform' | 'client' | 'config' | 'offsets' | 'stopDeadline'>;

export class ConnectorOffsets {
  /** Null if the source has only the store of the worker. */
  readonly topic: string | null;
  readonly #connector: string;
  /** Kept members stand under a name of their own, so that no worker lists or resets them as offsets. */
  readonly #keptName: string;
  readonly #services: Services;
  readonly #own: SourceOffsets | null = null;

  constructor(connector: string, config: Config, services: Services) {
    this.topic = config['offsets.storage.topic']?.trim() ?? null;
    this.#connector = connector;
    this.#keptName = `millrace.kept/${connector}`;
    this.#services = services;
    const client = connectorClientOptions('producer', {}, config, services);
    const isOfWorker =
      this.topic === services.config['offset.storage.topic'] &&
      String(client.bootstrapServers) === String(services.client.bootstrapServers);
    if (this.topic === null || isOfWorker) return;
    const factor = services.config['offset.storage.replication.factor'];
    const log = new KafkaLog({
      client,
      stopDeadline: services.stopDeadline,
      setting: 'offsets.storage.topic',
      topic: this.topic,
      partitions: Number(services.config['offset.storage.partitions'] ?? -1),
      replicationFactor: factor === undefined ? null : Number(factor),
      mayCreate: services.config['internal.topics.automatic.creation.enable']?.trim().toLowerCase() !== 'false',
      topicConfigs: {},
      hasOnePartition: false,
      hasTransactions: true,
    });
    this.#own = new SourceOffsets(log);
  }

  /** Reads everything that earlier tasks have stored. @throws ConfigError if the topic is not compacted */
  async load(): Promise<void> {
    await this.#own?.start();
    await this.#services.offsets.readToEnd();
  }

  of(partition: SourcePosition): SourcePosition | null {
    return this.#own?.of(this.#connector, partition) ?? this.#services.offsets.of(this.#connector, partition);
  }

  all(): SourceOffset[] {
    const shared = this.#services.offsets.allOf(this.#connector);
    const own = this.#own;
    return [...(own?.allOf(this.#connector) ?? []), ...shared.filter(({ partition }) => !own?.of(this.#connector, partition))];
  }

  keptOf(partition: SourcePosition): SourcePosition | null {
    return this.#services.offsets.of(this.#keptName, partition);
  }

  /** Stores the offsets of a user. An offset without any of the kept members leaves those of an earlier one in place. */
  async replace(offsets: readonly SourceOffset[], keptMembers: readonly string[] = []): Promise<void> {
    const kept = offsets.flatMap(({ partition }) => {
      const members = Object.entries(this.of(partition) ?? {}).filter(([name]) => keptMembers.includes(name));
      return members.length === 0 ? [] : { partition, offset: Object.fromEntries(members) };
    });
    if (kept.length > 0) await this.#services.offsets.store(this.#keptName, kept);
    await this.store(offsets);
  }

  /** Resolves when the offsets are stored. `write` replaces the append, for a transaction. */
  async store(offsets: readonly SourceOffset[], write?: (records: readonly LogRecord[]) => Promise<void>): Promise<void> {
    const { offsets: shared, platform } = this.#services;
    const connector = this.#connector;
    const first = this.#own ?? shared;
    // The copy of a removed offset goes first, or it would fill in after a crash.
    if (first !== shared)
      await shared.store(
        connector,
        offsets.filter(({ offset }) => offset === null),
      );
    await (write?.(first.recordsOf(connector, offsets)) ?? first.store(connector, offsets));
    if (first === shared) return;
    await shared.store(connector, offsets).catch((error: Error) => {
      logFailure(platform.logger, 'warn', 'cannot copy the offsets of a source to the store of the worker', error, { connector });
    });
  }

  async close(): Promise<void> {
    await this.#own?.stop();
  }
}
