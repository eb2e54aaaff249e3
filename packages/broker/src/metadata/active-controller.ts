/**
 * The controller of this node. While the node leads the metadata quorum, it decides on requests one after another, appends and replays the
 * records, and responds when they are committed, and for clients when they are applied on this node. On other nodes it responds NOT_CONTROLLER.
 */
import { Controller, type ControllerEvent, type ControllerOptions, type Decision, type DecisionContext } from '@millrace/controller';
import { type MetadataRecord, metadataRecord } from '@millrace/metadata';
import type { Histogram, Platform, Timer } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { logEvents } from '../events/log-event.js';
import { BrokerProcesses } from './broker-processes.js';
import { CommitWaiters, type WaitUntil } from './commit-waiters.js';
import { type HandoverRequest, HandoverRequests } from './handover-requests.js';
import type { Announcement } from './heartbeat-connections.js';
import type { MetadataQuorum } from '../quorum/metadata-quorum.js';

/** What is fixed while the node runs; the quorum knows the rest. */
export type ControllerSettings = Omit<ControllerOptions, 'kraftVersion' | 'kraftVersionProblem' | 'controllerIds'> & {
  /** metadata.max.idle.interval.ms; 0 for no records without a change */
  readonly maxIdleMs: number;
  /** controller.performance.always.log.threshold.ms */
  readonly slowDecisionMs: number;
  /** millrace.fast.failover.enable */
  readonly hasFastFailover: boolean;
};

export type Decide<R> = (controller: Controller, context: DecisionContext) => Decision<R>;

/** Longer than the default session of a broker, so that a dead leader or follower is fenced in this time. */
export const HANDOVER_LIMIT_MS = 12_000;
const HANDOVER_POLL_MS = 10;

export class ActiveController {
  handovers: HandoverRequests = new HandoverRequests();
  /** Null without fast failover. */
  readonly brokerProcesses: BrokerProcesses | null;
  readonly #platform: Platform;
  readonly #options: ControllerSettings;
  readonly #quorum: MetadataQuorum;
  readonly #waiters = new CommitWaiters((error) => this.#resign('an update of the metadata cannot be carried out', error));
  /** Null while another node leads. */
  #controller: Controller | null = null;
  #epoch = -1;
  /** Decisions since the start. */
  decisions = 0;
  readonly #decisionMs: Histogram;
  #timer: Timer | null = null;
  #idleTimer: Timer | null = null;

  constructor(platform: Platform, quorum: MetadataQuorum, options: ControllerSettings) {
    this.#platform = platform;
    this.#quorum = quorum;
    this.#options = options;
    const onEnded = (process: Announcement): void => this.#processEnded(process);
    this.brokerProcesses = options.hasFastFailover ? new BrokerProcesses(platform, () => quorum.image, onEnded) : null;
    this.#decisionMs = platform.metrics.histogram('kafka.controller:type=ControllerEventManager,name=EventQueueProcessingTimeMs');
  }

  get isActive(): boolean {
    return this.#controller !== null;
  }

