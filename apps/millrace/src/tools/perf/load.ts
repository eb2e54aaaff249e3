/** What the tools that put load on a cluster share: their clients, Ctrl-C, the pace of sending, and the table of metrics. */
import { Admin } from '@millrace/admin';
import { adminTable, consumerTable, producerTable } from '@millrace/config';
import type { ProducerSettings } from '@millrace/config';
import { Consumer, type RebalanceListener } from '@millrace/consumer';
import type { Platform } from '@millrace/platform';
import { Producer } from '@millrace/producer';
import { clientOptions, clientSettings } from '../../cli/client-settings.js';
import { clusterAddress, CONNECT_LIMIT_MS } from '../../cli/cluster.js';
import { watchConnections } from '../../cli/connection-watch.js';
import { consumerOptions } from '../console/connect-consumer.js';
import { producerOptions } from '../console/connect-producer.js';
import type { CommonOptions } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { cell, columnWidth } from '../../cli/output.js';

export type Properties = Readonly<Record<string, string>>;

/** The clients get the properties of the tool, and `overrides` win over those. They are closed at the end. */
export interface Load {
  /** Prints nothing after the tool has failed: the loop of the tool ends a moment later, and its figures would follow the error. */
  readonly io: ToolIo;
  readonly platform: Platform;
  /** Aborted by Ctrl-C, which also ends the polls of the consumers. */
  readonly signal: AbortSignal;
  producer(overrides?: Properties): Producer;
  consumer(overrides: Properties, rebalanceListener?: RebalanceListener): Consumer;
  admin(): Admin;
}

export const MIB = 1_048_576;

/** Returns the exit code of `use`. @throws ToolError after seconds if no broker responds */
export async function withLoad(
  flags: CommonOptions,
  properties: Properties,
  io: ToolIo,
  use: (load: Load) => Promise<number>,
): Promise<number> {
  const address = clusterAddress(flags, properties, io);
  const given = { ...properties, 'bootstrap.servers': address.servers };
  const watch = watchConnections({ ...address, limitMs: CONNECT_LIMIT_MS, io });
  const { platform } = watch;
  const stopping = new AbortController();
  const closers: (() => Promise<void>)[] = [];
  let hasFailed = false;
  const load: Load = {
    io: { ...io, out: (line) => void (hasFailed || io.out(line)), err: (line) => void (hasFailed || io.err(line)) },
    platform,
    signal: stopping.signal,
    producer(overrides) {
      const settings: ProducerSettings = clientSettings(producerTable, { ...given, ...overrides });
      const transactionalId = settings.stringOrNull('transactional.id');
      const transactions =
        transactionalId === null ? {} : { transactionalId, transactionTimeoutMs: settings.int('transaction.timeout.ms') };
      const producer = new Producer({ ...producerOptions(settings), ...transactions, platform });
      // A tool that ends well has closed its producer already. After a failure, waiting records are not worth the wait.
      closers.push(() => producer.close({ timeoutMs: 0 }));
      return producer;
    },
    consumer(overrides, rebalanceListener = {}) {
      const options = consumerOptions(clientSettings(consumerTable, { ...given, ...overrides }));
      const consumer = new Consumer({ ...options, rebalanceListener, platform });
      stopping.signal.addEventListener('abort', () => consumer.wakeup());
      closers.push(() => consumer.close(watch.isReached ? {} : { timeoutMs: 0 }));
      return consumer;
    },
    admin() {
      const admin = new Admin({ ...clientOptions(clientSettings(adminTable, given)), platform });
      closers.push(() => admin.close());
      return admin;
    },
  };
  const releases = [io.onInterrupt(() => stopping.abort()), io.onOutputClosed(() => stopping.abort())];
  try {
    return await Promise.race([use(load), watch.unreachable]);
  } catch (error) {
    hasFailed = true;
    throw watch.explain(error);
  } finally {
    for (const release of releases) release();
    stopping.abort();
    await Promise.all(closers.map((close) => close()));
  }
}

