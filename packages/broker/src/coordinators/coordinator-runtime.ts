/**
 * Runs one coordinator: the state machine whose log is one partition of an internal topic such as `__consumer_offsets`. It appends the
 * records of each decision, replays them, applies the events, keeps the deadlines, and responds when the high watermark has passed
 * the state that the response was made from. If the log fails, the coordinator is closed: its state may be ahead of the log.
 */
import {
  appendErrorCode,
  type CoordinatorCore,
  type CoordinatorDecision,
  type EncodedRecord,
  type RequestMeans,
} from '@millrace/coordinator';
import type { Platform, Timer } from '@millrace/platform';
import { ErrorCode, errorName, ProtocolError, RecordBatchBuilder, type RecordReader } from '@millrace/protocol/internal';
import { logEvents } from '../events/log-event.js';
import type { CoordinatorMetrics } from '../metrics/coordinator-metrics.js';
import type { Partition } from '../replication/partition.js';
import { readChunks } from '../log-records.js';

/** Largest number of records in a batch, for decisions that may be appended in parts. */
const PART_RECORDS = 1000;
/** Delay before a deadline is tried again whose records were refused. */
const RETRY_MS = 1000;
/** About as many records as one turn of the event loop replays. */
const LOAD_CHUNK_BYTES = 256 * 1024;
const LOAD_RECORDS_PER_STEP = 200;

type Producer = NonNullable<CoordinatorDecision<unknown, unknown>['producer']>;
const noProducer: Producer = { producerId: -1, producerEpoch: -1 };

/** Receives the response of one request. The coordinator gets it as the request's token. */
export interface Responder {
  respond(body: unknown): void;
  /** The coordinator cannot respond: the handler builds its own response from the error code. */
  fail(errorCode: number): void;
}

/** What distinguishes one type of coordinator from another. */
export interface CoordinatorType<Core extends CoordinatorCore<Record, Event, Effect>, Record, Event, Effect = never> {
  /** Creates a coordinator without state, which then replays its log. */
  create(): Core;
  /** @throws ProtocolError if a field has a value that cannot be encoded */
  encode(record: Record): EncodedRecord;
  decode(key: Uint8Array, value: Uint8Array | null): Record;
  /** Limit on the time that a response waits until its state is committed, such as offsets.commit.timeout.ms. */
  readonly commitTimeoutMs: number;
  /** The compression codec of the batches that the coordinator writes. */
  readonly codec: number;
  readonly metrics: CoordinatorMetrics;
  /** Counts records that were appended. @param isRequested whether a request caused them */
  onAppended?(records: readonly Record[], isRequested: boolean): void;
  /**
   * Returns a record without effect if a response must not come from a former leader that does not know of its successor yet; otherwise null.
   * Such a leader cannot commit the record.
   */
  proofOfLeadership?(response: unknown): Record | null;
  /** Does what a decision requires elsewhere, and reports the results to the coordinator. */
  carryOut?(effect: Effect, partition: Partition, report: (decide: Decide<Core, Record, Event, Effect>) => void): void;
}

/** A decision that no request made. */
export type Decide<Core, Record, Event, Effect = never> = (core: Core, now: number) => CoordinatorDecision<Record, Event, Effect>;

export class CoordinatorRuntime<Core extends CoordinatorCore<Record, Event, Effect>, Record, Event, Effect = never> {
  readonly #platform: Platform;
  readonly #partition: Partition;
  readonly #type: CoordinatorType<Core, Record, Event, Effect>;
  #core: Core;
  #state: 'loading' | 'active' | 'closed' = 'loading';
  readonly #timers = new Map<string, Timer>();
  readonly #responders = new Set<Responder>();
  /** Decisions that came while the log was read, such as those about deleted topics. */
  #afterLoad: Decide<Core, Record, Event, Effect>[] = [];

  constructor(platform: Platform, partition: Partition, type: CoordinatorType<Core, Record, Event, Effect>) {
    this.#platform = platform;
    this.#partition = partition;
    this.#type = type;
    this.#core = type.create();
  }

  get state(): 'loading' | 'active' | 'closed' {
    return this.#state;
  }

  get isActive(): boolean {
    return this.#state === 'active';
  }

  /** Null unless the log is loaded. Only decisions may change its state. */
  get core(): Core | null {
    return this.#state === 'active' ? this.#core : null;
  }

