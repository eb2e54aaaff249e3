/** A process that a test kills and starts again. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { vi } from 'vitest';
import { watchLog } from '../settings/logged-errors.js';

export class KillableProcess {
  /** Both streams, since the last start. */
  output = '';
  readonly #command: string;
  readonly #arguments: readonly string[];
  readonly #readyUrl: string;
  #child: ChildProcess | null = null;

  /** @param readyUrl has the status 200 when the process is ready */
  constructor(command: string, commandArguments: readonly string[], readyUrl: string) {
    this.#command = command;
    this.#arguments = commandArguments;
    this.#readyUrl = readyUrl;
  }

  async start(): Promise<void> {
    const child = spawn(this.#command, this.#arguments);
    if (this.#command === process.execPath) watchLog(child);
    this.#child = child;
    this.output = '';
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', (text: string) => (this.output += text));
    const isReady = async (): Promise<boolean> => (await fetch(this.#readyUrl).catch(() => null))?.status === 200;
    await vi.waitUntil(async () => !this.#isRunning() || isReady(), { timeout: 500_000, interval: 100 });
    if (!this.#isRunning()) throw new Error(`${this.#command} has ended: ${this.output}`);
  }

  /** kill -9 */
  async kill(): Promise<void> {
    if (this.#isRunning() && this.#child!.kill('SIGKILL')) await once(this.#child!, 'exit');
  }

  #isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null;
  }
}