  /** Call this when the quorum has elected this node and all earlier records are committed. Resolves when its first records are committed. */
  async activate(epoch: number): Promise<void> {
    const quorum = this.#quorum;
    const controller = new Controller({
      ...this.#options,
      // Both can change while this node leads.
      get kraftVersion() {
        return quorum.kraftVersion;
      },
      kraftVersionProblem: (level) => quorum.kraftVersionProblem(level),
      get controllerIds() {
        return quorum.voters.map(({ id }) => id);
      },
    });
    controller.load(this.#quorum.image, this.#quorum.copy.replay.inTransaction);
    this.#controller = controller;
    this.#epoch = epoch;
    this.handovers = new HandoverRequests();
    this.#watchIdle();
    try {
      const activated = this.decide((active) => active.activate(this.#quorum.copy.bootstrapRecords, this.#quorum.formerLeader));
      // The activation has given every broker a session.
      for (const process of this.brokerProcesses?.ended ?? []) this.#processEnded(process);
      await activated;
    } catch (error) {
      // Losing the leadership in the meantime is not an error.
      if (this.#controller === controller) this.#resign('the controller cannot be activated', error);
    }
  }

  /**
   * Decides on a request. Does not throw, but rejects: with KafkaError NOT_CONTROLLER if this node does not lead or stops leading, and with
   * the errors of the decision and of the log.
   */
  decide<R>(decide: Decide<R>, until: WaitUntil = 'committed'): Promise<R> {
    const controller = this.#controller;
    if (controller === null) return Promise.reject(new KafkaError(ErrorCode.NOT_CONTROLLER));
    const { clock, logger } = this.#platform;
    const begunMs = clock.monotonic();
    this.decisions++;
    try {
      return this.#carryOut(controller, decide(controller, this.#context()), until);
    } catch (error) {
      return Promise.reject(error as Error);
    } finally {
      const tookMs = clock.monotonic() - begunMs;
      this.#decisionMs.record(tookMs);
      if (tookMs >= this.#options.slowDecisionMs) logger.info(`a decision of the controller took ${Math.round(tookMs)} ms`);
    }
  }

  /**
   * `decide` for a decision that may replace leaders although they work. It first waits until their followers have what was acknowledged with
   * acks=1. Also rejects with REQUEST_TIMED_OUT, and has changed nothing then.
   */
  async decidePlanned<R>(decide: Decide<R>, until: WaitUntil = 'committed'): Promise<R> {
    const [controller, { handovers }, { clock, timers }] = [this.#controller, this, this.#platform];
    const endMs = clock.monotonic() + HANDOVER_LIMIT_MS;
    const made: HandoverRequest[] = [];
    try {
      for (;;) {
        if (controller === null || controller !== this.#controller) throw new KafkaError(ErrorCode.NOT_CONTROLLER);
        const late = made.find((request) => !handovers.isReady(controller.image, request));
        if (late === undefined) {
          // The cluster may have changed during the wait, so each round decides again.
          const decision = decide(controller, this.#context());
          const needed = handovers.needed(controller.image, decision.records, made);
          if (needed.length === 0) return await this.decide(() => decision, until);
          made.push(...needed);
          await this.#requestHandovers(needed);
        } else if (clock.monotonic() < endMs) await sleep(timers, HANDOVER_POLL_MS);
        else {
          const reason = `the followers of broker ${late.brokerId} did not catch up within ${HANDOVER_LIMIT_MS} ms, so it stays the leader`;
          this.#platform.logger.warn(reason);
          throw new KafkaError(ErrorCode.REQUEST_TIMED_OUT, reason);
        }
      }
    } finally {
      for (const request of made) handovers.open.delete(request);
    }
  }

  /** The records change nothing. They make each broker send its next heartbeat at once. */
  #requestHandovers(requests: readonly HandoverRequest[]): Promise<null> {
    for (const request of requests) this.handovers.open.add(request);
    return this.decide(({ image }) => ({
      records: requests.map(({ brokerId }) =>
        metadataRecord('BrokerRegistrationChangeRecord', 0, { brokerId, brokerEpoch: image.brokers.get(brokerId)!.epoch }),
      ),
      events: [],
      response: null,
    }));
  }

  /** The time since the last heartbeat of a broker; 0 if this node does not lead. */
  msSinceHeartbeat(brokerId: number): number {
    return this.#controller?.sessions.msSinceContact(brokerId, this.#platform.clock.monotonic()) ?? 0;
  }

  /**
   * Ends the session of an earlier process of this broker. This process holds the lock of the directory, so the earlier one has ended, and
   * a restart after a crash need not wait for broker.session.timeout.ms.
   */
  endSession(brokerId: number): void {
    this.#advance({ type: 'sessionEnded', brokerId });
  }

  committed(highWatermark: number, publishing: Promise<void> | null): void {
    this.#controller?.commit(highWatermark);
    this.#waiters.committed(highWatermark, publishing);
  }

  /** This node no longer leads. Waiting requests fail with NOT_CONTROLLER and are sent to the next controller. */
  deactivate(): void {
    this.#controller = null;
    this.#timer?.cancel();
    this.#idleTimer?.cancel();
    this.#waiters.fail(ErrorCode.NOT_CONTROLLER);
  }

  #processEnded({ brokerId, brokerEpoch }: Announcement): void {
    this.#advance({ type: 'processEnded', brokerId, brokerEpoch });
  }

  #advance(event: ControllerEvent): void {
    if (this.#controller === null) return;
    this.#controller.advance(event, this.#platform.clock.monotonic());
    this.#watchDeadline();
  }

  #context(): DecisionContext {
    const { clock, random } = this.#platform;
    return { now: clock.monotonic(), wallClockMs: clock.now(), random, nextOffset: this.#quorum.logEndOffset };
  }

  #carryOut<R>(controller: Controller, decision: Decision<R>, until: WaitUntil): Promise<R> {
    if (decision.records.length > 0) this.#append(controller, decision.records);
    logEvents(this.#platform.logger, decision.logEvents);
    const now = this.#platform.clock.monotonic();
    for (const event of decision.events) controller.advance(event, now);
    this.#watchDeadline();
    const chosen = decision.events.find((event) => event.type === 'kraftVersionChosen');
    if (chosen !== undefined) this.#quorum.upgradeKraftVersion(chosen.level);
    // The append can end this leadership. A waiter would then take the next leader's record at its offset for its own.
    if (this.#controller !== controller) throw new KafkaError(ErrorCode.NOT_CONTROLLER);
    const offset = chosen === undefined ? controller.image.offset : this.#quorum.logEndOffset - 1;
    if (offset < this.#quorum.highWatermark) return Promise.resolve(decision.response);
    return new Promise((resolve, reject) => {
      this.#waiters.add(offset, until, (errorCode) =>
        errorCode === ErrorCode.NONE ? resolve(decision.response) : reject(new KafkaError(errorCode)),
      );
    });
  }

  // Replay before the append: records that do not fit the image would prevent every later start of every node.
  #append(controller: Controller, records: readonly MetadataRecord[]): void {
    const baseOffset = this.#quorum.logEndOffset;
    controller.replay(records, baseOffset, this.#epoch);
    try {
      this.#quorum.append(records);
    } catch (error) {
      if (this.#quorum.logEndOffset === baseOffset) controller.revertLastBatch();
      const { cause } = error as Error;
      if (!(cause instanceof KafkaError && cause.code === ErrorCode.KAFKA_STORAGE_ERROR)) throw error;
      // The request is not at fault, so the next controller gets it.
      this.#resign('cannot append to the metadata log, so this controller resigns', error);
      throw new KafkaError(ErrorCode.NOT_CONTROLLER);
    }
  }

  #watchDeadline(): void {
    this.#timer?.cancel();
    this.#timer = null;
    const deadline = this.#controller?.nextDeadline() ?? Infinity;
    if (!Number.isFinite(deadline)) return;
    const run = (): void => this.#runTask((controller, context) => this.#dueTask(controller, context));
    const delay = Math.max(0, deadline - this.#platform.clock.monotonic());
    this.#timer = this.#platform.timers.schedule(delay, run, { keepAlive: false });
  }

  /** Preferred elections wait for the leaders, and must not delay the fencing of a broker. So they become a task of their own. */
  #dueTask(controller: Controller, context: DecisionContext): Decision<unknown> {
    const decision = controller.runDueTask(context);
    const held = decision.events.find((event) => event.type === 'electionsHeld');
    if (held?.election !== 'preferred' || decision.records.length === 0) return decision;
    this.#platform.timers.soon(() => this.#watchTask(this.decidePlanned((active) => active.electPreferredLeaders())));
    return { records: [], events: [{ ...held, isComplete: true }], response: null };
  }

  /** Appends a record without content in each interval, so that the metadata offsets of all healthy nodes keep rising (KIP-835). */
  #watchIdle(): void {
    if (this.#options.maxIdleMs === 0) return;
    const run = (): void => {
      this.#watchIdle();
      this.#runTask(() => ({ records: [metadataRecord('NoOpRecord', 0, {})], events: [], response: null }));
    };
    this.#idleTimer = this.#platform.timers.schedule(this.#options.maxIdleMs, run, { keepAlive: false });
  }

  #runTask(task: Decide<unknown>): void {
    this.#watchTask(this.decide(task));
  }

  #watchTask(task: Promise<unknown>): void {
    task.catch((error: unknown) => {
      if (!(error instanceof KafkaError && (error.code === ErrorCode.NOT_CONTROLLER || error.code === ErrorCode.REQUEST_TIMED_OUT)))
        this.#resign('a periodic task of the controller failed', error);
    });
  }

  // Another node can take over. If this one is elected again, it starts from the committed image.
  #resign(what: string, error: unknown): void {
    if (this.#controller === null) return;
    this.#platform.logger.error(what, { error: error instanceof Error ? error.message : String(error) });
    this.deactivate();
    this.#quorum.resign();
  }
}
