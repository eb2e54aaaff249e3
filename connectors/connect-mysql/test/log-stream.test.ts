import { expect, test } from 'vitest';
import { eventsOf, eventTypes, rotationOf } from '../src/binlog/events.js';
import { LogStream } from '../src/binlog/log-stream.js';

const GIB = 2 ** 30;

/** The header claims the size, and the body is left out. A server cuts the position to 32 bits. */
function packetOf(type: number, start: number, end: number, body = Buffer.alloc(0)): Buffer {
  const header = Buffer.alloc(20);
  header[5] = type;
  header.writeUInt32LE(end - start, 10);
  header.writeUInt32LE(end % 2 ** 32, 14);
  return Buffer.concat([header, body]);
}

const rotation = (file: string, start: number, end: number) =>
  packetOf(eventTypes.rotate, start, end, Buffer.concat([Buffer.of(4, 0, 0, 0, 0, 0, 0, 0), Buffer.from(file)]));

/** Reads a file with five events of a GiB and a small one, and the start of the next file. */
async function readFrom(pos: number) {
  const packets = [
    rotation('bin.1', 0, 0),
    ...[0, 1, 2, 3, 4].map((index) => packetOf(eventTypes.xid, 4 + index * GIB, 4 + (index + 1) * GIB)),
    packetOf(eventTypes.xid, 4 + 5 * GIB, 50 + 5 * GIB),
    rotation('bin.2', 50 + 5 * GIB, 90 + 5 * GIB),
    packetOf(eventTypes.xid, 4, 40),
  ];
  let requested;
  const client = {
    value: async () => 'NONE',
    query: async () => [],
    packets: { send: (command) => (requested = command.readUInt32LE(1)), poll: () => packets.shift() ?? null },
  };
  const request = { isMariadb: false, serverId: 1, from: { file: 'bin.1', pos }, heartbeatMs: 0, hasStatements: false };
  const stream = await LogStream.open(client, request);
  const events = Array.from({ length: packets.length }, () => [...eventsOf(stream.poll())]).flat();
  return { requested, seen: events.map((event) => (event.type === eventTypes.rotate ? rotationOf(event).file : event.end)) };
}

test('gives events beyond 4 GiB their whole position', async () => {
  const ends = [1, 2, 3, 4, 5].map((count) => 4 + count * GIB);
  expect((await readFrom(4)).seen).toEqual(['bin.1', ...ends, 50 + 5 * GIB, 'bin.2', 40]);
});

test('continues at a position that a request cannot name', async () => {
  expect(await readFrom(4 + 5 * GIB)).toEqual({ requested: 4, seen: ['bin.1', 50 + 5 * GIB, 'bin.2', 40] });
});
