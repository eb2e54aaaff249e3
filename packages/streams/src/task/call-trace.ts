/** Finds the call of a processor after an `await`. Before Node.js 24, each enabled storage slows down every promise, so all share one. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Call, NodeCalls } from './pending-calls.js';

const storage = new AsyncLocalStorage<Call>();
let openTraces = 0;

export class CallTrace {
  #node: NodeCalls | null;

  constructor(node: NodeCalls) {
    this.#node = node;
    openTraces++;
  }

  /** A library can run this node's callback in the context of another node, whose call does not count. */
  get current(): Call | undefined {
    const call = storage.getStore();
    return call?.node === this.#node ? call : undefined;
  }

  run(call: Call): unknown {
    return storage.run(call, call.work);
  }

  close(): void {
    if (this.#node === null) return;
    this.#node = null;
    openTraces--;
    if (openTraces === 0) storage.disable();
  }
}
