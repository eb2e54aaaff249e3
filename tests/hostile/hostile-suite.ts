/**
 * Clients that misbehave in every way, against a broker in its own process. Meanwhile a well-behaved client must be served,
 * and the broker's memory must stay below a limit.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { apiTable } from '@millrace/broker/internal';
import { seededRandom } from '@millrace/platform/simulated';
import { ensureCodec, ErrorCode, Reader, RecordBatchBuilder, updateCrc } from '@millrace/protocol/internal';
import { produceResponse } from '@millrace/protocol/messages/produce';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { BrokerProcess } from '../processes/broker-program.js';
import { bundleProgram, type Program } from '../processes/program.js';
import { Bystander } from './bystander.js';
import { forgetPeak, MEBIBYTE, peakMemory, residentMemory } from './process-memory.js';
import { AT_ONCE, inCrowds, RawClient } from './raw-client.js';
import { apiVersionsFrame, describeConfigsFrame, fetchFrame, framed, metadataFrame, produceFrame } from './requests.js';

export interface HostileCounts {
  readonly connections: number;
  readonly randomClients: number;
  readonly deafClients: number;
  readonly insatiableClients: number;
  readonly bombMebibytes: number;
}

/** As many worker threads as the broker has for large batches. */
const threads = Math.min(4, Math.max(2, availableParallelism() - 1));

/**
 * The most memory that the broker may use: 128 MiB when idle, for each thread one decompressed batch of up to 128 MiB (twice while it grows),
 * and for each client 256 KiB of responses in the socket and 256 KiB that wait. Without limits, each of these attacks takes gigabytes.
 */
function memoryBound(clients: number): number {
  return (128 + threads * 256) * MEBIBYTE + clients * (MEBIBYTE / 2);
}

const TARGET = 'target';

function batchOf(value: Uint8Array, codec = 0): Uint8Array {
  const builder = new RecordBatchBuilder({ codec });
  builder.append(1_760_000_000_000, null, value);
  return builder.build().slice();
}

