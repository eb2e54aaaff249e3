/** Runs the program millrace-broker. */
import { spawn, type ChildProcess } from 'node:child_process';
import { freePort } from './free-port.js';
import type { Program } from './program.js';
import { watchLog } from '../settings/logged-errors.js';

const START_LIMIT_MS = 300_000;
const OUTPUT_KEPT = 8000;

export interface BrokerSettings {
  /** Is formatted if it is new. */
  readonly directory: string;
  /** The port that clients get in Metadata responses. Default: the broker's own port. */
  readonly advertisedPort?: number;
  readonly properties?: Readonly<Record<string, string>>;
  /** For new directories. Default: a new cluster. */
  readonly clusterId?: string;
  /** A command that runs the broker, such as `nsenter`. It must become the broker's process. */
  readonly runBy?: readonly string[];
}

/** A running broker. */
export class BrokerProcess {
  readonly port: number;
  readonly pid: number;
  /** Resolves with the exit code, or null after a signal. */
  readonly ended: Promise<number | null>;
  readonly #child: ChildProcess;
  readonly #output: () => string;
  readonly #errors: readonly string[];

  private constructor(child: ChildProcess, port: number, ended: Promise<number | null>, output: () => string, errors: readonly string[]) {
    this.#errors = errors;
    this.#child = child;
    this.pid = child.pid!;
    this.port = port;
    this.ended = ended;
    this.#output = output;
  }

  /** Resolves when the broker is ready. @throws Error with its output if it does not start */
  static async start(program: Program, settings: BrokerSettings): Promise<BrokerProcess> {
    for (;;) {
      const broker = await BrokerProcess.launch(program, settings);
      if (await broker.#isServing()) return broker;
      // Another process took the port between the check and the start.
      if (!broker.output.includes('EADDRINUSE')) throw new Error(`the broker did not start:\n${broker.output}`);
    }
  }

  /** Starts the broker without waiting until it is ready. */
  static async launch(program: Program, settings: BrokerSettings): Promise<BrokerProcess> {
    const { directory, advertisedPort, properties = {}, clusterId, runBy = [] } = settings;
    const port = await freePort();
    const all = {
      'process.roles': 'broker,controller',
      'node.id': '1',
      listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:0`,
      'advertised.listeners': `PLAINTEXT://127.0.0.1:${advertisedPort ?? port}`,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.bootstrap.servers': '127.0.0.1:9093',
      'log.dirs': directory,
      'offsets.topic.replication.factor': '1',
      'group.initial.rebalance.delay.ms': '0',
      ...properties,
    };
    const overrides = Object.entries(all).map(([name, value]) => `--override=${name}=${value}`);
    const [command = '', ...commandArguments] = [...runBy, process.execPath, program.path, '--format-if-new', ...overrides];
    const child = spawn(command, commandArguments, {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, ...(clusterId !== undefined && { CLUSTER_ID: clusterId }) },
    });
    watchLog(child);
    let output = '';
    const errors: string[] = [];
    const note = (bytes: Buffer): void => {
      const text = bytes.toString();
      output = `${output}${text}`.slice(-OUTPUT_KEPT);
      errors.push(...text.split('\n').filter((line) => line.includes(' ERROR ')));
      child.emit('output');
    };
    child.stdout.on('data', note);
    child.stderr.on('data', note);
    const ended = new Promise<number | null>((resolve) => child.once('close', (code) => resolve(code)));
    return new BrokerProcess(child, port, ended, () => output, errors);
  }

  /** Resolves when the program has printed something or has exited. */
  get firstWord(): Promise<void> {
    if (this.output !== '') return Promise.resolve();
    const said = new Promise<void>((resolve) => this.#child.once('output', () => resolve()));
    return Promise.race([said, this.ended.then(() => undefined)]);
  }

  /** Lines that it logged as errors. */
  get errors(): readonly string[] {
    return this.#errors;
  }

  /** The latest output. */
  get output(): string {
    return this.#output();
  }

  async #isServing(): Promise<boolean> {
    const late = setTimeout(() => this.#child.kill('SIGKILL'), START_LIMIT_MS);
    const started = new Promise<boolean>((resolve) => {
      this.#child.on('output', () => {
        if (/ INFO started /.test(this.output)) resolve(true);
      });
    });
    const serves = await Promise.race([started, this.ended.then(() => false)]);
    clearTimeout(late);
    return serves;
  }

  /** Stops the process in the middle of what it does, until `resume`. */
  pause(): void {
    this.#child.kill('SIGSTOP');
  }

  resume(): void {
    this.#child.kill('SIGCONT');
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.ended;
  }

  /** Sends SIGTERM and waits until the broker has exited. @throws Error if the exit code is not 0 */
  async stop(): Promise<void> {
    this.#child.kill('SIGTERM');
    const late = setTimeout(() => this.#child.kill('SIGKILL'), START_LIMIT_MS);
    const code = await this.ended;
    clearTimeout(late);
    if (code !== 0) throw new Error(`the broker exited with code ${code}:\n${this.output}`);
  }
}
