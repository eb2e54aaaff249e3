/** Damage, compaction, transactions, outages and moves in one partition. In the end every replica must give the same committed records. */
import { seededRandom } from '@millrace/platform/simulated';
import { buildEndTransactionMarker, ErrorCode, RecordBatchBuilder, RecordReader } from '@millrace/protocol/internal';
import type { Log } from '@millrace/storage';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { alterReplicaLogDirs, describeConfigs, incrementalAlterConfigs } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch, valuesIn } from '../story.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofDamagedLogs } from '@millrace/tests/settings/storage-errors.js';

expectLoggedErrors(...ofDamagedLogs);

const settings = { 'min.insync.replicas': '1', 'millrace.log.scrubber.interval.ms': '300', 'replica.fetch.backoff.ms': '50' };
const compacted = { 'cleanup.policy': 'compact', 'delete.retention.ms': '100', 'min.cleanable.dirty.ratio': '0' };
const text = (bytes) => (bytes === null ? null : Buffer.from(bytes).toString());
const logOf = (story: ClusterStory, id: number) => story.replica(id, 't').log;
const running = (story: ClusterStory) => story.members.flatMap(({ id, running }) => (running && story.hasReplica(id, 't') ? [id] : []));
const leaderOf = (story: ClusterStory) => running(story).find((id) => story.replica(id, 't').isLeader)!;

/** The batches in the files. Throws if a checksum is wrong. */
function storedBatches({ files, segments }: Log) {
  return segments.all.flatMap((segment) => {
    const path = segment.pathOf('.log');
    const bytes = segment.size === 0 ? new Uint8Array(0) : files.readAll(path);
    const found = [];
    for (let at = 0, size = 0; at < bytes.length; at += size) {
      size = 12 + Buffer.from(bytes).readInt32BE(at + 8);
      const reader = new RecordReader(bytes.slice(at, at + size));
      expect(reader.nextBatch()).toBe(true);
      found.push({ path, at, size, reader, offset: reader.baseOffset });
    }
    return found;
  });
}

function flip({ files }: Log, path: string, position: number, bit = 0) {
  const file = files.open(path, 'readWrite');
  file.writeSync(Uint8Array.of(files.readAll(path)[position]! ^ (1 << bit)), 0, 1, position);
  file.syncSync();
  file.close();
}

/** What a consumer with read_committed gets, as [key, value, offset]. */
function committed(log: Log) {
  const aborted = log.collectAborted(0, log.logEndOffset)!;
  const markers = new Map();
  return storedBatches(log).flatMap(({ reader, offset }) => {
    const { producerId, isControl } = reader;
    if (isControl) markers.set(producerId, offset);
    const since = markers.get(producerId) ?? -1;
    if (isControl || aborted.some((one) => one.producerId === producerId && one.firstOffset > since && one.firstOffset <= offset))
      return [];
    const records = [];
    for (let one = reader.nextRecord(); one !== undefined; one = reader.nextRecord())
      records.push([text(one.key), text(one.value), one.offset]);
    return records;
  });
}

const latest = (records) => Object.fromEntries([...new Map(records.map((one) => [one[0], one]))].filter(([, one]) => one[1] !== null));

async function inSync(story: ClusterStory) {
  await story.until(() => {
    const [ids, leader] = [running(story), leaderOf(story)];
    const replicas = leader === undefined ? null : story.replica(leader, 't').replicas;
    if (replicas?.isr.length !== ids.length || replicas.hasPendingChange) return false;
    return ids.every((id) => logOf(story, id).highWatermark === logOf(story, leader).logEndOffset && !logOf(story, id).damage.needsRepair);
  });
}

