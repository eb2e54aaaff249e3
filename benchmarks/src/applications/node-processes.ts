/** The application with our clients. Its producers and consumers are spread over any number of processes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { interruption, unlessInterrupted } from '../interruption.js';
import { ChildModule } from '../load/child-process.js';
import { type Application, type Job, type JobResult, RECORD_BYTES } from './application.js';
import type { Batching } from './batching.js';
import type { Properties } from './connection.js';
import { type Percentiles, percentilesOf } from './latencies.js';
import { placeClients } from './placement.js';
import { ensureAllArrived, sharedNowMs, type Tally, totalOf } from './stamps.js';

const POLL_MS = 10;
const SAMPLE_MS = 250;
const MAX_SAMPLES = 600;
const PROGRESS_MS = 5000;
const MAX_PROGRESS_LINES = 60;
const MAX_STALL_MS = 120_000;
const MAX_CLOSE_MS = 15_000;

/** What only our clients offer. `maxUnread` of the job works only in a single process. */
export interface NodeSettings {
  readonly properties: Properties | null;
  readonly hasKeys: boolean;
  /** The size of a value. */
  readonly recordBytes: number;
  readonly lingerMs: number;
  readonly batchBytes: number;
  /** The job ends early at about this many records, so that it cannot fill a disk. */
  readonly maxRecords: number;
  /** Consumer groups. Each has the job's number of consumers, and reads all records. */
  readonly groups: number;
  /** A producer waits while this many of its records are not acknowledged. */
  readonly maxUnacknowledged: number;
}

export const usualBatching = { hasKeys: true, recordBytes: RECORD_BYTES, lingerMs: 5, batchBytes: 131_072 } as const;

/** The clients of one process. */
export interface Share {
  readonly job: Job & NodeSettings;
  /** Older records are the backlog. */
  readonly openedMs: number;
  readonly producers: number;
  /** The group of each consumer. */
  readonly groupIds: readonly string[];
}

export type Command =
  | { readonly kind: 'open'; readonly share: Share }
  | { readonly kind: 'measure'; readonly fromMs: number }
  | { readonly kind: 'status' | 'produce' | 'drain' | 'latencies' | 'close' };

/** The longest throttle time that a broker has returned, in milliseconds. It includes the warm-up, because one pause can outlast a round. */
export type Throttling = Readonly<Record<'producers' | 'consumers', number>>;

/** The response of a process to each command. */
export interface Status {
  readonly atMs: number;
  readonly cpuMs: number;
  /** The number of partitions of each consumer. */
  readonly assigned: readonly number[];
  readonly acknowledged: number;
  /** The average of the groups. Unlike `arrived`, this includes the backlog. */
  readonly read: number;
  readonly sent: Tally;
  readonly arrived: Tally;
  readonly latencies: Readonly<Record<'produce' | 'endToEnd', number[]>> | null;
  /** Null unless the command asks for the latencies. */
  readonly batching: Batching | null;
  readonly fetchedBytes: number;
  readonly throttleMs: Throttling;
  readonly failure: string | null;
}

/** The sum of all processes. */
interface Sample extends Omit<Status, 'cpuMs' | 'latencies' | 'batching' | 'failure'> {
  readonly processes: readonly Status[];
}

/** Records a second. */
export interface Rates {
  readonly produced: number;
  readonly consumed: number;
}

export interface Progress {
  readonly isWarmup: boolean;
  readonly elapsedMs: number;
  readonly durationMs: number;
  /** Since the last progress. */
  readonly rates: Rates;
  readonly throttleMs: Throttling;
}

export interface NodeResult extends JobResult {
  readonly rates: Rates;
  readonly timeline: readonly (Rates & { readonly seconds: number })[];
  /** From the time when a record was due until it was acknowledged, and until it was consumed. Null at peak throughput. */
  readonly latency: Readonly<Record<'produce' | 'endToEnd', Percentiles | null>>;
  /** The cores that each process used. */
  readonly clientCores: readonly number[];
  readonly throttleMs: Throttling;
  /** The fetched bytes over the bytes of the values. Compression lowers it, and keys and the framing of batches raise it. */
  readonly storedRatio: number;
  /** The average records in a batch and in a Produce request. */
  readonly recordsPer: Readonly<Record<'batch' | 'request', number>>;
  /** After Ctrl-C, nothing waits for the records in flight or checks that all have arrived. */
  readonly endedBy: 'time' | 'size' | 'interruption';
}

export function groupOf({ topic, rate }: Pick<Job, 'topic' | 'rate'>): string {
  return `${topic}-${rate}`;
}

export class NodeApplication implements Application {
  readonly name = 'our client';
  readonly #children: readonly ChildModule[];
  readonly #onProgress: (progress: Progress) => void;

