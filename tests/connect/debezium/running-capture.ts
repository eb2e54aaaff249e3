/** Runs a source of changes without a worker. Each batch counts as written, and its last offset as stored. */
import { setTimeout as wait } from 'node:timers/promises';
import type { SourceConnector, SourcePosition, SourceRecord } from '@millrace/connect';
import { readOptions } from '@millrace/connect/internal';
import { nodePlatform } from '@millrace/platform';
import { onTestFinished } from 'vitest';

export class RunningCapture {
  readonly records: SourceRecord[] = [];
  readonly warnings: string[] = [];
  /** If a test sets it, it gets the reasons that a worker would show in the trace, by table. Otherwise the source logs them as warnings. */
  undelivered: Map<string, string | null> | null = null;
  /** The subjects of the notes. */
  readonly notes = new Set<string>();
  /** The last text of each note, by subject. */
  readonly reasons = new Map<string, string | null>();
  readonly config: Record<string, string>;
  offset: SourcePosition | null = null;
  /** The last offset that the source had stored at once. A crash can lose all later ones. */
  flushedOffset: SourcePosition | null = null;
  /** Called with the records of each batch that has some. The source waits for it. */
  onBatch: (records: SourceRecord[]) => unknown = () => {};
  /** Lets a test skip a wait of the source. */
  skippedMs = 0;
  readonly #connector: SourceConnector;
  #stopping = new AbortController();
  #ended: Promise<unknown> = Promise.resolve();
  #error: unknown = null;

  constructor(connector: SourceConnector, config: Record<string, string>) {
    this.#connector = connector;
    this.config = { 'status.update.interval.ms': '100', ...config };
    onTestFinished(() => this.stop());
  }

  /** Starts at the stored offset, and ends after `maxBatches` with records. */
  start(more: Record<string, string> = {}, maxBatches = Infinity): Promise<unknown> {
    const config = Object.assign(this.config, more);
    const { signal } = (this.#stopping = new AbortController());
    const warn = (message: string, fields = {}) => this.warnings.push([message, ...Object.values(fields)].join(' '));
    const logged = new Set<string | null>();
    const platform = nodePlatform();
    const monotonic = () => platform.clock.monotonic() + this.skippedMs;
    const batches = this.#connector.read({
      options: readOptions(this.#connector.options, config),
      config,
      signal,
      platform: { ...platform, clock: { ...platform.clock, now: () => platform.clock.now(), monotonic } },
      logger: { info() {}, warn, error: warn } as never,
      sleep: (ms) => wait(Math.min(ms, 20)),
      offsetOf: () => this.offset,
      onWritten() {},
      reportUndelivered: (table, reason) => {
        this.undelivered?.set(table, reason);
        // A worker logs the reason too. The sources log an outage of all tables themselves.
        if (reason !== null && table !== 'all tables' && !logged.has(reason)) warn(reason);
        logged.add(reason);
      },
      reportDamage: async (subject, reason) => {
        this.reasons.set(subject, reason);
        if (reason === null) this.notes.delete(subject);
        else this.notes.add(subject);
      },
    });
    const run = async () => {
      for await (const batch of batches) {
        const records = batch.filter(({ isOffsetOnly }) => !isOffsetOnly);
        this.records.push(...records);
        this.offset = JSON.parse(JSON.stringify(batch.at(-1)!.sourceOffset));
        if (batch.at(-1)!.flushesOffsets) this.flushedOffset = this.offset;
        if (records.length === 0) continue;
        await this.onBatch(records);
        if (--maxBatches === 0) break;
      }
    };
    this.#error = null;
    return (this.#ended = run().catch((error) => (this.#error = error)));
  }

  async until(isDone: () => unknown): Promise<void> {
    while (!(await isDone())) {
      if (this.#error !== null) throw this.#error;
      await wait(10);
    }
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#ended;
  }

  /** The values without tombstones. */
  get values() {
    return this.records.flatMap(({ value }) => value ?? []);
  }

  /** Each change as table, operation and ID: `orders c1`. */
  get events(): string[] {
    return this.values.map(({ source, op, before, after }) => `${source.table} ${op}${(after ?? before)?.id ?? ''}`);
  }

  /** The IDs in a copy that applies the events of a table in order. */
  copyOf(table: string): number[] {
    const ids = new Set<number>();
    for (const { op, before, after } of this.values.filter(({ source }) => source.table === table))
      if (op === 't') ids.clear();
      else if (op === 'd') ids.delete(before.id);
      else ids.add(after.id);
    return [...ids].toSorted((left, right) => left - right);
  }

  async untilEvent(event: string): Promise<string[]> {
    await this.until(() => this.events.includes(event));
    return this.events;
  }
}
