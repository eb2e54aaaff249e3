/** Seeded histories of a queue in virtual time. A restored queue must go on as its original does, except for the repeats that it announces. */
import { Kafka } from '@millrace/client';
import { Simulation } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { backup } from '../src/tools/backup/backup.js';
import { restore } from '../src/tools/backup/restore.js';
import { fakeIo } from './fake-io.js';
import { loadBrokerModules, startSimulatedBroker } from './simulated-broker.js';

const GROUP = 'mailer';
const IDLE_MS = 12_000;
const COPY = 'errors.deadletterqueue.copy.record.enable';

const placeOf = ({ partition, offset }): string => `${partition}:${offset}`;
const valuesOf = (records): string[] => records.map(({ valueText }) => valueText).toSorted();

/** The topic `jobs` of one cluster, with its group and its dead letters. */
class Queue {
  readonly kafka: Kafka;
  readonly admin;
  readonly topic: string;
  readonly letters: string;

  constructor(simulation: Simulation, host: string, prefix = '') {
    this.kafka = new Kafka({ bootstrapServers: `${host}:9092`, platform: simulation.node(`app-${host}`).platform });
    this.admin = this.kafka.admin();
    this.topic = `${prefix}jobs`;
    this.letters = `${prefix}dlq.${GROUP}`;
  }

  /** Works until no job comes, or until it has released one. Returns the jobs that it got. */
  async work(fateOf = (_job) => 'accept') {
    await using worker = this.kafka.shareConsumer({ groupId: GROUP, shareAcknowledgementMode: 'explicit' });
    worker.subscribe(this.topic);
    const got = [];
    for (let isDone = false; !isDone;) {
      const { records } = await worker.poll({ timeoutMs: IDLE_MS });
      const fates = records.map(fateOf);
      records.forEach((job, index) => worker.acknowledge(job, fates[index]));
      await worker.commit();
      got.push(...records);
      isDone = records.length === 0 || fates.includes('release');
    }
    return got;
  }

  async records(topic = this.topic) {
    await using consumer = this.kafka.consumer({ autoOffsetReset: 'earliest' });
    consumer.assign(await consumer.partitionsFor(topic));
    const found = [];
    await consumer.run({ stopAtEnd: true, eachMessage: ({ message }) => void found.push(message) });
    return found;
  }

  async hasLetters(): Promise<boolean> {
    return (await this.admin.listTopics()).some(({ topic }) => topic === this.letters);
  }

  /** Gives up each dead letter that has lost its original. */
  async replay(): Promise<void> {
    for (const skip = []; await this.hasLetters();) {
      try {
        return void (await this.kafka.replayDeadLetters(this.letters, { skip }));
      } catch (error) {
        const [, partition, offset] = /has been deleted.*--skip (\d+):(\d+)/.exec(error.message) ?? [];
        if (offset === undefined) throw error;
        skip.push({ partition: Number(partition), offset: Number(offset) });
      }
    }
  }

  async settings() {
    const [{ configs }] = await this.admin.describeConfigs([{ type: 'group', name: GROUP }]);
    return configs.filter(({ source }) => source === 'DYNAMIC_GROUP_CONFIG').map(({ name, value }) => `${name}=${value}`);
  }
}