  /** `script` is the compiled node-application.ts. */
  constructor(script: string, processes: number = 1, onProgress: (progress: Progress) => void = () => {}) {
    this.#onProgress = onProgress;
    this.#children = Array.from({ length: processes }, () => new ChildModule(script));
  }

  async run(given: Job & Partial<NodeSettings>, onEdge: () => void): Promise<NodeResult> {
    const unlimited = { maxRecords: Number.MAX_SAFE_INTEGER, maxUnacknowledged: Number.MAX_SAFE_INTEGER };
    const job = { ...usualBatching, ...unlimited, properties: null, groups: 1, ...given };
    try {
      await this.#open(job);
      const samples = await this.#measure(job, onEdge);
      try {
        const drained = await this.#drain(job);
        return resultOf(job, samples, drained, samples.at(-1)!.acknowledged < job.maxRecords ? 'time' : 'size');
      } catch (error) {
        // The benchmark's own brokers stop at Ctrl-C too, which spoils the round.
        if (!interruption.aborted || job.properties === null) throw error;
        // The producers count their unsent records when they next wake up.
        await sleep(POLL_MS);
        return resultOf(job, samples, await this.#request({ kind: 'latencies' }), 'interruption');
      }
    } finally {
      // A client that outlives its job could create the deleted topic again.
      const late = setTimeout(() => this.stop(), MAX_CLOSE_MS);
      await Promise.allSettled(this.#children.map((child) => child.request({ kind: 'close' })));
      clearTimeout(late);
    }
  }

  stop(): void {
    for (const child of this.#children) child.kill();
  }

  async #open(job: Share['job']): Promise<void> {
    const openedMs = sharedNowMs();
    const groups = Array.from({ length: job.groups }, (_, index) => groupOf(job) + (index === 0 ? '' : `-${index}`));
    const groupIds = groups.flatMap((groupId) => Array.from({ length: job.consumers }, () => groupId));
    const placed = placeClients({ producers: job.producers, consumers: groupIds.length }, this.#children.length);
    const opening = placed.map(({ producers, consumers }, index) => {
      const share = { job, openedMs, producers, groupIds: groupIds.splice(0, consumers) };
      return this.#children[index]!.request({ kind: 'open', share } satisfies Command);
    });
    await Promise.all(opening);
    // A later rebalance would deliver records twice, so the assignment must be the final, even one.
    await this.#until('the consumers have no partitions', ({ assigned }) =>
      assigned.every((partitions) => partitions > 0 && partitions >= Math.max(...assigned) - 1),
    );
    if (job.producers > 0) await this.#readBacklog(job);
  }

  async #measure(job: Share['job'], onEdge: () => void): Promise<Sample[]> {
    await this.#send({ kind: 'produce' });
    // The first record of a new cluster can wait for seconds, for a producer ID.
    if (job.producers > 0) await this.#until('no record is acknowledged', ({ acknowledged }) => acknowledged > 0);
    await this.#watch(job.warmupMs, job.maxRecords / 3, true);
    const first = await this.#send({ kind: 'measure', fromMs: sharedNowMs() });
    onEdge();
    const samples = job.producers > 0 ? await this.#watch(job.durationMs, job.maxRecords, false) : [await this.#readBacklog(job)];
    // A round that is shorter than one request would have no throughput.
    const hasRecords = (sample: Sample): boolean => recordsBetween(job, first, sample) > 0;
    if (job.producers > 0 && !hasRecords(samples.at(-1)!)) samples.push(await this.#until('no record arrives', hasRecords));
    onEdge();
    return [first, ...samples];
  }

  async #drain(job: Share['job']): Promise<Sample> {
    await this.#send({ kind: 'drain' });
    await this.#until('records are not acknowledged', ({ acknowledged, sent }) => acknowledged === sent.records);
    if (job.consumers > 0) {
      const last = await this.#until('records are missing', ({ arrived, sent }) => arrived.records >= job.groups * sent.records);
      ensureAllArrived(totalOf(Array.from({ length: job.groups }, () => last.sent)), last.arrived);
    }
    return this.#send({ kind: 'latencies' });
  }

  #readBacklog({ backlog }: Job): Promise<Sample> {
    return this.#until('records of the backlog are missing', ({ read }) => read >= backlog);
  }