test.each(seeds({ short: 2, full: 300 }))('all replicas agree after damage, outages and moves, with seed %i', (seed) => {
  const random = seededRandom(seed);
  const isCompacted = seed % 4 > 0;
  const quick = { 'log.dirs': '/data,/more', 'log.flush.offset.checkpoint.interval.ms': '500', 'broker.session.timeout.ms': '1500' };
  const run = async (story: ClusterStory) => {
    await story.createTopic('t', 1, 2 + random.below(2), isCompacted ? compacted : {});
    await story.wait(500);
    const ids = running(story);
    const pick = (items) => items[random.below(items.length)];
    const model = [];
    const producers = [7, 8].map((producerId) => ({ producerId, sequence: 0, open: [] }));
    const append = (bytes, origin) => {
      const result = story.replica(leaderOf(story), 't').append(bytes, origin, now());
      expect(result.errorMessage).toBeNull();
      return result.baseOffset;
    };
    const now = () => story.member(leaderOf(story)).host.platform.clock.now();
    const end = ({ producerId, open }) => {
      const type = pick(['ABORT', 'COMMIT']);
      append(buildEndTransactionMarker({ type, producerId, producerEpoch: 0, coordinatorEpoch: 0, timestamp: now() }), 'coordinator');
      model.push(...open.splice(0).filter(() => type === 'COMMIT'));
    };
    const write = async () => {
      await inSync(story);
      for (let count = 0; count < 8; count++) {
        const producer = producers[random.below(4)];
        const records = Array.from({ length: 1 + random.below(3) }, () => [`k${random.below(40)}`, pick([null, 'v', 'value'])]);
        const builder = new RecordBatchBuilder(
          producer ? { producerId: producer.producerId, producerEpoch: 0, baseSequence: producer.sequence, transactional: true } : {},
        );
        for (const [key, value] of records) builder.append(now(), Buffer.from(key), value && Buffer.from(value));
        const baseOffset = append(builder.build().slice(), 'client');
        (producer?.open ?? model).push(...records.map((record, index) => [...record, baseOffset + index]));
        if (producer) producer.sequence += records.length;
        if (producer && random.below(3) > 0) end(producer);
      }
      await inSync(story);
      // Each replica rolls and cleans at its own times.
      for (const id of running(story)) {
        if (random.below(3) > 0) logOf(story, id).roll();
        await logOf(story, id).flush();
        if (random.below(3) > 0) await story.node(id).node.logs.cleaner.cleanNow();
      }
      await story.wait(120);
    };
    const outage = async () => {
      const id = pick(ids);
      await story.stop(id);
      for (let count = 0; count < 4; count++) await write();
      await story.restart(id);
    };
    const move = async () => {
      const id = pick(ids);
      const path = logOf(story, id).directory.startsWith('/data') ? '/more' : '/data';
      await story.ask(id, alterReplicaLogDirs, { dirs: [{ path, topics: [{ name: 't', partitions: [0] }] }] });
      await write();
      await story.until(() => logOf(story, id).directory.startsWith(path));
    };
    const damage = async () => {
      for (const id of ids) await story.node(id).node.logs.checkpointRecoveryPoints();
      const taken = [];
      // With compaction one replica stays intact: otherwise a value and its tombstone may be on no replica together.
      const victims = ids.toSpliced(random.below(ids.length), isCompacted ? 1 : random.below(2));
      for (const id of victims) {
        const { path, at, size, offset } = pick(storedBatches(logOf(story, id)).filter((one) => !taken.includes(one.offset)));
        taken.push(offset);
        // Within a gap, a changed base offset cannot be noticed.
        const from = isCompacted ? 8 : 0;
        flip(logOf(story, id), path, at + from + random.below(pick([size, 27]) - from), random.below(8));
      }
      const id = pick(victims);
      const how = random.below(4);
      if (how === 0) await story.stop(id);
      if (how >= 2) for (let waited = 0; waited < 500 && !logOf(story, id).damage.needsRepair; waited += 5) await story.wait(5);
      if (how === 2) await story.wait(90 + random.below(100));
      if (how === 1 || how === 2) story.crash(id, { powerLost: random.below(2) === 0 });
      if (how < 3) await story.restart(id);
      await story.wait(3000);
    };
    for (let round = 0; round < 4; round++) {
      await write();
      await write();
      await pick([outage, move, damage, damage])();
    }
    await inSync(story);
    producers.forEach(end);
    await inSync(story);
    model.sort((left, right) => left[2] - right[2]);
    const view = isCompacted ? latest : (records) => records;
    for (const id of ids) {
      expect(view(committed(logOf(story, id))), `replica ${id}`).toEqual(view(model));
      expect(logOf(story, id).lastStableOffset).toBe(logOf(story, id).logEndOffset);
    }
  };
  return tellCluster(3, { ...settings, ...quick, 'broker.heartbeat.interval.ms': '400' }, run, { seed });
});

async function withRecords(story: ClusterStory, replicas: number, configs = {}) {
  await story.createTopic('t', 1, replicas, configs);
  await inSync(story);
  for (const value of 'abcdef') await story.produceTo(leaderOf(story), 't', batch([value]));
  await inSync(story);
}

function damageAt(log: Log, ...offsets: number[]) {
  for (const { path, at, size, offset } of storedBatches(log)) if (offsets.includes(offset)) flip(log, path, at + size - 2);
}

async function reported(story: ClusterStory, id: number) {
  const resource = { resourceType: 4, resourceName: String(id), configurationKeys: ['millrace.log.unrepairable.offsets'] };
  return (await story.ask(id, describeConfigs, { resources: [resource] })).results[0]!.configs[0]?.value;
}

async function skip(story: ClusterStory, value: string) {
  const configs = [{ name: 'millrace.log.skip.damaged.offsets', configOperation: 0, value }];
  const request = { resources: [{ resourceType: 4, resourceName: '', configs }], validateOnly: false };
  return (await story.ask(1, incrementalAlterConfigs, request)).responses[0]!.errorMessage;
}

