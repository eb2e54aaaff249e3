/** Backups of a broker in virtual time: runs that are killed at each file call, and transactions that race with the cut. */
import { Admin } from '@millrace/admin';
import { Consumer } from '@millrace/consumer';
import { Simulation, type SimulatedNode } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, onTestFinished, test, vi } from 'vitest';
import { backup } from '../src/tools/backup/backup.js';
import { readCompleteManifest } from '../src/tools/backup/manifest.js';
import { partitionFiles, savedBatches } from '../src/tools/backup/partition-file.js';
import { restore } from '../src/tools/backup/restore.js';
import { fakeIo } from './fake-io.js';
import { loadBrokerModules, startSimulatedBroker } from './simulated-broker.js';

const BROKER = 'broker:9092';
const topics = ['credits', 'debits'];
const flags = { bootstrapServer: BROKER, directory: '/saved/nightly', include: 'credits|debits', groups: 'bank' };

/** Each transfer writes its number to both topics, and moves the position of the group, in one transaction. */
class Bank {
  readonly simulation: Simulation;
  readonly admin: Admin;
  readonly #client;
  readonly #producer: Producer;
  readonly #member: Consumer;
  transfers = 0;

  constructor(simulation: Simulation) {
    this.simulation = simulation;
    this.#client = { bootstrapServers: BROKER, platform: simulation.node('bank').platform };
    this.admin = new Admin(this.#client);
    this.#producer = new Producer({ ...this.#client, transactionalId: 'bank', lingerMs: 0 });
    this.#member = new Consumer({ ...this.#client, groupId: 'bank' });
  }

  async transfer(commitsPosition = true): Promise<void> {
    const transaction = await this.#producer.beginTransaction();
    for (const topic of topics) await transaction.send({ topic, value: String(this.transfers) });
    // Each transfer takes two offsets: its record and its marker.
    if (commitsPosition) await transaction.sendOffsets(this.#member, [{ topic: 'debits', partition: 0, offset: 2 * ++this.transfers }]);
    await transaction.commit();
  }

  wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(delayMs, resolve));
  }

  /** Returns the warnings, or null if the machine crashed. The run notes its progress after each step. */
  save(node: SimulatedNode, more: object = {}): Promise<string[] | null> {
    const { platform } = node;
    let nowMs = 0;
    const io = fakeIo({ nowMs: () => (nowMs += 60_000) });
    const options = { ...flags, compression: 'none', maxWaitMs: 10_000, ...more } as const;
    return new Promise((resolve, reject) => {
      node.onCrash = () => resolve(null);
      backup(options, io, { files: platform.files, restrict: () => {} }, platform).then(
        () => resolve(io.complaints.filter((line) => !line.startsWith('Saving'))),
        (error: Error) => node.crashed || reject(error),
      );
    });
  }

  /** Restores the backup of the node, checks that it has the first transfers and their position, and returns their number. */
  async restored(node: SimulatedNode, prefix: string): Promise<number> {
    await restore({ ...flags, prefix }, fakeIo(), node.platform);
    const ends = await this.admin.listOffsets(topics.map((topic) => ({ topic: prefix + topic, partition: 0, at: 'latest' })));
    const count = ends[0]!.offset;
    expect(ends.map(({ offset }) => offset)).toEqual([count, count]);
    const positions = await this.admin.listConsumerGroupOffsets('bank', [{ topic: `${prefix}debits`, partition: 0 }]);
    expect(positions.map(({ offset }) => offset)).toEqual([count]);
    await this.admin.deleteTopics(topics.map((topic) => prefix + topic));
    return count;
  }
}

async function inBank(seed: number, story: (bank: Bank) => Promise<void>): Promise<void> {
  await loadBrokerModules();
  const simulation = new Simulation(seed);
  const told = async (): Promise<void> => {
    await startSimulatedBroker(simulation, 'broker');
    const bank = new Bank(simulation);
    await bank.admin.createTopics(topics.map((topic) => ({ topic, partitions: 1 })));
    await story(bank);
  };
  await simulation.complete(told());
}

