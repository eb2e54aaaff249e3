/** What clients get out of the topics: backups during the faults, and a consumer after them. */
import { Consumer } from '@millrace/consumer';
// @boundaries-ignore Only the sources of the tool can run in virtual time.
import { backup } from 'millrace/src/tools/backup/backup.js';
// @boundaries-ignore Only the sources of the tool can run in virtual time.
import { readCompleteManifest } from 'millrace/src/tools/backup/manifest.js';
// @boundaries-ignore Only the sources of the tool can run in virtual time.
import { partitionFiles, savedBatches } from 'millrace/src/tools/backup/partition-file.js';
// @boundaries-ignore Only the sources of the tool can run in virtual time.
import { fakeIo } from 'millrace/test/fake-io.js';
import { clientNode, isCalm, pause } from '../world.js';
import { clientOf, type MixedWorld } from './mixed-world.js';
import { oneOf } from './plan.js';
import { type SeenRecord, seenRecord } from './stored-batches.js';

const MAX_POLLS = 300;

/** A run may fail or state doubts while there are faults. One that does neither must have saved a consistent cut. */
export async function backUp(world: MixedWorld): Promise<void> {
  const { random, plan } = world;
  const { platform, disk } = clientNode(world, 'backup');
  // A slow disk stands for a large backup: the cluster goes on between the cut and the reads.
  disk.faults.syncMs = [1, oneOf(random, 2, 400)];
  for (let number = 0; !isCalm(world);) {
    await pause(platform, 1_000 + random.below(3_000));
    const directory = `/saved/${number}`;
    const flags = { bootstrapServer: world.bootstrapServers, directory, include: 'table|events', groups: '', maxWaitMs: 50 };
    world.overlaps.note('backups');
    try {
      await backup({ ...flags, compression: 'none' }, fakeIo(), { files: platform.files, restrict: () => {} }, platform);
    } catch (error) {
      const hasFaults = world.simulation.faults.crashes + world.counts.damages > 0 || plan.has('cluster faults');
      if (!hasFaults || error instanceof TypeError) throw error;
      continue;
    }
    if (!checkBackup(world, directory)) number++;
  }
}

/** Returns false if the backup has doubts. */
function checkBackup(world: MixedWorld, directory: string): boolean {
  const { files } = clientNode(world, 'backup').platform;
  const { topics, doubts, completeAsOf } = readCompleteManifest(files, directory);
  const who = `the backup of ${completeAsOf}`;
  const isConsistent = doubts?.length === 0;
  const saved = new Set<string>();
  for (const file of partitionFiles(files, directory, topics)) {
    const model = world.models.get(file.topic)!;
    const [records, start] = [[...savedBatches(file)].flat().map(seenRecord), model.startOffset];
    world.counts.reads += records.length;
    for (const { offset } of records) saved.add(`${file.topic} ${offset}`);
    world.finalChecks.push(() =>
      isConsistent ? model.checkCopy(who, records, start, file.saved.nextOffset) : model.checkRecords(who, records),
    );
  }
  const ends = new Map(topics.map(({ topic, partitions }) => [topic, partitions[0]!.nextOffset]));
  world.finalChecks.push(() => {
    const split = world.transactions.find(
      (records) =>
        records.some(({ topic, offset }) => saved.has(`${topic} ${offset}`)) &&
        records.some(({ topic, offset }) => offset >= ends.get(topic)!),
    );
    if (isConsistent && split !== undefined) throw new Error(`${who} has a part of the transaction ${JSON.stringify(split)}`);
  });
  return isConsistent;
}

/** Reads a topic from its start, also from the remote store. */
export async function readTopic(world: MixedWorld, topic: string): Promise<void> {
  const model = world.models.get(topic)!;
  const place = { topic, partition: 0 };
  const consumer = new Consumer({
    ...clientOf(world, 'auditor'),
    isolationLevel: 'read_committed',
    autoOffsetReset: 'earliest',
    fetchMaxWaitMs: 50,
    maxPartitionFetchBytes: oneOf(world.random, 300, 100_000),
  });
  consumer.assign([place]);
  const records: SeenRecord[] = [];
  const end = model.history.endOffset;
  for (let polls = 0; (await consumer.position(place)) < end; polls++) {
    if (polls === MAX_POLLS) throw new Error(`${topic}: a consumer stops at offset ${await consumer.position(place)} of ${end}`);
    records.push(...(await consumer.poll({ timeoutMs: 100 })).records.map(seenRecord));
  }
  await consumer.close();
  world.counts.reads += records.length;
  model.checkCopy('a consumer', records, model.startOffset, end);
}
