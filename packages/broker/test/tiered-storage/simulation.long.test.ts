/**
 * Four brokers tier a partition while they crash, pause and exchange its replicas, and while the store fails. In the end every replica must
 * return each acknowledged record, and exactly the committed records of transactions.
 * `MILLRACE_SEED=7` runs one seed, and `MILLRACE_SEEDS=200` more of them.
 */
import { seededRandom } from '@millrace/platform/simulated';
import { controlRecordNames, controlRecordType, ErrorCode, RecordReader } from '@millrace/protocol/internal';
import { expect, test } from 'vitest';
import { alterPartitionReassignments } from '../apis.js';
import { batch } from '../story.js';
import { tellTiered, type TieredStory } from './tiered-story.js';
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { ofCrashesInFileCalls } from '@millrace/tests/settings/storage-errors.js';

const FAULTS = 6;
const quick = { 'broker.session.timeout.ms': '2000', 'broker.heartbeat.interval.ms': '500', 'replica.lag.time.max.ms': '3000' };

test.each(seeds({ short: 4, full: 200, failedOnce: [4, 11] }))('seed %i loses no record', (seed) =>
  tellTiered(
    4,
    { ...quick, 'request.timeout.ms': '4000' },
    async (story) => {
      const { cluster, remote } = story;
      remote.maxDelayMs = 30;
      await story.create({ 'internal.segment.bytes': '600', 'local.retention.ms': '1500' });
      const acknowledged = new Map<number, number>();
      let isOver = false;
      const producing = produce(story, seed, acknowledged, () => isOver);
      await injectFaults(story, seed);
      isOver = true;
      await producing;
      await untilHealthy(story);
      for (const producerId of [1, 2]) story.transact(producerId, 'ABORT');
      const { replicas } = story.registration;
      const end = story.log().logEndOffset;
      await cluster.until(() => replicas.every((id) => story.log(id).localLogStartOffset === end));
      const committed = await committedOffsets(story);
      for (const id of replicas) {
        const all = await story.consume(id, 0);
        expect([...acknowledged].filter(([offset, value]) => all.get(offset) !== value)).toEqual([]);
        expect([...(await story.consume(id, 0, { isolationLevel: 1 })).keys()]).toEqual(committed);
      }
      expect(acknowledged.size).toBeGreaterThan(20);
      await story.configure({ 'retention.ms': '1500' });
      await cluster.until(() => remote.paths('.log').length === 0 && replicas.every((id) => story.log(id).logStartOffset === end));
    },
    seed,
  ),
);

async function produce(story: TieredStory, seed: number, acknowledged: Map<number, number>, isOver: () => boolean): Promise<void> {
  const random = seededRandom(seed);
  for (let value = 0; !isOver(); value++) {
    await story.cluster.wait(100);
    try {
      if (story.leader < 0) continue;
      story.transact(1 + random.below(2), (['RECORD', 'RECORD', 'COMMIT', 'ABORT'] as const)[random.below(4)]!);
      const records = batch([{ value: String(value), timestamp: story.nowMs }]);
      const { errorCode, baseOffset } = await story.cluster.produceTo(story.leader, 't', records, -1, 1_000);
      if (errorCode === ErrorCode.NONE) acknowledged.set(baseOffset, value);
    } catch {
      // The leader has crashed.
    }
  }
}

/** One node at a time, because Kafka promises no more with min.insync.replicas=2. */
async function injectFaults(story: TieredStory, seed: number): Promise<void> {
  const { cluster, remote } = story;
  const random = seededRandom(seed + 1_000_000);
  for (let fault = 0; fault < FAULTS; fault++) {
    await cluster.wait(500 + random.below(1_500));
    const { replicas } = story.registration;
    const spare = story.runningIds.find((id) => !replicas.includes(id))!;
    const victim = random.below(2) === 0 && story.leader >= 0 ? story.leader : replicas[random.below(3)]!;
    const kind = (['crash', 'pause', 'outage', 'replace'] as const)[random.below(4)]!;
    if (kind === 'crash') await crash(story, victim, random.below(200), random.below(2) === 0);
    if (kind === 'pause') cluster.member(victim).host.pause(1_000 + random.below(4_000));
    if (kind === 'replace') {
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: replicas.map((id) => (id === victim ? spare : id)) }] }];
      await cluster.ask(spare, alterPartitionReassignments, { timeoutMs: 10_000, topics });
      // The crash often hits the new replica while it takes its state from the store.
      await crash(story, spare, random.below(100), true);
    }
    remote.isDown = kind === 'outage';
    await cluster.wait(kind === 'pause' ? 5_000 : random.below(2_000));
    remote.isDown = false;
    await untilHealthy(story);
  }
}

async function crash({ cluster }: TieredStory, id: number, fileCalls: number, powerLost: boolean): Promise<void> {
  const member = cluster.member(id);
  allowLoggedErrors(...ofCrashesInFileCalls);
  member.host.onCrash = () => (member.running = null);
  member.host.crashAtFileCall(fileCalls + 1, { powerLost });
  await cluster.wait(3_000);
  cluster.crash(id, { powerLost });
  await cluster.restart(id);
}

function untilHealthy(story: TieredStory): Promise<void> {
  return story.cluster.until(
    () =>
      story.leader >= 0 &&
      story.runningIds.every((id) =>
        [...story.cluster.node(id).node.image.topics.byId.values()].every(({ partitions }) =>
          partitions.every(({ replicas, isr }) => replicas.length === 3 && isr.length === 3),
        ),
      ),
  );
}

/** Follows from the markers in the log, without the transaction indexes. */
async function committedOffsets(story: TieredStory): Promise<number[]> {
  const committed: number[] = [];
  const open = new Map<number, number[]>();
  for (let offset = 0; offset < story.log().highWatermark;) {
    const { records, errorCode } = await story.fetch(story.leader, offset);
    expect(errorCode).toBe(ErrorCode.NONE);
    for (const reader = new RecordReader(records!); reader.nextBatch(); offset++) {
      expect(reader.baseOffset).toBe(offset);
      const earlier = open.get(reader.producerId) ?? [];
      if (!reader.isTransactional) committed.push(offset);
      else open.set(reader.producerId, reader.isControl ? [] : [...earlier, offset]);
      if (reader.isControl && controlRecordNames[controlRecordType(reader.nextRecord()!.key)] === 'COMMIT') committed.push(...earlier);
    }
  }
  return committed.toSorted((left, right) => left - right);
}
