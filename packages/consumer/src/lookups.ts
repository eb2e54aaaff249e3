/** The calls of a consumer that only read from the cluster, and change neither positions nor the group. */
import {
  checkPartitions,
  fetchCommitted,
  listOffsets,
  type CommittedOffset,
  type NetworkClient,
  type OffsetResponse,
  type SignalOptions,
  type TopicPartition,
} from '@millrace/network-client';
import { abortable, signalOf } from '@millrace/network-client';
import type { ConsumerSettings } from './consumer-options.js';
import { ensureTopic } from './subscription.js';
import { partitionsOf } from './topic-refresher.js';

export class Lookups {
  readonly #client: NetworkClient;
  readonly #settings: ConsumerSettings;
  readonly #ensureOpen: (caller: string) => void;

  constructor(client: NetworkClient, settings: ConsumerSettings, ensureOpen: (caller: string) => void) {
    this.#client = client;
    this.#settings = settings;
    this.#ensureOpen = ensureOpen;
  }

  async committed(partitions: readonly TopicPartition[], options?: SignalOptions): Promise<CommittedOffset[]> {
    this.#ensureOpen('committed');
    checkPartitions('committed', partitions);
    const { groupId } = this.#settings;
    if (groupId === null) throw new TypeError('committed: the option groupId is required');
    return this.#call('committed', options, (client) => fetchCommitted(client, groupId, partitions, this.#settings.defaultApiTimeoutMs));
  }

  async offsets<T extends TopicPartition>(
    caller: string,
    partitions: readonly T[],
    options: SignalOptions | undefined,
    timestampOf: (partition: T) => number,
  ): Promise<OffsetResponse[]> {
    this.#ensureOpen(caller);
    checkPartitions(caller, partitions);
    const questions = partitions.map((each) => ({ topic: each.topic, partition: each.partition, timestamp: timestampOf(each) }));
    const { defaultApiTimeoutMs: timeoutMs, readCommitted } = this.#settings;
    return this.#call(caller, options, (client) => listOffsets(client, questions, { timeoutMs, readCommitted }));
  }

  async partitionsFor(topic: string, options?: SignalOptions): Promise<TopicPartition[]> {
    this.#ensureOpen('partitionsFor');
    ensureTopic('partitionsFor', topic);
    return this.#call('partitionsFor', options, (client) => partitionsOf(client, topic, this.#settings.defaultApiTimeoutMs));
  }

  #call<T>(caller: string, options: SignalOptions | undefined, work: (client: NetworkClient) => Promise<T>): Promise<T> {
    const signal = signalOf(caller, options);
    return abortable(signal, work(this.#client.withSignal(signal)));
  }
}
