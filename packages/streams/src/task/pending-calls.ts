/**
 * The calls of a task's nodes that wait for a promise, or for other calls. Each node passes on its results in the order of its records. A node
 * also waits for earlier calls that can still reach it, its stores or its topic, so results are those of a synchronous program.
 *
 * A promise that settles only ends its call. Results are passed on in `step`, when the runtime has time and room for output.
 */
import { keyText } from '../state/state-store.js';
import type { Frame } from './frame.js';
import type { RunningNode } from './running-node.js';

/** Results wait behind a slow call. A node has at most this many times its concurrency of started calls. */
const STARTED_PER_RUNNING = 4;
/** Calls with the same key run one after the other, and a commit waits for all of them. */
const MAX_CALLS_PER_KEY = 8;
/** Of a synchronous node that waits for others. */
const MAX_HELD_CALLS = 256;

/** The key of punctuators, which never run together with another call of their node. */
export const punctuators: unique symbol = Symbol('punctuators');

/** A call whose promise resolves with this begins again. */
export const again: unique symbol = Symbol('again');

/**
 * A place in the depth-first order of a synchronous run, compared number by number. The last number counts the calls that have come from
 * this one, so what a call has still to do comes after them.
 */
export type Position = number[];

/** What one node does for one record. */
export class Call {
  readonly node: RunningNode;
  readonly frame: Frame;
  readonly work: () => unknown;
  /** The key by which it waits for the writes of earlier units. */
  readonly lockKey: unknown;
  failedAttempts = 0;
  /** Whether it has written or forwarded something, so that it cannot be retried. */
  hasEffects = false;
  /** Null: the call need not wait for another one. */
  key: unknown = null;
  /** What the call has passed on before its turn. Its failure comes last. */
  readonly outputs: (() => void)[] = [];
  nextOutput = 0;
  /** Continues work that was paused, and returns whether there is more. */
  step: (() => boolean) | null = null;
  isSettled = false;
  nextOfKey: Call | null = null;

  /** `parent` is the frame of the work that it comes from. */
  constructor(node: RunningNode, parent: Frame, work: () => unknown, lockKey: unknown) {
    this.node = node;
    this.frame = { ...parent, position: nextIn(parent.position), lent: null, gathering: null, waits: 'if locked' };
    this.work = work;
    this.lockKey = lockKey;
  }

  get position(): Position {
    return this.frame.position;
  }
}

export interface CallHost {
  /** Runs the work of a call, and returns its promise if it has one. */
  begin(call: Call): PromiseLike<unknown> | null;
  /** `outcome` returns the result of that promise, or throws its error. Returns another promise if the call goes on waiting. */
  end(call: Call, outcome: () => unknown): PromiseLike<unknown> | null;
  /** Runs an output or a step of a call. Returns undefined if it has failed and is skipped. */
  resume(call: Call, work: () => unknown): unknown;
  /** Whether the call must not begin yet, because earlier work that can still fail has written to its stores. */
  isLocked(call: Call): boolean;
  onPending(call: Call): void;
  /** Called when the call has passed on all of its results. */
  onDone(call: Call): void;
  /** Called when a step may have become possible. */
  onProgress(): void;
}

/** The calls of one node. */
export class NodeCalls {
  readonly name: string;
  readonly concurrency: number;
  /** In the order of their records. */
  readonly started: Call[] = [];
  /** Started calls that can run: their key has become free, or they are retried. */
  readonly ready: Call[] = [];
  readonly keys: Map<unknown, { last: Call; count: number }> = new Map();
  /** Those from `nextHeld` on are not started yet. */
  readonly held: Call[] = [];
  nextHeld = 0;
  size = 0;
  running = 0;
  crowdedKeys = 0;
  hasAwaited = false;
  /** The nodes from which a record can still reach this one, its stores or its topic. */
  before: ReadonlySet<NodeCalls> = new Set();
  sharesStoresWithFollowers = false;
  /** The highest concurrency up to this node. With fewer calls waiting for a lock, the functions before it would stand idle. */
  maxLockedCalls = 1;

