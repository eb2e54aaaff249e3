/** Numbers of JSON for fields with a fixed size. A number arrives with its value or is refused. */
import type { JsonNumber } from '@millrace/text';
import { ValueError } from '../serde-error.js';

/** More than any integer of 64 bits has. It keeps `1e999999999` from becoming a bigint. */
const MAX_DIGITS = 400;

/** Also for `5.0` and `1e3`. Null if the number has a fraction. */
export function integerOf({ text }: JsonNumber): bigint | null {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] = /^(-?)(\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(text) ?? [];
  const all = whole + fraction;
  let end = all.length;
  while (all[end - 1] === '0') end--;
  if (end === 0) return 0n;
  const zeros = Number(exponent) + whole.length - end;
  return zeros < 0 || end + zeros > MAX_DIGITS ? null : BigInt(sign + all.slice(0, end) + '0'.repeat(zeros));
}

/** A fraction is rounded to the nearest value, as every decimal fraction must be. An integer is not: it may be an ID. */
export function floatingOf(number: JsonNumber, kind: 'float' | 'double'): number {
  const double = Number(number.text);
  const stored = kind === 'float' ? Math.fround(double) : double;
  if (!Number.isFinite(stored) || (stored === 0 && integerOf(number) !== 0n))
    throw new ValueError([], `${number.text} is outside the range of a ${kind}`);
  if (number.isInteger && BigInt(stored) !== BigInt(number.text) && String(stored) !== number.text)
    throw new ValueError([], `a ${kind} cannot hold ${number.text}, only ${BigInt(stored)}; write ${number.text}.0 to round it`);
  return stored;
}

/** Adds a step to the path of an error in `convert`. */
export function within<Result>(step: string | number, convert: () => Result): Result {
  try {
    return convert();
  } catch (error) {
    throw error instanceof ValueError ? error.within(step) : error;
  }
}
