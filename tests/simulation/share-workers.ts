/**
 * Workers of a share group that call `run` with default options, in virtual time. The seed chooses the brokers, the workers, their jobs,
 * an outage of the service behind their handlers, restarts and crashes. Each job must be done or be in the group's dead-letter topic.
 * A job that is not begun may wait only for a free slot, and a deployment may use up no delivery. Other seeds choose `retries`, `deadLetter` and `handlerTimeoutMs`.
 * A third kind reads with `poll` or `for await`. It may repeat a job only if a poll takes longer than a lock, and must then warn.
 */
import { format, startNode } from '@millrace/broker';
import { memberProperties } from '@millrace/broker/internal';
import {
  Kafka,
  type ConsumerRecord,
  type DeadLetterRecord,
  type Producer,
  type ShareConsumer,
  type ShareProcessing,
} from '@millrace/client';
import { loadBrokerConfig } from '@millrace/config';
import { Simulation } from '@millrace/platform/simulated';
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { expect } from 'vitest';
import { warmUp } from './warm-up.js';

export const TOPIC = 'jobs';
export const GROUP = 'workers';
export const BOOTSTRAP_SERVERS = 'n1:9092';
const LONGEST_OUTAGE_MS = 300_000;
/** Longer than a job, a backoff or the session of a crashed worker. */
const LONGEST_SILENCE_MS = 120_000;
/** It allows for a rebalance, and for the time that a worker keeps a job which it has fetched ahead. */
const LONGEST_IDLE_MS = 20_000;

export interface Job {
  readonly partition: number;
  readonly durationMs: number;
  /** Each attempt fails. */
  readonly isBad: boolean;
  /** How long an attempt takes that fails. */
  readonly failureMs: number;
  /** Each attempt crashes its worker. With `isBad`, it fails first. */
  readonly crashes: boolean;
  /** This many of its first attempts never return. */
  readonly hangs: number;
  readonly attempts: { readonly atMs: number; readonly deliveryCount: number; readonly signal: AbortSignal }[];
  /** The headers of its dead letters, without their prefix. */
  readonly letters: Record<string, string>[];
  successes: number;
}

interface Worker {
  readonly consumer: ShareConsumer;
  readonly host: string;
  hasCrashed?: true;
  calls: number;
  /** Since when it has had a free slot although a job of its partitions was not begun. */
  idleSinceMs: number;
  /** When it began each retry since it last began a new job, or had none to begin. */
  retriesMs: number[];
}

export class JobQueue {
  readonly simulation: Simulation;
  readonly jobs: Job[] = [];
  readonly workers: Worker[] = [];
  /** The fields of the warnings of the workers that `startReading` has started. */
  readonly warnings: { code?: string }[] = [];
  consumerOptions: object = {};
  runOptions: object = {};
  outageEndsMs = 0;
  crashCount = 0;
  /** Whether each worker gets a machine of its own, so that it can crash. */
  hasOwnHosts = false;
  readonly #producer: Producer;
  #lastCallMs = 0;

  constructor(simulation: Simulation, producer: Producer) {
    this.simulation = simulation;
    this.#producer = producer;
  }

  async add(count: number, describe: (index: number) => Partial<Job> = () => ({})): Promise<Job[]> {
    const plain = { partition: 0, durationMs: 0, isBad: false, failureMs: 0, crashes: false, hangs: 0, successes: 0 };
    const jobs: Job[] = Array.from({ length: count }, (_, index) => ({ ...plain, attempts: [], letters: [], ...describe(index) }));
    const records = jobs.map(({ partition }, index) => ({ partition, value: String(this.jobs.length + index) }));
    this.jobs.push(...jobs);
    await this.#producer.sendBatch(TOPIC, records);
    return jobs;
  }

