/** Compares numbers of JSON by their digits, because different numbers may have the same nearest double. Any exponent is cheap here. */
import { isCloseToDouble } from './close-to-double.js';

/** A decimal digit has fewer bits, so it adds fewer factors 2 or 5 to a number. */
const BITS_PER_DIGIT = 4;

/** The value is `sign` × 0.`digits` × 10^`exponent`, and `digits` neither begins nor ends with 0. */
interface Digits {
  readonly sign: number;
  readonly digits: string;
  readonly exponent: number;
}

/** Negative if the first is smaller, 0 if they are equal. */
export function compareNumberTexts(one: string, other: string): number {
  const a = digitsOf(one);
  const b = digitsOf(other);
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

/** Whether reading the text as a double loses something that its writer had. */
export function isRounded(text: string): boolean {
  return !isCloseToDouble(text) && !isExactNumber(text) && !isPrintedDouble(text);
}

/** The most digits that `toPrecision` prints. */
const MAX_PRECISION = 100;

/**
 * Whether the text is a double that was printed with more digits than it needs, as `%.17g` prints 0.1. A plain integer never counts:
 * it may be an ID, and JavaScript would print it with other digits.
 */
function isPrintedDouble(text: string): boolean {
  const value = Number(text);
  const { digits } = digitsOf(text);
  if (!/[.eE]/.test(text) || !Number.isFinite(value) || digits.length > MAX_PRECISION) return false;
  // Exactly between two texts, JavaScript rounds up, and C may round down.
  return digitsOf(value.toPrecision(digits.length)).digits === digits || digitsOf(value.toPrecision(MAX_PRECISION)).digits === `${digits}5`;
}

/** Whether one number is a multiple of another, without rounding errors: 19.99 is a multiple of 0.01. The cost depends only on the digits. */
export function isMultiple(of: string, divisor: string): boolean {
  const whole = digitsOf(of);
  const part = digitsOf(divisor);
  if (part.sign === 0) return false;
  if (whole.sign === 0) return true;
  const zeros = whole.exponent - whole.digits.length - (part.exponent - part.digits.length);
  // No multiple has a digit after the last one of its divisor.
  if (zeros < 0 || Number.isNaN(zeros)) return false;
  // Zeros add only the factors 2 and 5. More of them than the divisor has change nothing.
  const neededZeros = Math.min(zeros, part.digits.length * BITS_PER_DIGIT);
  return (BigInt(whole.digits) * 10n ** BigInt(neededZeros)) % BigInt(part.digits) === 0n;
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