  constructor(name: string, concurrency: number) {
    this.name = name;
    this.concurrency = concurrency;
  }

  hasCallBefore(position: Position): boolean {
    return isBefore(this.started[0], position) || isBefore(this.held[this.nextHeld], position);
  }

  get hasRoom(): boolean {
    const { concurrency, started, running, ready } = this;
    if (concurrency === 1) return started.length === 0;
    return running + ready.length < concurrency && started.length < STARTED_PER_RUNNING * concurrency && this.crowdedKeys === 0;
  }

  get isFull(): boolean {
    return !this.hasRoom || this.held.length - this.nextHeld >= (this.hasAwaited ? 1 : MAX_HELD_CALLS);
  }
}

export class PendingCalls {
  /** The nodes that have calls. */
  readonly busy: Set<NodeCalls> = new Set();
  readonly #host: CallHost;

  constructor(host: CallHost) {
    this.#host = host;
  }

  get isIdle(): boolean {
    return this.busy.size === 0;
  }

  /** Whether the task must not take another record. */
  get isFull(): boolean {
    for (const node of this.busy) if (node.isFull || this.#waitsForFollower(node)) return true;
    return false;
  }

  get canStep(): boolean {
    for (const node of this.busy) if (this.#canRelease(node) || this.#nextReady(node) >= 0 || this.#canStartHeld(node)) return true;
    return false;
  }

  /** Whether a record must wait before this node. */
  holds(node: NodeCalls, position: Position): boolean {
    return node.size > 0 || this.isBehind(node, position);
  }

  /** Whether an earlier call of another node can still reach this one, its stores or its topic. */
  isBehind(node: NodeCalls, position: Position): boolean {
    if (this.isIdle) return false;
    for (const other of this.busy) if (other !== node && node.before.has(other) && other.hasCallBefore(position)) return true;
    return false;
  }

  /** Adds a call that a later step starts. */
  hold(call: Call, key: unknown): void {
    const { held, nextHeld, concurrency } = call.node;
    if (concurrency > 1) call.key = identityOf(key);
    this.#add(call);
    let at = held.length;
    while (at > nextHeld && isBefore(call, held[at - 1]!.position)) at--;
    held.splice(at, 0, call);
  }

  /** Adds a call that has returned a promise, or was paused, while its node had no others. */
  adopt(call: Call, promise: PromiseLike<unknown> | null): void {
    this.#add(call);
    call.node.started.push(call);
    this.#await(call, promise);
  }

  /** Passes on one result, or starts one call. Returns false if all wait. @throws what the call or its followers throw */
  step(): boolean {
    for (const node of this.busy) {
      if (this.#canRelease(node)) this.#release(node);
      else if (this.#nextReady(node) >= 0) this.#run(node.ready.splice(this.#nextReady(node), 1)[0]!);
      else if (this.#canStartHeld(node)) this.#startHeld(node);
      else continue;
      return true;
    }
    return false;
  }

  #add(call: Call): void {
    this.#host.onPending(call);
    call.node.size++;
    this.busy.add(call.node);
  }

  /** Such calls reach the later async function one by one. More of them would gain nothing, and a stop could not finish them in time. */
  #waitsForFollower(node: NodeCalls): boolean {
    if (node.held.length - node.nextHeld < node.maxLockedCalls) return false;
    for (const other of this.busy)
      if (other.running > 0 && other.before.has(node) && !node.before.has(other)) return this.#host.isLocked(node.held[node.nextHeld]!);
    return false;
  }

  #canRelease(node: NodeCalls): boolean {
    const first = node.started[0];
    if (first === undefined) return false;
    if (first.step === null) return first.isSettled || first.nextOutput < first.outputs.length;
    // A full cache can pass on a change from anywhere. If that waits for this call, this call must not wait for it.
    if (node.hasCallBefore(first.position)) return true;
    // Otherwise all results of the paused work would pile up before a slow node.
    for (const other of this.busy) if (other.isFull && other.hasCallBefore(first.position)) return false;
    return !this.isBehind(node, first.position);
  }

  /** The index of the first ready call that can run, or -1. */
  #nextReady({ ready, running, concurrency }: NodeCalls): number {
    return ready.length === 0 || running >= concurrency ? -1 : ready.findIndex((call) => !this.#host.isLocked(call));
  }

  #canStartHeld(node: NodeCalls): boolean {
    const next = node.held[node.nextHeld];
    if (next === undefined || !node.hasRoom || this.isBehind(node, next.position)) return false;
    if (node.concurrency === 1 && this.#host.isLocked(next)) return false;
    if (node.started.length > 0 && (next.key === punctuators || node.started[0]!.key === punctuators)) return false;
    return !node.sharesStoresWithFollowers || next.key === null || !node.started.some(({ key }) => key === next.key);
  }

  #startHeld(node: NodeCalls): void {
    const call = node.held[node.nextHeld++]!;
    if (2 * node.nextHeld >= node.held.length) {
      node.held.splice(0, node.nextHeld);
      node.nextHeld = 0;
    }
    node.started.push(call);
    const same = call.key === null ? undefined : node.keys.get(call.key);
    if (same === undefined) {
      if (call.key !== null) node.keys.set(call.key, { last: call, count: 1 });
      // A locked call does not hold up those with other keys.
      if (node.concurrency > 1 && this.#host.isLocked(call)) node.ready.push(call);
      else this.#run(call);
      return;
    }
    same.last.nextOfKey = call;
    same.last = call;
    if (++same.count === MAX_CALLS_PER_KEY) node.crowdedKeys++;
  }

  #run(call: Call): void {
    this.#await(call, this.#host.begin(call));
  }

  #await(call: Call, promise: PromiseLike<unknown> | null): void {
    const { node } = call;
    if (promise === null) return this.#settle(node, call);
    node.hasAwaited = true;
    node.running++;
    const end = (outcome: (() => unknown) | typeof again): void => {
      if (outcome === again) node.ready.push(call);
      else this.#await(call, this.#host.end(call, outcome));
      node.running--;
      this.#host.onProgress();
    };
    Promise.resolve(promise).then(
      (result) => end(result === again ? again : () => result),
      (error: unknown) =>
        end(() => {
          throw error;
        }),
    );
  }

