/** One life of a broker's process, as its supervisor sees it: from the fork to the exit. */
import { type ChildProcess, fork } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Platform } from '@millrace/platform';
import type { CommandProcess } from '../run-command.js';
import type { Calls, Launch, ToProcess, ToSupervisor } from './messages.js';

export interface ChildEnvironment extends Pick<Platform, 'clock' | 'timers' | 'logger'> {
  /** The file that this program was started from. */
  readonly program: string;
  readonly own: Pick<CommandProcess, 'environment' | 'out' | 'err'>;
}

export interface Exit {
  readonly isClean: boolean;
  readonly reason: string;
}

const CALL_TIMEOUT_MS = 8000;
const PING_INTERVAL_MS = 2000;
/** Counted, not timed, so that a machine that wakes from a pause kills nothing. */
const MAX_MISSED_PINGS = 6;
const STOP_LIMIT_MS = 120_000;
/** The time in which the supervisor gets a signal that was sent to all processes. */
const SIGNAL_GRACE_MS = 1000;

export class NodeChild {
  /** Resolves when the node serves, and never if it ends before. */
  readonly started: Promise<void>;
  readonly exited: Promise<Exit>;
  /** Null until the node serves. */
  brokerEpoch: number | null = null;
  readonly #environment: ChildEnvironment;
  readonly #child: ChildProcess;
  readonly #calls = new Map<number, (result: { value?: unknown; error?: string }) => void>();
  #nextCall = 0;
  #failure: string | null = null;
  #hasExited = false;
  #isStopping = false;
  /** Called if only this process got a signal, or the supervisor has not noticed its own yet. */
  onSignalled: (() => void) | null = null;

  constructor(environment: ChildEnvironment, nodeId: number, launch: Launch) {
    const { program, own } = environment;
    this.#environment = environment;
    // The node ID is only for people who list processes.
    const child = fork(program, ['supervised', `node.id=${nodeId}`], { env: own.environment, stdio: ['ignore', 'pipe', 'pipe', 'ipc'] });
    this.#child = child;
    // Whole lines, because writes of several processes to one pipe can mix. A fork that finds no descriptors has no streams.
    if (child.stdout) createInterface(child.stdout).on('line', (line) => own.out(line));
    if (child.stderr) createInterface(child.stderr).on('line', (line) => own.err(line));
    this.started = new Promise((resolve) => child.on('message', (message: ToSupervisor) => this.#receive(message, resolve)));
    child.on('error', ({ message }) => (this.#failure ??= message));
    this.exited = new Promise((resolve) => child.once('close', (code, signal) => resolve(this.#noteExit(code, signal))));
    this.#send({ type: 'launch', launch });
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  get serves(): boolean {
    return this.brokerEpoch !== null && !this.#hasExited && !this.#isStopping;
  }

  /** @throws Error if the process fails the call, ends, or does not respond in time */
  call<Name extends keyof Calls>(name: Name, ...args: Parameters<Calls[Name]>): Promise<ReturnType<Calls[Name]>> {
    if (this.#hasExited) return Promise.reject(new Error('the process is not running'));
    const id = this.#nextCall++;
    return new Promise((resolve, reject) => {
      const late = (): void => this.#calls.get(id)?.({ error: `the process did not respond within ${CALL_TIMEOUT_MS} ms` });
      const timer = this.#environment.timers.schedule(CALL_TIMEOUT_MS, late, { keepAlive: false });
      this.#calls.set(id, ({ value, error }) => {
        timer.cancel();
        this.#calls.delete(id);
        // The handlers on the other side have the types of `Calls`.
        if (error === undefined) resolve(value as ReturnType<Calls[Name]>);
        else reject(new Error(error));
      });
      this.#send({ type: 'call', id, name, args });
    });
  }

  stop(): Promise<Exit> {
    if (!this.#isStopping && !this.#hasExited) {
      this.#isStopping = true;
      this.#send({ type: 'stop' });
      this.#later(STOP_LIMIT_MS, () => this.#kill(`it did not stop within ${STOP_LIMIT_MS} ms, and was killed`));
    }
    return this.exited;
  }

  #receive(message: ToSupervisor, onStarted: () => void): void {
    if (message.type === 'result') this.#calls.get(message.id)?.(message);
    else if (message.type === 'failed') this.#failure = message.reason;
    else if (message.type === 'signalled') this.#later(SIGNAL_GRACE_MS, () => this.onSignalled?.());
    else if (message.type === 'started') {
      this.brokerEpoch = message.brokerEpoch;
      this.#watch(0);
      onStarted();
    }
  }

  /** A liveness probe sees only the supervisor, so the supervisor must end a process that hangs. */
  #watch(missed: number): void {
    if (this.#isStopping) return;
    if (missed >= MAX_MISSED_PINGS) return this.#kill('it did not respond for a minute, and was killed');
    this.#later(PING_INTERVAL_MS, () => {
      this.call('ping').then(
        () => this.#watch(0),
        () => this.#watch(missed + 1),
      );
    });
  }

  #later(delayMs: number, run: () => void): void {
    this.#environment.timers.schedule(delayMs, () => this.#hasExited || run(), { keepAlive: false });
  }

  #kill(reason: string): void {
    this.#failure ??= reason;
    this.#child.kill('SIGKILL');
  }

  #send(message: ToProcess): void {
    // A channel closes because its process ends, and that is reported.
    if (this.#child.connected) this.#child.send(message, () => {});
  }

  #noteExit(code: number | null, signal: string | null): Exit {
    this.#hasExited = true;
    for (const settle of this.#calls.values()) settle({ error: 'the process is not running' });
    // A process that is still loading has no handlers for signals, and has opened nothing.
    const isEarly = this.brokerEpoch === null && ['SIGINT', 'SIGTERM', 'SIGHUP'].includes(signal ?? '');
    return { isClean: code === 0 || isEarly, reason: this.#failure ?? (signal === null ? `exit code ${code}` : `signal ${signal}`) };
  }
}
