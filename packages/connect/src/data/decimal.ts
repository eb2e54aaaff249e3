/** Converts the text of a number to a value of Connect's data. */
import { compareDecimals, parseDecimal, type Decimal } from '@millrace/text/decimal';
import { DataError } from '../errors.js';

/** @throws DataError */
export function requireDecimal(text: string): Decimal {
  const decimal = parseDecimal(text);
  if (decimal === null) throw new DataError(`Unable to convert ${text.slice(0, 40)} to a number`);
  return decimal;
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
