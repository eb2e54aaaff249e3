/** `kafka-producer-perf-test`. The latency of a record is the time from sending it to the acknowledgement of its group. */
import { translateJavaPattern } from '@millrace/config/patterns';
import { resolve } from 'node:path';
import type { Random } from '@millrace/platform';
import type { Transaction } from '@millrace/producer';
import type { ToolIo } from '../../cli/io.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError } from '../../cli/tool.js';
import { metricLines, MIB, Pace, percentiles, withLoad, type Load, type Properties } from './load.js';
import type { ProducerPerfFlags } from './perf-tools.js';

const DEFAULT_TRANSACTION_MS = 3000;
const MAX_SAMPLES = 500_000;
/** Records that are due together are sent with one call, up to about one batch. A promise for each would cost more than sending it. */
const GROUP_RECORDS = 100;
const GROUP_BYTES = 16_384;
/** Larger than a batch, so that compression finds no repeated values in one. */
const LETTER_POOL_BYTES = 4 * MIB;

/** The exit code is 1 if a record was not acknowledged. */
export function producerPerfTest(flags: ProducerPerfFlags, properties: Properties, io: ToolIo): Promise<number> {
  return withLoad(flags, { 'client.id': 'perf-producer-client', ...properties }, io, async (load) => {
    const { topic, numRecords, warmupRecords, transactionDurationMs = DEFAULT_TRANSACTION_MS } = flags;
    const { clock, random } = load.platform;
    const payload = payloads(flags, random, io);
    const transactionalId =
      flags.transactionalId ?? properties['transactional.id'] ?? (flags.transactionDurationMs && `performance-producer-${random.uuid()}`);
    const producer = load.producer(transactionalId ? { 'transactional.id': transactionalId } : {});
    // The first transaction also finds the coordinator, which Kafka's tool does not measure either.
    let transaction: Transaction | null = transactionalId ? await producer.beginTransaction() : null;
    if (warmupRecords > 0)
      io.out(`Warmup first ${warmupRecords} records. Steady state results will print after the complete test summary.`);
    const report = new Report(load, flags);
    const pace = new Pace(load, flags.throughput);
    let transactionMs = clock.monotonic();
    for (let index = 0; index < numRecords && !load.signal.aborted;) {
      const first = index;
      if (first === warmupRecords && first > 0) report.beginSteadyState();
      const { records, bytes, mustWait } = nextGroup(payload, pace, first, first < warmupRecords ? warmupRecords : numRecords);
      const count = records.length;
      const sentMs = clock.monotonic();
      (transaction ?? producer).sendBatch(topic, records).then(
        () => (pace.settled(bytes, count), report.acknowledged(first, count, bytes, sentMs)),
        (error: unknown) => (pace.settled(bytes, count), report.failed(count, error)),
      );
      index += count;
      if (index === numRecords) break;
      if (transaction !== null && sentMs - transactionMs >= transactionDurationMs) {
        await transaction.commit();
        transaction = await producer.beginTransaction();
        transactionMs = clock.monotonic();
      }
      if (mustWait) await pace.wait();
    }
    await transaction?.commit();
    await producer.flush();
    const metrics = flags.printMetrics ? metricLines(load) : [];
    await producer.close();
    report.printTotals();
    for (const line of metrics) load.io.out(line);
    if (report.failures > 0) throw new ToolError(`Up to ${report.failures} records were not acknowledged.`);
    return 0;
  });
}

/** The records from index `first` on that are due now, at most up to before `end`. */
function nextGroup(
  payload: (index: number) => Uint8Array,
  pace: Pace,
  first: number,
  end: number,
): { records: { value: Uint8Array }[]; bytes: number; mustWait: boolean } {
  const records: { value: Uint8Array }[] = [];
  let [bytes, mustWait] = [0, false];
  while (records.length < Math.min(GROUP_RECORDS, end - first) && bytes < GROUP_BYTES && !mustWait) {
    const value = payload(first + records.length);
    records.push({ value });
    bytes += value.length;
    mustWait = pace.sent(value.length);
  }
  return { records, bytes, mustWait };
}

/** Returns the value of the record with an index. */
function payloads(flags: ProducerPerfFlags, random: Random, io: ToolIo): (index: number) => Uint8Array {
  const { recordSize, payloadFile, payloadDelimiter, numRecords } = flags;
  if (recordSize !== undefined) {
    const count = Math.min(numRecords, Math.ceil(LETTER_POOL_BYTES / recordSize));
    const letters = random.bytes(count * recordSize).map((byte) => 65 + (byte % 26));
    return (index) => letters.subarray((index % count) * recordSize, ((index % count) + 1) * recordSize);
  }
  if (payloadFile === undefined) return (index) => Buffer.from(String(index));
  io.out(`Reading payloads from: ${resolve(payloadFile)}`);
  const text = io.readText(payloadFile, payloadDelimiter.includes('\r') || payloadDelimiter.includes('\\r') ? 'verbatim' : 'text');
  const texts = splitAt(payloadDelimiter, text);
  if (texts.at(-1) === '') texts.pop();
  if (texts.length === 0) throw new ToolError(`--payload-file ${payloadFile} is empty.`);
  io.out(`Number of records read: ${texts.length}`);
  const values = texts.map((text) => Buffer.from(text));
  return () => values[random.below(values.length)]!;
}

