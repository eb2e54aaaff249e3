/** One process of the application with our clients, which node-processes.ts directs. JavaApplication.java has the same default settings. */
import { setImmediate, setTimeout } from 'node:timers/promises';
import { Consumer } from '@millrace/consumer';
import { shareMetrics } from '@millrace/platform';
import { Producer } from '@millrace/producer';
import { fromBeginning } from '../consumer-options.js';
import { ignoreOutputErrors } from '../interruption.js';
import { eventText, RECORD_BYTES } from './application.js';
import { batchingOf } from './batching.js';
import { connectionOptions } from './connection.js';
import { addLatency, newBuckets } from './latencies.js';
import type { Command, Share, Status, Throttling } from './node-processes.js';
import { addStamp, sharedNowMs, STAMP_BYTES, type Tally } from './stamps.js';

const MAX_UNACKNOWLEDGED = 16_000;
const MAX_UNACKNOWLEDGED_BYTES = MAX_UNACKNOWLEDGED * RECORD_BYTES;
/** The values repeat after several batches. A repetition within one would compress too well. */
const DISTINCT_BYTES = 512 * 1024;
/** Each batch reserves its whole size, so large batches on many partitions need more than the default. */
const BUFFER_BYTES = 256 * 1024 * 1024;
const metrics = shareMetrics();

class Run {
  readonly #share: Share;
  readonly #values: Buffer[];
  readonly #producers: Producer[];
  readonly #consumers: Consumer[];
  readonly #reading: Promise<void>[];
  readonly #latencies = { produce: newBuckets(), endToEnd: newBuckets() };
  readonly #sent: Tally = { records: 0, checksum: 0 };
  readonly #arrived: Tally = { records: 0, checksum: 0 };
  readonly #throttleMs = { producers: 0, consumers: 0 };
  #acknowledged = 0;
  #read = 0;
  #fetchedBytes = 0;
  #measuredFromMs = Infinity;
  #isProducing = true;
  #isReading = true;
  #failure: string | null = null;

