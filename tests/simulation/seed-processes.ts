/** Runs seeds in one process for each processor. They run a bundle, which is much faster than the modules that vitest or tsx load. */
import { type ChildProcess, fork } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { availableParallelism, getPriority, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { isCiList } from '../settings/seeds.js';
import type { Job, Reply, ResultOf } from './seed-process.js';

/** One process for each processor leaves none for threads of the garbage collector. With these flags the seeds need a fifth less time. */
const v8Flags = ['--single-threaded-gc', '--max-semi-space-size=128'];
/** Seeds run in virtual time, so they can wait while other tests need the processors. */
const NICENESS = 7;
/** In CI each core runs a test file already. */
const maxProcesses = isCiList() ? 1 : availableParallelism();

export class SeedProcesses {
  readonly #directory: string;
  readonly #all = new Set<ChildProcess>();
  readonly #idle: ChildProcess[] = [];
  readonly #waiting: ((child: ChildProcess) => void)[] = [];

  private constructor(directory: string) {
    this.#directory = directory;
  }

  static async start(): Promise<SeedProcesses> {
    const directory = await mkdtemp(join(tmpdir(), 'millrace-simulation-'));
    await build({
      entryPoints: [join(import.meta.dirname, 'seed-process.ts')],
      outfile: join(directory, 'seed-process.mjs'),
      bundle: true,
      format: 'esm',
      platform: 'node',
      target: 'node20',
      // It has native code, and the simulation keeps all state stores in memory.
      external: ['lmdb'],
      conditions: ['@millrace/source'],
      banner: { js: "import { createRequire as bundleRequire } from 'node:module'; const require = bundleRequire(import.meta.url);" },
    });
    return new SeedProcesses(directory);
  }

  /** Waits for a free process, and runs the job there. Rejects with the message of its failure. */
  async run<J extends Job>(job: J, seed: number): Promise<ResultOf<J>> {
    const child =
      this.#idle.pop() ??
      (this.#all.size < maxProcesses ? this.#fork() : await new Promise<ChildProcess>((take) => this.#waiting.push(take)));
    const reply = await new Promise<Reply>((resolve) => {
      const ended = (code: number | null, signal: string | null): void =>
        resolve({ failure: `${job}, seed ${seed}: the process ended with ${signal ?? code}` });
      child.once('exit', ended).once('message', (message: Reply) => {
        child.off('exit', ended);
        resolve(message);
      });
      child.send([job, seed]);
    });
    const isAlive = this.#all.has(child);
    const take = this.#waiting.shift();
    if (take !== undefined) take(isAlive ? child : this.#fork());
    else if (isAlive) this.#idle.push(child);
    if ('failure' in reply) throw new Error(reply.failure);
    return reply.result as ResultOf<J>;
  }

  async stop(): Promise<void> {
    this.#waiting.length = 0;
    for (const child of this.#all) child.kill('SIGKILL');
    await rm(this.#directory, { recursive: true });
  }

  #fork(): ChildProcess {
    const child = fork(join(this.#directory, 'seed-process.mjs'), { execArgv: v8Flags, serialization: 'advanced' });
    setPriority(child.pid!, Math.max(NICENESS, getPriority()));
    this.#all.add(child);
    return child.once('exit', () => this.#all.delete(child));
  }
}
