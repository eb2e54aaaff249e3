/** One node of a local cluster, as a process of its own that is started again when it dies. */
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Timer, Timers } from '@millrace/platform';
import { backoffMs } from '@millrace/platform/waiting';
import { LOCAL_NODE, NODE_SERVES } from '../../cli/io.js';

export interface NodeProcessOptions {
  readonly id: number;
  /** Arguments of `millrace`. */
  readonly args: readonly string[];
  readonly timers: Timers;
  /** Milliseconds of a clock that never goes back. */
  readonly now: () => number;
  /** Writes a line about this node. */
  readonly report: (line: string) => void;
  /** Makes the directory of the node again if it is gone. Returns whether it was. */
  readonly restoreDirectory: () => boolean;
}

const FIRST_DELAY_MS = 500;
const MAX_DELAY_MS = 30_000;
/** After running for this long the next restart is quick again. */
const STABLE_MS = 60_000;
/** A node that has not stopped by then is killed. */
const STOP_LIMIT_MS = 30_000;

export class NodeProcess {
  readonly #options: NodeProcessOptions;
  #child: ChildProcess | null = null;
  #restart: Timer | null = null;
  #isStopping = false;
  #hasServed = false;
  #failures = 0;
  #lastError = '';

  constructor(options: NodeProcessOptions) {
    this.#options = options;
  }

  /** Resolves when the node serves clients. Rejects if its first process ends before. */
  start(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#launch(resolve, (how) => reject(new Error(`node ${this.#options.id} did not start: ${this.#lastError || how}`)));
    });
  }

  /** Resolves when the process has ended. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#restart?.cancel();
    const child = this.#child;
    if (child === null) return;
    const ended = new Promise<void>((resolve) => child.once('close', () => resolve()));
    const limit = this.#options.timers.schedule(STOP_LIMIT_MS, () => {
      this.#options.report(`Node ${this.#options.id} has not stopped after ${STOP_LIMIT_MS / 1000} seconds and is killed.`);
      child.kill('SIGKILL');
    });
    // On Windows, every signal is a kill.
    child.stdin?.destroy();
    await ended;
    limit.cancel();
  }

  #launch(onReady: () => void, onFailed: (how: string) => void): void {
    const { id, args, now, report } = this.#options;
    const startedMs = now();
    const child = spawn(process.execPath, [process.argv[1]!, ...args], {
      stdio: ['pipe', 'pipe', 'pipe'],
      // In a process group of its own, Ctrl-C reaches only the parent, which stops the nodes.
      detached: true,
      windowsHide: true,
      // The port for metrics in KAFKA_OPTS is free for one process only.
      env: { ...process.env, KAFKA_OPTS: undefined, [LOCAL_NODE]: String(id) },
    });
    this.#child = child;
    createInterface(child.stdout).on('line', (line) => {
      if (line === NODE_SERVES) {
        this.#hasServed = true;
        onReady();
        // Nodes that stop together warn about each other.
      } else if (!this.#isStopping) report(`node ${id}: ${line}`);
    });
    createInterface(child.stderr).on('line', (line) => {
      this.#lastError = line;
      // The error of a failed start is in the rejection.
      if (this.#hasServed) report(`node ${id}: ${line}`);
    });
    child.once('error', (error) => onFailed(error.message));
    child.once('close', (code, signal) => {
      this.#child = null;
      if (this.#isStopping) return;
      const how = signal === null ? `exit code ${code}` : signal;
      if (!this.#hasServed) return onFailed(how);
      this.#startAgain(how, now() - startedMs);
    });
  }

  #startAgain(how: string, ranMs: number): void {
    const { id, timers, report, restoreDirectory } = this.#options;
    if (ranMs >= STABLE_MS) this.#failures = 0;
    const delayMs = backoffMs(++this.#failures, FIRST_DELAY_MS, MAX_DELAY_MS);
    report(`Node ${id} ${how === 'exit code 0' ? 'stopped' : `died (${how})`}. It starts again in ${delayMs / 1000} seconds.`);
    this.#restart = timers.schedule(delayMs, () => {
      if (this.#isStopping) return;
      if (restoreDirectory()) report(`Node ${id} has lost its directory. It copies its data from the other nodes.`);
      this.#launch(
        () => report(`Node ${id} runs again.`),
        (reason) => report(`Node ${id} could not be started: ${reason}`),
      );
    });
  }
}