async function restoresQueue(simulation: Simulation): Promise<void> {
  const { random } = simulation;
  const oneIn = (count: number): boolean => random.below(count) === 0;
  const wait = (delayMs: number) => new Promise<void>((resolve) => simulation.after(delayMs, resolve));
  await Promise.all(['old', 'new'].map((host) => startSimulatedBroker(simulation, host)));
  const { platform } = simulation.node('machine');
  const old = new Queue(simulation, 'old');
  const partitions = 1 + random.below(3);
  await old.admin.createTopics(['jobs', 'other'].map((topic) => ({ topic, partitions })));
  // Without a copy, a replay has only the offset to find the job.
  const settings = { [COPY]: String(oneIn(2)), 'share.record.lock.duration.ms': '45000' };
  await old.admin.alterConfigs([
    { type: 'group', name: GROUP, changes: Object.entries(settings).map(([name, value]) => ({ name, value })) },
  ]);
  await using plain = old.kafka.producer();
  await using transactional = old.kafka.producer({ transactionalId: 'shop' });

  const [finished, released] = [new Set<string>(), new Set<string>()];
  const flags = { directory: '/saved', groups: '.*' };
  let [count, hasBackup] = [0, false];
  for (let round = 1 + random.below(3); round > 0; round--) {
    const produce = async (): Promise<void> => {
      const jobs = Array.from({ length: 1 + random.below(12) }, () => ({ partition: random.below(partitions), value: `job ${count++}` }));
      if (oneIn(2)) return void (await plain.sendBatch('jobs', jobs));
      const transaction = await transactional.beginTransaction();
      await transaction.sendBatch('jobs', jobs);
      await (oneIn(3) ? transaction.abort() : transaction.commit());
    };
    for (let batch = 1 + random.below(3); batch > 0; batch--) await produce();
    const releases = oneIn(2);
    await old.work((job) => {
      const isReleased = releases && !released.has(placeOf(job)) && oneIn(5);
      (isReleased ? released : finished).add(placeOf(job));
      return isReleased ? 'release' : oneIn(3) ? 'reject' : 'accept';
    });
    await wait(5_000);
    if (oneIn(2)) await old.replay();
    if (oneIn(2)) await produce();
    // Later deletions would leave the backup with more records than the cluster has.
    if (!hasBackup && oneIn(2)) await deleteHeads(old, finished, random);
    if (round > 1 && oneIn(2)) continue;
    const include = oneIn(2) ? { include: `jobs|dlq.${GROUP}` } : {};
    const options = { ...flags, ...include, bootstrapServer: 'old:9092', compression: 'none', maxWaitMs: 10_000 } as const;
    expect(await backup(options, fakeIo(), { files: platform.files, restrict: () => {} }, platform)).toBe(0);
    hasBackup = true;
  }

  const prefix = oneIn(3) ? 'copy.' : '';
  const restored = new Queue(simulation, 'new', prefix);
  const options = { ...flags, bootstrapServer: 'new:9092', prefix, ...(oneIn(4) && { offsetHeader: 'offset' }) };
  if ((await old.hasLetters()) && oneIn(3)) await restore({ ...options, include: `dlq.${GROUP}` }, fakeIo(), platform);
  if (oneIn(3)) await restore({ ...options, include: 'jobs' }, fakeIo(), platform);
  const io = fakeIo();
  await restore(options, io, platform);

  const jobs = await old.records();
  const waiting = jobs.filter((job) => !finished.has(placeOf(job)));
  const repeatable = jobs.filter((job) => waiting.some(({ partition, offset }) => partition === job.partition && offset <= job.offset));
  const got = await restored.work();
  expect(valuesOf(got)).toEqual(valuesOf(repeatable));
  const [, announced] = /Share group mailer: a restore repeats (?:none|at most (\d+))/.exec(io.printed())!;
  expect(got.length - waiting.length).toBeLessThanOrEqual(Number(announced ?? 0));
  expect(await restored.settings()).toEqual(await old.settings());

  await old.work();
  for (const queue of [old, restored]) await queue.replay();
  expect(valuesOf(await restored.work())).toEqual(valuesOf(await old.work()));
}

/** Deletes some finished jobs and dead letters, as retention does. */
async function deleteHeads(queue: Queue, finished: ReadonlySet<string>, random): Promise<void> {
  const jobs = (await queue.records()).filter(({ partition }) => partition === 0);
  const firstWaiting = jobs.findIndex((job) => !finished.has(placeOf(job)));
  const letters = (await queue.hasLetters()) ? await queue.records(queue.letters) : [];
  for (const records of [firstWaiting < 0 ? jobs : jobs.slice(0, firstWaiting), letters]) {
    if (records.length === 0) continue;
    const { topic, partition, offset } = records[random.below(records.length)];
    await queue.admin.deleteRecords([{ topic, partition, beforeOffset: offset + 1 }]);
  }
}

test.each(seeds({ short: 30, full: 600 }))('a restored queue goes on as its original does (seed %i)', async (seed) => {
  await loadBrokerModules();
  const simulation = new Simulation(seed);
  await simulation.complete(restoresQueue(simulation), { maxTimeMs: 1_800_000 });
});
