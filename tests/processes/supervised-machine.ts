/** A machine of a test: a properties file, a directory, and runs of `millrace-broker` on them. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFailed, onTestFinished } from 'vitest';
import { freePort } from './free-port.js';
import type { Program } from './program.js';
import { watchLog } from '../settings/logged-errors.js';

const MOST_PROCESSES = 3;
const OUTPUT_SHOWN = 6000;

export interface MachinePorts {
  /** That of the first process. The next ports are free for the others. */
  readonly port: number;
  readonly controllerPort: number;
  readonly metricsPort: number;
}

export class SupervisedMachine {
  readonly home: string = mkdtempSync(join(tmpdir(), 'millrace-processes-'));
  readonly data: string = join(this.home, 'data');
  readonly file: string = join(this.home, 'server.properties');
  readonly ports: MachinePorts;
  readonly bootstrapServers: string;
  readonly #program: Program;
  readonly #runs: Run[] = [];

  private constructor(program: Program, ports: MachinePorts) {
    this.#program = program;
    this.ports = ports;
    this.bootstrapServers = `127.0.0.1:${ports.port}`;
    onTestFailed(() => console.error(this.#runs.map(({ output }) => output.slice(-OUTPUT_SHOWN)).join('\n--- next run ---\n')));
    onTestFinished(async () => {
      await Promise.all(this.#runs.map((run) => run.destroy()));
      rmSync(this.home, { recursive: true, force: true, maxRetries: 5 });
    });
  }

  static async create(
    program: Program,
    properties: (ports: MachinePorts) => Record<string, string> = () => ({}),
  ): Promise<SupervisedMachine> {
    const ports = { port: await freeRange(), controllerPort: await freePort(), metricsPort: await freePort() };
    const machine = new SupervisedMachine(program, ports);
    const all = {
      'process.roles': 'broker,controller',
      'node.id': '1',
      listeners: `PLAINTEXT://127.0.0.1:${ports.port},CONTROLLER://127.0.0.1:${ports.controllerPort}`,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.bootstrap.servers': `127.0.0.1:${ports.controllerPort}`,
      'log.dirs': machine.data,
      'metrics.host': '127.0.0.1',
      'metrics.port': String(ports.metricsPort),
      'offsets.topic.replication.factor': '1',
      'offsets.topic.num.partitions': '3',
      'group.initial.rebalance.delay.ms': '0',
      'broker.heartbeat.interval.ms': '200',
      // Longer than any test may take, so none passes by waiting for the end of a session.
      'broker.session.timeout.ms': '900000',
      ...properties(ports),
    };
    writeFileSync(
      machine.file,
      Object.entries(all)
        .map(([name, value]) => `${name}=${value}\n`)
        .join(''),
    );
    return machine;
  }

  /** Starts the program with the file, and with a supervisor unless `processes` is null. */
  launch(processes: number | 'auto' | null, more: readonly string[] = [], environment: Record<string, string> = {}): Run {
    const flags = processes === null ? [] : [`--processes=${processes}`, '--process-port-step=1'];
    return this.run([this.file, '--format-if-new', ...flags, ...more], environment);
  }

  run(args: readonly string[], environment: Record<string, string>): Run {
    const run = new Run(this.#program, args, { CLUSTER_ID: 'MkU3OEVBNTcwNTJENDM2Qk', ...environment });
    this.#runs.push(run);
    return run;
  }

  /** The status and the text of a page of the metrics port. */
  async page(path: string, port: number = this.ports.metricsPort): Promise<string> {
    const response = await fetch(`http://127.0.0.1:${port}${path}`);
    return `${response.status} ${(await response.text()).trim()}`;
  }
}

export class Run {
  output = '';
  /** The exit code, or null after a signal. */
  readonly ended: Promise<number | null>;
  readonly #child: ChildProcess;
  #isOver = false;

  constructor(program: Program, args: readonly string[], environment: Record<string, string>) {
    // A group of its own, as in a terminal.
    const child = spawn(process.execPath, [program.path, ...args], { env: { ...process.env, ...environment }, detached: true });
    watchLog(child);
    this.#child = child;
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', (text: string) => (this.output += text));
    this.ended = new Promise<number | null>((resolve) => child.once('close', resolve)).finally(() => (this.#isOver = true));
  }

  /** Resolves when the output has the text this often. @throws Error with the output if the program ends before */
  async logs(text: string, times: number = 1): Promise<this> {
    const endMs = performance.now() + 300_000;
    while (this.output.split(text).length <= times) {
      if (this.#isOver || performance.now() > endMs) throw new Error(`the log lacks "${text}":\n${this.output}`);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    return this;
  }

  /** The warnings and errors. */
  get problems(): string[] {
    return this.output.split('\n').filter((line) => line !== '' && !line.includes('] INFO '));
  }

  /** Of the latest process of this broker. */
  pidOf(nodeId: number): number {
    return Number([...this.output.matchAll(new RegExp(`starting process \\(process=${nodeId} pid=(\\d+)`, 'g'))].at(-1)![1]);
  }

  signal(signal: NodeJS.Signals, target: 'supervisor' | 'group' = 'supervisor'): Promise<number | null> {
    process.kill(target === 'group' ? -this.#child.pid! : this.#child.pid!, signal);
    return this.ended;
  }

  /** Resolves with the last line of a start that fails. */
  async refusal(): Promise<string> {
    const code = await this.ended;
    if (code !== 1) throw new Error(`exit code ${code}:\n${this.output}`);
    return this.problems.at(-1)!;
  }

  async destroy(): Promise<void> {
    if (!this.#isOver) await this.signal('SIGKILL', 'group');
  }
}

export async function freeRange(): Promise<number> {
  let [first, length] = [await freePort(), 1];
  while (length < MOST_PROCESSES) {
    const next = await freePort();
    [first, length] = next === first + length ? [first, length + 1] : [next, 1];
  }
  return first;
}
