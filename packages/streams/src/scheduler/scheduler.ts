/** Runs the delivery of scheduled records, and looks after the topics that it needs. */
import { Admin } from '@millrace/admin';
import { checkOptions, type OptionTable } from '@millrace/config/options';
import { pendingTopicOf } from '@millrace/config/schedule-topics';
import { checkHealth, clientOptionTable, clientSettings, mbeanValue, NetworkClient } from '@millrace/network-client';
import type { ClientOptions, Health, HealthOptions } from '@millrace/network-client';
import { logFailure } from '@millrace/platform/log-failure';
import { sleep } from '@millrace/platform/waiting';
import { Producer } from '@millrace/producer';
import { ensureScheduleTopic, scheduleTopicOf } from '@millrace/producer/internal';
import { KafkaStreams } from '../runtime/kafka-streams.js';
import { withProblems } from '../runtime/streams-health.js';
import { StreamsError } from '../streams-error.js';
import { Delivery } from './delivery.js';
import { watchMemory } from './memory-watch.js';
import { WAITING } from './pending-records.js';
import { TargetTopic } from './target-topic.js';

export interface SchedulerOptions extends ClientOptions {
  /** The topic whose scheduled records it delivers. Required. */
  topic: string;
  /** Keeps the pending records on disk. Each instance needs its own directory. Default: in memory. */
  stateDir?: string;
}

export const schedulerOptionTable: OptionTable<SchedulerOptions> = {
  ...clientOptionTable,
  topic: { type: 'string' },
  stateDir: { type: 'string' },
};

const RESTART_DELAY_MS = 1_000;
const MAINTENANCE_INTERVAL_MS = 30_000;
const TOPIC_TIMEOUT_MS = 60_000;
/** Larger responses add much to the peak memory of a restoration, and little to its speed. */
const FETCH_BYTES = 1024 * 1024;
/** Records that wait longer for their batch reach the heap's old generation, which then grows to several times its live size. */
const LINGER_MS = 2;
/** A record that is later than this makes the scheduler unhealthy. */
const OVERDUE_MS = 10_000;

/** Writes the records of `producer.schedule` to their topic when they are due. Of several instances, one works and the others stand by. */
export class Scheduler {
  readonly #options: SchedulerOptions;
  readonly #client: ClientOptions;
  /** Also the name of the group, and the prefix of the transactional IDs. */
  readonly #scheduleTopic: string;
  readonly #network: NetworkClient;
  readonly #admin: Admin;
  readonly #producer: Producer;
  readonly #delivery: Delivery;
  readonly #stopping = new AbortController();
  #app: KafkaStreams;
  #running: Promise<unknown> | null = null;
  #closing: Promise<void> | null = null;
  #onFailure: (error: Error) => void = () => {};

