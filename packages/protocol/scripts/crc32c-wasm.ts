/**
 * Assembles the WebAssembly module that src/crc/crc32c-wasm-bytes.ts holds: CRC-32C, and a walk over the records whose CRC is computed.
 *
 * A CRC is the remainder of the message divided by the polynomial P, so adding multiples of P to the message does not
 * change it. x^1672 + x^1152 + x^432 + x^312 + x^112 + 1 is such a multiple (found by search) whose exponents are whole
 * bytes: adding byte i to the bytes at i + 65, 155, 170, 195 and 209 eliminates it. The square of a multiple is a multiple
 * too, so the same works with 16 times these distances, where all loads are aligned. Seen from the other side, each vector
 * adds the five vectors before it at those distances. That takes six loads, five xors and one store for sixteen bytes. Tables
 * process what is left after both folds.
 */
import {
  CHUNK,
  CHUNK_BYTES,
  FAR_BYTES,
  FAR_REST,
  NEAR_BYTES,
  NEAR_REST,
  PAGES,
  TABLES,
  TURN_BYTES,
  WALK,
  Walk,
} from '../src/crc/crc32c-wasm-memory.ts';
import { assemble, bytesFile, failIf, get, increase, int } from './wasm-text.ts';

const distances = [65, 155, 170, 195, NEAR_BYTES];

/** The sum of a vector and those at the distances before it. `$base` is the largest distance before the vector, as offsets cannot be negative. */
function sum(unit: number, offset: number): string {
  const load = (distance: number): string => `(v128.load offset=${(NEAR_BYTES - distance) * unit + offset} ${get('base')})`;
  return distances.reduce((rest, distance) => `(v128.xor ${rest} ${load(distance)})`, load(0));
}

/**
 * `$fold` eliminates whole turns from `$at` on. Before `$at` must be what was eliminated earlier, or zeros. `$rest` moves the bytes after the
 * eliminated ones to `$to`, with the eliminated ones added.
 */
function folds(unit: number): string {
  const reach = NEAR_BYTES * unit;
  const loop = (step: number, body: string): string => `
    (local $base i32) (local $stop i32)
    (local.set $base (i32.sub ${get('at')} ${int(reach)}))
    (local.set $stop (i32.add ${get('base')} ${get('length')}))
    (loop $next
      ${body}
      ${increase('base', int(step))}
      (br_if $next (i32.lt_u ${get('base')} ${get('stop')})))`;
  const store = (offset: number): string => `(v128.store offset=${reach + offset} ${get('base')} ${sum(unit, offset)})`;
  const turn = Array.from({ length: TURN_BYTES / 16 }, (_, vector) => store(16 * vector)).join('\n');
  const move = `
    (v128.store ${get('to')} ${sum(unit, 0)})
    (v128.store offset=${reach} ${get('base')} (v128.const i64x2 0 0))
    ${increase('to', int(16))}`;
  return `
    (func $fold${unit} (param $at i32) (param $length i32) ${loop(TURN_BYTES, turn)})
    (func $rest${unit} (param $at i32) (param $length i32) (param $to i32) ${loop(16, move)})`;
}

/** Shortens the `$length` bytes at `$at` to a rest at `to`, if they are enough for a turn. */
function shorten(unit: number, to: number): string {
  return `
    (local.set $folded (i32.and (i32.sub ${get('length')} ${int(NEAR_BYTES * unit)}) ${int(-TURN_BYTES)}))
    (if (i32.gt_s ${get('folded')} ${int(0)}) (then
      (call $fold${unit} ${get('at')} ${get('folded')})
      (local.set $length (i32.sub ${get('length')} ${get('folded')}))
      (call $rest${unit} (i32.add ${get('at')} ${get('folded')}) ${get('length')} ${int(to)})
      (local.set $at ${int(to)})))`;
}

const entry = (table: number, index: string): string => `(i32.load offset=${TABLES + 1024 * table} (i32.shl ${index} ${int(2)}))`;
const byteOfCrc = (index: number): string => `(i32.and (i32.shr_u ${get('crc')} ${int(8 * index)}) ${int(0xff)})`;
const byteAt = (offset: number): string => `(i32.load8_u offset=${offset} ${get('at')})`;
const eightBytes = [7, 6, 5, 4, 3, 2, 1, 0]
  .map((index) => entry(7 - index, index < 4 ? byteOfCrc(index) : byteAt(index)))
  .reduce((rest, term) => `(i32.xor ${rest} ${term})`);

