/**
 * Numbers for expressions. Each value has exactly one form: a double if its shortest text has the same value, a bigint for other whole
 * numbers, and a `Decimal` for the rest. So numbers of different forms are never equal, which `in` relies on.
 */
import { compareDecimals, parseDecimal, plainText, withScale } from '@millrace/text/decimal';

/** Beyond this, a short text such as `1e999999999` would need a huge bigint. */
const MAX_EXPONENT = 2_000;

export type ExactNumber = number | bigint | Decimal;

/** `unscaled` × 10^−`scale`. */
export class Decimal {
  readonly unscaled: bigint;
  readonly scale: number;

  constructor(unscaled: bigint, scale: number) {
    this.unscaled = unscaled;
    this.scale = scale;
  }

  toString(): string {
    return plainText(this);
  }
}

/** @throws RangeError if the text is not a number */
export function exactNumber(text: string): ExactNumber {
  const double = Number(text);
  if (/^-?\d+(?:\.\d+)?$/.test(text) && text.length <= 15) return double;
  const decimal = parsed(text);
  if (decimal === null && Number.isNaN(double)) throw new RangeError(`${JSON.stringify(text.slice(0, 50))} is not a number`);
  if (decimal === null) return double;
  const unit = 10n ** BigInt(decimal.scale);
  if (decimal.unscaled % unit === 0n) return Number.isSafeInteger(double) ? double : decimal.unscaled / unit;
  return compare(decimal, double) === 0 ? double : decimal;
}

/** Negative, zero or positive. NaN if one of them is. */
export function compare(left: ExactNumber, right: ExactNumber): number {
  const [a, b] = [parsed(String(left)), parsed(String(right))];
  if (a === null || b === null) return Number(String(left)) - Number(String(right));
  return compareDecimals(a, b);
}

/** Exact, except for a division, which gives a double. */
export function calculate(operator: '+' | '-' | '*' | '/' | '%', left: ExactNumber, right: ExactNumber): ExactNumber {
  const [a, b] = [parsed(String(left)), parsed(String(right))];
  if (a === null || b === null || operator === '/') {
    const [x, y] = [Number(String(left)), Number(String(right))];
    return { '+': x + y, '-': x - y, '*': x * y, '/': x / y, '%': x % y }[operator];
  }
  if (operator === '*') return exactNumber(String(new Decimal(a.unscaled * b.unscaled, a.scale + b.scale)));
  const [x, y] = aligned(a, b);
  return exactNumber(String(new Decimal(operator === '+' ? x + y : operator === '-' ? x - y : x % y, Math.max(a.scale, b.scale))));
}

function aligned(a: Decimal, b: Decimal): [bigint, bigint] {
  const scale = Math.max(a.scale, b.scale);
  return [withScale(a, scale).unscaled, withScale(b, scale).unscaled];
}

function parsed(text: string): Decimal | null {
  const decimal = parseDecimal(text, MAX_EXPONENT);
  if (decimal === null) return null;
  const { unscaled, scale } = withScale(decimal, Math.max(0, decimal.scale));
  return new Decimal(unscaled, scale);
}
