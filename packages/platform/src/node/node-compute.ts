/** Runs tasks in worker threads. They start when they are needed and end when they are idle, so nothing has to close them. */
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';
import type { Worker } from 'node:worker_threads';
import type { Compute, Task } from '../compute.js';
import type { Logger } from '../logger.js';
import { withOwnBytes } from './own-bytes.js';
import type { TaskCall, TaskResult } from './task-worker.js';

/** At least two, so that one long task does not delay all others. At most four, because each can need some hundred MB. */
const maxThreads = (): number => Math.min(4, Math.max(2, process.getBuiltinModule('node:os').availableParallelism() - 1));
/** A thread keeps its memory until it ends. */
const MAX_IDLE_MS = 60_000;

interface Job {
  readonly task: Task<unknown, unknown>;
  readonly input: unknown;
  readonly resolve: (output: unknown) => void;
  readonly reject: (error: Error) => void;
}

interface Thread {
  readonly worker: Worker;
  job: Job | null;
  /** Whether it has ever returned a result. */
  works: boolean;
  idleTimer: NodeJS.Timeout | null;
}

/** The logger gets a warning if no thread can start. Tasks then run on the event loop. */
export function nodeCompute(logger?: Logger): Compute {
  const pools = new Map<Task<never, unknown>['script'], ThreadPool>();
  return {
    run<I, O>(task: Task<I, O>, input: I): Promise<O> {
      const pool = pools.get(task.script) ?? new ThreadPool(task.script, logger);
      pools.set(task.script, pool);
      return new Promise<unknown>((resolve, reject) => {
        pool.add({ task: task as Task<unknown, unknown>, input, resolve, reject });
      }) as Promise<O>;
    },
  };
}

/** The threads of one script. */
class ThreadPool {
  readonly #script: () => URL;
  readonly #logger: Logger | undefined;
  readonly #waiting: Job[] = [];
  readonly #threads: Set<Thread> = new Set();
  readonly #maxThreads = maxThreads();
  #canStart = true;

  constructor(script: () => URL, logger: Logger | undefined) {
    this.#script = script;
    this.#logger = logger;
  }

  add(job: Job): void {
    this.#waiting.push(job);
    this.#startNext();
  }

  #startNext(): void {
    while (this.#waiting.length > 0) {
      const thread = this.#freeThread();
      if (thread !== null) start(thread, this.#waiting.shift()!);
      else if (this.#canStart) return;
      else runHere(this.#waiting.shift()!);
    }
  }

  #freeThread(): Thread | null {
    for (const thread of this.#threads) if (thread.job === null) return thread;
    if (!this.#canStart || this.#threads.size === this.#maxThreads) return null;
    try {
      return this.#newThread();
    } catch (error) {
      this.#giveUp(error);
      return null;
    }
  }

  #newThread(): Thread {
    const thread: Thread = { worker: newWorker(this.#script()), job: null, works: false, idleTimer: null };
    this.#threads.add(thread);
    thread.worker.on('message', (result: TaskResult) => this.#finish(thread, result));
    thread.worker.on('error', (error) => this.#fail(thread, error));
    thread.worker.on('exit', () => this.#fail(thread, new Error('the worker thread has ended')));
    return thread;
  }

  #finish(thread: Thread, result: TaskResult): void {
    const job = thread.job!;
    thread.job = null;
    thread.works = true;
    // An idle thread must not keep the process alive.
    thread.worker.unref();
    thread.idleTimer = setTimeout(() => {
      this.#threads.delete(thread);
      void thread.worker.terminate();
    }, MAX_IDLE_MS).unref();
    if ('error' in result) job.reject(result.error);
    else job.resolve(result.output);
    this.#startNext();
  }

  /** The thread has ended by itself. If it never worked, no other will. */
  #fail(thread: Thread, error: Error): void {
    if (!this.#threads.delete(thread)) return;
    if (thread.idleTimer !== null) clearTimeout(thread.idleTimer);
    if (thread.works) thread.job?.reject(error);
    else {
      this.#giveUp(error);
      if (thread.job !== null) this.#waiting.unshift(thread.job);
    }
    this.#startNext();
  }

  #giveUp(error: unknown): void {
    if (this.#canStart) this.#logger?.warn('cannot start a worker thread; large compressed batches will delay other requests', { error });
    this.#canStart = false;
  }
}

function start(thread: Thread, job: Job): void {
  if (thread.idleTimer !== null) clearTimeout(thread.idleTimer);
  thread.job = job;
  thread.worker.ref();
  const call: TaskCall = { name: job.task.name, input: withOwnBytes(job.input, []) };
  // The bytes are copied. The first transfer of a buffer would make V8 discard all code of this thread that uses a typed array, and
  // compile it again with more checks.
  thread.worker.postMessage(call);
}

function runHere({ task, input, resolve, reject }: Job): void {
  setImmediate(() => {
    new Promise((done) => done(task.run(input))).then(resolve, reject);
  });
}

function newWorker(script: URL): Worker {
  // Clients start no threads, and an import would slow down their start.
  const { Worker } = process.getBuiltinModule('node:worker_threads');
  if (!import.meta.url.endsWith('.ts')) return new Worker(script);
  // The loaders of tsx and vitest do not reach into threads. With an imported `createRequire`, webpack would fail where tsx is missing.
  const requireHere = process.getBuiltinModule('node:module').createRequire(import.meta.url);
  const loader = process.getBuiltinModule('node:url').pathToFileURL(requireHere.resolve('tsx/esm/api').replace('.cjs', '.mjs')).href;
  const source = script.href.replace(/\.js$/, '.ts');
  const start = `import(${JSON.stringify(loader)}).then(({ register }) => (register(), import(${JSON.stringify(source)})))`;
  return new Worker(start, { eval: true, execArgv: ['--conditions=@millrace/source'] });
}
