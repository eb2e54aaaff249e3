/** Compares numbers of JSON by their digits, because different numbers may have the same nearest double. Any exponent is cheap here. */
import { withScale, type Decimal } from './decimal.js';

/** Limit for the digits of exact arithmetic. */
const MAX_EXACT_DIGITS = 400;

/** The value is `sign` × 0.`digits` × 10^`exponent`, and `digits` neither begins nor ends with 0. */
interface Digits {
  readonly sign: number;
  readonly digits: string;
  readonly exponent: number;
}

/** Negative if the first is smaller, 0 if they are equal. */
export function compareNumberTexts(one: string, other: string): number {
  const [a, b] = [digitsOf(one), digitsOf(other)];
  if (a.sign !== b.sign) return a.sign - b.sign;
  return a.sign * (a.exponent - b.exponent || Number(a.digits > b.digits) - Number(a.digits < b.digits));
}

export function isWholeNumber(text: string): boolean {
  const { digits, exponent } = digitsOf(text);
  return digits.length <= exponent;
}

/** Whether JavaScript prints the number with the value of the text: true for `1.10` and `1e21`, false for `9007199254740993`. */
export function isExactNumber(text: string): boolean {
  const value = Number(text);
  const printed = String(value);
  return printed === text || (Number.isFinite(value) && compareNumberTexts(text, printed) === 0);
}

/** Whether one number is a multiple of another, without rounding errors: 19.99 is a multiple of 0.01. */
export function isMultiple(of: string, divisor: string): boolean {
  const whole = scaledOf(of);
  const part = scaledOf(divisor);
  if (part.unscaled === 0n || Math.abs(whole.scale - part.scale) > MAX_EXACT_DIGITS) return false;
  const scale = Math.max(whole.scale, part.scale);
  return withScale(whole, scale).unscaled % withScale(part, scale).unscaled === 0n;
}

function scaledOf(text: string): Decimal {
  const { digits, exponent } = digitsOf(text);
  const kept = digits.slice(0, MAX_EXACT_DIGITS);
  return { unscaled: BigInt(kept), scale: kept.length - exponent };
}

/** A text that equal numbers share. It is what JavaScript prints if that has the same value. */
export function numberKey(text: string): string {
  if (isExactNumber(text)) return String(Number(text));
  const { sign, digits, exponent } = digitsOf(text);
  const shift = exponent - digits.length;
  return `${sign < 0 ? '-' : ''}${digits}${shift === 0 ? '' : `e${shift}`}`;
}

export function digitsOf(text: string): Digits {
  const [mantissa = '', exponent = '0'] = text.toLowerCase().split('e');
  const [whole = '', fraction = ''] = mantissa.replace('-', '').split('.');
  const all = whole + fraction;
  const start = all.search(/[1-9]/);
  if (start < 0) return { sign: 0, digits: '', exponent: 0 };
  let end = all.length;
  while (all[end - 1] === '0') end--;
  return { sign: text.startsWith('-') ? -1 : 1, digits: all.slice(start, end), exponent: whole.length - start + Number(exponent) };
}
