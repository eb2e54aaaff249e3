/** A child process of the benchmarks, which communicates in messages. It runs from sources, unless it is a compiled `.mjs` file. */
import { fork, type ChildProcess } from 'node:child_process';

export class ChildModule {
  readonly #child: ChildProcess;
  readonly #waiting: { resolve: (message: unknown) => void; reject: (error: Error) => void }[] = [];
  #ended: Error | null = null;

  /** With `source` (default) our packages also run from sources, otherwise from their builds. */
  constructor(path: string, moduleArguments: readonly string[] = [], { source = true }: { readonly source?: boolean } = {}) {
    this.#child = fork(path, [...moduleArguments], {
      execArgv: path.endsWith('.mjs') ? [] : [...(source ? ['--conditions=@millrace/source'] : []), '--import', 'tsx'],
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    this.#child.on('message', (message) => this.#waiting.shift()?.resolve(message));
    this.#child.once('exit', (code, signal) => {
      this.#ended = new Error(`${path} exited with ${signal ?? code}`);
      for (const { reject } of this.#waiting.splice(0)) reject(this.#ended);
    });
  }

  /** Sends a message, if given, and returns the next one from the process. The process must respond in order. */
  request(message?: object | string): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.#ended !== null) return reject(this.#ended);
      this.#waiting.push({ resolve, reject });
      // A message fails only if the process is exiting, which rejects the request.
      if (message !== undefined) this.#child.send(message, () => {});
    });
  }

  kill(): void {
    this.#child.kill('SIGKILL');
  }

  stop(): Promise<void> {
    if (this.#ended !== null) return Promise.resolve();
    const gone = new Promise<void>((resolve) => this.#child.once('exit', () => resolve()));
    if (this.#child.connected) this.#child.disconnect();
    return gone;
  }
}
