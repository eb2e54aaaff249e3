/** One of Debezium's connectors in a JVM, one task at a time. */
import { spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as wait } from 'node:timers/promises';
import { quickJvm } from '../../compatibility/foreign-programs.js';

/** Key, value and headers are the output of JsonConverter. */
export interface TextRecord {
  readonly topic: string;
  readonly key: string;
  readonly value: string;
  readonly headers: [string, string][];
  readonly offset: Record<string, string | number | boolean | null>;
}

export class Debezium {
  /** The default of each option. */
  options: Record<string, string | null> | null = null;
  records: TextRecord[] = [];
  readonly #process: ChildProcess;
  readonly #className: string;
  #error: string | null = null;
  #isRunning = false;

  constructor(classPath: string, className: string) {
    this.#className = className;
    const flags = ['-Xmx512m', '-Duser.timezone=UTC', '-Dfile.encoding=UTF-8', ...quickJvm];
    this.#process = spawn('java', [...flags, '-cp', classPath, join(import.meta.dirname, 'RunDebezium.java'), className]);
    let log = '';
    this.#process.stderr!.on('data', (text) => (log = (log + text).slice(-4_000)));
    this.#process.on('exit', () => (this.#error = `Debezium has ended: ${log}`));
    createInterface({ input: this.#process.stdout! }).on('line', (line) => {
      const { options, record, error, stopped } = JSON.parse(line);
      if (options) this.options = options;
      if (record) this.records.push(record);
      if (error) this.#error = error;
      if (stopped) [this.#isRunning, this.#error] = [false, null];
    });
  }

  start(config: Record<string, string>, offset: unknown = null): void {
    this.records = [];
    this.#isRunning = true;
    this.#process.stdin!.write(
      `${JSON.stringify({ config: { 'connector.class': this.#className, 'poll.interval.ms': '20', ...config }, offset })}\n`,
    );
  }

  async until(isDone: () => unknown): Promise<void> {
    while (!(await isDone())) {
      if (this.#error !== null) throw new Error(this.#error);
      await wait(20);
    }
  }

  async stop(): Promise<void> {
    if (!this.#isRunning) return;
    this.#process.stdin!.write('\n');
    while (this.#isRunning && this.#process.exitCode === null) await wait(20);
  }

  kill(): void {
    this.#process.kill('SIGKILL');
  }
}
