/** Takes records through the nodes of a task, depth first. A node that cannot run at once, or that returns a promise, leaves a pending call. */
import { isPromise } from '@millrace/platform/value-kinds';
import { FailureHandling, originOfInput } from '../failures/failure-handling.js';
import { Rollback } from '../failures/rollback.js';
import { allKeys } from '../failures/unit-of-work.js';
import type { RecordContext, RecordMetadata, StreamRecord } from '../processor.js';
import { Continuation } from '../promises.js';
import { ProgramError, StreamsError } from '../streams-error.js';
import { nodesWithDecryptedValues } from '../topology/decrypted-values.js';
import { chosenNullKeys, completed, isChange, isComplete, resultContext } from './forwarded-record.js';
import { Cursor, noRecord, placeOf, type Frame } from './frame.js';
import type { HeldChange } from './held-change.js';
import { warnOfMistake } from './mistakes.js';
import { again, Call, PendingCalls, punctuators } from './pending-calls.js';
import type { InputRecord } from './record-queues.js';
import type { RunningNode } from './running-node.js';
import { Original, Snapshot } from './snapshot.js';
import { Steps } from './steps.js';
import type { StreamTime } from './stream-time.js';
import type { TaskOptions } from './task-options.js';

/** Work for one record is paused after this many steps, and the runtime decides when it goes on. */
const STEPS_AT_ONCE = 64;
/** The journal is applied in slices too. An entry costs much less than a step. */
const ENTRIES_PER_STEP = 8;

const SAME_OBJECT =
  'two records wait with the same object: a mapper must not change an object that it has returned. Freeze it if none does';

const CHANGED_OBJECT =
  'two records wait with the same object, and it has changed in between, so the first would get a wrong value: return a new object for each record';

const SHARED_VALUE =
  'a value was changed while an async function and a later branch both had it, so results depend on timing: return a changed copy instead';

const HIDDEN_VALUE =
  'an async function and a later branch share an object whose changes cannot be detected, such as one with private fields. ' +
  'If one of them changes it, results depend on timing. Freeze it if none does';

export class NodeRunner {
  readonly cursor: Cursor;
  readonly calls: PendingCalls;
  readonly failures: FailureHandling;
  /** Null if the task rolls nothing back. */
  readonly rollback: Rollback | null;
  /** By store. They are released whenever the task becomes idle. */
  readonly heldChanges: Map<string, HeldChange> = new Map();
  stepsAtOnce: number;
  readonly #options: TaskOptions;
  readonly #time: StreamTime;
  readonly #signal: AbortSignal;
  readonly #onProgress: () => void;
  readonly #withSecrets: ReturnType<typeof nodesWithDecryptedValues>;
  /** The objects that wait at nodes, while an input record is taken. At other times, the waiting call itself may change its object. */
  readonly #watched = new Map<RunningNode, Original<unknown>>();
  #isTakingInput = false;
  #steps = 0;

  constructor(options: TaskOptions, time: StreamTime, signal: AbortSignal, onProgress: () => void) {
    const { taskId, failures: policy } = options;
    const cursor = new Cursor(taskId, [...options.topology.sourceChangelogs.values()], options.resetAdvice);
    const rollback = policy?.rollsBack === true ? new Rollback(cursor, policy, signal) : null;
    const backOff = (error: Error, attempts: number): Promise<void> => policy!.backOff(error, attempts, signal);
    this.#options = options;
    this.#withSecrets = nodesWithDecryptedValues(options.topology);
    this.#time = time;
    this.#signal = signal;
    this.#onProgress = onProgress;
    this.cursor = cursor;
    this.rollback = rollback;
    this.failures = new FailureHandling({ taskId, cursor, policy, rollback, backOff });
    this.stepsAtOnce = options.stepsAtOnce ?? STEPS_AT_ONCE;
    this.calls = new PendingCalls({
      begin: (call) => this.#enter({ ...call.frame }, () => this.#begin(call)),
      end: (call, outcome) => this.#enter({ ...call.frame }, () => this.#runPart(call, () => continued(outcome()), true)),
      resume: (call, work) => this.#enter({ ...call.frame }, () => this.#resume(call.node, work)),
      isLocked: ({ node, lockKey, frame }) => this.#isLocked(node, lockKey, frame),
      onPending: (call) => rollback?.onPending(call),
      onDone: (call) => rollback?.onDone(call),
      onProgress,
    });
  }

  get isIdle(): boolean {
    return this.calls.isIdle && this.cursor.fatal === null && this.rollback?.journal.isEmpty !== false;
  }

