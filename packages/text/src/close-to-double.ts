/** Recognizes the decimals that programs print for doubles by arithmetic, which is several times as fast as parsing and printing them. */

/** A double holds these powers of ten exactly. */
const powersOfTen = Array.from({ length: 23 }, (_, exponent) => Number(`1e${exponent}`));
/** The first digits are gathered up to this value, and up to eight more apart from them, so that no step rounds. */
const HEAD_LIMIT = 1e8;
const MAX_TAIL_DIGITS = 8;
/** Half a unit of the last digit, less a margin that is far larger than the errors of the calculation. */
const MAX_DISTANCE = 0.499;
/** Splits a double into two halves of 26 bits, whose products are exact. */
const SPLITTER = 2 ** 27 + 1;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;

/**
 * True only if the text has a decimal point, and a double is closer to it than half a unit of its last digit. Printing the nearest
 * double with as many digits then gives the text again. False decides nothing: it is also the result for an exponent or over 17 digits.
 */
export function isCloseToDouble(text: string): boolean {
  let head = 0;
  let tail = 0;
  let tailDigits = 0;
  let point = -1;
  for (let index = text.charCodeAt(0) === MINUS ? 1 : 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    const digit = code - ZERO;
    if (code === POINT && point < 0) point = index;
    else if (digit < 0 || digit > 9 || tailDigits === MAX_TAIL_DIGITS) return false;
    else if (head < HEAD_LIMIT) head = 10 * head + digit;
    else {
      tail = 10 * tail + digit;
      tailDigits++;
    }
  }
  const scale = powersOfTen[text.length - 1 - point];
  return point >= 0 && scale !== undefined && distanceToDouble(head * powersOfTen[tailDigits]!, tail, scale) < MAX_DISTANCE;
}

/** How far (`high` + `low`) / `scale` is from a double next to it, in units of 1 / `scale`. `high` is the larger part. */
function distanceToDouble(high: number, low: number, scale: number): number {
  const sum = high + low;
  const sumError = low - (sum - high);
  const estimate = sum / scale;
  const product = estimate * scale;
  const remainder = sum - product - productError(estimate, scale, product) + sumError;
  const double = estimate + remainder / scale;
  return Math.abs(remainder - (double - estimate) * scale);
}

/** What the rounded `product` lacks of the exact one, by Dekker's method. */
function productError(one: number, other: number, product: number): number {
  const oneHigh = highHalf(one);
  const otherHigh = highHalf(other);
  const oneLow = one - oneHigh;
  const otherLow = other - otherHigh;
  return oneHigh * otherHigh - product + oneHigh * otherLow + oneLow * otherHigh + oneLow * otherLow;
}

function highHalf(value: number): number {
  const spread = SPLITTER * value;
  return spread - (spread - value);
}