/** The producer gets the event loop after this many records or bytes. Without that it could neither send nor read responses. */
const RECORDS_PER_TURN = 500;
const BYTES_PER_TURN = MIB / 4;
const MAX_UNACKNOWLEDGED_RECORDS = 20_000;
const MAX_UNACKNOWLEDGED_BYTES = 16 * MIB;
/** Ctrl-C is noticed within this time. */
const MAX_PAUSE_MS = 100;

/** Holds a loop that sends records back: to a rate, and to what the cluster acknowledges. */
export class Pace {
  readonly #load: Load;
  readonly #recordMs: number;
  readonly #startMs: number;
  #sent = 0;
  #records = 0;
  #bytes = 0;
  #turnRecords = 0;
  #turnBytes = 0;
  #onRoom: (() => void) | null = null;

  /** A negative rate means no limit. With 0, only the first record is sent. */
  constructor(load: Load, recordsPerSecond: number) {
    this.#load = load;
    this.#recordMs = recordsPerSecond < 0 ? 0 : 1000 / recordsPerSecond;
    this.#startMs = load.platform.clock.monotonic();
  }

  /** Counts a record. Returns true if the loop must await `wait` before the next one. */
  sent(bytes: number): boolean {
    this.#sent++;
    this.#records++;
    this.#bytes += bytes;
    this.#turnBytes += bytes;
    return ++this.#turnRecords >= RECORDS_PER_TURN || this.#turnBytes >= BYTES_PER_TURN || this.#aheadMs() > 0;
  }

  /** Counts records that were acknowledged or have failed. */
  settled(bytes: number, records: number = 1): void {
    this.#records -= records;
    this.#bytes -= bytes;
    if (this.#onRoom !== null && !this.#isFull()) this.#onRoom();
  }

  async wait(): Promise<void> {
    const { platform, signal } = this.#load;
    this.#turnRecords = 0;
    this.#turnBytes = 0;
    await new Promise<void>((resolve) => platform.timers.soon(resolve));
    while (!signal.aborted && (this.#isFull() || this.#aheadMs() > 0)) {
      const pauseMs = this.#isFull() ? MAX_PAUSE_MS : Math.min(MAX_PAUSE_MS, this.#aheadMs());
      await new Promise<void>((resolve) => {
        const timer = platform.timers.schedule(pauseMs, resolve);
        this.#onRoom = this.#isFull() ? () => (timer.cancel(), resolve()) : null;
      });
      this.#onRoom = null;
    }
  }

  #isFull(): boolean {
    return this.#records >= MAX_UNACKNOWLEDGED_RECORDS || this.#bytes >= MAX_UNACKNOWLEDGED_BYTES;
  }

  #aheadMs(): number {
    return this.#recordMs === 0 ? 0 : this.#startMs + this.#sent * this.#recordMs - this.#load.platform.clock.monotonic();
  }
}

/** The values below which these shares (0 to 1) of the samples are. Sorts the samples. */
export function percentiles(samples: Int32Array, shares: readonly number[]): number[] {
  samples.sort();
  return shares.map((share) => samples[Math.floor(share * samples.length)] ?? 0);
}

/** The table of `--print-metrics`. A client removes its metrics when it closes, so call this before. */
export function metricLines({ platform }: Load): string[] {
  const rows = platform.metrics.snapshot().flatMap(({ name, attribute, value }) => {
    const [, group, tags = ''] = /^kafka\.(?:producer|consumer):type=([^,]+),?(.*)$/.exec(name) ?? [];
    return group === undefined ? [] : [{ name: `${group}:${attribute}:{${tags.replaceAll(',', ', ')}}`, value }];
  });
  const width = columnWidth(
    rows.map(({ name }) => name),
    0,
  );
  const lines = rows.map(({ name, value }) => `${cell(name, width)} : ${typeof value === 'number' ? value.toFixed(3) : value}`);
  return ['', `${cell('Metric Name', width)}   Value`, ...lines.toSorted()];
}
