/**
 * The tracing channels `millrace:send`, `process`, `commit` and `rebalance`, with the events of `tracePromise` of Node.js. They are built
 * from plain channels, because most of these operations are no promise: `send` returns one that must not be awaited for the caller.
 */
import { runtime } from '#runtime';
import type { DiagnosticsChannel } from './runtime/runtime.js';

/** How an operation has ended. */
export type TraceOutcome = { readonly result: unknown } | { readonly error: unknown };

export class TraceChannel {
  readonly #start: DiagnosticsChannel;
  readonly #end: DiagnosticsChannel;
  readonly #asyncStart: DiagnosticsChannel;
  readonly #asyncEnd: DiagnosticsChannel;
  readonly #error: DiagnosticsChannel;

  constructor(name: 'send' | 'process' | 'commit' | 'rebalance') {
    const channel = (event: string): DiagnosticsChannel => runtime.channel(`tracing:millrace:${name}:${event}`);
    this.#start = channel('start');
    this.#end = channel('end');
    this.#asyncStart = channel('asyncStart');
    this.#asyncEnd = channel('asyncEnd');
    this.#error = channel('error');
  }

  /** Check it before making a context: then nothing is spent while nobody listens. */
  get isObserved(): boolean {
    return (
      this.#start.hasSubscribers ||
      this.#end.hasSubscribers ||
      this.#asyncStart.hasSubscribers ||
      this.#asyncEnd.hasSubscribers ||
      this.#error.hasSubscribers
    );
  }

  /** Runs `work` with the stores that are bound to `start`. It must reject rather than throw. */
  async around<T>(context: object, work: () => Promise<T>): Promise<T> {
    try {
      const result = await this.#start.runStores(context, () => {
        const running = work();
        this.#end.publish(context);
        return running;
      });
      this.finish(context, { result });
      return result;
    } catch (error) {
      this.finish(context, { error });
      throw error;
    }
  }

  /** For an operation that no single function performs. Call `finish` once for it. */
  begin(context: object): void {
    this.#start.runStores(context, () => this.#end.publish(context));
  }

  finish(context: object, outcome: TraceOutcome): void {
    Object.assign(context, outcome);
    if ('error' in outcome) this.#error.publish(context);
    this.#asyncStart.publish(context);
    this.#asyncEnd.publish(context);
  }
}