  #settle(node: NodeCalls, call: Call): void {
    call.isSettled = true;
    if (call.key === null) return;
    if (node.keys.get(call.key)!.count-- === MAX_CALLS_PER_KEY) node.crowdedKeys--;
    if (call.nextOfKey === null) node.keys.delete(call.key);
    else node.ready.push(call.nextOfKey);
  }

  #release(node: NodeCalls): void {
    const call = node.started[0]!;
    const { step } = call;
    call.step = null;
    try {
      if (step !== null && this.#host.resume(call, step) === true) call.step = step;
      else if (call.nextOutput < call.outputs.length) this.#host.resume(call, call.outputs[call.nextOutput++]!);
    } finally {
      if (call.nextOutput === call.outputs.length) {
        call.outputs.length = 0;
        call.nextOutput = 0;
        if (call.isSettled && call.step === null) this.#remove(node);
      }
    }
  }

  #remove(node: NodeCalls): void {
    const call = node.started.shift()!;
    if (--node.size === 0) this.busy.delete(node);
    this.#host.onDone(call);
  }
}

function isBefore(call: Call | undefined, other: Position): boolean {
  return call !== undefined && isEarlier(call.position, other);
}

/** Returns the position of the next work that comes from `parent`. */
export function nextIn(parent: Position): Position {
  const position = [...parent, 0];
  parent[parent.length - 1]!++;
  return position;
}

export function isEarlier(position: Position, other: Position): boolean {
  for (let at = 0; at < position.length && at < other.length; at++) if (position[at] !== other[at]) return position[at]! < other[at]!;
  return false;
}

/** Keys that are objects are the same if their content is. */
export function identityOf(key: unknown): unknown {
  if (typeof key !== 'object' || key === null) return key ?? null;
  if (key instanceof Uint8Array) return keyText(key);
  return JSON.stringify(key, (_name, part: unknown) => (typeof part === 'bigint' ? String(part) : part));
}