  /**
   * Replays the log. Until then every request gets COORDINATOR_LOAD_IN_PROGRESS.
   * @param runSteps runs the replay of one read
   */
  async load(
    runSteps: (steps: Generator<void, number, void>) => Promise<number> = (steps) => this.#platform.timers.runStepped(steps),
  ): Promise<void> {
    const core = this.#type.create();
    const { clock, timers } = this.#platform;
    const begunMs = clock.monotonic();
    let records = 0;
    for await (const batches of readChunks(timers, this.#partition, LOAD_CHUNK_BYTES)) {
      records += await runSteps(this.#replay(core, batches));
      if (this.#state === 'closed') return;
    }
    // The coordinator may have been closed during the last read. An active one would set timers that append to a closed log.
    if (this.#state === 'closed') return;
    this.#core = core;
    this.#state = 'active';
    this.#type.metrics.loadMs.record(clock.monotonic() - begunMs);
    if (records > 0) this.#platform.logger.info(`loaded ${records} records of ${this.#partition.name}`);
    this.#apply(core.onLoaded(this.#platform.clock.now()), null);
    for (const decide of this.#afterLoad.splice(0)) this.decide(decide);
  }

  /** Returns the number of records. */
  *#replay(core: Core, batches: Iterable<RecordReader>): Generator<void, number, void> {
    let records = 0;
    for (const batch of batches) {
      if (this.#state === 'closed') break;
      const { producerId, producerEpoch } = batch;
      for (let record = batch.nextRecord(); record !== undefined; record = batch.nextRecord()) {
        if (batch.isControl) core.replayMarker(producerId, isCommit(record.key));
        else if (record.key !== null)
          core.replay(this.#type.decode(record.key, record.value), { offset: record.offset, producerId, producerEpoch });
        if (++records % LOAD_RECORDS_PER_STEP === 0) yield;
      }
    }
    return records;
  }

  /** Lets the coordinator decide on a request. The responder is called exactly once, now or later. */
  handle(responder: Responder, decide: (core: Core, means: RequestMeans) => CoordinatorDecision<Record, Event, Effect>): void {
    if (this.#state === 'active' && this.#partition.isOffline) this.close();
    if (this.#state !== 'active') {
      responder.fail(this.#state === 'loading' ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : ErrorCode.NOT_COORDINATOR);
      return;
    }
    this.#responders.add(responder);
    const context = { now: this.#platform.clock.now(), random: () => this.#platform.random.uuid(), token: responder };
    this.#apply(this.#withProof(decide(this.#core, context)), responder);
  }

  #withProof(decision: CoordinatorDecision<Record, Event, Effect>): CoordinatorDecision<Record, Event, Effect> {
    if (decision.records.length > 0 || this.#partition.replicas?.all.length === 1) return decision;
    const proof = this.#type.proofOfLeadership?.(decision.responses[0]?.body) ?? null;
    return proof === null ? decision : { ...decision, records: [proof] };
  }

  /**
   * Carries out a decision that no request made: a deadline, an expiry, a deleted topic. Waits until the log is loaded.
   * Returns false if its records were refused; then nothing has changed.
   */
  decide(decide: Decide<Core, Record, Event, Effect>): boolean {
    if (this.#state === 'loading') this.#afterLoad.push(decide);
    return this.#state !== 'active' || this.#apply(decide(this.#core, this.#platform.clock.now()), null);
  }

  /** A transaction was ended by a marker in this partition. While the log is loading, the marker is read from there. */
  endTransaction(producerId: number, committed: boolean): void {
    if (this.#state === 'active') this.#core.replayMarker(producerId, committed);
  }

  /** Fails the waiting requests with NOT_COORDINATOR. Clients then look for the coordinator again. */
  close(): void {
    this.#state = 'closed';
    this.#afterLoad = [];
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
    for (const responder of [...this.#responders]) this.#finish(responder, (waiting) => waiting.fail(ErrorCode.NOT_COORDINATOR));
  }

  #apply(decision: CoordinatorDecision<Record, Event, Effect>, responder: Responder | null): boolean {
    const { metrics } = this.#type;
    const { clock } = this.#platform;
    const begunMs = clock.monotonic();
    if (decision.records.length > 0) {
      const errorCode = responder === null ? this.#appendInParts(decision.records) : this.#append(decision.records, decision.producer);
      metrics.appendMs.record(clock.monotonic() - begunMs);
      metrics.appends.record(1);
      if (errorCode === ErrorCode.NONE) this.#type.onAppended?.(decision.records, responder !== null);
      if (errorCode !== ErrorCode.NONE) {
        if (responder !== null) this.#finish(responder, (waiting) => waiting.fail(appendErrorCode(errorCode)));
        return false;
      }
    }
    if (decision.logEvents !== undefined) logEvents(this.#platform.logger, decision.logEvents);
    const now = clock.now();
    for (const event of decision.events) this.#core.advance(event, now);
    for (const { id, atMs, onlyIfAbsent } of decision.deadlines)
      if (onlyIfAbsent !== true || !this.#timers.has(id)) this.#setDeadline(id, atMs, now);
    metrics.decisionMs.record(clock.monotonic() - begunMs);
    if (decision.responses.length > 0 || (decision.effects ?? []).length > 0) this.#completeWhenCommitted(decision, begunMs);
    return true;
  }

  /** Requests fail after commitTimeoutMs, also those that only read. Records stay in the log and may still be committed. */
  #completeWhenCommitted(decision: CoordinatorDecision<Record, Event, Effect>, begunMs: number): void {
    const { records, responses, effects = [] } = decision;
    const { metrics, commitTimeoutMs } = this.#type;
    const { clock, timers } = this.#platform;
    const { highWatermark, logEndOffset } = this.#partition.log;
    const complete = (errorCode: number): void => {
      timer?.cancel();
      const committedMs = clock.monotonic() - begunMs;
      metrics.committedMs.record(committedMs);
      if (records.length > 0) metrics.writes.record(committedMs);
      for (const { token, body } of responses) {
        this.#finish(token as Responder, (waiting) =>
          errorCode === ErrorCode.NONE ? waiting.respond(body) : waiting.fail(appendErrorCode(errorCode)),
        );
      }
      if (errorCode === ErrorCode.NONE) for (const effect of effects) this.#carryOut(effect);
      // The replayed records never reached the log. No other response may be made from them.
      if (errorCode !== ErrorCode.NONE && this.#state === 'active') this.close();
    };
    const onTimeout = (): void => {
      // Clients retry for as long as the outage lasts, so the responses to their reads must not pile up.
      if (records.length === 0 && effects.length === 0) this.#partition.writes.cancelWhenCommitted(complete);
      for (const { token } of responses)
        this.#finish(token as Responder, (waiting) => waiting.fail(appendErrorCode(ErrorCode.REQUEST_TIMED_OUT)));
    };
    const timer = highWatermark >= logEndOffset ? null : timers.schedule(commitTimeoutMs, onTimeout, { keepAlive: false });
    this.#partition.writes.whenCommitted(logEndOffset, complete);
  }

  #carryOut(effect: Effect): void {
    if (this.#state !== 'active') return;
    const report = (decide: Decide<Core, Record, Event, Effect>): void => {
      // The result must not be lost if its records are refused now.
      if (!this.decide(decide)) this.#platform.timers.schedule(RETRY_MS, () => report(decide), { keepAlive: false });
    };
    this.#type.carryOut?.(effect, this.#partition, report);
  }

  /** Expired offsets, or those of a deleted topic, can be too many for one batch and need not be deleted at once. */
  #appendInParts(records: readonly Record[]): number {
    for (let at = 0; at < records.length; at += PART_RECORDS) {
      const errorCode = this.#append(records.slice(at, at + PART_RECORDS));
      if (errorCode !== ErrorCode.NONE) return errorCode;
    }
    return ErrorCode.NONE;
  }

  #append(records: readonly Record[], producer: Producer = noProducer): number {
    const now = this.#platform.clock.now();
    let batch: Uint8Array;
    try {
      batch = this.#encode(records, producer, now);
    } catch (error) {
      // A name in a request can be too long for a record. In a deadline nobody else would catch the error.
      if (!(error instanceof ProtocolError)) throw error;
      this.#platform.logger.error(`cannot encode a record for ${this.#partition.name}`, { reason: error.message });
      return ErrorCode.UNKNOWN_SERVER_ERROR;
    }
    const appended = this.#partition.append(batch, 'coordinator', now);
    if (appended.errorCode !== ErrorCode.NONE) {
      // A failover can leave too few replicas for a moment, and the client retries.
      const usualLevel = appended.errorCode === ErrorCode.NOT_ENOUGH_REPLICAS ? 'warn' : 'error';
      // A full disk is reported once, by its log directory.
      const level = this.#partition.log.space?.isFull === true ? 'debug' : usualLevel;
      const fields = appended.errorMessage ? { reason: appended.errorMessage } : {};
      this.#platform.logger[level](`cannot append to ${this.#partition.name}: ${errorName(appended.errorCode)}`, fields);
      return appended.errorCode;
    }
    records.forEach((record, index) => this.#core.replay(record, { offset: appended.baseOffset + index, ...producer }));
    return ErrorCode.NONE;
  }

  #encode(records: readonly Record[], producer: Producer, now: number): Uint8Array {
    const transactional = producer !== noProducer;
    // Kafka writes every batch of a transaction with sequence 0. Coordinators append without a check of the sequence.
    const builder = new RecordBatchBuilder({ codec: this.#type.codec, ...producer, transactional, baseSequence: transactional ? 0 : -1 });
    for (const record of records) {
      const { key, value } = this.#type.encode(record);
      builder.append(now, key, value);
    }
    return builder.build();
  }

  #setDeadline(id: string, atMs: number | null, now: number): void {
    this.#timers.get(id)?.cancel();
    this.#timers.delete(id);
    if (atMs === null) return;
    const onDue = () => {
      this.#timers.delete(id);
      if (!this.decide((core, at) => core.deadline(id, at)))
        this.#setDeadline(id, this.#platform.clock.now() + RETRY_MS, this.#platform.clock.now());
    };
    this.#timers.set(id, this.#platform.timers.schedule(Math.max(0, atMs - now), onDue, { keepAlive: false }));
  }

  #finish(responder: Responder, run: (responder: Responder) => void): void {
    if (this.#responders.delete(responder)) run(responder);
  }
}

/** The key of a control record is an int16 version and an int16 type; type 1 is COMMIT. */
function isCommit(key: Uint8Array | null): boolean {
  return key !== null && key[3] === 1;
}
