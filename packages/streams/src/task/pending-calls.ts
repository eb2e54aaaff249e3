/**
 * The calls of a task's nodes that wait for a promise, or for other calls. Each node passes on its results in the order of its records. A node
 * also waits for earlier records that can still reach it, its stores or its topic, so results are those of a synchronous program.
 *
 * A promise that settles only marks its call. Everything else happens in `step`, when the runtime has time and room for output.
 */
import { isPromise } from '@millrace/config/internal/options';
import type { RecordContext } from '../processor.js';
import { Continuation } from '../promises.js';
import { keyText } from '../state/state-store.js';
import type { InputRecord } from './record-queues.js';

/** Results wait behind a slow call. A node has at most this many times its concurrency of started calls. */
const STARTED_PER_RUNNING = 4;
/** Calls with the same key run one after the other, and a commit waits for all of them. */
const MAX_CALLS_PER_KEY = 8;
/** Of a synchronous node that waits for others. */
const MAX_HELD_CALLS = 256;

/** Where a call comes from. */
export interface Origin {
  readonly context: RecordContext;
  readonly input: InputRecord | null;
  /** Calls with a smaller one belong to earlier records. */
  readonly order: number;
}

export interface Call extends Origin {
  /** Null: the call need not wait for another one. */
  readonly key: unknown;
  readonly work: () => unknown;
  /** What the call has passed on before its turn. Its failure comes last. */
  readonly outputs: (() => void)[];
  nextOutput: number;
  isSettled: boolean;
  nextOfKey: Call | null;
}

export interface CallHost {
  /** Runs a part of a call, in the context of its record. */
  enter(calls: NodeCalls, call: Call, work: () => unknown): unknown;
  /** Whether a record in one node can still reach the other node, its stores or its topic. */
  precedes(earlier: NodeCalls, later: NodeCalls): boolean;
  /** Called when a step may have become possible. */
  onProgress(): void;
}

/** The calls of one node. */
export class NodeCalls {
  readonly name: string;
  readonly concurrency: number;
  /** In the order of their records. */
  readonly started: Call[] = [];
  /** Started calls whose key has become free. */
  readonly ready: Call[] = [];
  readonly keys: Map<unknown, { last: Call; count: number }> = new Map();
  /** Those from `nextHeld` on are not started yet. */
  readonly held: Call[] = [];
  nextHeld = 0;
  size = 0;
  running = 0;
  crowdedKeys = 0;
  hasAwaited = false;

  constructor(name: string, concurrency: number) {
    this.name = name;
    this.concurrency = concurrency;
  }

  get firstOrder(): number {
    return Math.min(this.started[0]?.order ?? Infinity, this.held[this.nextHeld]?.order ?? Infinity);
  }

  get hasRoom(): boolean {
    const { concurrency, started, running, ready } = this;
    if (concurrency === 1) return started.length === 0;
    return running + ready.length < concurrency && started.length < STARTED_PER_RUNNING * concurrency && this.crowdedKeys === 0;
  }

  get isFull(): boolean {
    return !this.hasRoom || this.held.length - this.nextHeld >= (this.hasAwaited ? 1 : MAX_HELD_CALLS);
  }

  get canRelease(): boolean {
    const first = this.started[0];
    return first !== undefined && (first.isSettled || first.nextOutput < first.outputs.length);
  }

  get canStartReady(): boolean {
    return this.ready.length > 0 && this.running < this.concurrency;
  }
}

export class PendingCalls {
  /** The nodes that have calls. */
  readonly busy: Set<NodeCalls> = new Set();
  readonly #host: CallHost;
  #nextOrder = 0;

  constructor(host: CallHost) {
    this.#host = host;
  }

  /** Whether the task must not take another record. */
  get isFull(): boolean {
    for (const node of this.busy) if (node.isFull) return true;
    return false;
  }

  get canStep(): boolean {
    for (const node of this.busy) if (node.canRelease || node.canStartReady || this.#canStartHeld(node)) return true;
    return false;
  }

  /** The order of a call that does not come from another one. */
  newOrder(): number {
    return this.#nextOrder++;
  }

  /** Whether a record must wait before this node. */
  holds(node: NodeCalls, order: number): boolean {
    return node.size > 0 || this.#isBehind(node, order);
  }

  /** Adds a call that a later step starts. */
  hold(node: NodeCalls, origin: Origin, key: unknown, work: () => unknown): void {
    const { held } = node;
    let at = held.length;
    while (at > node.nextHeld && held[at - 1]!.order > origin.order) at--;
    held.splice(at, 0, this.#add(node, origin, node.concurrency === 1 ? null : identityOf(key), work));
  }

  /** Adds a call that has returned a promise while its node had no others. */
  adopt(node: NodeCalls, origin: Origin, promise: PromiseLike<unknown>): void {
    const call = this.#add(node, origin, null, () => {});
    node.started.push(call);
    this.#await(node, call, promise);
  }

  /** Passes on one result, or starts one call. Returns false if all wait. @throws what the call or its followers throw */
  step(): boolean {
    for (const node of this.busy) {
      if (node.canRelease) this.#release(node);
      else if (node.canStartReady) this.#run(node, node.ready.shift()!);
      else if (this.#canStartHeld(node)) this.#startHeld(node);
      else continue;
      return true;
    }
    return false;
  }

  #add(node: NodeCalls, { context, input, order }: Origin, key: unknown, work: () => unknown): Call {
    node.size++;
    this.busy.add(node);
    return { context, input, order, key, work, outputs: [], nextOutput: 0, isSettled: false, nextOfKey: null };
  }

  #isBehind(node: NodeCalls, order: number): boolean {
    for (const other of this.busy) if (other !== node && other.firstOrder < order && this.#host.precedes(other, node)) return true;
    return false;
  }

  #canStartHeld(node: NodeCalls): boolean {
    const next = node.held[node.nextHeld];
    return next !== undefined && node.hasRoom && !this.#isBehind(node, next.order);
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
      return this.#run(node, call);
    }
    same.last.nextOfKey = call;
    same.last = call;
    if (++same.count === MAX_CALLS_PER_KEY) node.crowdedKeys++;
  }

  #run(node: NodeCalls, call: Call): void {
    let result: unknown;
    try {
      result = this.#host.enter(node, call, call.work);
    } finally {
      if (isPromise(result)) this.#await(node, call, result);
      else this.#settle(node, call);
    }
  }

  #await(node: NodeCalls, call: Call, promise: PromiseLike<unknown>): void {
    node.hasAwaited = true;
    node.running++;
    const end = (output: (() => void) | null): void => {
      if (output !== null) call.outputs.push(output);
      node.running--;
      this.#settle(node, call);
      this.#host.onProgress();
    };
    Promise.resolve(promise).then(
      (result) => end(result instanceof Continuation ? result.run : null),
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
    try {
      if (call.nextOutput < call.outputs.length) this.#host.enter(node, call, call.outputs[call.nextOutput++]!);
    } finally {
      if (call.nextOutput === call.outputs.length) {
        call.outputs.length = 0;
        call.nextOutput = 0;
        if (call.isSettled) this.#remove(node);
      }
    }
  }

  #remove(node: NodeCalls): void {
    node.started.shift();
    if (--node.size === 0) this.busy.delete(node);
  }
}

/** Keys that are objects are the same if their content is. */
function identityOf(key: unknown): unknown {
  if (typeof key !== 'object' || key === null) return key ?? null;
  if (key instanceof Uint8Array) return keyText(key);
  return JSON.stringify(key, (_name, part: unknown) => (typeof part === 'bigint' ? String(part) : part));
}
