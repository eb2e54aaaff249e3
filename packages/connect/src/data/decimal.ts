/** Exact arithmetic on the text of a number. */
import { DataError } from '../errors.js';

/** The number `unscaled` × 10^-`scale`. */
export interface Decimal {
  readonly unscaled: bigint;
  readonly scale: number;
}

/** Without it, a few bytes such as `1e999999999` would become a gigabyte of zeros. */
export const MAX_EXPONENT = 1_000;

/** Null if the text is not a number, or if its exponent is beyond the limit. */
export function parseDecimal(text: string): Decimal | null {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] = /^([+-]?)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i.exec(text) ?? [];
  if (whole + fraction === '' || Math.abs(Number(exponent)) > MAX_EXPONENT) return null;
  return { unscaled: BigInt(sign + whole + fraction), scale: fraction.length - Number(exponent) };
}

/** @throws DataError */
export function requireDecimal(text: string): Decimal {
  const decimal = parseDecimal(text);
  if (decimal === null) throw new DataError(`Unable to convert ${text.slice(0, 40)} to a number`);
  return decimal;
}

/** Cuts off the digits that the scale has no room for. */
export function withScale({ unscaled, scale: given }: Decimal, scale: number): Decimal {
  return { unscaled: scale >= given ? unscaled * 10n ** BigInt(scale - given) : unscaled / 10n ** BigInt(given - scale), scale };
}

export function compareDecimals(left: Decimal, right: Decimal): number {
  const scale = Math.max(left.scale, right.scale);
  return Math.sign(Number(withScale(left, scale).unscaled - withScale(right, scale).unscaled));
}

/** The text without an exponent, which is the value of a Decimal in Connect's data. */
export function plainText({ unscaled, scale }: Decimal): string {
  if (scale <= 0) return String(unscaled * 10n ** BigInt(-scale));
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

/** The text of Java's BigDecimal, which has an exponent for a negative scale and below a millionth. */
export function bigDecimalText(decimal: Decimal): string {
  const digits = String(decimal.unscaled).replace('-', '');
  const exponent = digits.length - 1 - decimal.scale;
  if (decimal.scale >= 0 && exponent >= -6) return plainText(decimal);
  return `${plainText({ unscaled: decimal.unscaled, scale: digits.length - 1 })}E${exponent > 0 ? '+' : ''}${exponent}`;
}

/** A whole number in the form of Connect's data. */
export function integerOf(value: bigint): number | bigint {
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

/** The nearest 32-bit float. Rounding to a double first gives the wrong neighbour if that double lies halfway between two floats. */
export function nearestFloat(text: string): number {
  const double = Number(text);
  const float = Math.fround(double);
  const other = 2 * double - float;
  const exact = float !== double && Number.isFinite(float) && Math.fround(other) === other ? parseDecimal(text) : null;
  if (exact === null) return float;
  // Every point between two floats is a multiple of 2^-150.
  const side = compareDecimals(exact, { unscaled: BigInt(double * 2 ** 150) * 5n ** 150n, scale: 150 });
  return side === Math.sign(other - float) ? other : float;
}

/** The shortest number that becomes the same 32-bit float: 0.1, and not 0.10000000149011612. */
export function shortestFloat(value: number): number {
  const float = Math.fround(value);
  for (let digits = 1; digits <= 9 && value !== 0; digits++) {
    const short = Number(float.toPrecision(digits));
    if (Math.fround(short) === float) return short;
  }
  return value;
}
