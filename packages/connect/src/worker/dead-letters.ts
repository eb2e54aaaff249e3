/** The topic for records that a sink has to skip, with the reason in their headers. */
import { Admin, type AdminOptions } from '@millrace/admin';
import { adminOptionTable, possibleReplicas, resultsOf } from '@millrace/admin/internal';
import type { ConsumerRecord } from '@millrace/consumer';
import { sendWhatFits, type Letter } from '@millrace/consumer/internal';
import { ErrorCode } from '@millrace/protocol/internal';
import { Producer, type ProducerOptions } from '@millrace/producer';
import { producerOptionTable } from '@millrace/producer/internal';
import type { sinkOptions } from '../options/connector-options.js';
import type { Config, OptionsOf } from '../options/option.js';
import { connectorClientOptions } from './client-options.js';
import type { Progress } from './record-errors.js';
import { waitOutOutage, type TaskId, type TaskServices } from './task.js';

const HEADER_PREFIX = '__connect.errors.';
const FACTOR = 'errors.deadletterqueue.topic.replication.factor';
const CONTEXT = 'errors.deadletterqueue.context.headers.enable';
const SUBJECT = 'dead letters';

export class DeadLetters {
  readonly #producer: Producer;
  readonly #topic: string;
  readonly #hasContext: boolean;
  /** The console masks a dead letter by the name of its topic, so that is left out only on request. */
  readonly #namesTopic: boolean;
  readonly #id: TaskId;
  readonly #services: TaskServices;
  readonly #signal: AbortSignal;
  readonly #ready: Promise<void>;

  /** Null if the connector names no topic. */
  static open(
    options: OptionsOf<typeof sinkOptions>,
    config: Config,
    id: TaskId,
    services: TaskServices,
    signal: AbortSignal,
  ): DeadLetters | null {
    return options['errors.deadletterqueue.topic.name'].trim() === '' ? null : new DeadLetters(options, config, id, services, signal);
  }

  private constructor(options: OptionsOf<typeof sinkOptions>, config: Config, id: TaskId, services: TaskServices, signal: AbortSignal) {
    this.#producer = new Producer({
      batchSize: 16_384,
      lingerMs: 5,
      ...connectorClientOptions<ProducerOptions>('producer', producerOptionTable, config, services),
    });
    this.#topic = options['errors.deadletterqueue.topic.name'].trim();
    this.#hasContext = options[CONTEXT];
    this.#namesTopic = !(CONTEXT in config);
    this.#id = id;
    this.#services = services;
    this.#signal = signal;
    const replicationFactor = FACTOR in config ? options[FACTOR] : null;
    this.#ready = waitOutOutage(services, signal, SUBJECT, () => this.#create(replicationFactor, config));
    this.#ready.catch(() => {}); // `write` reports it
  }

  async write(record: ConsumerRecord, error: Error, progress: Progress): Promise<void> {
    await this.#ready;
    const { topic, partition, offset, key, value, headers } = record;
    const context = this.#hasContext ? this.#context(record, error, progress) : { origin: this.#namesTopic ? { topic } : {}, reason: {} };
    // It gets the present time: with that of an old original, retention would delete it at once.
    const omitted = await sendWhatFits({ key, value, headers, prefix: HEADER_PREFIX, ...context }, (parts) =>
      waitOutOutage(this.#services, this.#signal, SUBJECT, () => this.#producer.send({ topic: this.#topic, ...parts })),
    );
    if (omitted !== '')
      this.#services.platform.logger.error('a dead letter was too large, and is written in part', {
        ...this.#id,
        topic,
        partition,
        offset,
        omitted,
      });
  }

  flush(): Promise<void> {
    return this.#services.stopDeadline.limit(this.#producer.flush());
  }

  close(): Promise<void> {
    return this.#services.stopDeadline.close((signal) => this.#producer.close({ signal }));
  }

  #context(
    { topic, partition, offset, timestamp }: ConsumerRecord,
    error: Error,
    { stage, className }: Progress,
  ): Pick<Letter, 'origin' | 'reason'> {
    return {
      origin: { topic, partition, offset, timestamp },
      reason: {
        'connector.name': this.#id.connector,
        'task.id': this.#id.task,
        stage,
        'class.name': className,
        'exception.class.name': error.name,
        'exception.message': error.message,
        'exception.stacktrace': error.stack ?? '',
      },
    };
  }

  async #create(configured: number | null, config: Config): Promise<void> {
    const { signal } = this.#services.stopDeadline;
    await using admin = new Admin(connectorClientOptions<AdminOptions>('admin', adminOptionTable, config, this.#services));
    const [found] = await admin.describeTopics([this.#topic], { signal });
    if (found?.error?.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return;
    const replicationFactor = configured ?? (await possibleReplicas(admin, [this.#topic], null, this.#services.platform.logger));
    const [created] = await resultsOf(admin.createTopics([{ topic: this.#topic, partitions: 1, replicationFactor }], { signal }));
    if (created?.error !== null && created?.error.code !== ErrorCode.TOPIC_ALREADY_EXISTS)
      throw new Error(`errors.deadletterqueue.topic.name=${this.#topic}: ${created?.error.message}`, { cause: created?.error });
  }
}
