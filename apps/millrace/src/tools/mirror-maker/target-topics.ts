/** Creates the missing topics of a mirror like their originals. Automatic creation would give them one partition and no compaction. */
import type { Admin, ConfigDescription } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import { adminTable } from '@millrace/config';
import { clientSettings as networkSettings, NetworkClient } from '@millrace/network-client';
import { NetworkError, type Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { clientOptions, clientSettings } from '../../cli/client-settings.js';
import type { ToolIo } from '../../cli/io.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError } from '../../cli/tool.js';
import { lifetimeMs, retentionOf, retentionOverrides, settingsOf, topicDefaults } from '../backup/retention.js';
import { newAdmin, ownSettings } from '../backup/transfer.js';
import type { MirrorOptions } from './mirror-maker.js';

/** These would replace or refuse the timestamps of old records, or exist only in Confluent's brokers. */
const notCopied = /^(?:message\.timestamp\.(?!after\.)|confluent\.)/;
const RETRY_MS = 1_000;
/** A broker may not know a new topic yet. After this many responses, the topic counts as deleted. */
const MAX_UNKNOWN_RESPONSES = 10;

/** How a topic of the target compares with its original. */
export interface TargetTopic {
  readonly hasSamePartitions: boolean;
  /** The age at which the defaults of the target's brokers delete records that the original keeps. Otherwise Infinity. */
  readonly lossAfterMs: number;
}

export class TargetTopics {
  /** The topics that `create` has seen. */
  readonly known: Map<string, TargetTopic> = new Map();
  readonly #source: Admin;
  readonly #target: Admin;
  readonly #client: NetworkClient;
  readonly #platform: Platform;
  readonly #io: ToolIo;
  readonly #closing = new AbortController();

  constructor({ consumer, producer }: MirrorOptions, platform: Platform, io: ToolIo) {
    this.#platform = platform;
    this.#io = io;
    this.#source = newAdmin({ platform, properties: consumer });
    this.#target = newAdmin({ platform, properties: producer });
    this.#client = new NetworkClient(networkSettings({ ...clientOptions(clientSettings(adminTable, producer)), platform }, 'mirror-maker'));
  }

  /** Waits while a cluster is unavailable, as the producer does. Returns false if `close` came first. @throws ToolError */
  async create(topics: readonly string[]): Promise<boolean> {
    const { signal } = this.#closing;
    for (let unknown = 0; !signal.aborted; await sleep(this.#platform.timers, RETRY_MS, { signal })) {
      try {
        for (const { topic, partitions, error } of await this.#target.describeTopics(topics)) {
          if (error?.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) await this.#createOne(topic);
          else this.known.set(topic, await this.#compare(topic, partitions.length));
        }
        return true;
      } catch (error) {
        if (signal.aborted) break;
        const isUnknown = error instanceof KafkaError && error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        if (!isTemporary(error) || (isUnknown && ++unknown === MAX_UNKNOWN_RESPONSES)) throw error;
        this.#io.err(`The topics of the target could not be checked yet: ${oneLine(error)}`);
      }
    }
    return false;
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#client.close();
    await Promise.all([this.#source.close(), this.#target.close()]);
  }

  /** Without the permission to read the settings, it assumes that the retention fits. */
  async #compare(topic: string, partitionCount: number): Promise<TargetTopic> {
    const settingsIn = async (admin: Admin): Promise<ConfigDescription> =>
      (await admin.describeConfigs([{ type: 'topic', name: topic }]))[0]!;
    const [[described], original, copy] = await Promise.all([
      this.#source.describeTopics([topic]),
      settingsIn(this.#source),
      settingsIn(this.#target),
    ]);
    for (const { error } of [described!, original, copy]) if (error?.retriable === true) throw error;
    const settings = settingsOf(copy.configs);
    const mayLose =
      original.error === null &&
      copy.error === null &&
      !('retention.ms' in ownSettings(copy.configs)) &&
      settings['message.timestamp.type'] !== 'LogAppendTime' &&
      lifetimeMs(settings) < lifetimeMs(settingsOf(original.configs));
    return { hasSamePartitions: described!.partitions.length === partitionCount, lossAfterMs: mayLose ? lifetimeMs(settings) : Infinity };
  }

  async #createOne(topic: string): Promise<void> {
    const checked = <Result extends { readonly error: KafkaError | null }>([result]: readonly Result[], what: string): Result => {
      const { error } = result!;
      if (error === null || error.code === ErrorCode.TOPIC_ALREADY_EXISTS) return result!;
      if (error.retriable) throw error;
      throw new ToolError(`Cannot ${what}: ${error.message} Create ${topic} in the target cluster, and run the command again.`);
    };
    const { partitions } = checked(await this.#source.describeTopics([topic]), `describe ${topic} in the source`);
    const settings = await this.#source.describeConfigs([{ type: 'topic', name: topic }]);
    const entries = checked(settings, `read the settings of ${topic} in the source`).configs;
    const configs = {
      ...retentionOverrides(retentionOf(entries), await topicDefaults(this.#client, topic)),
      ...Object.fromEntries(Object.entries(ownSettings(entries)).filter(([name]) => !notCopied.test(name))),
    };
    checked(
      await resultsOf(this.#target.createTopics([{ topic, partitions: partitions.length, configs }])),
      `create ${topic} in the target`,
    );
    this.known.set(topic, { hasSamePartitions: true, lossAfterMs: Infinity });
  }
}

function isTemporary(error: unknown): boolean {
  return error instanceof NetworkError || (error instanceof KafkaError && error.retriable);
}