  /** Connects on `start`. @throws TypeError or RangeError naming the option that is wrong */
  constructor(options: SchedulerOptions) {
    checkOptions('new Scheduler()', options, schedulerOptionTable);
    const { topic, stateDir: _stateDir, ...client } = options;
    this.#options = options;
    this.#scheduleTopic = scheduleTopicOf(topic);
    this.#client = { ...client, clientId: client.clientId ?? this.#scheduleTopic };
    this.#network = new NetworkClient(clientSettings(this.#client, this.#scheduleTopic));
    const { platform } = this.#network;
    // What these clients write is never committed, or is sent again, so it must not fail the exit code of the process.
    const own = { ...this.#client, platform: { ...platform, exit: null } };
    this.#admin = new Admin(own);
    this.#producer = new Producer({ ...own, lingerMs: 0 });
    const target = new TargetTopic(topic, this.#network, this.#admin, own, `${this.#scheduleTopic}-${platform.random.uuid()}-trial`);
    this.#delivery = new Delivery(target, this.#producer, platform);
    this.#app = this.#createApp();
  }

  /** Creates the scheduler's topics, and resolves when it runs. From then on it survives every error, and reports it in `health`. */
  async start(): Promise<void> {
    if (this.#running !== null || this.#closing !== null) throw new StreamsError('start: create another Scheduler to start again');
    this.#network.platform.metrics.attributes(this.#metricsName, {
      'pending-records': () => this.#delivery.pending?.summary.pending ?? 0,
      'refused-records': () => this.#delivery.pending?.summary.refused ?? 0,
      'overdue-seconds': () => this.#overdueMs / 1_000,
    });
    if (this.#options.stateDir === undefined) void watchMemory(this.#network.platform, this.#options.topic, this.#stopping.signal);
    try {
      await new Promise<void>((resolve, reject) => {
        this.#running = this.#run(resolve).then(resolve, reject);
      });
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  /** Whether its Streams application is healthy, and no record is refused or more than ten seconds late. Resolves also if not. */
  async health(options: HealthOptions = {}): Promise<Health> {
    const app = this.#app;
    const isAlive = (): boolean => app.state === 'RUNNING' || app.state === 'REBALANCING';
    const health = isAlive() ? await app.health(options) : null;
    const { obstacle } = this.#delivery;
    const reason = obstacle === null ? '' : `. Last error: ${obstacle}`;
    // An application that has ended is replaced, so its problems must not say that the scheduler has ended.
    if (health === null || !isAlive())
      return checkHealth(this.#network, options, () => [{ code: 'NOT_IN_GROUP', text: `the scheduler is not running yet${reason}` }]);
    const delay = this.#delayText;
    return withProblems(
      health,
      delay === null ? [] : [{ code: 'RECORDS_OVERDUE', text: `topic '${this.#options.topic}' ${delay}${reason}` }],
    );
  }

  /** Commits, and hands the schedule to another instance. Pending records stay in the cluster. */
  close(): Promise<void> {
    return (this.#closing ??= this.#close());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #close(): Promise<void> {
    this.#stopping.abort();
    await this.#app.close();
    this.#network.platform.metrics.remove(this.#metricsName);
    this.#network.close();
    await Promise.all([this.#admin.close(), this.#producer.close({ timeoutMs: 0 }), this.#running]);
  }

  get #metricsName(): string {
    return `kafka.streams:type=scheduler-metrics,client-id=${mbeanValue(this.#client.clientId!)},topic=${this.#options.topic}`;
  }

  get #overdueMs(): number {
    return Math.max(0, this.#network.platform.clock.now() - (this.#delivery.pending?.firstMs(WAITING) ?? Infinity));
  }

  get #delayText(): string | null {
    if (this.#overdueMs > OVERDUE_MS) return `has a scheduled record that is ${Math.round(this.#overdueMs / 1_000)} s overdue`;
    const refused = this.#delivery.pending?.summary.refused ?? 0;
    return refused > 0 ? `refuses ${refused} of its scheduled records` : null;
  }

  #createApp(): KafkaStreams {
    const { stateDir } = this.#options;
    return new KafkaStreams(this.#delivery.topology(), {
      ...this.#client,
      ...(stateDir !== undefined && { stateDir }),
      applicationId: this.#scheduleTopic,
      processingGuarantee: 'exactly_once_v2',
      commitIntervalMs: 100,
      numStandbyReplicas: 1,
      consumer: { fetchMaxBytes: FETCH_BYTES, maxPartitionFetchBytes: FETCH_BYTES },
      producer: { lingerMs: LINGER_MS },
      onError: (error) => this.#onFailure(error),
    });
  }

  /** Replaces the application after each failure. @throws only before the first one runs */
  async #run(onStarted: () => void): Promise<void> {
    const { signal } = this.#stopping;
    const { timers, logger } = this.#network.platform;
    for (let hasStarted = false; !signal.aborted;) {
      const failure = new AbortController();
      const ended = AbortSignal.any([signal, failure.signal]);
      this.#onFailure = (error) => failure.abort(error);
      try {
        const partitionCount = await this.#prepareTopics();
        await this.#keepOffset();
        await this.#app.start();
        hasStarted = true;
        onStarted();
        do await sleep(timers, MAINTENANCE_INTERVAL_MS, { signal: ended });
        while (!ended.aborted && (await this.#maintain(partitionCount)));
        failure.signal.throwIfAborted();
      } catch (error) {
        if (signal.aborted) return;
        if (!hasStarted) throw error;
        this.#delivery.onFailure(error as Error);
        logFailure(logger, 'warn', 'the scheduler restarts after an error', error, { topic: this.#options.topic });
      }
      await this.#app.close();
      await sleep(timers, RESTART_DELAY_MS, { signal });
      if (!signal.aborted) this.#app = this.#createApp();
    }
  }

  /** Only partition 0 is used, but Streams needs as many partitions in the changelog as in its input. Returns that number. */
  async #prepareTopics(): Promise<number> {
    const topic = this.#scheduleTopic;
    await ensureScheduleTopic(this.#network, topic, TOPIC_TIMEOUT_MS);
    return this.#network.retry(`describing topic '${topic}'`, TOPIC_TIMEOUT_MS, async () => {
      const [requests, changelog] = await this.#admin.describeTopics([topic, pendingTopicOf(topic)]);
      if (requests!.error !== null) throw requests!.error;
      const [fewer, more] = [requests!, changelog!].sort((left, right) => left.partitions.length - right.partitions.length);
      const count = more!.partitions.length;
      if (changelog!.error === null && fewer!.partitions.length < count)
        await this.#admin.createPartitions([{ topic: fewer!.topic, totalCount: count }]);
      return count;
    });
  }

  /** Streams takes a store without offsets for a mistake. Here it is safe after the offsets have expired, because the store has its own. */
  async #keepOffset(): Promise<void> {
    const topic = this.#scheduleTopic;
    if ((await this.#committedOffset()) !== undefined) return;
    const { offset } = (await this.#admin.listOffsets([{ topic, partition: 0, at: 'earliest' }]))[0]!;
    // The group refuses this if it has members, which commit their own offset.
    await this.#admin.alterConsumerGroupOffsets(topic, [{ topic, partition: 0, offset, metadata: 'scheduler' }]).catch(() => {});
  }

  async #committedOffset(): Promise<number | undefined> {
    const offsets = await this.#admin.listConsumerGroupOffsets(this.#scheduleTopic);
    return offsets.find(({ topic, partition }) => topic === this.#scheduleTopic && partition === 0)?.offset;
  }

  /** Deletes the requests that are in the store, because they never expire. Returns false if the number of partitions has changed. */
  async #maintain(partitionCount: number): Promise<boolean> {
    const topic = this.#scheduleTopic;
    try {
      if ((await this.#prepareTopics()) !== partitionCount) return false;
      const beforeOffset = this.#delivery.pending === null ? undefined : await this.#committedOffset();
      if (beforeOffset !== undefined) await this.#admin.deleteRecords([{ topic, partition: 0, beforeOffset }]);
    } catch (error) {
      if (!this.#stopping.signal.aborted)
        logFailure(this.#network.platform.logger, 'warn', 'cannot clean up the schedule topic', error, { topic });
    }
    return true;
  }
}
