/**
 * The topology of a scheduler. When a record is due, the scheduler sends itself a request through the schedule topic, and delivers the
 * record when it reads that request. So it has read each earlier cancellation, however large the backlog is. And each delivery commits an
 * offset, which the group refuses if another instance has taken over.
 */
import { PENDING_STORE } from '@millrace/config/schedule-topics';
import type { Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { WarningLimit } from '@millrace/platform/warnings';
import type { Producer, ProducerRecord } from '@millrace/producer';
import {
  checkedId,
  checkRequestSize,
  requestOf,
  SCHEDULE_HEADER,
  scheduleTopicOf,
  type ScheduleCommand,
} from '@millrace/producer/internal';
import { bytes, type Serde } from '@millrace/serialization';
import type { Processor, ProcessorContext, StreamRecord } from '../processor.js';
import { keyValueStore } from '../state/key-value-store.js';
import { Topology } from '../topology/topology.js';
import { bufferOf, PendingRecords, REFUSED, WAITING, type PendingRecord, type QueuedRecord } from './pending-records.js';
import type { TargetTopic } from './target-topic.js';

const CHECK_INTERVAL_MS = 100;
/** A request for a delivery is sent again after this time, because it can be lost. */
const RESEND_MS = 500;
const RETRY_REFUSED_MS = 60_000;
const MAX_INT32 = 2 ** 31 - 1;

type Request = StreamRecord<Uint8Array | null, Uint8Array | null>;
type Context = ProcessorContext<Uint8Array | null, PendingRecord>;

/** A sink removes the schema IDs from the headers of a record, but not those that its serializer adds. */
const valueAndHeaders = {
  serializer: {
    serialize: (_topic: string, record: PendingRecord, headers: [string, Uint8Array | null][]) => {
      for (const { key, value } of record.headers) headers.push([key, value]);
      return record.value;
    },
  },
  deserializer: bytes().deserializer,
} as unknown as Serde<PendingRecord>;

/** It outlives the tasks of an instance, so that it can learn from a failed transaction. */
export class Delivery {
  readonly #target: TargetTopic;
  readonly #producer: Producer;
  readonly #platform: Platform;
  readonly #logLimit: WarningLimit;
  #requestedMs = -Infinity;
  #isRequesting = false;
  #lastSent: Buffer = Buffer.of(WAITING);
  /** The records up to this place need a trial. */
  #lastSuspect: Buffer = this.#lastSent;
  #trialSize = Infinity;
  /** Null unless this instance has the schedule. */
  pending: PendingRecords | null = null;
  /** The last reason for which a record was not delivered. */
  obstacle: string | null = null;

  constructor(target: TargetTopic, producer: Producer, platform: Platform) {
    this.#target = target;
    this.#producer = producer;
    this.#platform = platform;
    this.#logLimit = new WarningLimit(platform.clock);
  }

  topology(): Topology {
    const { topic } = this.#target;
    const raw = { key: bytes(), value: bytes() };
    const partitioner = (_topic: string, _key: unknown, { partition }: PendingRecord): number | undefined => partition;
    return new Topology()
      .addSource('requests', scheduleTopicOf(topic), { ...raw, offsetReset: 'earliest' })
      .addProcessor('scheduler', (context: Context) => this.#processor(context), 'requests')
      .setBuffers('scheduler', true)
      .addStateStore(
        keyValueStore({ name: PENDING_STORE, ...raw, caching: false, logConfig: { 'max.message.bytes': '1048588' } }),
        'scheduler',
      )
      .addSink('target', topic, { key: bytes(), value: valueAndHeaders, partitioner }, 'scheduler');
  }

  /** The broker does not say which record has failed a transaction, so each one that was sent and is still pending needs a trial. */
  onFailure(error: Error): void {
    this.#lastSuspect = this.#lastSent;
    this.obstacle = error.message;
  }

  #processor(context: Context): Processor<Uint8Array | null, Uint8Array | null> {
    if (!context.taskId.endsWith('_0')) return { process: () => this.#skip(context, new Error('expected partition 0')) };
    const pending = (this.pending = new PendingRecords(context.getStateStore(PENDING_STORE)));
    context.schedule(CHECK_INTERVAL_MS, 'wall-clock-time', () => void this.#requestDelivery(pending));
    return {
      process: (request) => this.#process(context, pending, request),
      close: () => {
        if (this.pending === pending) this.pending = null;
      },
    };
  }

  #process(context: Context, pending: PendingRecords, request: Request): Promise<void> | void {
    let command: ScheduleCommand;
    const index = request.headers.findIndex(({ key }) => key === SCHEDULE_HEADER);
    try {
      command = commandOf(request, index);
    } catch (error) {
      return this.#skip(context, error as Error);
    }
    if (command.type === 'deliver') return this.#deliver(context, pending, Math.min(command.at, context.systemTimeMs));
    const { summary } = pending;
    const { offset } = context.recordMetadata!;
    const { key, value, timestamp } = request;
    // The offsets of a group expire while no scheduler runs, and requests are then read again. A new topic has later timestamps.
    if (offset <= summary.offset && timestamp <= summary.timestamp) return;
    summary.offset = offset;
    summary.timestamp = Math.max(summary.timestamp, timestamp);
    if (command.type === 'cancel') pending.delete(command.id);
    else {
      const { id, at: dueMs, partition } = command;
      pending.put({ id, partition, key, value, headers: request.headers.toSpliced(index, 1) }, WAITING, dueMs);
    }
    pending.saveSummary();
  }

  async #requestDelivery(pending: PendingRecords): Promise<void> {
    const { clock } = this.#platform;
    if (this.#isRequesting || clock.monotonic() - this.#requestedMs < RESEND_MS) return;
    this.#isRequesting = true;
    try {
      if (Math.min(pending.firstMs(WAITING), pending.firstMs(REFUSED)) > clock.now()) return;
      await this.#target.refresh();
      if (this.#target.partitionCount === 0) return;
      this.#requestedMs = clock.monotonic();
      const request = requestOf(this.#target.topic, { type: 'deliver', at: clock.now() }) as ProducerRecord;
      this.#producer.send(request).catch((error: Error) => this.#onObstacle(error));
    } catch (error) {
      this.#onObstacle(error as Error);
    } finally {
      this.#isRequesting = false;
    }
  }

  #deliver(context: Context, pending: PendingRecords, untilMs: number): Promise<void> | void {
    if (this.#target.partitionCount === 0) return;
    const waiting = pending.due(WAITING, untilMs);
    // Refused records come last, so that their trials cannot hold up the others.
    const due = waiting.length > 0 ? waiting : pending.due(REFUSED, untilMs);
    const allowed = due.filter((record) => !this.#isRefused(pending, record, this.#target.objectionTo(record)));
    const suspects = allowed.filter(({ place }) => place[0] === REFUSED || place.compare(this.#lastSuspect) <= 0).slice(0, this.#trialSize);
    if (suspects.length === 0) return this.#send(context, pending, allowed);
    pending.saveSummary();
    return this.#target.tryOut(suspects).then(
      (refusal) => {
        if (this.pending !== pending) return;
        this.#trialSize = refusal === null ? 2 * this.#trialSize : Math.ceil(suspects.length / 2);
        if (suspects.length === 1) this.#isRefused(pending, suspects[0]!, refusal);
        this.#send(context, pending, refusal === null ? suspects : []);
      },
      (error: Error) => this.#onObstacle(error),
    );
  }

  #send(context: Context, pending: PendingRecords, records: readonly QueuedRecord[]): void {
    for (const record of records) {
      pending.delete(record.id);
      context.forward({ key: record.key, value: record, timestamp: Math.max(record.dueMs, context.systemTimeMs), headers: [] });
      if (record.place[0] === WAITING && record.place.compare(this.#lastSent) > 0) this.#lastSent = record.place;
    }
    pending.saveSummary();
    if (records.length > 0 && pending.summary.refused === 0) this.obstacle = null;
    this.#requestedMs = -Infinity;
    void this.#requestDelivery(pending);
  }

  /** With a reason, the record moves to the queue of refused records. */
  #isRefused(pending: PendingRecords, record: QueuedRecord, reason: string | null): boolean {
    if (reason === null) return false;
    const { clock, logger } = this.#platform;
    const { topic } = this.#target;
    pending.put(record, REFUSED, clock.now() + RETRY_REFUSED_MS);
    this.obstacle = `the record with the ID ${JSON.stringify(record.id)} was refused: ${reason}`;
    if (record.place[0] === WAITING)
      logger.error('a topic refuses a scheduled record, which stays pending and is retried every minute', { topic, id: record.id, reason });
    return true;
  }

  #onObstacle(error: Error): void {
    this.obstacle = error.message;
    // A broker reports a topic as missing while it creates it.
    const isLate = (this.pending?.firstMs(WAITING) ?? Infinity) < this.#platform.clock.now() - 1_000;
    if (isLate && this.#logLimit.allows()) logFailure(this.#platform.logger, 'warn', 'scheduled records wait for their topic', error);
  }

  #skip({ recordMetadata }: Context, { message }: Error): void {
    this.#platform.logger.error('skipped a record that is not a request to the scheduler', { ...recordMetadata, error: message });
  }
}

/** `index` is that of the command's header. @throws Error if another program has written the record */
function commandOf({ key, value, headers }: Request, index: number): ScheduleCommand {
  const text = headers[index]?.value ?? null;
  if (text === null) throw new Error(`expected the header ${SCHEDULE_HEADER}`);
  checkRequestSize(key, value, headers);
  const command = (JSON.parse(bufferOf(text).toString()) ?? {}) as ScheduleCommand;
  const isUpTo = (max: number, number: number): boolean =>
    Number.isInteger(number) && number >= 0 && !Object.is(number, -0) && number <= max;
  if (command.type !== 'deliver') checkedId(SCHEDULE_HEADER, command.id);
  if (command.type === 'cancel') return command;
  const isKnown = command.type === 'deliver' || (command.type === 'schedule' && isUpTo(MAX_INT32, command.partition ?? 0));
  if (isKnown && isUpTo(Number.MAX_SAFE_INTEGER, command.at)) return command;
  throw new Error(`${SCHEDULE_HEADER}: expected a known type, and whole numbers ≥ 0 for at and partition`);
}
