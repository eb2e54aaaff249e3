/** A process of the stack, through all its restarts. */
import { spawn, type ChildProcess } from 'node:child_process';
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { bugIn } from '../settings/logged-errors.js';
import { residentMemory } from '../hostile/process-memory.js';
import { patiently, type Journal } from './journal.js';

/** Linux counts processor time in these units. */
const TICKS_PER_SECOND = 100;
/** A failure shows the end of the log, because the file may be on a machine that is gone. */
const SHOWN_LINES = 10;

export interface ServiceOptions {
  readonly name: string;
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Matches the line that it prints when it is ready. */
  readonly ready: RegExp;
  readonly logFile: string;
}

export interface Usage {
  readonly residentBytes: number;
  readonly openFiles: number;
  readonly processorSeconds: number;
}

/** From Linux's /proc. Null if the process has ended. */
export function usageOf(pid: number): Usage | null {
  try {
    const residentBytes = residentMemory(pid);
    if (residentBytes === null) return null;
    const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ').slice(11, 13).map(Number);
    const openFiles = readdirSync(`/proc/${pid}/fd`).length;
    return { residentBytes, openFiles, processorSeconds: (user! + system!) / TICKS_PER_SECOND };
  } catch {
    return null;
  }
}

export class Service {
  readonly name: string;
  readonly #options: ServiceOptions;
  readonly #journal: Journal;
  #child: ChildProcess | null = null;
  #ended: Promise<unknown> = Promise.resolve();
  #isEnding = false;

  constructor(options: ServiceOptions, journal: Journal) {
    this.name = options.name;
    this.#options = options;
    this.#journal = journal;
  }

  /** Null while it does not run. */
  get pid(): number | null {
    return this.#child?.pid ?? null;
  }

  /** Resolves when it is ready. If it ends by itself later, that is a failure. @throws Error if it ends before */
  start(): Promise<void> {
    const { name, command, environment, ready, logFile } = this.#options;
    // In a process group of its own, Ctrl-C does not reach it before the report is written.
    const child = spawn(command[0]!, command.slice(1), { env: { ...process.env, ...environment }, detached: true });
    this.#child = child;
    this.#isEnding = false;
    this.#ended = new Promise((resolve) => child.once('close', (code, signal) => resolve(code ?? signal)));
    const started = new Promise<void>((resolve, reject) => {
      child.once('error', reject);
      let lastLines: string[] = [];
      const note = (line: string): void => {
        lastLines = [...lastLines, line].slice(-SHOWN_LINES);
        appendFileSync(logFile, `${line}\n`);
        if (ready.test(line)) resolve();
        if (/\bERROR\b/.test(line) && bugIn(line) !== null) this.#journal.fail(`a bug in the log of ${name}: ${line}`);
        if (/\bERROR\b|Warning: /.test(line)) this.#journal.errors.add(`log of ${name}: ${line}`);
      };
      for (const input of [child.stdout, child.stderr]) createInterface({ input }).on('line', note);
      void this.#ended.then((status) => {
        this.#child = null;
        const problem = `${name} has ended by itself with ${String(status)}. ${logFile} ends with:\n${lastLines.join('\n')}`;
        if (!this.#isEnding) this.#journal.fail(problem);
        reject(new Error(problem));
      });
    });
    return patiently(`the start of ${name}`, started);
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#child?.kill(signal);
  }

  /** Sends the signal at once, and resolves when the process has ended. After SIGTERM, any exit code but 0 is a failure. */
  async end(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    if (this.#child === null) return;
    this.#isEnding = true;
    this.#child.kill(signal);
    const status = await patiently(`the end of ${this.name} after ${signal}`, this.#ended);
    if (signal === 'SIGTERM' && status !== 0) this.#journal.fail(`${this.name} has ended with ${String(status)} after SIGTERM: expected 0`);
  }
}