/** Registers the tests; call it inside a `describe`. */
export function testHostileInput(counts: HostileCounts): void {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-hostile-'));
  const random = seededRandom(4);
  let program: Program;
  let broker: BrokerProcess;
  let bystander: Bystander;
  const opened: RawClient[] = [];
  const peaks: string[] = [];

  beforeAll(async () => {
    program = bundleProgram('millrace-broker');
    await ensureCodec(4);
    broker = await BrokerProcess.start(program, { directory, properties: { 'auto.create.topics.enable': 'false' } });
    bystander = await Bystander.begin(`127.0.0.1:${broker.port}`);
    await bystander.createTopic(TARGET);
    await bystander.served();
  });

  afterAll(async () => {
    await bystander?.end();
    console.log(`hostile input: the broker's peak memory in MiB: ${peaks.join(', ')}`);
    await broker?.stop();
    program.remove();
    rmSync(directory, { recursive: true, force: true });
  });

  beforeEach(() => forgetPeak(broker.pid));

  afterEach(async (context) => {
    peaks.push(`${context.task.name} ${Math.round((peakMemory(broker.pid) ?? 0) / MEBIBYTE)}`);
    for (const client of opened.splice(0)) client.destroy();
    await bystander.served();
    expect(broker.errors).toEqual([]);
  });

  async function connect(options?: { reads?: boolean }): Promise<RawClient> {
    const client = await RawClient.connect(broker.port, options);
    opened.push(client);
    return client;
  }

  function expectBoundedMemory(clients: number): void {
    const peak = peakMemory(broker.pid);
    if (peak !== null) expect(peak / MEBIBYTE).toBeLessThan(memoryBound(clients) / MEBIBYTE);
  }

  /** Sends the bytes, closes the sending side and resolves when the broker has closed the connection. */
  async function sendToTheEnd(bytes: Uint8Array): Promise<void> {
    const client = await connect();
    client.send(bytes);
    client.halfClose();
    await client.closed;
  }

  test('random bytes', async () => {
    await inCrowds(counts.randomClients, async (index) => {
      const noise = random.bytes(1 + random.below(5000));
      // Half of them start with a correct frame size.
      await sendToTheEnd(index % 2 === 0 ? noise : framed(noise));
    });
    expectBoundedMemory(AT_ONCE);
  });

  test('incomplete frames, with a matching size and without', async () => {
    const frames = [
      apiVersionsFrame(),
      metadataFrame([TARGET]),
      produceFrame(TARGET, 0, batchOf(new Uint8Array(50))),
      fetchFrame(TARGET, 0),
    ];
    const cuts = frames.flatMap((frame) =>
      Array.from({ length: Math.floor((frame.length - 4) / 3) }, (_, index) => frame.subarray(4, 4 + index * 3)).map((cut) => ({
        frame,
        cut,
      })),
    );
    await inCrowds(cuts.length, async (index) => {
      const { frame, cut } = cuts[index]!;
      // This client waits for a response, so the broker must notice by itself that the frame is too short.
      const client = await connect();
      client.send(framed(cut));
      await client.closed;
      await sendToTheEnd(frame.subarray(0, 4 + cut.length));
    });
  });

  test.each([
    ['too large', 104_857_601],
    ['the largest possible', 0x7fff_ffff],
    ['negative', -1],
    ['the smallest possible', -0x8000_0000],
  ])('a frame size that is %s', async (_name, size) => {
    await inCrowds(AT_ONCE, async () => {
      const client = await connect();
      client.send(framed(new Uint8Array(100), size));
      await client.closed;
    });
    expectBoundedMemory(AT_ONCE);
  });

  test('every request in every version, with lengths that are too large', async () => {
    const requests = apiTable
      .filter(({ on }) => on.includes('broker'))
      .flatMap(({ key, minVersion, maxVersion }) =>
        Array.from({ length: maxVersion - minVersion + 1 }, (_, index) => ({ key, version: minVersion + index })),
      );
    expect(requests.length).toBeGreaterThan(100);
    await inCrowds(requests.length, async (index) => {
      const { key, version } = requests[index]!;
      for (const fill of [0x7f, 0xff]) {
        const frame = Buffer.alloc(80, fill);
        frame.writeInt16BE(key, 0);
        frame.writeInt16BE(version, 2);
        frame.writeInt32BE(1, 4);
        frame.writeInt16BE(-1, 8);
        // After the header's tagged fields, or the first byte of the body if the header has none.
        frame.writeUInt8(0, 10);
        await sendToTheEnd(framed(frame));
      }
    });
    expectBoundedMemory(AT_ONCE);
  });

  test('millions of elements of two bytes each', async () => {
    const names = Buffer.alloc(20_000_000, Buffer.from([1, 0]));
    const header = Buffer.from([0, 3, 0, 9, 0, 0, 0, 1, 0, 1, 0x61, 0]);
    const count = Buffer.from([0x81, 0xad, 0xe2, 0x04]); // 10,000,001
    const client = await connect();
    client.send(framed(Buffer.concat([header, count, names, Buffer.alloc(4)])));
    await client.closed;
    expectBoundedMemory(1);
  });

  // Snappy compresses zeros to a twentieth at best and lz4 to a 255th. Larger batches would exceed the maximum message size.
  test.each([
    ['gzip', 1, 1000],
    ['snappy', 2, 16],
    ['lz4', 3, 200],
    ['zstd', 4, 1000],
  ])('a batch that unpacks to very much, %s', async (_name, codec, most) => {
    const batch = batchOf(new Uint8Array(Math.min(most, counts.bombMebibytes) * MEBIBYTE), codec);
    const before = residentMemory(broker.pid) ?? 0;
    const answers = await Promise.all([1, 2, 3].map(() => produced(batch)));
    // The batch is valid. It must not take the memory that it claims to need.
    for (const { errorCode } of answers) expect(errorCode).toBe(ErrorCode.NONE);
    // The same batch, but damaged near its end.
    const spoilt = Buffer.from(batch);
    spoilt.fill(0x55, Math.max(70, spoilt.length - 40));
    updateCrc(spoilt, 0);
    expect([ErrorCode.CORRUPT_MESSAGE, ErrorCode.INVALID_RECORD]).toContain((await produced(spoilt)).errorCode);
    // The bundled program must find the script of its worker threads.
    expect(broker.output).not.toContain('cannot start a worker thread');
    expectBoundedMemory(10);
    // Memory that stays in the allocator would add to the peak of the next batch. Each thread may keep its heap and some garbage.
    await expect.poll(() => ((residentMemory(broker.pid) ?? 0) - before) / MEBIBYTE, { timeout: 20_000 }).toBeLessThan(threads * 72);
  });

  async function produced(records: Uint8Array, client?: RawClient): Promise<{ errorCode: number; baseOffset: number }> {
    const asking = client ?? (await connect());
    asking.send(produceFrame(TARGET, 0, records));
    const frame = await asking.frame();
    if (frame === null) throw new Error('the broker closed the connection');
    const reader = new Reader(frame, 4);
    return produceResponse.decode(reader, 8).responses[0]!.partitionResponses[0]!;
  }

  test('damaged batches are refused and the connection stays open', async () => {
    const good = Buffer.from(batchOf(new Uint8Array(100)));
    const client = await connect();
    const before = (await produced(good, client)).baseOffset;
    const damaged: [string, (bytes: Buffer) => void][] = [
      ['checksum', (bytes) => bytes.writeUInt32BE((bytes.readUInt32BE(17) ^ 1) >>> 0, 17)],
      ['magic 0', (bytes) => bytes.writeUInt8(0, 16)],
      ['magic 1', (bytes) => bytes.writeUInt8(1, 16)],
      ['magic 3', (bytes) => bytes.writeUInt8(3, 16)],
      ['a length beyond the frame', (bytes) => bytes.writeInt32BE(1 << 20, 8)],
      ['a negative length', (bytes) => bytes.writeInt32BE(-5, 8)],
      ['an unknown codec', (bytes) => bytes.writeUInt16BE(7, 21)],
      ['a damaged record', (bytes) => bytes.writeUInt8(0xff, 70)],
    ];
    for (const [name, spoil] of damaged) {
      const bytes = Buffer.from(good);
      spoil(bytes);
      expect([ErrorCode.CORRUPT_MESSAGE, ErrorCode.INVALID_RECORD], name).toContain((await produced(bytes, client)).errorCode);
    }
    expect((await produced(good, client)).baseOffset).toBe(before + 1);
  });

  test('requests that arrive byte by byte are served without holding up others', async () => {
    const frame = metadataFrame([TARGET]);
    await Promise.all(
      Array.from({ length: AT_ONCE }, async () => {
        const client = await connect();
        for (const byte of frame) await client.sent(Uint8Array.of(byte));
        expect(await client.frame()).not.toBeNull();
      }),
    );
  });

  test('large frames that are never completed', async () => {
    await inCrowds(counts.deafClients, async () => {
      const client = await connect();
      client.send(framed(new Uint8Array(1000), 100_000_000));
    });
    await bystander.served();
    expectBoundedMemory(counts.deafClients);
  });

  test('many connections at once are all served', async () => {
    const crowd: RawClient[] = [];
    await inCrowds(counts.connections, async () => {
      crowd.push(await connect());
    });
    await bystander.served();
    await inCrowds(crowd.length, async (index) => {
      crowd[index]!.send(apiVersionsFrame());
      expect(await crowd[index]!.frame()).not.toBeNull();
    });
    expect(crowd.filter(({ isClosed }) => isClosed)).toEqual([]);
    await bystander.served();
    expectBoundedMemory(counts.connections);
  });

  test('clients that send many requests and never read the responses', async () => {
    for (let left = 16; left > 0; left--) expect((await produced(batchOf(random.bytes(900_000)))).errorCode).toBe(ErrorCode.NONE);
    await inCrowds(counts.deafClients, async () => {
      const fetcher = await connect({ reads: false });
      for (let index = 0; index < 100; index++) fetcher.send(fetchFrame(TARGET, 0, index));
    });
    await bystander.served();
    expectBoundedMemory(counts.deafClients);
  });

  test('the broker stops reading from clients that do not read their responses', async () => {
    const requests = Buffer.concat(Array.from({ length: 10_000 }, (_, index) => describeConfigsFrame(index)));
    const clients: RawClient[] = [];
    await inCrowds(counts.insatiableClients, async () => {
      const client = await connect({ reads: false });
      clients.push(client);
      // More than the socket buffers of both sides can hold, for responses that are a thousand times as large.
      for (let sent = 0; sent < 16 * MEBIBYTE; sent += requests.length) client.send(requests);
    });
    await bystander.served();
    expect(clients.filter(({ unsentBytes }) => unsentBytes === 0)).toEqual([]);
    // Each response has some hundred kilobytes: one is in the socket and one waits.
    expectBoundedMemory(4 * counts.insatiableClients);
  });

  test('connections that are reset at any moment', async () => {
    const frame = produceFrame(TARGET, 0, batchOf(new Uint8Array(5000)));
    await inCrowds(counts.randomClients, async (index) => {
      const client = await connect();
      if (index % 3 > 0) await client.sent(index % 3 === 1 ? frame.subarray(0, random.below(frame.length)) : frame);
      client.reset();
      await client.closed;
    });
  });
}
