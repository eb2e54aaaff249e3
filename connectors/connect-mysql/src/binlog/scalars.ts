/** Decimals and times in their stored forms, as the text that a query returns for them. */
import type { Cursor } from '../wire/cursor.js';

const bytesOfDigits = [0, 1, 1, 2, 2, 3, 3, 4, 4, 4];

const two = (value: number): string => (value < 10 ? `0${value}` : String(value));

/** Groups of nine digits have four bytes. The first bit is set for positive numbers, and negative ones have all bits inverted. */
export function readDecimal(cursor: Cursor, precision: number, scale: number): string {
  const start = cursor.at;
  const isNegative = cursor.bytes[start]! < 0x80;
  const group = (digits: number): string => {
    const size = bytesOfDigits[digits]!;
    const at = cursor.skip(size);
    const stored = cursor.bytes.readUIntBE(at, size) ^ (at === start ? 1 << (size * 8 - 1) : 0);
    return String((isNegative ? ~stored & (-1 >>> (32 - size * 8)) : stored) >>> 0).padStart(digits, '0');
  };
  let [whole, fraction] = ['', ''];
  for (let left = precision - scale; left > 0; left -= left % 9 || 9) whole += group(left % 9 || 9);
  for (let left = scale; left > 0; left -= 9) fraction += group(Math.min(left, 9));
  return `${isNegative ? '-' : ''}${whole.replace(/^0+/, '') || '0'}${scale === 0 ? '' : '.'}${fraction}`;
}

export function dateText(year: number, month: number, day: number): string {
  return `${String(year).padStart(4, '0')}-${two(month)}-${two(day)}`;
}

export function clockText(hours: number, minutes: number, seconds: number): string {
  return `${two(hours)}:${two(minutes)}:${two(seconds)}`;
}

/** From the highest bits: year × 13 + month, day (5), hour (5), minute (6), second (6). */
export function packedDateTime(packed: number): string {
  const days = Math.floor(packed / 2 ** 17);
  return `${dateText(Math.floor((days >> 5) / 13), (days >> 5) % 13, days & 31)} ${packedClock(packed % 2 ** 17)}`;
}

export function packedClock(packed: number): string {
  return clockText(packed >> 12, (packed >> 6) & 63, packed & 63);
}

export function readDateTime(cursor: Cursor, digits: number): string {
  return packedDateTime(cursor.bytes.readUIntBE(cursor.skip(5), 5) - 2 ** 39) + readFraction(cursor, digits);
}

export function timestampText(seconds: number, fraction: string): string {
  const isZero = seconds === 0 && Number(`0${fraction}`) === 0;
  return (isZero ? '0000-00-00 00:00:00' : new Date(seconds * 1_000).toISOString().slice(0, 19).replace('T', ' ')) + fraction;
}

/** The clock and its fraction are one signed number. */
export function readTime(cursor: Cursor, digits: number): string {
  const size = (digits + 1) >> 1;
  const unit = 256 ** size;
  const value = cursor.bytes.readUIntBE(cursor.skip(3 + size), 3 + size) - 0x80_0000 * unit;
  return (value < 0 ? '-' : '') + packedClock(Math.floor(Math.abs(value) / unit)) + fractionText(Math.abs(value) % unit, digits);
}

export function readFraction(cursor: Cursor, digits: number): string {
  const size = (digits + 1) >> 1;
  return size === 0 ? '' : fractionText(cursor.bytes.readUIntBE(cursor.skip(size), size), digits);
}

/** Each byte holds two digits. */
export function fractionText(value: number, digits: number): string {
  return digits === 0
    ? ''
    : `.${String(value)
        .padStart(digits + (digits & 1), '0')
        .slice(0, digits)}`;
}