const crc = `
  ${folds(16)}
  ${folds(1)}

  ;; Eliminates a chunk that is not the last one, and keeps its end for the next.
  (func (export "advance")
    (call $fold16 ${int(CHUNK)} ${int(CHUNK_BYTES)})
    (memory.copy ${int(CHUNK - FAR_BYTES)} ${int(CHUNK + CHUNK_BYTES - FAR_BYTES)} ${int(FAR_BYTES)}))

  ;; Returns the register after the last chunk. If there were others, it must be long enough for the first fold.
  (func (export "finish") (param $length i32) (result i32)
    (local $at i32) (local $folded i32) (local $crc i32) (local $end i32)
    (local.set $at ${int(CHUNK)})
    ${shorten(16, FAR_REST)}
    ${shorten(1, NEAR_REST)}
    (local.set $end (i32.add ${get('at')} ${get('length')}))
    (loop $next (if (i32.le_u (i32.add ${get('at')} ${int(8)}) ${get('end')}) (then
      (local.set $crc (i32.xor ${get('crc')} (i32.load ${get('at')})))
      (local.set $crc ${eightBytes})
      ${increase('at', int(8))}
      (br $next))))
    (loop $next (if (i32.lt_u ${get('at')} ${get('end')}) (then
      (local.set $crc (i32.xor ${entry(0, `(i32.xor ${byteOfCrc(0)} ${byteAt(0)})`)} (i32.shr_u ${get('crc')} ${int(8)})))
      ${increase('at', int(1))}
      (br $next))))
    ${get('crc')})`;

const isNegative = (local: string): string => `(i32.and ${get(local)} ${int(1)})`;
const halfOf = (local: string): string => `(i32.shr_u ${get(local)} ${int(1)})`;
const read = (word: number): string => `(i32.load offset=${WALK + 4 * word} ${int(0)})`;
const write = (word: number, value: string): string => `(i32.store offset=${WALK + 4 * word} ${int(0)} ${value})`;

/** Reads a varint of up to three bytes into `$number`, in its zigzag form, in the way of `walkRecords`. */
function varint(byte = 0): string {
  if (byte === 3) return '(br $unusual)';
  const value = byte === 0 ? byteAt(0) : `(i32.xor ${get('number')} (i32.shl (i32.xor ${byteAt(byte)} ${int(1)}) ${int(7 * byte)}))`;
  return `
    (if (i32.lt_u (local.tee $number ${value}) ${int(0x80 << (7 * byte))})
      (then ${increase('at', int(byte + 1))})
      (else ${varint(byte + 1)}))`;
}

/** Skips a key or a value, and stays within the record. */
function skipBytes(ifNull: string): string {
  return `
    ${varint()}
    (if ${isNegative('number')} (then ${ifNull}) (else ${increase('at', halfOf('number'))}))
    ${failIf(`(i32.gt_u ${get('at')} ${get('end')})`)}`;
}

const walk = `
  ;; Checks the records that begin from $at on and before $stop. They must end at or before $limit, and their offset deltas must be contiguous.
  ;; Returns the position after them, or -1. It reads a few bytes after $limit, but accepts no record that includes them.
  (func (export "walk") (param $at i32) (param $stop i32) (param $limit i32) (result i32)
    (local $offset i32) (local $lastTime i32) (local $end i32) (local $number i32) (local $fields i32)
    (local.set $offset (i32.shl ${read(Walk.count)} ${int(1)}))
    (local.set $lastTime ${int(-1)})
    (block $unusual
      (loop $record (if (i32.lt_u ${get('at')} ${get('stop')}) (then
        ${varint()}
        ${failIf(isNegative('number'))}
        ${failIf(`(i32.gt_u (local.tee $end (i32.add ${get('at')} ${halfOf('number')})) ${get('limit')})`)}
        ;; The attributes of a record are not used.
        ${increase('at', int(1))}
        ${varint()}
        (if (i32.ne ${get('number')} ${get('lastTime')}) (then
          (local.set $lastTime ${get('number')})
          (local.set $number (i32.xor ${halfOf('number')} (i32.sub ${int(0)} ${isNegative('number')})))
          (if (i32.lt_s ${get('number')} ${read(Walk.least)}) (then ${write(Walk.least, get('number'))}))
          (if (i32.gt_s ${get('number')} ${read(Walk.greatest)}) (then
            ${write(Walk.greatest, get('number'))}
            ${write(Walk.greatestAt, halfOf('offset'))}))))
        ${varint()}
        ${failIf(`(i32.ne ${get('number')} ${get('offset')})`)}
        ${skipBytes(write(Walk.lacksKeys, int(1)))}
        ${skipBytes('')}
        ;; In zigzag form, the number of headers is that of their keys and values together.
        (local.set $fields ${byteAt(0)})
        ${increase('at', int(1))}
        (if ${get('fields')} (then
          ${failIf(`(i32.and ${get('fields')} ${int(0x81)})`)}
          (loop $header
            ${skipBytes('(br $unusual)')}
            ${skipBytes('')}
            (br_if $header (local.tee $fields (i32.sub ${get('fields')} ${int(2)}))))))
        ${failIf(`(i32.ne ${get('at')} ${get('end')})`)}
        ;; They are equal, but $end is known earlier, so the processor can begin the next record before this one is checked.
        (local.set $at ${get('end')})
        ${increase('offset', int(2))}
        (br $record))))
      ${write(Walk.count, halfOf('offset'))}
      (return ${get('at')}))
    ${int(-1)})`;

/** The bytes of the module. */
export function assembleCrc32c(): number[] {
  return assemble(PAGES, `${crc} ${walk}`);
}

/** The text of src/crc/crc32c-wasm-bytes.ts. */
export function crc32cBytesFile(): string {
  return bytesFile('crc32c', assembleCrc32c());
}
