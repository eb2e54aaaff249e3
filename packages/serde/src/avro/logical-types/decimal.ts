/**
 * Decimals as text, such as `-12.30`, so that no digit is lost. Their bytes are the unscaled number in two's complement, most
 * significant byte first.
 */
import { fromTwosComplement, parseDecimal, plainText, type Decimal } from '@millrace/text/decimal';

/**
 * Digits of one decimal. Arithmetic on longer ones takes so much time that a damaged length, or the scale of a hostile schema, could
 * block the event loop.
 */
const MAX_DIGITS = 10_000;
const maxBytes = Math.ceil((MAX_DIGITS * Math.log2(10) + 1) / 8);

export function decimalText(unscaled: bigint, scale: number): string {
  checkScale(scale);
  return plainText({ unscaled, scale });
}

/** @throws RangeError for text that is not a decimal, or has more digits than precision and scale allow */
export function unscaledOf(text: string, precision: number, scale: number): bigint {
  checkScale(scale);
  const { unscaled, scale: given } = decimalOf(text);
  if (given > scale) {
    const cut = 10n ** BigInt(given - scale);
    if (unscaled % cut !== 0n) throw new RangeError(`${text} has more than ${scale} digits after the decimal point`);
    return checkPrecision(unscaled / cut, precision, text);
  }
  return checkPrecision(unscaled * 10n ** BigInt(scale - given), precision, text);
}

/** The number without its decimal point, and the number of digits after the point. */
export function decimalOf(text: string): Decimal {
  const decimal = text.length <= MAX_DIGITS + 2 && /^[+-]?\d+(?:\.\d+)?$/.test(text) ? parseDecimal(text) : null;
  if (decimal === null) throw new RangeError(`expected a decimal such as 12.30 with at most ${MAX_DIGITS} digits`);
  return decimal;
}

function checkPrecision(unscaled: bigint, precision: number, text: string): bigint {
  const limit = 10n ** BigInt(Math.min(precision, 2 * MAX_DIGITS));
  if (unscaled >= limit || unscaled <= -limit) throw new RangeError(`${text} has more than ${precision} digits`);
  return unscaled;
}

export function unscaledOfBytes(bytes: Uint8Array): bigint {
  if (bytes.length > maxBytes) throw new RangeError(`a decimal has ${bytes.length} bytes; at most ${maxBytes} are supported`);
  return fromTwosComplement(bytes);
}

function checkScale(scale: number): void {
  if (Math.abs(scale) > MAX_DIGITS) throw new RangeError(`a decimal has the scale ${scale}; at most ${MAX_DIGITS} is supported`);
}
