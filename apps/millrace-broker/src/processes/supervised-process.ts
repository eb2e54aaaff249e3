/** Keeps the process of one broker running. */
import { backoffMs, sleep } from '@millrace/platform/waiting';
import type { Calls, Launch } from './messages.js';
import { type ChildEnvironment, NodeChild } from './node-child.js';

const FIRST_BACKOFF_MS = 100;
const MAX_BACKOFF_MS = 30_000;
/** A process that has served for this long starts with the first backoff again. */
const STABLE_MS = 60_000;

export class SupervisedProcess {
  readonly nodeId: number;
  restarts = 0;
  /** Called when a process that served has ended without handing over its leaderships. */
  onCrashed: ((brokerEpoch: number) => void) | null = null;
  /** Whether the supervisor is stopping. It then stops its processes in its own order, and none starts again. */
  readonly #isEnding: AbortSignal;
  readonly #environment: ChildEnvironment;
  readonly #launch: Launch;
  #child: NodeChild | null = null;
  #stopping = new AbortController();

  constructor(environment: ChildEnvironment, nodeId: number, launch: Omit<Launch, 'format'>, isEnding: AbortSignal) {
    this.#environment = environment;
    this.nodeId = nodeId;
    // Only the first start formats. A directory that is gone at a restart must not be replaced by an empty one.
    this.#launch = { ...launch, format: null };
    this.#isEnding = isEnding;
  }

  get serves(): boolean {
    return this.#child?.serves === true;
  }

  /** Resolves when the broker serves. From then on it is restarted. @throws Error if the process ends before */
  async start(format: Launch['format']): Promise<void> {
    const child = this.#fork(format);
    const exit = await Promise.race([child.started, child.exited]);
    if (exit !== undefined) throw new Error(`Broker ${this.nodeId} did not start: ${exit.reason}`);
    void this.#keepRunning(child);
  }

  /** Takes back `stop`. */
  resume(): void {
    if (this.#isEnding.aborted) return;
    this.#stopping = new AbortController();
    void this.#keepRunning(this.#fork(null));
  }

  /** Returns whether the process stopped cleanly. One that waits for its restart did not. */
  async stop(): Promise<boolean> {
    this.#stopping.abort();
    const exit = await this.#child?.stop();
    if (exit === undefined || exit.isClean) return true;
    if (this.#child?.brokerEpoch !== null)
      this.#environment.logger.error('process did not stop cleanly', { process: this.nodeId, reason: exit.reason });
    return false;
  }

  call<Name extends keyof Calls>(name: Name, ...args: Parameters<Calls[Name]>): Promise<ReturnType<Calls[Name]>> {
    return this.#child?.call(name, ...args) ?? Promise.reject(new Error('the process is not running'));
  }

  #fork(format: Launch['format']): NodeChild {
    const child = new NodeChild(this.#environment, this.nodeId, { ...this.#launch, format });
    child.onSignalled = () => void (this.#isEnding.aborted || child.stop());
    this.#environment.logger.info('starting process', { process: this.nodeId, pid: child.pid });
    return (this.#child = child);
  }

  async #keepRunning(first: NodeChild): Promise<void> {
    const { clock, timers, logger } = this.#environment;
    const { signal } = this.#stopping;
    const isOver = (): boolean => signal.aborted || this.#isEnding.aborted;
    for (let child = first, failures = 0; ; child = this.#fork(null)) {
      await Promise.race([child.started, child.exited]);
      const sinceMs = clock.monotonic();
      const { isClean, reason } = await child.exited;
      if (isOver()) return;
      if (!isClean && child.brokerEpoch !== null) this.onCrashed?.(child.brokerEpoch);
      failures = clock.monotonic() - sinceMs >= STABLE_MS ? 1 : failures + 1;
      const restartInMs = backoffMs(failures, FIRST_BACKOFF_MS, MAX_BACKOFF_MS);
      logger[isClean ? 'warn' : 'error']('process ended', { process: this.nodeId, reason, restartInMs });
      await sleep(timers, restartInMs, { signal });
      if (isOver()) return;
      this.restarts++;
    }
  }
}