test.each([true, false])('restores the last complete run after a kill at any file call (power lost: %s)', async (powerLost) => {
  await inBank(1, async (bank) => {
    const outcomes = new Set<number>();
    for (let call = 1; ; call++) {
      const node = bank.simulation.node(`machine-${call}`);
      await bank.transfer();
      expect(await bank.save(node)).toEqual([]);
      const before = bank.transfers;
      await bank.transfer();
      node.crashAtFileCall(call, { powerLost });
      const hasFinished = (await bank.save(node)) !== null;
      node.crash({ powerLost });
      await bank.wait(1);
      node.restart();
      const added = (await bank.restored(node, `${call}.`)) - before;
      expect(hasFinished ? [1] : [0, 1], `call ${call}`).toContain(added);
      outcomes.add(added);
      expect(await bank.save(node)).toEqual([]);
      expect(await bank.restored(node, `${call}.again.`)).toBe(bank.transfers);
      node.crash();
      if (hasFinished) break;
    }
    expect(outcomes).toEqual(new Set([0, 1]));
    expect(bank.simulation.faults.crashes).toBeGreaterThan(80);
  });
});

test('finishes a first run that was killed at any file call', async () => {
  await inBank(2, async (bank) => {
    await bank.transfer();
    for (let call = 1, hasFinished = false; !hasFinished; call++) {
      const node = bank.simulation.node(`machine-${call}`);
      node.crashAtFileCall(call);
      hasFinished = (await bank.save(node)) !== null;
      node.crash();
      await bank.wait(1);
      node.restart();
      if (!hasFinished) expect(await bank.save(node)).toEqual([]);
      const saved = readCompleteManifest(node.platform.files, flags.directory).topics;
      expect(saved.map(({ partitions }) => partitions[0]!.records)).toEqual([1, 1]);
      node.crash();
    }
  });
});

test('saves whole transactions or says that it may not have, while a producer commits all the time', async () => {
  await inBank(3, async (bank) => {
    const { random } = bank.simulation;
    const state = { isRunning: true };
    await bank.transfer(false);
    const producing = (async () => {
      while (state.isRunning) await bank.transfer(false).then(() => bank.wait(random.below(80)));
    })();
    let consistent = 0;
    for (let run = 0; run < 60; run++) {
      const node = bank.simulation.node(`machine-${run}`);
      // A slow machine leaves room for a whole commit between two of its requests.
      const stall = (): void => {
        if (node.crashed) return;
        node.pause(random.below(20));
        bank.simulation.after(21, stall);
      };
      stall();
      const warnings = await bank.save(node, { maxWaitMs: 0 });
      const { topics: saved, doubts } = readCompleteManifest(node.platform.files, flags.directory);
      node.crash();
      expect(doubts).toEqual(warnings);
      if (warnings!.length > 0) continue;
      consistent++;
      expect(saved[0]!.partitions[0]!.records, `run ${run}`).toBe(saved[1]!.partitions[0]!.records);
    }
    state.isRunning = false;
    await producing;
    expect(consistent).toBeGreaterThan(3);
  });
});

/** Runs a tool until it ends by itself. Its user presses Ctrl-C at a random line of progress, and later each time. */
async function withInterruptions({ simulation }: Bank, run: (io) => Promise<void>): Promise<number> {
  for (let runs = 1; ; runs++) {
    let [nowMs, lines] = [0, 1 + simulation.random.below(30 * runs)];
    const io = fakeIo({ nowMs: () => (nowMs += 60_000) });
    try {
      await run({ ...io, err: () => --lines === 0 && io.interrupt() });
      return runs;
    } catch (error) {
      if (!error.message.startsWith('Interrupted')) throw error;
    }
  }
}

