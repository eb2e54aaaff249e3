/** The processes that apply filters. Each search has one request at a time, and the requests are served in the order of their arrival. */
import { type ChildProcess, fork } from 'node:child_process';
import type { Clock } from '@millrace/platform';
import { FilterError, filterScript, type FilterRequest, type FilterResponse, type Verdict } from './filter-messages.js';

const MAX_PROCESSES = 4;
const MAX_HEAP_MB = 512;
/** A process that nobody needed for this time gives its memory back. */
const MAX_IDLE_MS = 60_000;

export class FilterPool {
  readonly #clock: Clock;
  readonly #all = new Set<ChildProcess>();
  /** The one that was used last is at the end. */
  #idle: { readonly child: ChildProcess; readonly sinceMs: number }[] = [];
  readonly #waiting: (() => void)[] = [];
  #running = 0;
  #isClosed = false;
  readonly #cleaning = setInterval(() => this.#endIdle(), MAX_IDLE_MS).unref();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the verdicts for the first records. @throws FilterError */
  async run(request: FilterRequest): Promise<readonly Verdict[]> {
    if (this.#running < MAX_PROCESSES) this.#running++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      if (this.#isClosed) throw new Error('The console stops.');
      const child = this.#idle.pop()?.child ?? this.#start();
      const response = await call(child, request);
      this.#idle.push({ child, sinceMs: this.#clock.monotonic() });
      if ('problem' in response) throw new FilterError(response.problem);
      return response.verdicts;
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#running--;
      else next();
    }
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#cleaning);
    for (const child of this.#all) child.kill('SIGKILL');
  }

  #start(): ChildProcess {
    const isSource = import.meta.url.endsWith('.ts');
    const script = isSource ? new URL(filterScript().href.replace(/\.js$/, '.ts')) : filterScript();
    const child = fork(script, {
      execArgv: [`--max-old-space-size=${MAX_HEAP_MB}`, ...(isSource ? ['--conditions=@millrace/source', '--import=tsx'] : [])],
      // What NODE_OPTIONS loads, such as a debugger or an agent for tracing, is meant for the console.
      env: { ...process.env, NODE_OPTIONS: '' },
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    this.#all.add(child);
    const forget = (): void => {
      child.kill('SIGKILL');
      this.#all.delete(child);
      this.#idle = this.#idle.filter((one) => one.child !== child);
    };
    return child.on('error', forget).on('exit', forget);
  }

  #endIdle(): void {
    const oldMs = this.#clock.monotonic() - MAX_IDLE_MS;
    while ((this.#idle[0]?.sinceMs ?? Infinity) < oldMs) this.#idle.shift()?.child.kill('SIGKILL');
  }
}

function call(child: ChildProcess, request: FilterRequest): Promise<FilterResponse> {
  return new Promise((resolve, reject) => {
    const onExit = (code: number | null, signal: string | null): void =>
      reject(new FilterError(`the search ended with ${signal ?? `exit code ${code}`}. It may have needed more than ${MAX_HEAP_MB} MB`));
    child.once('exit', onExit).once('error', reject);
    child.once('message', (response: FilterResponse) => {
      child.off('exit', onExit).off('error', reject);
      resolve(response);
    });
    try {
      child.send(request);
    } catch (error) {
      child.kill('SIGKILL');
      throw error;
    }
  });
}