  /** Ctrl-C ends it early, with the samples so far. */
  async #watch(durationMs: number, maxRecords: number, isWarmup: boolean): Promise<Sample[]> {
    const startMs = performance.now();
    const stepMs = Math.max(Math.min(SAMPLE_MS, durationMs / 2), durationMs / MAX_SAMPLES);
    const progressMs = Math.max(PROGRESS_MS, durationMs / MAX_PROGRESS_LINES);
    const samples: Sample[] = [];
    let shown = await this.#send({ kind: 'status' });
    for (;;) {
      await sleep(stepMs, undefined, { signal: interruption }).catch(() => {});
      if (interruption.aborted && samples.length > 0) return samples;
      const sample = await this.#request({ kind: 'status' });
      samples.push(sample);
      const elapsedMs = performance.now() - startMs;
      if (elapsedMs + stepMs / 2 >= durationMs || sample.acknowledged >= maxRecords) return samples;
      if (sample.atMs - shown.atMs + stepMs / 2 < progressMs || durationMs - elapsedMs < progressMs / 2) continue;
      this.#onProgress({ isWarmup, elapsedMs, durationMs, rates: ratesBetween(shown, sample), throttleMs: sample.throttleMs });
      shown = sample;
    }
  }

  /** Waits for as long as the clients make progress. */
  async #until(problem: string, isTrue: (sample: Sample) => boolean): Promise<Sample> {
    let progress = { records: 0, atMs: sharedNowMs() };
    for (;;) {
      const sample = await this.#send({ kind: 'status' });
      if (isTrue(sample)) return sample;
      const { acknowledged, read, atMs } = sample;
      if (acknowledged + read > progress.records) progress = { records: acknowledged + read, atMs };
      if (atMs - progress.atMs > MAX_STALL_MS)
        throw new Error(`${problem} after ${MAX_STALL_MS / 1000} s without progress: ${acknowledged} acknowledged, ${read} consumed`);
      await sleep(POLL_MS);
    }
  }

  #send(command: Command): Promise<Sample> {
    return unlessInterrupted(this.#request(command));
  }

  async #request(command: Command): Promise<Sample> {
    const processes = (await Promise.all(this.#children.map((child) => child.request(command)))) as Status[];
    for (const { failure } of processes)
      if (failure !== null) throw new Error(`the application with ${this.name} has failed with ${failure}`);
    const sum = (name: 'atMs' | 'acknowledged' | 'read' | 'fetchedBytes'): number =>
      processes.reduce((total, status) => total + status[name], 0);
    const longest = (side: keyof Throttling): number => Math.max(...processes.map(({ throttleMs }) => throttleMs[side]));
    return {
      processes,
      atMs: sum('atMs') / processes.length,
      assigned: processes.flatMap(({ assigned }) => assigned),
      acknowledged: sum('acknowledged'),
      read: sum('read'),
      sent: totalOf(processes.map(({ sent }) => sent)),
      arrived: totalOf(processes.map(({ arrived }) => arrived)),
      fetchedBytes: sum('fetchedBytes'),
      throttleMs: { producers: longest('producers'), consumers: longest('consumers') },
    };
  }
}

function resultOf(job: Share['job'], samples: readonly Sample[], drained: Sample, endedBy: NodeResult['endedBy']): NodeResult {
  const first = samples[0]!;
  const last = samples.at(-1)!;
  const elapsedMs = last.atMs - first.atMs;
  const produce = percentilesOf(drained.processes.map(({ latencies }) => latencies!.produce));
  const endToEnd = percentilesOf(drained.processes.map(({ latencies }) => latencies!.endToEnd));
  const recordsPer = (kind: keyof Batching): number =>
    drained.sent.records / drained.processes.reduce((total, { batching }) => total + batching![kind], 0);
  return {
    records: recordsBetween(job, first, last),
    elapsedMs,
    acknowledged: drained.acknowledged,
    p50: endToEnd?.p50 ?? NaN,
    p99: endToEnd?.p99 ?? NaN,
    rates: ratesBetween(first, last),
    timeline: samples
      .slice(1)
      .map((sample, index) => ({ seconds: (sample.atMs - first.atMs) / 1000, ...ratesBetween(samples[index]!, sample) })),
    latency: { produce, endToEnd: job.rate > 0 ? endToEnd : null },
    clientCores: last.processes.map(({ cpuMs }, index) => (cpuMs - first.processes[index]!.cpuMs) / elapsedMs),
    throttleMs: drained.throttleMs,
    storedRatio: drained.read === 0 ? 1 : drained.fetchedBytes / (drained.read * job.groups * job.recordBytes),
    recordsPer: { batch: recordsPer('batches'), request: recordsPer('requests') },
    endedBy,
  };
}

function recordsBetween({ producers, consumers }: Job, from: Sample, to: Sample): number {
  return Math.min(producers > 0 ? to.acknowledged - from.acknowledged : Infinity, consumers > 0 ? to.read - from.read : Infinity);
}

function ratesBetween(from: Sample, to: Sample): Rates {
  const seconds = (to.atMs - from.atMs) / 1000;
  return { produced: (to.acknowledged - from.acknowledged) / seconds, consumed: (to.read - from.read) / seconds };
}