  constructor(share: Share) {
    this.#share = share;
    const { job, groupIds } = share;
    this.#values = Array.from({ length: Math.ceil(DISTINCT_BYTES / job.recordBytes) }, () => Buffer.from(eventText(job.recordBytes)));
    const tls = job.truststore === '' ? {} : { securityProtocol: 'SSL' as const, ssl: { truststoreLocation: job.truststore } };
    const common = { ...connectionOptions(job.broker, job.properties), ...tls };
    const group = { heartbeatIntervalMs: 100, ...fromBeginning } as const;
    const batching = { compression: job.codec, lingerMs: job.lingerMs, batchSize: job.batchBytes, bufferMemory: BUFFER_BYTES };
    this.#producers = Array.from({ length: share.producers }, () => new Producer({ ...common, ...batching }));
    this.#consumers = groupIds.map((groupId) => new Consumer({ ...common, ...group, groupId }));
    for (const producer of this.#producers) producer.on('throttle', (event) => this.#throttled('producers', event.throttleTimeMs));
    for (const consumer of this.#consumers) {
      consumer.on('throttle', (event) => this.#throttled('consumers', event.throttleTimeMs));
      consumer.on('request', ({ api, responseBytes }) => {
        if (api === 'Fetch') this.#fetchedBytes += responseBytes;
      });
    }
    this.#reading = this.#consumers.map((consumer) => this.#consume(consumer).catch(this.#fail));
  }

  async execute(command: Command): Promise<Status> {
    if (command.kind === 'produce') for (const producer of this.#producers) this.#produce(producer).catch(this.#fail);
    if (command.kind === 'measure') this.#measuredFromMs = command.fromMs;
    if (command.kind === 'drain') this.#isProducing = false;
    if (command.kind === 'close') await this.#close();
    const { user, system } = process.cpuUsage();
    return {
      atMs: sharedNowMs(),
      cpuMs: (user + system) / 1000,
      assigned: this.#consumers.map((consumer) => consumer.assignment().length),
      acknowledged: this.#acknowledged,
      read: this.#read / this.#share.job.groups,
      sent: this.#sent,
      arrived: this.#arrived,
      latencies: command.kind === 'latencies' ? this.#latencies : null,
      batching: command.kind === 'latencies' ? batchingOf(metrics.snapshot()) : null,
      fetchedBytes: this.#fetchedBytes,
      throttleMs: this.#throttleMs,
      failure: this.#failure,
    };
  }

  #throttled(side: keyof Throttling, timeMs: number): void {
    this.#throttleMs[side] = Math.max(this.#throttleMs[side], timeMs);
  }

  async #close(): Promise<void> {
    this.#isProducing = false;
    this.#isReading = false;
    await Promise.allSettled([...this.#producers.splice(0).map((producer) => producer.close({ timeoutMs: 0 })), ...this.#reading]);
    await Promise.allSettled(this.#consumers.splice(0).map((consumer) => consumer.close()));
  }

  async #produce(producer: Producer): Promise<void> {
    const { topic, rate, producers, backlog, maxUnread, hasKeys, recordBytes } = this.#share.job;
    const values = this.#values;
    const maxUnacknowledged = Math.min(this.#share.job.maxUnacknowledged, MAX_UNACKNOWLEDGED, MAX_UNACKNOWLEDGED_BYTES / recordBytes);
    const intervalMs = (producers * 1000) / rate;
    const beganMs = sharedNowMs();
    let sent = 0;
    let done = 0;
    const onAcknowledged = (): void => {
      done++;
      this.#acknowledged++;
    };
    const timedFrom = (dueMs: number) => (): void => {
      onAcknowledged();
      if (dueMs >= this.#measuredFromMs) addLatency(this.#latencies.produce, sharedNowMs() - dueMs);
    };
    while (this.#isProducing) {
      const nowMs = sharedNowMs();
      const dueMs = rate > 0 ? beganMs + sent * intervalMs : nowMs;
      if (dueMs > nowMs || sent - done >= maxUnacknowledged || backlog + this.#acknowledged - this.#read > maxUnread) {
        await setTimeout(1);
        continue;
      }
      const value = values[sent % values.length]!;
      const stamped = hasKeys ? Buffer.allocUnsafe(STAMP_BYTES) : Buffer.from(value);
      stamped.writeDoubleBE(dueMs);
      addStamp(this.#sent, stamped);
      const record = hasKeys ? { topic, key: stamped, value } : { topic, value: stamped };
      producer.send(record).then(rate > 0 ? timedFrom(dueMs) : onAcknowledged, this.#fail);
      if (++sent % 1000 === 0) await setImmediate();
    }
    if (rate > 0) this.#countUnsent(beganMs + sent * intervalMs, intervalMs);
  }

  /** Records that were due but never sent count with their wait so far. Otherwise an overloaded cluster would look fast. */
  #countUnsent(firstDueMs: number, intervalMs: number): void {
    const records = Math.ceil(1 / intervalMs);
    for (let waitMs = sharedNowMs() - Math.max(firstDueMs, this.#measuredFromMs); waitMs > 0; waitMs -= records * intervalMs) {
      addLatency(this.#latencies.produce, waitMs, records);
      addLatency(this.#latencies.endToEnd, waitMs, records);
    }
  }

  async #consume(consumer: Consumer): Promise<void> {
    const { job, openedMs } = this.#share;
    consumer.subscribe(job.topic);
    while (this.#isReading) {
      const records = await consumer.poll({ timeoutMs: 50, maxRecords: 10_000 });
      const nowMs = sharedNowMs();
      for (const record of records) {
        const stamped = (job.hasKeys ? record.key : record.value) as Buffer;
        const dueMs = stamped.readDoubleBE();
        if (dueMs >= this.#measuredFromMs) addLatency(this.#latencies.endToEnd, nowMs - dueMs);
        if (dueMs >= openedMs) addStamp(this.#arrived, stamped);
        this.#read++;
      }
      consumer.processed(records);
    }
  }

  readonly #fail = (error: unknown): void => {
    this.#failure ??= String(error);
  };
}

ignoreOutputErrors();
let run: Run;
process.on('message', (command: Command) => {
  if (command.kind === 'open') run = new Run(command.share);
  void run.execute(command).then((status) => process.send!(status));
});
process.once('disconnect', () => process.exit(0));
// The parent closes the clients at Ctrl-C, because it can delete their group only after they have left it.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});
