/**
 * int64 values in bytes. A value that is stored again is kept as two halves (high signed, low unsigned), because a number has only
 * 53 exact bits. For comparisons with a limit the nearest number is enough.
 */
import { readInt32 } from '@millrace/protocol/internal';

const TWO32 = 2 ** 32;

/** An int64, exact. */
export interface RawInt64 {
  readonly high: number;
  readonly low: number;
}

export function readRawInt64(bytes: Uint8Array, at: number): RawInt64 {
  return { high: readInt32(bytes, at), low: readInt32(bytes, at + 4) >>> 0 };
}

export function writeRawInt64(bytes: Uint8Array, at: number, value: RawInt64): void {
  writeInt32(bytes, at, value.high);
  writeInt32(bytes, at + 4, value.low);
}

/** The nearest number. */
export function numberOfRaw(value: RawInt64): number {
  return value.high * TWO32 + value.low;
}

/** Negative if the left value is smaller, 0 if both are equal. */
export function compareInt64(leftHigh: number, leftLow: number, rightHigh: number, rightLow: number): number {
  return leftHigh === rightHigh ? leftLow - rightLow : leftHigh - rightHigh;
}

export function writeInt16(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >> 8;
  bytes[at + 1] = value;
}

export function writeInt32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >> 24;
  bytes[at + 1] = value >> 16;
  bytes[at + 2] = value >> 8;
  bytes[at + 3] = value;
}

/** `value` must be a safe integer. */
export function writeInt64(bytes: Uint8Array, at: number, value: number): void {
  const high = Math.floor(value / TWO32);
  writeInt32(bytes, at, high);
  writeInt32(bytes, at + 4, value - high * TWO32);
}
