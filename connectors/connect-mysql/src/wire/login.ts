/** The handshake of a connection: TLS, and the login methods that MySQL and MariaDB use by default. */
import { createHash, publicEncrypt } from 'node:crypto';
import type { ConnectionOptions } from 'node:tls';
import { Cursor, uintBytes } from './cursor.js';
import { MAX_PAYLOAD_BYTES, type Packets } from './packets.js';

export interface Login {
  readonly user: string;
  readonly password: string;
  /** Null: no TLS. */
  readonly tls: ConnectionOptions | null;
  readonly needsTls: boolean;
}

const flags = { longPassword: 1, protocol41: 0x200, ssl: 0x800, transactions: 0x2000, secureConnection: 0x8000, plugins: 0x8_0000 };
const UTF8MB4 = 45;
const OK = 0;
const SWITCH_METHOD = 0xfe;
const NEEDS_PASSWORD = 4;
const NONCE_BYTES = 20;

export async function logIn(packets: Packets, { user, password, tls, needsTls }: Login): Promise<void> {
  const greeting = readGreeting(await packets.next());
  const isSecure = tls !== null && greeting.hasTls;
  if (needsTls && !isSecure) throw new Error('the server does not support TLS, which database.ssl.mode requires');
  const wanted = Object.values(flags).reduce((sum, flag) => sum | flag) & ~(isSecure ? 0 : flags.ssl);
  const head = Buffer.concat([uintBytes(wanted, 4), uintBytes(MAX_PAYLOAD_BYTES, 4), Buffer.of(UTF8MB4), Buffer.alloc(23)]);
  if (isSecure) {
    packets.send(head);
    await packets.startTls(tls);
  }
  let { nonce } = greeting;
  let method = greeting.method === 'caching_sha2_password' ? greeting.method : 'mysql_native_password';
  const first = scramble(method, password, nonce);
  packets.send(Buffer.concat([head, Buffer.from(`${user}\0`), Buffer.of(first.length), first, Buffer.from(`${method}\0`)]));
  const sendPassword = async (keyRequest: number): Promise<void> => {
    const text = Buffer.from(`${password}\0`);
    if (isSecure || password === '') return packets.send(text);
    packets.send(Buffer.of(keyRequest));
    packets.send(publicEncrypt((await packets.next()).subarray(1), xor(text, nonce)));
  };
  for (let packet = await packets.next(); packet[0] !== OK; packet = await packets.next()) {
    if (packet[0] !== SWITCH_METHOD) {
      if (packet[1] === NEEDS_PASSWORD) await sendPassword(2);
      continue;
    }
    const cursor = new Cursor(packet, 1);
    method = cursor.textUntilZero();
    nonce = cursor.take().subarray(0, NONCE_BYTES);
    if (method === 'sha256_password' || (method === 'mysql_clear_password' && isSecure && tls.rejectUnauthorized === true))
      await sendPassword(1);
    else packets.send(scramble(method, password, nonce));
  }
}

function readGreeting(packet: Buffer): { readonly nonce: Buffer; readonly method: string; readonly hasTls: boolean } {
  const cursor = new Cursor(packet);
  if (cursor.uint(1) !== 10) throw new Error('the server does not speak the protocol of MySQL: check database.port');
  cursor.textUntilZero();
  cursor.skip(4);
  const start = cursor.take(8);
  cursor.skip(1);
  const hasTls = (cursor.uint(2) & flags.ssl) !== 0;
  cursor.skip(5);
  const size = cursor.uint(1);
  cursor.skip(10);
  const nonce = Buffer.concat([start, cursor.take(Math.max(13, size - 8))], NONCE_BYTES);
  return { nonce, method: cursor.textUntilZero(), hasTls };
}

function scramble(method: string, password: string, nonce: Buffer): Buffer {
  const isNative = method === 'mysql_native_password';
  if (!isNative && method !== 'caching_sha2_password')
    throw new Error(
      `the authentication plugin ${method} is not supported: give the user caching_sha2_password or mysql_native_password. mysql_clear_password needs a database.ssl.mode that verifies the server.`,
    );
  if (password === '') return Buffer.alloc(0);
  const hash = (...parts: Buffer[]): Buffer =>
    createHash(isNative ? 'sha1' : 'sha256')
      .update(Buffer.concat(parts))
      .digest();
  const once = hash(Buffer.from(password));
  return xor(once, isNative ? hash(nonce, hash(once)) : hash(hash(once), nonce));
}

function xor(bytes: Buffer, key: Buffer): Buffer {
  return Buffer.from(bytes.map((byte, index) => byte ^ key[index % key.length]!));
}
