import { seededRandom } from '@millrace/platform/simulated';
import { RecordBatchBuilder } from '@millrace/protocol';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { describe, expect, test } from 'vitest';
import { compareCompactedReplicas, compareReplicas, type FetchedReplica } from '../src/tools/replica-verification/compare-replicas.js';
import { replicasToVerify, verificationOptions, verifyReplicas } from '../src/tools/replica-verification/replica-verification.js';
import { fakeIo } from './fake-io.js';
import { brokerWith } from './test-cluster.js';

/** One batch for each text, with one record for each character. */
function batches(...texts: string[]): Uint8Array {
  let baseOffset = 0;
  const built = texts.map((text) => {
    const builder = new RecordBatchBuilder({ baseOffset, partitionLeaderEpoch: 0 });
    for (const character of text) builder.append(0, null, new TextEncoder().encode(character));
    baseOffset += text.length;
    return builder.build();
  });
  return Buffer.concat(built);
}

const replica = (nodeId: number, records: Uint8Array, highWatermark: number): FetchedReplica => ({
  nodeId,
  error: null,
  records,
  highWatermark,
});

describe('kafka-replica-verification', () => {
  test('compares batches up to the lowest high watermark', () => {
    const result = compareReplicas([replica(1, batches('ab', 'c', 'd'), 4), replica(2, batches('ab', 'c', 'x'), 3)], 0, 2);
    expect(result).toEqual({ nextOffset: 3, highWatermark: 4, differences: [], misplaced: null });
  });

  test('finds batches with other records, and batches that end elsewhere', () => {
    const { differences, nextOffset } = compareReplicas([replica(1, batches('ab', 'c'), 3), replica(2, batches('ax', 'c'), 3)], 0, 2);
    expect(differences.map(({ offset, checksums }) => [offset, checksums.map(({ nodeId }) => nodeId)])).toEqual([[1, [1, 2]]]);
    expect(nextOffset).toBe(3);
    const { misplaced } = compareReplicas([replica(1, batches('ab'), 3), replica(2, batches('abc'), 3)], 0, 2);
    expect(misplaced).toMatchObject([{ offset: 1 }, { offset: 2 }]);
  });

  test('finds only the changed record in replicas that are compacted differently', async () => {
    for (const seed of seeds({ short: 50, full: 2_000 })) {
      const random = seededRandom(seed);
      const changed = random.below(30);
      const logs = [1, 2, 3].map((nodeId) =>
        Array.from({ length: 30 }, (_, offset) => offset)
          .filter((offset) => offset === changed || offset === 29 || random.below(2) === 0)
          .map((offset) => {
            const builder = new RecordBatchBuilder({ baseOffset: offset, partitionLeaderEpoch: 0 });
            builder.append(0, Buffer.from('key'), Buffer.from(nodeId === 2 && offset === changed ? 'other' : `value ${offset}`));
            return { offset, bytes: builder.build() };
          }),
      );
      const found = [];
      for (let from = 0; from < 30;) {
        const fetched = logs.map((log) => log.filter(({ offset }) => offset >= from).slice(0, 1 + random.below(5)));
        const replicas = fetched.map((some, index) => replica(index + 1, Buffer.concat(some.map(({ bytes }) => bytes)), 30));
        const { nextOffset, differences } = await compareCompactedReplicas(replicas, from, 3);
        expect(nextOffset, `seed ${seed}`).toBeGreaterThan(from);
        found.push(...differences.map(({ offset }) => offset));
        from = nextOffset;
      }
      expect(found, `seed ${seed}`).toEqual([changed]);
    }
  });

  test('knows which topics are compacted', async () => {
    const admin = await brokerWith({ topics: { plain: 1 } });
    await admin.createTopics([{ topic: 'keyed', configs: { 'cleanup.policy': 'delete,compact' } }]);
    const found = await replicasToVerify(verificationOptions([], fakeIo()), admin);
    expect(found.filter(({ isCompacted }) => isCompacted).map(({ topic }) => topic)).toEqual(['keyed']);
  });

  test('waits for a replica that does not respond', () => {
    expect(compareReplicas([replica(1, batches('ab'), 2)], 0, 2)).toMatchObject({ nextOffset: 0, highWatermark: 2 });
  });

  test('reports the largest lag, and a failing broker once', async () => {
    let nowMs = 0;
    const io = fakeIo({ nowMs: () => nowMs });
    const options = verificationOptions(['--topics-include', 't', '--time', '-2', '--report-interval-ms', '1000'], io);
    const found = await replicasToVerify(options, await brokerWith({ topics: { t: [[0, 2]], u: 1 } }));
    expect(found).toEqual([{ topic: 't', partition: 0, replicas: [1], offset: 0 }]);
    const partitions = [{ ...found[0], replicas: [1, 2] }];
    const reader = {
      fetch: (nodeId: number) => {
        if (nodeId === 2) return Promise.reject(new Error('connection refused'));
        nowMs += 500;
        return Promise.resolve([{ topic: 't', partition: 0, ...replica(1, batches('ab'), 2) }]);
      },
      close: () => {},
    };
    await verifyReplicas(partitions, options, reader, io, () => nowMs >= 2_000);
    expect(io.printed()).toBe(
      [
        '1970-01-01 00:00:00,000: verification process is started',
        '1970-01-01 00:00:01,000: max lag is 2 for partition t-0 at offset 0 among 1 partitions',
        '1970-01-01 00:00:02,000: max lag is 2 for partition t-0 at offset 0 among 1 partitions',
        '',
      ].join('\n'),
    );
    expect(io.complaints).toEqual(['Cannot fetch from broker 2: connection refused']);
  });

  test('refuses a pattern without topics', async () => {
    await expect(replicasToVerify(verificationOptions(['--topics-include', 'x'], fakeIo()), await brokerWith())).rejects.toThrow(
      'No topics found.',
    );
  });
});
