/** Requests the binary log as a replica does, and returns its events. */
import { crc32 } from 'node:zlib';
import { isEnd, type Client } from '../wire/client.js';
import { uintBytes } from '../wire/cursor.js';
import { eventOf, eventTypes, rewound, rotationOf, type Event } from './events.js';
import type { GtidSet } from './gtids.js';

interface Position {
  readonly file: string;
  readonly pos: number;
}

export interface LogRequest {
  readonly isMariadb: boolean;
  readonly serverId: number;
  readonly from: GtidSet | Position;
  readonly heartbeatMs: number;
  /** Whether MariaDB sends the statement in front of its rows. */
  readonly hasStatements: boolean;
}

const DUMP = 0x12;
const DUMP_GTID = 0x1e;
export const FIRST_POSITION = 4;
/** Events and requests have positions of 32 bits, but a file grows beyond that to hold a large transaction. */
const POSITION_RANGE = 2 ** 32;

export class LogStream {
  readonly #client: Client;
  #checksumBytes: number;
  /** The end of the last event, in full. */
  #position = 0;
  /** The start that the request could not name. The file is read from its beginning, and the events up to here are dropped. */
  #distantStart: Position | null;

  static async open(client: Client, request: LogRequest): Promise<LogStream> {
    const { isMariadb, from, heartbeatMs } = request;
    const checksum = (await client.value('SELECT @@global.binlog_checksum')) === 'NONE' ? 'NONE' : 'CRC32';
    const settings = ['master', 'source'].map(
      (role) => `@${role}_binlog_checksum = '${checksum}', @${role}_heartbeat_period = ${heartbeatMs * 1e6}`,
    );
    if (isMariadb) settings.push('@mariadb_slave_capability = 4');
    if (isMariadb && !('file' in from)) settings.push(`@slave_connect_state = '${from.toString()}'`, '@slave_gtid_strict_mode = 1');
    await client.query(`SET ${settings.join(', ')}`);
    const distantStart = 'file' in from && from.pos >= POSITION_RANGE ? from : null;
    const reachable = distantStart === null ? from : { file: distantStart.file, pos: FIRST_POSITION };
    client.packets.send(commandOf({ ...request, from: reachable }), true);
    return new LogStream(client, checksum === 'NONE' ? 0 : 4, distantStart);
  }

  private constructor(client: Client, checksumBytes: number, distantStart: Position | null) {
    this.#client = client;
    this.#distantStart = distantStart;
    this.#checksumBytes = checksumBytes;
  }

  async next(): Promise<Event> {
    return this.#eventOf(await this.#client.packets.next());
  }

  /** For a reader with the ID 0, to which the server reports the end of the log. */
  async nextOrEnd(): Promise<Event | null> {
    const packet = this.#client.packets.poll() ?? (await this.#client.packets.next());
    return isEnd(packet) ? null : this.#eventOf(packet);
  }

  /** Returns the next event if it has arrived. */
  poll(): Event | null {
    const packet = this.#client.packets.poll();
    return packet && this.#eventOf(packet);
  }

  #eventOf(packet: Buffer): Event {
    if (isEnd(packet)) throw endedEarly();
    const type = packet[5];
    // The first event of each file says whether the others have checksums.
    if (type === eventTypes.format) this.#checksumBytes = packet.at(-5) === 1 ? 4 : 0;
    const event = eventOf(packet, 1, this.#checksumBytes);
    const isChecked = this.#checksumBytes > 0 && type !== eventTypes.format && event.end !== 0;
    if (isChecked && crc32(packet.subarray(1, -4)) !== packet.readUInt32LE(packet.length - 4))
      throw new Error(
        `the event at position ${event.start} of the binary log has a wrong checksum. Take a new snapshot if the file is damaged.`,
      );
    return this.#placed(event);
  }

  /** Restores the bits that the position of the event has lost. */
  #placed(event: Event): Event {
    const { type, start, end } = event;
    if (type === eventTypes.rotate) {
      const { file, pos } = rotationOf(event);
      // Its reader starts at the same place.
      rewound(event);
      this.#position = pos;
      if (file !== this.#distantStart?.file) this.#distantStart = null;
      return event;
    }
    if (end === 0 || type === eventTypes.format || type === eventTypes.heartbeat || type === eventTypes.longHeartbeat) return event;
    const lost = POSITION_RANGE * Math.max(0, Math.round((this.#position - start) / POSITION_RANGE));
    this.#position = end + lost;
    // Readers drop heartbeats.
    if (this.#distantStart !== null && this.#position <= this.#distantStart.pos) return { ...event, type: eventTypes.heartbeat };
    return lost === 0 ? event : { ...event, start: start + lost, end: end + lost };
  }
}

/** A server that shuts down ends the stream, so this counts as an outage. */
export function endedEarly(): Error {
  return Object.assign(new Error('the server has ended the binary log'), { code: 'ECONNRESET' });
}

function commandOf({ isMariadb, serverId, from, hasStatements }: LogRequest): Buffer {
  const id = uintBytes(serverId, 4);
  if ('file' in from || isMariadb) {
    const { file, pos } = 'file' in from ? from : { file: '', pos: FIRST_POSITION };
    return Buffer.concat([Buffer.of(DUMP), uintBytes(pos, 4), uintBytes(isMariadb && hasStatements ? 2 : 0, 2), id, Buffer.from(file)]);
  }
  const set = from.encode();
  return Buffer.concat([Buffer.of(DUMP_GTID, 4, 0), id, uintBytes(0, 4), uintBytes(FIRST_POSITION, 8), uintBytes(set.length, 4), set]);
}
