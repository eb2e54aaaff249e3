import { seededRandom } from '@millrace/platform/simulated';
import { batchDamage, batchSizeInBytes, ErrorCode, RecordReader } from '@millrace/protocol/internal';
import { expect, test } from 'vitest';
import { FrameAssembler } from '../../src/network/frame-assembler.js';
import { FramePool, maxPooledBytes, minPooledBytes } from '../../src/network/frame-pool.js';
import { produce } from '../apis.js';
import { batchOfBytes, withBroker } from '../story.js';

const NOW_MS = 1_767_225_600_000;
const MIB = 1024 * 1024;

test('memory is used again only after the request and each of its batches have released it', () => {
  const pool = new FramePool({ schedule: () => ({ cancel: () => {} }) } as never);
  const first = pool.take(minPooledBytes)!;
  first.hold();
  first.release();
  expect(pool.take(minPooledBytes)).not.toBe(first);
  first.release();
  expect(pool.take(minPooledBytes)).toBe(first);
});

test('a frame gets at most a quarter more memory than it needs, and that memory is used again', () => {
  const pool = new FramePool({ schedule: () => ({ cancel: () => {} }) } as never);
  for (let round = minPooledBytes; round <= maxPooledBytes; round += 2 ** Math.floor(Math.log2(round) - 3)) {
    for (const size of [round - 1, round, round + 1].filter((size) => size >= minPooledBytes && size <= maxPooledBytes)) {
      const memory = pool.take(size)!;
      expect(memory.bytes.length).toBeGreaterThanOrEqual(size);
      expect(memory.bytes.length).toBeLessThan(1.25 * size);
      memory.release();
      const again = pool.take(size)!;
      expect(again === memory).toBe(true);
      again.release();
    }
  }
});

test('requests of all sizes at once reach the disk unchanged, also while it is slow', () =>
  withBroker(
    { 'log.flush.interval.messages': '7', 'socket.request.max.bytes': '4000000', 'message.max.bytes': '3000000' },
    async (story) => {
      const random = seededRandom(5);
      await story.createTopic('t', {}, 2);
      Object.assign(story.host.disk.faults, { syncMs: [50, 200], callMs: [5, 60] });
      let sent = 0;
      let early = 0;
      const send = async (): Promise<void> => {
        const connection = await story.connect();
        const responses = Array.from({ length: 20 }, async (_, count) => {
          await story.wait(count * 15);
          const partitionData = [0, 1].map((index) => {
            const value = new Uint8Array(random.below(2 ** (9 + random.below(12)))).fill(sent % 251);
            return { index, records: batchOfBytes(NOW_MS, Uint8Array.of(sent++ % 251), value) };
          });
          // Some responses come before the batches are written.
          const timeoutMs = [1, 60_000][random.below(2)]!;
          const message = { transactionalId: null, acks: -1, timeoutMs, topicData: [{ name: 't', partitionData }] };
          const { responses: topics } = await connection.sendVersion(produce, message, 12);
          for (const { errorCode } of topics[0]!.partitionResponses) {
            if (errorCode === ErrorCode.REQUEST_TIMED_OUT) early++;
            else expect(errorCode).toBe(0);
          }
        });
        await Promise.all(responses);
        connection.close();
      };
      await Promise.all(Array.from({ length: 8 }, send));
      let found = 0;
      for (const index of [0, 1]) {
        const { log } = story.partition('t', index)!;
        await log.whenWritten(log.logEndOffset);
        const file = story.host.platform.files.open(`${log.directory}/00000000000000000000.log`, 'read');
        const bytes = new Uint8Array(file.size());
        file.readSync(bytes, 0, bytes.length, 0);
        for (let at = 0; at < bytes.length; at += batchSizeInBytes(bytes, at)) expect(batchDamage(bytes, at)).toBe('');
        const reader = new RecordReader(bytes);
        while (reader.nextBatch()) {
          const { key, value } = reader.nextRecord()!;
          expect(Buffer.alloc(value!.length, key![0]).equals(value!)).toBe(true);
          found++;
        }
      }
      expect(found).toBe(sent);
      expect(early).toBeGreaterThan(50);
    },
  ));

test('large frames of any size never overlap, and use the same memory again', () => {
  const pool = new FramePool({ schedule: () => ({ cancel: () => {} }) } as never);
  const random = seededRandom(1);
  const held = [pool.take(3 * MIB)!];
  const { buffer } = held[0]!.bytes;
  for (let round = 0; round < 2000; round++) {
    if (held.length === 5) held.splice(random.below(5), 1)[0]!.release();
    const memory = pool.take(maxPooledBytes + 1 + random.below(10 * MIB))!;
    const { byteOffset, length } = memory.bytes;
    expect(memory.bytes.buffer === buffer).toBe(true);
    expect(held.some(({ bytes }) => bytes.byteOffset < byteOffset + length && byteOffset < bytes.byteOffset + bytes.length)).toBe(false);
    held.push(memory);
  }
});

test('an arena whose ranges are not returned is replaced, but only once while they are held', () => {
  let trim = () => {};
  const pool = new FramePool({ schedule: (_, run) => (trim = run) } as never);
  const stuck = [];
  for (let round = 0; round < 2; round++) {
    stuck.push(pool.take(100 * MIB)!);
    expect(pool.take(100 * MIB) === null).toBe(true);
    trim();
    pool.take(3 * MIB)!.release();
    trim();
  }
  expect(pool.take(3 * MIB) === null).toBe(true);
  expect(stuck[0].bytes.buffer === stuck[1].bytes.buffer).toBe(false);
});

test('a large Produce frame reserves nothing by its claim, and returns its memory if the connection closes', () => {
  const pool = new FramePool({ schedule: () => ({ cancel: () => {} }) } as never);
  const assembler = new FrameAssembler(100 * MIB, { pool });
  assembler.feed(Uint8Array.of(6, 64, 0, 0, 0, 0, 0), 0);
  expect(assembler.heldBytes).toBe(1024);
  for (let fed = 65_536; fed < 10 * MIB; fed += 65_536) {
    assembler.feed(new Uint8Array(65_536), 0);
    expect(assembler.heldBytes).toBeLessThanOrEqual(32 * fed);
  }
  expect(assembler.heldBytes).toBe(100 * MIB);
  assembler.close();
  expect(pool.take(128 * MIB)?.bytes.byteOffset).toBe(0);
});

test('large frames stay whole, whether their bytes are read in place or copied', () => {
  const pool = new FramePool({ schedule: () => ({ cancel: () => {} }) } as never);
  const assembler = new FrameAssembler(100 * MIB, { pool });
  const random = seededRandom(2);
  let inPlace = 0;
  for (let round = 0; round < 30; round++) {
    const stream = Buffer.alloc(MIB + random.below(12 * MIB), `the frame ${round} `);
    stream.writeInt32BE(stream.length - 4);
    stream.writeInt16BE(0, 4);
    for (let at = 0; at < stream.length;) {
      const read = stream.subarray(at, at + 1 + random.below(2 ** random.below(20)));
      const target = random.below(2) === 0 ? assembler.unfilled?.subarray(0, read.length) : undefined;
      target?.set(read);
      if (target !== undefined) inPlace++;
      at += assembler.feed(target ?? read, 0);
    }
    const { memory } = assembler;
    expect(stream.subarray(4).equals(assembler.takeFrame()!)).toBe(true);
    memory!.release();
  }
  expect(inPlace).toBeGreaterThan(100);
});