test.each(seeds({ short: 4, full: 100 }))('copies many partitions through interruptions and deletions (seed %i)', async (seed) => {
  await inBank(seed, async (bank) => {
    const { admin, simulation } = bank;
    const { random } = simulation;
    const { platform } = simulation.node('machine');
    simulation.network.setDistance('machine', 'broker', random.below(30));
    const places = ['a', 'a-1'].flatMap((topic) => Array.from({ length: 25 }, (_, partition) => ({ topic, partition, values: [] })));
    await admin.createTopics(['a', 'a-1'].map((topic) => ({ topic, partitions: 25 })));
    const client = { bootstrapServers: BROKER, platform: simulation.node('shop').platform };
    await using producer = new Producer({ ...client, transactionalId: 'shop' });
    let filled;
    for (const end of ['commit', 'abort', 'commit']) {
      const transaction = await producer.beginTransaction();
      for (const { topic, partition, values } of places) {
        const [count, bytes] = [
          [0, 0],
          [1, 0],
          [3, 0],
          [5, 0],
          [600, 0],
          [4, 150_000],
        ][random.below(6)];
        const sent = Array.from({ length: count }, () => `${random.uint32()}`.padEnd(bytes));
        await transaction.sendBatch(
          topic,
          sent.map((value) => ({ partition, value })),
        );
        if (end === 'commit') values.push(...sent);
      }
      await transaction[end]();
      filled ??= places.filter(({ values }) => values.length > 0);
    }
    await bank.wait(100);

    // Two partitions lose their first record after the run has looked up their start.
    const trimmed = [filled[0], filled.at(-1)];
    const poll = vi.spyOn(Consumer.prototype, 'poll').mockImplementationOnce(async function (options) {
      await admin.deleteRecords(trimmed.map(({ topic, partition }) => ({ topic, partition, beforeOffset: 1 })));
      return this.poll(options);
    });
    onTestFinished(() => poll.mockRestore());
    for (const { values } of trimmed) values.shift();

    const options = { ...flags, include: 'a.*', compression: 'lz4', maxWaitMs: 10_000 } as const;
    const disk = { files: platform.files, restrict: () => {} };
    const savedValues = (directory: string) =>
      partitionFiles(disk.files, directory, readCompleteManifest(disk.files, directory).topics).map((file) =>
        [...savedBatches(file)].flat().map(({ value }) => Buffer.from(value).toString()),
      );
    const expected = places.map(({ values }) => values);
    await backup({ ...options, directory: '/trimmed' }, fakeIo(), disk, platform);
    expect(savedValues('/trimmed')).toEqual(expected);
    const saved = readCompleteManifest(disk.files, '/trimmed').topics.flatMap(({ partitions }) => partitions);
    expect(saved.map(({ lostOffsets = 0 }) => lostOffsets)).toEqual(places.map((place) => Number(trimmed.includes(place))));

    expect(await withInterruptions(bank, (io) => backup(options, io, disk, platform))).toBeGreaterThan(1);
    expect(savedValues(flags.directory)).toEqual(expected);
    expect(readCompleteManifest(disk.files, flags.directory).doubts).toEqual([]);
    expect(await withInterruptions(bank, (io) => restore({ ...options, prefix: 'copy.' }, io, platform))).toBeGreaterThan(1);
    await backup({ ...options, include: 'copy.*', directory: '/copy' }, fakeIo(), disk, platform);
    expect(savedValues('/copy')).toEqual(expected);
  });
});

test('limits the bytes that a restore writes at once, and gives a large record a batch of its own', async () => {
  await inBank(4, async ({ admin, simulation }) => {
    const MIB = 1_048_576;
    const { platform } = simulation.node('machine');
    await admin.createTopics([{ topic: 'large', partitions: 12 }]);
    await using producer = new Producer({ bootstrapServers: BROKER, platform, compression: 'lz4', maxRequestSize: 2 * MIB });
    for (let partition = 0; partition < 12; partition++)
      for (const bytes of [1, MIB]) await producer.send({ topic: 'large', partition, value: new Uint8Array(bytes) });
    const options = { ...flags, include: 'large', compression: 'lz4', maxWaitMs: 0 } as const;
    await backup(options, fakeIo(), { files: platform.files, restrict: () => {} }, platform);
    const [file] = partitionFiles(platform.files, flags.directory, readCompleteManifest(platform.files, flags.directory).topics);
    expect([...savedBatches(file)].map((batch) => batch.length)).toEqual([1, 1]);

    const open = new Set<number>();
    let most = 0;
    const sendBatch = Reflect.get(Producer.prototype, 'sendBatch');
    const spy = vi.spyOn(Producer.prototype, 'sendBatch').mockImplementation(function (topic, records) {
      if (records[0].value.length > 1) most = Math.max(most, open.add(records[0].partition).size);
      return sendBatch.call(this, topic, records).finally(() => open.delete(records[0].partition));
    });
    onTestFinished(() => spy.mockRestore());
    await restore({ ...options, prefix: 'copy.', config: [`max.message.bytes=${2 * MIB}`] }, fakeIo(), platform);
    expect(most).toBe(4);
  });
});