  get isFull(): boolean {
    return this.calls.isFull || this.rollback?.journal.isFull === true;
  }

  get canStep(): boolean {
    return this.#canApply || this.calls.canStep;
  }

  /** Returns false if all work waits. @throws StreamsError */
  step(): boolean {
    if (!this.#canApply && !this.calls.step()) return false;
    this.applyJournal();
    return true;
  }

  /** @throws StreamsError */
  process(source: RunningNode, input: InputRecord): void {
    const { raw, key, value, timestamp, headers } = input;
    const taken = this.#time.advance(input, this.calls.isIdle);
    const record = { key, value, timestamp, headers };
    const forward = (): void => this.#passOn(source, record, undefined, null);
    this.#options.details?.onLateness(this.#time.of(taken) - timestamp);
    source.observer?.received(timestamp);
    const frame = this.cursor.newFrame(
      { timestamp, headers, metadata: { topic: raw.topic, partition: raw.partition, offset: raw.offset } },
      taken,
    );
    if (!this.calls.isIdle) for (const node of this.calls.busy) this.#watch(node as RunningNode);
    this.#isTakingInput = true;
    try {
      this.#enter(frame, this.rollback === null ? forward : () => this.rollback!.runInput(forward, () => this.#time.skip(taken)));
    } finally {
      this.#isTakingInput = false;
      if (this.#watched.size > 0) this.#watched.clear();
    }
    this.applyJournal();
  }

  /** Skips a record that cannot be read, or returns the backoff before it is read again. @throws StreamsError */
  onUnreadable(source: RunningNode, { raw, failure }: InputRecord, attempts: number): Promise<void> | null {
    const { topic, partition, offset, timestamp, headers } = raw;
    const { phase, error } = failure!;
    const { taskId } = this.#options;
    const processor = phase === 'deserialization' ? null : source.name;
    const attempt = { processor, phase, attempts, canRetry: true };
    return this.#enter(this.cursor.newFrame({ timestamp, headers, metadata: { topic, partition, offset } }), () => {
      const verdict = this.failures.decide(error, attempt, originOfInput(taskId, raw));
      if (verdict.kind === 'retry') return verdict.wait;
      if (this.rollback === null) verdict.act();
      else this.rollback.runInput(verdict.act);
      return null;
    });
  }

  /** Runs work that has no input record. `place` names it in errors. @throws StreamsError */
  run(place: string, work: () => void, record: RecordContext = noRecord): void {
    this.#enter(this.cursor.newFrame(record), work, place);
    this.applyJournal();
  }

