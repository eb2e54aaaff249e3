import fc from 'fast-check';
import { readFileSync } from 'node:fs';
import { RecordReader } from '@millrace/protocol';
import { describe, expect, test } from 'vitest';
import {
  controlBatch,
  controlRecordFrom,
  type LeaderChangeMessage,
  readQuorumState,
  readSnapshot,
  snapshotFileName,
  snapshotIdFromFileName,
  writeQuorumState,
  writeSnapshot,
} from '../src/index.js';

const bytesOf = (name: string): Uint8Array => new Uint8Array(readFileSync(new URL(`data/${name}`, import.meta.url)));
const textOf = (name: string): string => new TextDecoder().decode(bytesOf(name));
const DIRECTORY = 'JTAhEceLS5eRU92ELW7Cow';

describe('quorum-state', () => {
  test('is read and written as Apache Kafka writes it', () => {
    const state = readQuorumState(textOf('quorum-state'));
    expect(state).toEqual({ leaderEpoch: 2, leaderId: 1, voted: null });
    expect(writeQuorumState(state, 1, [1])).toBe(textOf('quorum-state'));
  });

  test('keeps the vote, in version 1 with its directory ID', () => {
    const state = { leaderEpoch: 5, leaderId: -1, voted: { id: 2, directoryId: DIRECTORY } };
    expect(readQuorumState(writeQuorumState(state, 1, [1, 2]))).toEqual(state);
    const old = writeQuorumState(state, 0, [1, 2]);
    expect(JSON.parse(old)).toMatchObject({
      clusterId: '',
      appliedOffset: 0,
      currentVoters: [{ voterId: 1 }, { voterId: 2 }],
      data_version: 0,
    });
    expect(readQuorumState(old).voted).toEqual({ id: 2, directoryId: 'AAAAAAAAAAAAAAAAAAAAAA' });
  });

  test.each(['', '[]', '{}', '{"data_version":2}', '{"data_version":1,"leaderId":1,"leaderEpoch":"2","votedId":-1}'])(
    'rejects %j',
    (text) => {
      expect(() => readQuorumState(text)).toThrow(/quorum-state: /);
    },
  );
});

describe('snapshots', () => {
  test.each(['formatted.checkpoint', 'clean-124.checkpoint'])('reads %s of Apache Kafka', (name) => {
    const content = readSnapshot(bytesOf(name));
    expect(content.kraftVersion).toBe(1);
    expect(content.voters).toEqual([
      {
        id: 1,
        directoryId: DIRECTORY,
        endpoints: [{ name: 'CONTROLLER', host: '127.0.0.1', port: 29093 }],
        minKraftVersion: 0,
        maxKraftVersion: 1,
      },
    ]);
    expect(content.records).toHaveLength(name === 'formatted.checkpoint' ? 6 : 79);
  });

  test('reads back a snapshot of several batches', () => {
    const records = Array.from({ length: 3000 }, (_, index) => new Uint8Array(1000).fill(index));
    const content = {
      lastContainedLogTimestamp: 7,
      kraftVersion: 1,
      voters: readSnapshot(bytesOf('formatted.checkpoint')).voters,
      records,
    };
    const bytes = writeSnapshot(content, { endOffset: 9, epoch: 3 }, 8);
    const { records: again, ...rest } = readSnapshot(bytes);
    expect({ ...rest, records: again.length }).toEqual({ ...content, records: 3000 });
    // An assertion on three megabytes would be slow.
    expect(again.findIndex((record, index) => Buffer.compare(record, records[index]!) !== 0)).toBe(-1);
    const reader = new RecordReader(bytes);
    const offsets: number[] = [];
    while (reader.nextBatch())
      for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) offsets.push(record.offset);
    expect(offsets).toEqual(Array.from({ length: 3000 + 4 }, (_, index) => index));
  });

  test('writes the same bytes as Apache Kafka, except for timestamps', () => {
    const apache = bytesOf('formatted.checkpoint');
    const content = readSnapshot(apache);
    // Kafka wrote its three batches at different times, so the timestamps and checksums of the later ones differ.
    const ours = writeSnapshot(content, { endOffset: 0, epoch: 0 }, 1795466713996);
    expect(ours.length).toBe(apache.length);
    const headerBatch = 12 + 0x9a;
    expect([...ours.subarray(0, headerBatch)]).toEqual([...apache.subarray(0, headerBatch)]);
  });

  test('rejects an incomplete file', () => {
    const bytes = bytesOf('formatted.checkpoint');
    expect(() => readSnapshot(bytes.subarray(0, bytes.length - 1))).toThrow(/the footer is missing/);
    expect(() => readSnapshot(bytes.subarray(12 + 0x9a))).toThrow(/the header is missing/);
    expect(() => readSnapshot(new Uint8Array(0))).toThrow(/the footer is missing/);
  });

  test('have the end offset and epoch in their names', () => {
    expect(snapshotFileName({ endOffset: 124, epoch: 1 })).toBe('00000000000000000124-0000000001.checkpoint');
    expect(snapshotIdFromFileName('00000000000000000124-0000000001.checkpoint')).toEqual({ endOffset: 124, epoch: 1 });
    expect(snapshotIdFromFileName('00000000000000000124-0000000001.checkpoint.part')).toBeUndefined();
  });
});

test('control records are read back', () => {
  const message: LeaderChangeMessage = { version: 0, leaderId: 1, voters: [{ voterId: 1 }], grantingVoters: [{ voterId: 1 }] };
  const batch = controlBatch(
    [
      { type: 'leaderChange', message },
      { type: 'kraftVersion', kraftVersion: 1 },
    ],
    { baseOffset: 187, epoch: 2, timestamp: 5 },
  );
  const reader = new RecordReader(batch);
  expect(reader.nextBatch()).toBe(true);
  expect([reader.isControl, reader.baseOffset, reader.lastOffset]).toEqual([true, 187, 188]);
  const [first, second] = [reader.nextRecord(), reader.nextRecord()];
  expect(controlRecordFrom(first?.key ?? null, first?.value ?? null)).toMatchObject({ type: 'leaderChange', message: { leaderId: 1 } });
  expect(controlRecordFrom(second?.key ?? null, second?.value ?? null)).toEqual({ type: 'kraftVersion', kraftVersion: 1 });
  expect(controlRecordFrom(Uint8Array.of(0, 0, 0, 1), null)).toBeNull();
});

test('any damaged quorum-state is read, or refused with a QuorumStateError', () => {
  const valid = writeQuorumState({ leaderEpoch: 3, leaderId: 1, voted: null }, 0, [1, 2]);
  const property = fc.property(
    fc.nat(valid.length),
    fc.nat(8),
    fc.oneof(fc.json({ maxDepth: 1 }), fc.string()),
    (at, removed, inserted) => {
      try {
        readQuorumState(valid.slice(0, at) + inserted + valid.slice(at + removed));
      } catch (error) {
        expect(error).toMatchObject({ name: 'QuorumStateError' });
      }
    },
  );
  fc.assert(property, { numRuns: 500 });
});