function splitAt(pattern: string, text: string): string[] {
  try {
    const { source, groupCount } = translateJavaPattern(pattern, 'javascript', { readsGroups: true });
    // JavaScript puts the groups of each delimiter between the parts.
    return text.split(new RegExp(source, 'u')).filter((_, index) => index % (groupCount + 1) === 0);
  } catch (error) {
    throw new ToolError(`--payload-delimiter ${pattern}: expected a regular expression: ${(error as Error).message}`);
  }
}

/** Prints a line for each interval, one for all records, and one for those after the warmup. */
class Report {
  failures = 0;
  readonly #load: Load;
  readonly #flags: ProducerPerfFlags;
  readonly #total: Figures;
  #steady: Figures | null = null;
  #interval: Figures;
  #isSteadyAnnounced = false;

  constructor(load: Load, flags: ProducerPerfFlags) {
    this.#load = load;
    this.#flags = flags;
    this.#total = new Figures(this.#nowMs(), flags.numRecords);
    this.#interval = new Figures(this.#nowMs(), 0);
  }

  beginSteadyState(): void {
    this.#steady = new Figures(this.#nowMs(), this.#flags.numRecords - this.#flags.warmupRecords);
  }

  acknowledged(first: number, count: number, bytes: number, sentMs: number): void {
    const nowMs = this.#nowMs();
    const isSteady = this.#steady !== null && first >= this.#flags.warmupRecords;
    this.#total.add(count, bytes, nowMs - sentMs);
    this.#interval.add(count, bytes, nowMs - sentMs);
    if (isSteady) this.#steady?.add(count, bytes, nowMs - sentMs);
    if (nowMs - this.#interval.startMs < this.#flags.reportingInterval) return;
    if (isSteady && !this.#isSteadyAnnounced) this.#load.io.out('In steady state.');
    this.#isSteadyAnnounced ||= isSteady;
    this.#load.io.out(`${this.#interval.count} records sent, ${this.#interval.text(nowMs, 1, 1)}.`);
    this.#interval = new Figures(nowMs, 0);
  }

  /** Only the first error is printed, because millions of records may have the same one. */
  failed(count: number, error: unknown): void {
    if (this.failures === 0) this.#load.io.err(oneLine(error));
    this.failures += count;
  }

  printTotals(): void {
    const nowMs = this.#nowMs();
    for (const figures of this.#steady === null ? [this.#total] : [this.#total, this.#steady]) {
      const [median, p95, p99, p999] = figures.percentiles([0.5, 0.95, 0.99, 0.999]);
      const start = `${figures.count}${figures === this.#total ? '' : ' steady state'} records sent, ${figures.text(nowMs, 6, 2)}`;
      this.#load.io.out(`${start}, ${median} ms 50th, ${p95} ms 95th, ${p99} ms 99th, ${p999} ms 99.9th.`);
    }
  }

  #nowMs(): number {
    return this.#load.platform.clock.monotonic();
  }
}

class Figures {
  readonly startMs: number;
  count = 0;
  #bytes = 0;
  #totalLatencyMs = 0;
  #maxLatencyMs = 0;
  /** The latency of every nth record, in whole milliseconds. */
  readonly #samples: Int32Array;
  readonly #step: number;

  /** `expected` is the number of records, or 0 if no percentiles are needed. */
  constructor(startMs: number, expected: number) {
    this.startMs = startMs;
    this.#step = Math.ceil(expected / MAX_SAMPLES);
    this.#samples = new Int32Array(Math.min(expected, MAX_SAMPLES));
  }

  add(count: number, bytes: number, latencyMs: number): void {
    if (this.#step > 0)
      this.#samples.fill(Math.round(latencyMs), Math.ceil(this.count / this.#step), Math.ceil((this.count + count) / this.#step));
    this.count += count;
    this.#bytes += bytes;
    this.#totalLatencyMs += count * latencyMs;
    this.#maxLatencyMs = Math.max(this.#maxLatencyMs, Math.round(latencyMs));
  }

  percentiles(shares: readonly number[]): number[] {
    return percentiles(this.#samples.subarray(0, Math.ceil(this.count / this.#step)), shares);
  }

  text(nowMs: number, rateDigits: number, latencyDigits: number): string {
    const seconds = (nowMs - this.startMs) / 1000;
    const rates = `${(this.count / seconds).toFixed(rateDigits)} records/sec (${(this.#bytes / MIB / seconds).toFixed(2)} MB/sec)`;
    const average = (this.count === 0 ? 0 : this.#totalLatencyMs / this.count).toFixed(latencyDigits);
    return `${rates}, ${average} ms avg latency, ${this.#maxLatencyMs.toFixed(latencyDigits)} ms max latency`;
  }
}