test('a leader finds damage when a consumer fetches it again, repairs it, and keeps the damaged bytes', () =>
  tellCluster(2, { ...settings, 'millrace.log.scrubber.bytes.per.second': '0' }, async (story) => {
    await withRecords(story, 2);
    const leader = leaderOf(story);
    const log = logOf(story, leader);
    damageAt(log, 2);
    await story.fetchFrom(leader, 't', 2);
    const { records } = await story.fetchFrom(leader, 't', 2);
    await story.until(() => log.damage.needsRepair);
    expect((await story.fetchFrom(leader, 't', 2)).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    await inSync(story);
    expect(committed(log).map(([, value]) => value)).toEqual(['a', 'b', 'c', 'd', 'e', 'f']);
    expect([...log.files.readAll(`${log.directory}/00000000000000000002.aside`)]).toEqual([...records!.subarray(0, batch(['c']).length)]);
  }));

test('names only the offsets that no replica has, and skips only those', () =>
  tellCluster(2, settings, async (story) => {
    await withRecords(story, 2);
    damageAt(logOf(story, 1), 1, 2);
    damageAt(logOf(story, 2), 2, 3);
    expect(await skip(story, 't-0:3')).toContain('expected ranges as topic-partition:first-last');
    await skip(story, 't-0:3-5,u-0:0-9');
    await story.wait(6000);
    expect([await reported(story, 1), await reported(story, 2)]).toEqual(['t-0:2-2', 't-0:2-2']);
    expect((await story.fetchFrom(leaderOf(story), 't', 2)).errorCode).toBe(ErrorCode.CORRUPT_MESSAGE);
    expect(valuesIn((await story.fetchFrom(leaderOf(story), 't', 4)).records)).toEqual(['4:e', '5:f']);
    await skip(story, 't-0:0-5');
    await inSync(story);
    for (const id of [1, 2]) expect(valuesIn((await story.fetchFrom(id, 't', 0)).records)).toEqual(['0:a', '1:b', '3:d', '4:e', '5:f']);
    expect(await reported(story, 1)).toBeUndefined();
  }));

test.each(['ABORT', 'COMMIT'] as const)('a skipped %s marker still ends its transaction, also after a crash', (type) =>
  tellCluster(1, settings, async (story) => {
    await withRecords(story, 1);
    const timestamp = story.member(1).host.platform.clock.now();
    const producer = { producerId: 7, producerEpoch: 0 };
    for (const [baseSequence, end] of [type, 'COMMIT' as const].entries()) {
      const builder = new RecordBatchBuilder({ ...producer, baseSequence, transactional: true });
      builder.append(timestamp, null, Buffer.from('x'));
      story.replica(1, 't').append(builder.build().slice(), 'client', timestamp);
      story
        .replica(1, 't')
        .append(buildEndTransactionMarker({ ...producer, type: end, coordinatorEpoch: 0, timestamp }), 'coordinator', timestamp);
    }
    await logOf(story, 1).flush();
    await story.node(1).node.logs.checkpointRecoveryPoints();
    damageAt(logOf(story, 1), 7);
    story.crash(1);
    await story.restart(1);
    await story.stop(1);
    await story.restart(1);
    expect(logOf(story, 1)).toMatchObject({ logEndOffset: 10, lastStableOffset: 6 });
    await skip(story, 't-0:7-7');
    await inSync(story);
    expect(
      committed(logOf(story, 1))
        .slice(6)
        .map(([, , offset]) => offset),
    ).toEqual(type === 'ABORT' ? [8] : [6, 8]);
    expect(logOf(story, 1).lastStableOffset).toBe(10);
  }),
);

test('two damaged replicas that were compacted differently merge only on command, and without reviving a key', () =>
  tellCluster(2, { ...settings, 'log.cleaner.backoff.ms': '600000' }, async (story) => {
    await story.createTopic('t', 1, 2, compacted);
    await inSync(story);
    for (const records of ['gone=1 a=1', 'gone', 'b=1', 'c=1', 'c=2', 'd=1', 'd', 'e=1', 'f=1']) {
      const builder = new RecordBatchBuilder();
      for (const [key, value] of records.split(' ').map((one) => one.split('=')))
        builder.append(0, Buffer.from(key), value ? Buffer.from(value) : null);
      await story.produceTo(leaderOf(story), 't', builder.build().slice());
      await story.wait(150);
      logOf(story, 1).roll();
      await logOf(story, 1).flush();
      await story.node(1).node.logs.cleaner.cleanNow();
    }
    const before = latest(committed(logOf(story, 2)));
    damageAt(logOf(story, 1), 0);
    damageAt(logOf(story, 2), 4);
    await story.until(() => [1, 2].every((id) => story.replica(id, 't').lostOffsets.length > 0));
    await skip(story, 't-0:0-9');
    await inSync(story);
    for (const id of [1, 2]) expect(latest(committed(logOf(story, id)))).toEqual(before);
    expect(Object.keys(before)).toEqual(['a', 'b', 'c', 'e', 'f']);
  }));