  /** A punctuator that fails keeps what it has done, or it could never get past one bad entry of its store. @throws StreamsError */
  punctuate(node: RunningNode, timestamp: number, work: () => unknown, metadata: RecordMetadata | null = null): void {
    const begin = (): void => {
      if (node.isConcurrent || this.#mustWait(node, allKeys))
        this.calls.hold(new Call(node, this.cursor.frame, work, allKeys), punctuators);
      else this.#runNow(node, work, null, allKeys);
    };
    this.run(metadata === null ? `punctuator of ${node.name}` : placeOf(metadata), begin, { timestamp, headers: [], metadata });
  }

  /** Passes on the writes and outputs of the units that have succeeded. @throws StreamsError */
  applyJournal(maxEntries: number = ENTRIES_PER_STEP * this.stepsAtOnce + 1): void {
    if (this.#canApply) this.#apply(maxEntries);
    if (this.heldChanges.size > 0 && this.isIdle) for (const held of this.heldChanges.values()) held.release();
  }

  #apply(maxEntries: number): void {
    const { cursor } = this;
    const frame = cursor.newFrame(noRecord);
    this.#enter(frame, () => {
      if (cursor.fatal !== null) throw cursor.fatal;
      try {
        this.rollback!.journal.apply(maxEntries);
      } catch (error) {
        throw cursor.taskError(placeOf(frame.record.metadata), error);
      }
    });
  }

  /** Passes on a result of the node's running call: at once, or when the call has its turn. */
  forward(node: RunningNode, given: StreamRecord, child?: string): void {
    const call = this.waitingCall(node);
    const frame = call?.frame ?? this.cursor.frame;
    const record = isComplete(given) ? given : completed(node.name, given, frame.record);
    this.cursor.effects++;
    if (call === null) return this.#forwardNow(node, record, child);
    call.hasEffects = true;
    const snapshot = node.reusesValues ? new Snapshot(record) : null;
    const kept = snapshot?.keep(record) ?? record;
    // Waiting would change what the following nodes see.
    const mustNotWait = node.isCustom && (node.sharesStoresWithFollowers || snapshot!.isIncomplete);
    if (mustNotWait && (node.size === 0 || node.started[0] === call)) this.#forwardEarly(call, () => this.#forwardNow(node, record, child));
    else call.outputs.push(() => this.#passOn(node, kept, child, null));
    if (!this.cursor.isInside) this.#onProgress();
  }

  deliver(node: RunningNode, record: StreamRecord): void {
    const { unit } = this.cursor.frame;
    if (this.rollback?.isCancelled(node) === true) return;
    if (node.buffers && unit !== null) {
      // No rollback can take a record out of a buffer.
      if (unit.hasFailed) return;
      unit.keep();
    }
    node.observer?.received(record.timestamp);
    this.#call(node, record);
  }

  /** Runs a part of the node's work whose failure is charged to `record`, and rolls nothing back. */
  detach(node: RunningNode, record: RecordContext, work: () => void): void {
    this.cursor.effects++;
    this.cursor.within({ ...this.cursor.frame, record, isDetached: true }, () => this.#resume(node, work));
  }

  /** Returns a value that can wait: it has copies of the objects that a running processor or aggregate may still change. */
  keep<T>(value: T): T {
    const { lent } = this.cursor.frame;
    return lent === null ? value : lent.keep(value);
  }

  /** The call of this node that runs now, after an `await`. */
  awaitedCall(node: RunningNode): Call | null {
    if (this.cursor.isInside) return null;
    const call = node.isConcurrent && node.trace !== null ? node.trace.current : node.started[0];
    return call === undefined || call.isSettled ? null : call;
  }

  /** The call of this node that runs now; null if the node can pass on its results at once. */
  waitingCall(node: RunningNode): Call | null {
    const { isInside, frame } = this.cursor;
    if (!isInside) return this.awaitedCall(node);
    return frame.gathering?.node === node ? frame.gathering : null;
  }

  /** The frame of the code that runs now for this node, also after an `await`. */
  frameOf(node: RunningNode): Frame {
    return this.awaitedCall(node)?.frame ?? this.cursor.frame;
  }

  #forwardNow(node: RunningNode, record: StreamRecord, child: string | undefined): void {
    if (!node.reusesValues) this.#passOn(node, record, child, this.cursor.frame.lent);
    else if (node.hasAsyncFollower) this.#passOn(node, new Snapshot(record).keep(record), child, null);
    else this.#passOn(node, record, child, new Snapshot(record));
  }

  #forwardEarly(call: Call, forward: () => void): void {
    const work = (): void => {
      for (const output of call.outputs.splice(call.nextOutput)) output();
      forward();
    };
    if (this.cursor.isInside) return this.cursor.within({ ...this.cursor.frame, gathering: null }, work);
    try {
      this.#enter({ ...call.frame }, work);
    } catch (error) {
      throw this.#options.failures === null ? error : this.cursor.stop(placeOf(call.frame.record.metadata), error);
    }
  }

  #passOn(node: RunningNode, record: StreamRecord, child: string | undefined, lent: Snapshot | null): void {
    const children = child === undefined ? node.children : node.children.filter(({ name }) => name === child);
    if (child !== undefined && children.length === 0) throw new StreamsError(`Unknown downstream node: ${child}`);
    const { cursor } = this;
    const outer = cursor.frame;
    const frame = this.#frameAfter(node, record, lent);
    const isBranched = children.length > 1 && typeof record.value === 'object';
    cursor.frame = isBranched ? { ...frame, branched: [...frame.branched, record.value] } : frame;
    try {
      for (const next of children) this.deliver(next, record);
    } finally {
      cursor.frame = outer;
    }
  }

  /** The frame in which the children of the node get this result. Most operators leave it as it is. */
  #frameAfter(node: RunningNode, result: StreamRecord, lent: Snapshot | null): Frame {
    const { key, value, timestamp, headers } = result;
    const { frame } = this.cursor;
    let { record } = frame;
    if (timestamp !== record.timestamp || headers !== record.headers) record = { ...record, timestamp, headers };
    const hasNoInput = node.buffers || (node.isCustom && record.metadata === null && !isChange(value));
    // A dead letter has the result as JSON, without the protection that the serdes of a topic would give it.
    if (hasNoInput && this.#options.failures !== null)
      record = this.#withSecrets.has(node.definition!) ? resultContext(record, null, null) : resultContext(record, key, value);
    const isNullKeyChosen = key === null && (chosenNullKeys.get(result) ?? frame.isNullKeyChosen);
    const isDetached = frame.isDetached || node.processor.keepsWrites === true;
    const waits = node.sharesStoresWithFollowers && frame.waits === 'if locked' ? 'never' : frame.waits;
    const isSame = record === frame.record && lent === frame.lent && isDetached === frame.isDetached && waits === frame.waits;
    return isSame && isNullKeyChosen === frame.isNullKeyChosen ? frame : { ...frame, record, lent, isDetached, waits, isNullKeyChosen };
  }

  #call(node: RunningNode, record: StreamRecord): void {
    const { frame } = this.cursor;
    const key = this.rollback === null ? null : node.lockKeyOf(record.key);
    if (frame.unit !== null) for (const store of node.lockedStores) frame.unit.owner?.use(store, key);
    if (!node.isAsync && frame.waits !== 'always' && !this.#mustWait(node, key)) return this.#runNow(node, null, record, key);
    if (frame.lent === null) this.#checkReuse(node, record.value);
    this.calls.hold(this.#newCall(node, null, record, key), node.phase === 'production' ? null : record.key);
  }

  #checkReuse(node: RunningNode, value: unknown): void {
    const isSame = value === node.lastHeldValue;
    if (node.size > 0 && isSame && !Object.isFrozen(value)) {
      if (this.#watched.get(node)?.hasChanged === true) throw new ProgramError(`${node.name}: ${CHANGED_OBJECT}`);
      warnOfMistake(this.#options, node.name, 'MLR_REUSED_VALUE', SAME_OBJECT, node);
    }
    node.mayGetSameValue = (isSame || node.lastHeldValue === null) && !Object.isFrozen(value);
    node.lastHeldValue = value;
    if (!isSame) this.#watched.delete(node);
    if (this.#isTakingInput) this.#watch(node);
  }

  #watch(node: RunningNode): void {
    if (node.mayGetSameValue && !this.#watched.has(node)) this.#watched.set(node, new Original(node.lastHeldValue));
  }

  /** Calls a punctuator, or the node with a record. Only work that does not end at once becomes a `Call`. */
  #runNow(node: RunningNode, punctuator: (() => unknown) | null, record: StreamRecord | null, key: unknown): void {
    const { cursor } = this;
    const { frame, effects } = cursor;
    const context = frame.record;
    let result: unknown;
    try {
      result = punctuator === null ? node.processor.process(record!) : punctuator();
    } catch (error) {
      frame.record = context;
      const canRetry = cursor.effects === effects && !node.buffers;
      const verdict = this.failures.decide(error, { processor: node.name, phase: node.phase, attempts: 1, canRetry });
      if (verdict.kind === 'end') return verdict.act();
      const call = this.#newCall(node, punctuator, record, key);
      call.failedAttempts = 1;
      return this.calls.adopt(call, retryAfter(verdict.wait));
    }
    if (result instanceof Steps) return this.#startSteps(node, result);
    if (result === undefined || !isPromise(result)) return;
    // A serializer usually waits only for its first record.
    if (node.phase !== 'production') node.markAsync();
    // The function has begun with the value itself, and the later branches have yet to run.
    const checkUnchanged = this.#changeCheck(node, record);
    const call = this.#newCall(node, punctuator, record, key, checkUnchanged);
    call.hasEffects = cursor.effects !== effects;
    this.calls.adopt(call, checkUnchanged === null ? result : checkedWhenSettled(result, checkUnchanged));
  }

  #newCall(
    node: RunningNode,
    punctuator: (() => unknown) | null,
    record: StreamRecord | null,
    key: unknown,
    begunCheck: (() => void) | null = null,
  ): Call {
    const kept = this.keep(record);
    const checkUnchanged = begunCheck ?? this.#changeCheck(node, kept);
    const work = (): unknown => {
      checkUnchanged?.();
      const result = node.processor.process(kept!);
      return checkUnchanged !== null && isPromise(result) ? checkedWhenSettled(result, checkUnchanged) : result;
    };
    return new Call(node, this.cursor.frame, punctuator ?? work, key);
  }

  /** Later branches run while a call waits, and can change its value. A copy would break programs that share an object on purpose. */
  #changeCheck(node: RunningNode, record: StreamRecord | null): (() => void) | null {
    const { branched } = this.cursor.frame;
    if (record === null || !node.hasLaterBranch || branched.length === 0) return null;
    const original = new Original(record.value);
    if (original.isIncomplete && !Object.isFrozen(record.value)) {
      warnOfMistake(this.#options, node.name, 'MLR_HIDDEN_VALUE', HIDDEN_VALUE, node);
    }
    // A function may change an object that its own branch has made.
    const shared = branched.includes(record.value) ? original : new Original(branched);
    return () => {
      if (original.hasChanged && shared.hasChanged) throw new ProgramError(`${node.name}: ${SHARED_VALUE}`);
    };
  }

  #startSteps(node: RunningNode, steps: Steps): void {
    if (this.#resume(node, () => this.#takeSteps(node, steps)) !== true) return;
    steps.data = this.keep(steps.data);
    const call = new Call(node, this.cursor.frame, () => {}, null);
    call.step = () => steps.work.next().done !== true;
    this.calls.adopt(call, null);
  }

  /** Returns true if the work must pause. The next step must not change a store that a waiting result has still to read. */
  #takeSteps(node: RunningNode, { work }: Steps): boolean {
    // The table would take its change for passed on, and a join that still waits for it would take back its result.
    const maxSteps = node.rejoinsEarlierTable && this.cursor.frame.passing !== null ? Infinity : this.stepsAtOnce;
    while (work.next().done !== true) {
      this.#steps++;
      if (this.rollback?.isCancelled(node) === true) work.return();
      else if (this.#steps > maxSteps || this.calls.isBehind(node, this.cursor.frame.position)) return true;
    }
    return false;
  }

  /** Runs work that cannot be retried. Returns undefined if it is cancelled, or has failed and is skipped. */
  #resume<T>(node: RunningNode, work: () => T): T | undefined {
    if (this.rollback?.isCancelled(node) === true) return undefined;
    const { frame } = this.cursor;
    const context = frame.record;
    try {
      return work();
    } catch (error) {
      frame.record = context;
      this.failures.skip(error, node);
      return undefined;
    }
  }

  #begin(call: Call): PromiseLike<unknown> | null {
    const { node, work } = call;
    const { trace } = node;
    if (this.rollback?.isCancelled(node) === true) return null;
    return this.#runPart(call, trace === null ? work : () => trace.run(call), node.started[0] !== call);
  }

  /** Runs a call up to its promise or to its end. With `gathers`, its results wait for a later step. So does its failure. */
  #runPart(call: Call, work: () => unknown, gathers: boolean): PromiseLike<unknown> | null {
    const { cursor } = this;
    const { node } = call;
    const { effects } = cursor;
    try {
      const result = cursor.within({ ...call.frame, gathering: gathers ? call : null }, () => this.#finishSteps(call, work(), gathers));
      call.hasEffects ||= cursor.effects !== effects;
      if (!isPromise(result)) return null;
      if (node.phase !== 'production') node.markAsync();
      return result;
    } catch (error) {
      // An aborted call is expected to fail, and its record is processed again.
      if (this.#signal.aborted || this.rollback?.isCancelled(node) === true) return null;
      call.failedAttempts++;
      const canRetry = !call.hasEffects && cursor.effects === effects && !node.buffers;
      const verdict = this.failures.decide(error, { processor: node.name, phase: node.phase, attempts: call.failedAttempts, canRetry });
      if (verdict.kind === 'retry') return retryAfter(verdict.wait);
      call.outputs.push(verdict.act);
      return null;
    }
  }

  #finishSteps(call: Call, result: unknown, gathers: boolean): unknown {
    if (!(result instanceof Steps)) return result;
    call.hasEffects = true;
    const step = (): boolean => result.work.next().done !== true;
    if (gathers) while (step());
    else if (this.#takeSteps(call.node, result)) call.step = step;
    return undefined;
  }

  #enter<T>(frame: Frame, work: () => T, place?: string): T {
    this.#steps = 0;
    return this.cursor.enter(frame, work, place);
  }

  get #canApply(): boolean {
    return !this.#signal.aborted && (this.cursor.fatal !== null || this.rollback?.journal.canApply === true);
  }

  #mustWait(node: RunningNode, key: unknown): boolean {
    const { frame } = this.cursor;
    return !this.calls.isIdle && (this.calls.holds(node, frame.position) || this.#isLocked(node, key, frame));
  }

  #isLocked({ lockedStores }: RunningNode, key: unknown, { waits, position }: Frame): boolean {
    if (this.rollback === null || waits === 'never' || lockedStores.length === 0) return false;
    return this.rollback.journal.isLocked(lockedStores, key, position);
  }
}

function continued(result: unknown): unknown {
  return result instanceof Continuation ? result.run() : undefined;
}

function retryAfter(wait: Promise<void>): Promise<typeof again> {
  return wait.then(() => again);
}

/** Use the returned promise in place of `result`, because a query builder runs its query again at each `then`. */
function checkedWhenSettled(result: PromiseLike<unknown>, check: () => void): Promise<unknown> {
  return Promise.resolve(result).finally(check);
}
