/**
 * Runs a source without a worker, one batch at a time, so that a generator decides how far it lags behind the database. Offsets are stored
 * late and in the middle of batches, as a worker stores them.
 */
import { setTimeout as wait } from 'node:timers/promises';
import type { SourceConnector, SourcePosition, SourceRecord } from '@millrace/connect';
import { readOptions } from '@millrace/connect/internal';
import { nodePlatform, type Random } from '@millrace/platform';

const IDLE_MS = 15;
const TIMEOUT_MS = 120_000;

export class CaptureRun {
  readonly config: Record<string, string>;
  /** Warnings and errors, each with its level in front. */
  readonly log: string[] = [];
  readonly #connector: SourceConnector;
  readonly #random: Random;
  readonly #written: SourceRecord[] = [];
  /** The number of written records whose offsets are stored, or forgotten after a crash. */
  #settled = 0;
  #stored: SourcePosition | null = null;
  #latest: SourcePosition | null = null;
  #task: { batches: AsyncIterator<readonly SourceRecord[]>; stopping: AbortController } | null = null;
  #next: Promise<IteratorResult<readonly SourceRecord[]>> | null = null;

  /** The task starts when it is first advanced. Give it its own `random`: how often it draws depends on timing. */
  constructor(connector: SourceConnector, config: Record<string, string>, random: Random) {
    this.#connector = connector;
    this.config = { ...config };
    this.#random = random;
  }

  /** What all topics hold, in order. */
  get records(): SourceRecord[] {
    return this.#written.filter(({ isOffsetOnly }) => isOffsetOnly !== true);
  }

  /** The offset of the last batch, which may not be stored yet. */
  get offset(): SourcePosition | null {
    return this.#latest;
  }

  /** Takes up to `count` batches, and returns early if the source is idle. @throws what fails the task */
  async advance(count = 1): Promise<void> {
    for (let taken = 0; taken < count; taken++) {
      this.#next ??= (this.#task ??= this.#start()).batches.next();
      const next = await Promise.race([this.#next, wait(IDLE_MS)]);
      if (next === undefined) return;
      this.#next = null;
      if (next.done === true) return wait(IDLE_MS);
      for (const record of next.value) this.#written.push(record);
      this.#latest = next.value.at(-1)?.sourceOffset ?? this.#latest;
      if (next.value.at(-1)?.flushesOffsets === true) this.#store(this.#written.length);
      else if (this.#random.below(3) > 0) this.#store(this.#unsettledPlace());
    }
  }

  async until(what: string, isDone: () => unknown): Promise<void> {
    for (const end = performance.now() + TIMEOUT_MS; !(await isDone()); await this.advance())
      if (performance.now() > end) throw new Error(`Timeout: ${what}, at ${textOf(this.#latest)}\n${this.log.join('\n')}`);
  }

  /** Waits for a statement. The source advances if that takes long, because it may hold a lock that the statement needs. */
  async during<Result>(statement: Promise<Result>): Promise<Result> {
    let isDone = false;
    await Promise.race([statement.finally(() => (isDone = true)), wait(2 * IDLE_MS)]);
    await this.until('a statement ends', () => isDone);
    return statement;
  }

  /** Ends the task like a crash: Kafka keeps some of the records after the stored offset, and the next task repeats them. */
  async crash(): Promise<void> {
    await this.#end();
    this.#settled = this.#written.length = this.#unsettledPlace();
    this.#latest = this.#stored;
  }

  /** Ends the task and stores its last offset. The next `advance` starts a new one, which reads `config` again. */
  async stop(): Promise<void> {
    await this.#end();
    this.#store(this.#written.length);
  }

  #unsettledPlace(): number {
    return this.#settled + this.#random.below(this.#written.length - this.#settled + 1);
  }

  #store(count: number): void {
    if (count > this.#settled) this.#stored = JSON.parse(JSON.stringify(this.#written[count - 1]!.sourceOffset));
    this.#settled = count;
  }

  #start() {
    const [config, stopping] = [{ ...this.config }, new AbortController()];
    const logAs =
      (level: string) =>
      (message: string, fields = {}) =>
        this.log.push([level, message, ...Object.values(fields)].join(' '));
    const batches = this.#connector.read({
      options: readOptions(this.#connector.options, config),
      config,
      signal: stopping.signal,
      platform: nodePlatform(),
      logger: { debug() {}, info() {}, warn: logAs('WARN'), error: logAs('ERROR') } as never,
      sleep: (ms) => wait(Math.min(ms, IDLE_MS)),
      offsetOf: () => this.#stored,
      onWritten() {},
    });
    return { batches: batches[Symbol.asyncIterator](), stopping };
  }

  async #end(): Promise<void> {
    const [task, next] = [this.#task, this.#next];
    this.#task = this.#next = null;
    task?.stopping.abort();
    await next?.catch(() => {});
    await task?.batches.return?.();
  }
}

/** JSON in which bytes are readable, so that a search finds them. */
export function textOf(value: unknown): string {
  return JSON.stringify(value, function (key, converted) {
    const own = this[key];
    if (own instanceof Uint8Array) return Buffer.from(own).toString('latin1');
    return own instanceof Map ? [...own] : typeof own === 'bigint' ? String(own) : converted;
  });
}