  start(): void {
    const host = this.hasOwnHosts ? `worker-${this.workers.length + this.crashCount}` : 'workers';
    const kafka = new Kafka({ bootstrapServers: BOOTSTRAP_SERVERS, platform: this.simulation.node(host).platform });
    const consumer = kafka.shareConsumer({ groupId: GROUP, ...this.consumerOptions });
    const worker = { consumer, host, retriesMs: [], calls: 0, idleSinceMs: this.simulation.timeMs };
    this.workers.push(worker);
    consumer.subscribe(TOPIC);
    void consumer.run({ ...this.runOptions, eachMessage: (processing) => this.#handle(worker, processing) });
  }

  /** Kills the process of a worker, and starts another one as a supervisor would. */
  crash(worker: Worker): void {
    if (worker.hasCrashed) return;
    worker.hasCrashed = true;
    this.workers.splice(this.workers.indexOf(worker), 1);
    this.crashCount++;
    this.simulation.node(worker.host).crash();
    this.start();
  }

  /** Notes the dead letters that the brokers write. */
  readGroupLetters(): void {
    const kafka = new Kafka({ bootstrapServers: BOOTSTRAP_SERVERS, platform: this.simulation.node('office').platform, logLevel: 'error' });
    const reader = kafka.consumer({ groupId: 'office', fetchMaxWaitMs: 10_000, heartbeatIntervalMs: 15_000, retryBackoffMaxMs: 10_000 });
    reader.subscribe(`dlq.${GROUP}`);
    void reader.run({ eachMessage: ({ message }) => this.#noteLetter(message) });
  }

  /** Starts a worker that reads the jobs itself, until it is closed. */
  startReading(loop: 'poll' | 'for await', isExplicit: boolean): void {
    const { platform } = this.simulation.node('workers');
    const logger = {
      ...platform.logger,
      debug() {},
      info() {},
      warn: (_text: string, fields?: object) => void this.warnings.push({ ...fields }),
    };
    const kafka = new Kafka({ bootstrapServers: BOOTSTRAP_SERVERS, platform, logger });
    const shareAcknowledgementMode = isExplicit ? 'explicit' : 'implicit';
    const consumer = kafka.shareConsumer({ groupId: GROUP, shareAcknowledgementMode, ...this.consumerOptions });
    const worker = { consumer, host: 'workers', retriesMs: [], calls: 0, idleSinceMs: this.simulation.timeMs };
    this.workers.push(worker);
    consumer.subscribe(TOPIC);
    const handle = async (message: ConsumerRecord): Promise<void> => {
      await this.#handle(worker, { message, attempt: 1, signal: new AbortController().signal });
      if (isExplicit) consumer.acknowledge(message);
    };
    void (async () => {
      if (loop === 'for await') for await (const record of consumer) await handle(record);
      else
        for (;;) {
          const records = await consumer.poll();
          for (const record of records) await handle(record);
          if (!isExplicit) consumer.processed(records);
        }
    })();
  }

  /** Stands in for the producer of `deadLetter`. */
  readonly writeLetter = async (letter: DeadLetterRecord): Promise<void> => {
    await this.wait(this.simulation.random.below(300));
    this.#noteLetter(letter);
  };

  #noteLetter({ value, headers }: Pick<ConsumerRecord, 'value' | 'headers'>): void {
    const texts = headers.map((header) => [header.key.replace(/^__\w+\.errors\./, ''), String(Buffer.from(header.value!))]);
    const job = this.jobs[Number(String(Buffer.from(value!)))]!;
    job.letters.push(Object.fromEntries(texts));
  }

  /** Waits until each job has succeeded or is a dead letter. */
  async finishWithLetters(): Promise<void> {
    const isOpen = (job: Job): boolean => job.successes + job.letters.length === 0;
    while (this.jobs.some(isOpen) && this.simulation.timeMs - this.#lastCallMs < LONGEST_SILENCE_MS) await this.wait(250);
    expect(this.jobs.filter(isOpen).length, 'jobs that are neither done nor dead letters').toBe(0);
  }

  async restartOldest(): Promise<void> {
    await this.workers.shift()!.consumer.close();
    this.start();
  }

  wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(delayMs, resolve));
  }

  /** Waits until each job has succeeded or is a dead letter. Checks progress meanwhile, and loss at the end. */
  async finish(): Promise<void> {
    const isOpen = (job: Job): boolean => job.successes + job.letters.length === 0;
    const isBusy = (): boolean => this.jobs.some(isOpen) || this.workers.some(({ calls }) => calls > 0);
    for (const worker of this.workers) worker.idleSinceMs = this.simulation.timeMs;
    while (isBusy() && this.simulation.timeMs - this.#lastCallMs < LONGEST_SILENCE_MS) {
      this.#checkProgress();
      await this.wait(250);
    }
    expect(this.jobs.filter((job) => !job.isBad && job.successes === 0).length, 'good jobs that are not done').toBe(0);
    expect(this.jobs.filter((job) => job.successes > 1).length, 'jobs that were done twice').toBe(0);
    expect(this.jobs.filter(isOpen).length, 'bad jobs that are no dead letters').toBe(0);
  }

  /** Adds a quick job each second. A worker may leave a slot idle only for a job at its fourth delivery, and must then report that. */
  async addSteadily(count: number, partitions: number): Promise<Job[]> {
    const added: Job[] = [];
    for (const worker of this.workers) worker.idleSinceMs = this.simulation.timeMs;
    while (added.length < count) {
      added.push(...(await this.add(1, () => ({ partition: added.length % partitions }))));
      await this.wait(1_000);
      for (const worker of this.workers) {
        if (worker.calls >= this.#slots || worker.consumer.assignment().length === 0) worker.idleSinceMs = this.simulation.timeMs;
        if (this.simulation.timeMs - worker.idleSinceMs <= LONGEST_IDLE_MS) continue;
        // A worker that crashes during the check never returns from it.
        const health = await Promise.race([worker.consumer.health(), this.wait(1_000)]);
        if (health === undefined || this.simulation.timeMs - worker.idleSinceMs <= LONGEST_IDLE_MS) continue;
        expect(health.problems, 'the reason for an idle slot').toEqual([expect.stringContaining('must run alone at its delivery 4')]);
        break;
      }
    }
    return added;
  }

  get #slots(): number {
    return (this.runOptions as { recordsConcurrentlyProcessed?: number }).recordsConcurrentlyProcessed ?? 1;
  }

  #checkProgress(): void {
    const nowMs = this.simulation.timeMs;
    const slots = this.#slots;
    const waiting = new Set(this.jobs.filter(({ attempts }) => attempts.length === 0).map(({ partition }) => partition));
    for (const worker of this.workers) {
      const couldBegin = worker.consumer.assignment().some(({ partition }) => waiting.has(partition));
      if (worker.calls >= slots || !couldBegin) worker.idleSinceMs = nowMs;
      if (!couldBegin) worker.retriesMs = [];
      if (nowMs - worker.idleSinceMs > LONGEST_IDLE_MS) throw new Error('jobs wait while a worker has a free slot');
      const { retriesMs } = worker;
      if (retriesMs.length > 2 * slots && retriesMs.at(-1)! - retriesMs[0]! > LONGEST_IDLE_MS) throw new Error('jobs wait behind retries');
    }
  }

  async #handle(worker: Worker, { message, signal, attempt }: ShareProcessing): Promise<void> {
    const job = this.jobs[Number(message.valueText)]!;
    this.#lastCallMs = this.simulation.timeMs;
    if (attempt > 1) worker.retriesMs.push(this.#lastCallMs);
    else Object.assign(worker, { idleSinceMs: this.#lastCallMs, retriesMs: [] });
    job.attempts.push({ atMs: this.#lastCallMs, deliveryCount: message.deliveryCount!, signal });
    if (job.crashes) this.simulation.after(job.durationMs, () => this.crash(worker));
    if ((job.crashes && !job.isBad) || job.attempts.length <= job.hangs) await new Promise(() => {});
    const fails = job.isBad || this.simulation.timeMs < this.outageEndsMs;
    const durationMs = fails ? job.failureMs : job.durationMs;
    worker.calls++;
    if (durationMs > 0) await this.wait(durationMs);
    if (worker.hasCrashed) await new Promise(() => {});
    worker.calls--;
    signal.throwIfAborted();
    if (job.isBad) allowLoggedErrors('a bad job');
    if (fails) throw new Error(job.isBad ? 'a bad job' : 'connect ECONNREFUSED');
    job.successes++;
  }
}

export interface QueueShape {
  readonly brokers?: number;
  readonly partitions?: number;
  readonly groupConfigs?: Readonly<Record<string, string>>;
}

export async function withQueue<T>(simulation: Simulation, shape: QueueShape, story: (queue: JobQueue) => Promise<T>): Promise<T> {
  const { brokers = 1, partitions = 1, groupConfigs = {} } = shape;
  await warmUp();
  const run = async (): Promise<T> => {
    await startBrokers(simulation, brokers);
    const kafka = new Kafka({ bootstrapServers: BOOTSTRAP_SERVERS, platform: simulation.node('office').platform });
    const admin = kafka.admin();
    const changes = Object.entries(groupConfigs).map(([name, value]) => ({ name, value }));
    expect(await admin.createTopics([{ topic: TOPIC, partitions, replicationFactor: 1 }])).toMatchObject([{ error: null }]);
    if (changes.length > 0) expect(await admin.alterConfigs([{ type: 'group', name: GROUP, changes }])).toMatchObject([{ error: null }]);
    return story(new JobQueue(simulation, kafka.producer()));
  };
  return simulation.complete(run(), { maxTimeMs: 7_200_000 });
}

/** No broker fails, so one replica and rare heartbeats keep the long waits cheap. */
async function startBrokers(simulation: Simulation, count: number): Promise<void> {
  const members = [1, 2, 3].slice(0, count).map((id) => ({ id, host: `n${id}`, brokerPort: 9092, controllerPort: id === 1 ? 9093 : null }));
  const started = members.map((member) => {
    const { platform } = simulation.node(member.host);
    const properties = {
      ...memberProperties(member, members.slice(0, 1)),
      'log.dirs': '/data',
      'offsets.topic.num.partitions': '1',
      'share.coordinator.state.topic.num.partitions': '1',
      'broker.heartbeat.interval.ms': '2000',
      'broker.session.timeout.ms': '9000',
      'controller.quorum.fetch.timeout.ms': '2000',
      'metadata.max.idle.interval.ms': '0',
    };
    const { config } = loadBrokerConfig({ properties, overrides: [] });
    format(platform, config, { clusterId: 'AAAAAAAAAAAAAAAAAAAAAA', initialVoters: 'none' });
    return startNode(platform, config, { preloadHandlers: true });
  });
  await Promise.all(started);
}

export function runShareWorkers(seed: number): Promise<void> {
  const simulation = new Simulation(seed);
  const { random } = simulation;
  const oneOf = <T>(...choices: T[]): T => choices[random.below(choices.length)]!;
  const partitions = oneOf(1, 3, 6);
  const brokers = oneOf(1, 1, 3);
  const workers = oneOf(1, 2, 4);
  const runOptions = oneOf({}, {}, { recordsConcurrentlyProcessed: 3 }, { recordsConcurrentlyProcessed: 10 });
  const usualMs = oneOf(0, 20, 500, 4_000);
  const trouble = oneOf('outage', 'restarts', 'long jobs', 'deployments');
  const badJobsIn40 = oneOf(0, 0, 1, 8);
  const failureMs = oneOf(0, 10_000);
  const describe = (): Partial<Job> => ({
    partition: random.below(partitions),
    durationMs: (trouble === 'long jobs' || trouble === 'deployments') && random.below(25) === 0 ? 60_000 : random.below(2 * usualMs + 1),
    isBad: random.below(40) < badJobsIn40,
    failureMs,
  });
  return withQueue(simulation, { brokers, partitions }, async (queue) => {
    queue.runOptions = runOptions;
    if (badJobsIn40 > 0) queue.readGroupLetters();
    await queue.add(oneOf(1, 60), describe);
    for (let count = 0; count < workers; count++) queue.start();
    await queue.wait(random.below(15_000));
    await queue.add(oneOf(5, 50), describe);
    if (trouble === 'restarts' || trouble === 'deployments') {
      for (let count = 0; count < 10; count++) {
        await queue.wait(random.below(3_000));
        await queue.restartOldest();
      }
    }
    if (trouble === 'outage') {
      await queue.wait(random.below(200));
      const outageMs = oneOf(2_000, 40_000, LONGEST_OUTAGE_MS);
      const restartStep = random.below(20);
      queue.outageEndsMs = simulation.timeMs + outageMs;
      for (let step = 0; step < 10; step++) {
        await queue.add(2, describe);
        if (step === restartStep) await queue.restartOldest();
        await queue.wait(outageMs / 10);
      }
    }
    await queue.finish();
    const redelivered = queue.jobs.filter(({ attempts }) => attempts.some(({ deliveryCount }) => deliveryCount > 1));
    expect(redelivered.length, 'jobs that used up a delivery without a crash').toBe(0);
    expect(queue.jobs.filter(({ isBad, letters }) => !isBad && letters.length > 0).length, 'dead letters of good jobs').toBe(0);
    for (const { message } of queue.jobs.flatMap(({ letters }) => letters)) expect(message, 'the error of a dead letter').toBe('a bad job');
  }).catch((error: Error) => {
    error.message += ` ${JSON.stringify({ brokers, partitions, workers, runOptions, usualMs, trouble, badJobsIn40, failureMs })}`;
    throw error;
  });
}

/**
 * One or three jobs crash every worker that begins them. With `kills`, workers are also killed at random, and good jobs can become dead letters.
 * In half of the seeds, the neighbours of those jobs are slow, and quick jobs keep arriving. In some, the others wait for retries meanwhile.
 */
export function runCrashingWorkers(seed: number): Promise<void> {
  const simulation = new Simulation(seed);
  const { random } = simulation;
  const oneOf = <T>(...choices: T[]): T => choices[random.below(choices.length)]!;
  const partitions = oneOf(1, 3);
  const brokers = oneOf(1, 3);
  const workers = oneOf(1, 3);
  const runOptions = oneOf({}, { recordsConcurrentlyProcessed: 10 }, { recordsConcurrentlyProcessed: 10 });
  const hasDeadLetter = oneOf(false, false, true);
  const kills = oneOf(0, 0, 12);
  const usualMs = oneOf(5, 1_000);
  const hasSlowJobs = seed % 4 < 2;
  const outageMs = seed % 5 === 3 ? 70_000 : 0;
  allowLoggedErrors('no worker finished the record');
  return withQueue(simulation, { brokers, partitions }, async (queue) => {
    queue.hasOwnHosts = true;
    queue.runOptions = { ...runOptions, ...(hasDeadLetter && { deadLetter: { topic: 'dead', producer: queue.writeLetter } }) };
    queue.readGroupLetters();
    queue.outageEndsMs = simulation.timeMs + outageMs;
    const first = random.below(40);
    const culprits = seed % 2 === 0 ? [first] : [first, first + 2, first + 4];
    await queue.add(60, (index) => ({
      partition: random.below(partitions),
      durationMs: hasSlowJobs && Math.abs(index - first) <= 5 && !culprits.includes(index) ? 40_000 : random.below(2 * usualMs),
      crashes: culprits.includes(index),
    }));
    for (let count = 0; count < workers; count++) queue.start();
    for (let count = 0; count < kills; count++) {
      await queue.wait(random.below(12_000));
      queue.crash(oneOf(...queue.workers));
    }
    if (hasSlowJobs) await queue.addSteadily(120, partitions);
    await queue.finishWithLetters();
    if (kills > 0) return;
    const dead = queue.jobs.flatMap(({ letters }, index) => (letters.length > 0 ? [index] : []));
    expect(dead, 'dead letters').toEqual(culprits);
    if (culprits.length === 1) expect(queue.crashCount, 'crashes').toBe(4);
  }).catch((error: Error) => {
    error.message += ` ${JSON.stringify({ brokers, partitions, workers, runOptions, hasDeadLetter, kills, usualMs, hasSlowJobs, outageMs })}`;
    throw error;
  });
}

export function runWorkersWithDeadLetters(seed: number): Promise<void> {
  const simulation = new Simulation(seed);
  const { random } = simulation;
  const oneOf = <T>(...choices: T[]): T => choices[random.below(choices.length)]!;
  const partitions = oneOf(1, 3);
  const brokers = oneOf(1, 1, 3);
  const workers = oneOf(1, 3);
  const trouble = oneOf('none', 'restarts', 'restarts', 'lost connections');
  const limit = trouble === 'lost connections' ? 5 : oneOf(2, 3, 5);
  const consumerOptions = oneOf({}, {}, { shareAcquireMode: 'batch_optimized' }, { shareAcquireMode: 'record_limit' });
  const runOptions = {
    recordsConcurrentlyProcessed: oneOf(1, 10),
    retries: oneOf(0, 3, 1_000),
    retryBackoffMaxMs: 2_000,
    handlerTimeoutMs: oneOf(undefined, 3_000),
    stopTimeoutMs: oneOf(0, 15_000),
  };
  const { retries, handlerTimeoutMs } = runOptions;
  const outageMs = oneOf(0, 10_000, 70_000);
  const describe = (): Partial<Job> => ({
    partition: random.below(partitions),
    durationMs: random.below(oneOf(1, 20, 2_000)),
    isBad: retries < 1_000 && random.below(15) === 0,
    hangs: handlerTimeoutMs !== undefined && random.below(15) === 0 ? oneOf(1, 5) : 0,
  });
  const groupConfigs = { 'share.delivery.count.limit': String(limit) };
  allowLoggedErrors('a record could not be processed');
  return withQueue(simulation, { brokers, partitions, groupConfigs }, async (queue) => {
    queue.consumerOptions = consumerOptions;
    queue.runOptions = { ...runOptions, deadLetter: { topic: 'dead', producer: queue.writeLetter } };
    await queue.add(oneOf(1, 40), describe);
    for (let count = 0; count < workers; count++) queue.start();
    await queue.wait(random.below(8_000));
    queue.outageEndsMs = simulation.timeMs + outageMs;
    for (let step = 0; step < 9; step++) {
      await queue.add(3, describe);
      await queue.wait(random.below(6_000));
      if (trouble === 'restarts') await queue.restartOldest();
      if (trouble === 'lost connections' && step % 4 === 2) simulation.network.reset('workers', `n${1 + random.below(brokers)}`);
    }
    await queue.finishWithLetters();
    for (const { attempts, letters, successes, hangs } of queue.jobs) {
      const deliveries = attempts.map(({ deliveryCount }) => deliveryCount);
      const signals = attempts.map(({ signal }) => signal);
      // Only a stop may cut the retries short.
      if (trouble !== 'restarts')
        for (const letter of letters) expect(letter['attempts'], 'the attempts of a dead letter').toBe(String(retries + 1));
      if (handlerTimeoutMs !== undefined) expect(new Set(signals).size, 'signals').toBe(attempts.length);
      if (trouble !== 'none') continue;
      expect(successes + letters.length, 'outcomes of a job').toBe(1);
      expect(new Set(deliveries).size, 'deliveries with attempts').toBe(1);
      expect(
        signals.map(({ aborted }) => aborted),
        'aborted signals',
      ).toEqual(attempts.map((_, index) => index < hangs));
    }
  }).catch((error: Error) => {
    error.message += ` ${JSON.stringify({ brokers, partitions, workers, trouble, limit, consumerOptions, runOptions, outageMs })}`;
    throw error;
  });
}

export function runReadingWorkers(seed: number): Promise<void> {
  const simulation = new Simulation(seed);
  const { random } = simulation;
  const oneOf = <T>(...choices: T[]): T => choices[random.below(choices.length)]!;
  const partitions = oneOf(1, 3);
  const brokers = oneOf(1, 3);
  const workers = oneOf(1, 2, 3);
  const loop = oneOf<'poll' | 'for await'>('poll', 'for await');
  const isExplicit = oneOf(false, true);
  const maxPollRecords = oneOf(1, 10);
  const consumerOptions = { maxPollRecords, shareAcquireMode: oneOf(undefined, undefined, 'record_limit') };
  const trouble = oneOf('none', 'none', 'a job longer than a lock', 'no renewals');
  // A lock lasts for 30 seconds.
  const longestReadMs = oneOf(800, 4_000, 26_000);
  const longestJobMs = longestReadMs / (loop === 'poll' ? maxPollRecords : 1);
  const groupConfigs = { 'share.renew.acknowledge.enable': String(trouble !== 'no renewals') };
  return withQueue(simulation, { brokers, partitions, groupConfigs }, async (queue) => {
    queue.consumerOptions = consumerOptions;
    const count = Math.ceil(240_000 / longestJobMs);
    const jobs = await queue.add(count, () => ({ partition: random.below(partitions), durationMs: random.below(longestJobMs) }));
    if (trouble === 'a job longer than a lock') Object.assign(jobs[random.below(count)]!, { durationMs: 40_000 });
    for (let started = 0; started < workers; started++) queue.startReading(loop, isExplicit);
    while (queue.jobs.some(({ successes }) => successes === 0)) await queue.wait(1_000);
    await queue.wait(60_000);
    const repeated = queue.jobs.filter(({ attempts }) => attempts.length > 1).length;
    const codes = [...new Set(queue.warnings.map(({ code }) => code))];
    if (trouble === 'none') expect([repeated, codes], 'repeated jobs and warnings').toEqual([0, []]);
    else if (repeated > 0) expect(codes, 'warnings').toEqual(['MLR_LOCK_EXPIRED']);
    // The late success is accepted, so the job runs again only if another worker has taken it meanwhile.
    if (trouble === 'a job longer than a lock') expect(codes, 'warnings').toEqual(['MLR_LOCK_EXPIRED']);
  }).catch((error: Error) => {
    error.message += ` ${JSON.stringify({ brokers, partitions, workers, loop, isExplicit, consumerOptions, trouble, longestReadMs })}`;
    throw error;
  });
}
