/** Compares numbers of JSON by their digits, because different numbers may have the same nearest double. */

/** The value is `sign` × 0.`digits` × 10^`exponent`, and `digits` neither begins nor ends with 0. */
interface Decimal {
  readonly sign: number;
  readonly digits: string;
  readonly exponent: number;
}

/** Negative if the first is smaller, 0 if they are equal. */
export function compareDecimals(one: string, other: string): number {
  const [a, b] = [decimalOf(one), decimalOf(other)];
  if (a.sign !== b.sign) return a.sign - b.sign;
  return a.sign * (a.exponent - b.exponent || Number(a.digits > b.digits) - Number(a.digits < b.digits));
}

export function isWholeDecimal(text: string): boolean {
  const { digits, exponent } = decimalOf(text);
  return digits.length <= exponent;
}

/** A text that equal numbers share. It is what JavaScript prints if that has the same value. */
export function decimalKey(text: string): string {
  const nearest = Number(text);
  if (Number.isFinite(nearest) && compareDecimals(text, String(nearest)) === 0) return String(nearest);
  const { sign, digits, exponent } = decimalOf(text);
  const shift = exponent - digits.length;
  return `${sign < 0 ? '-' : ''}${digits}${shift === 0 ? '' : `e${shift}`}`;
}

function decimalOf(text: string): Decimal {
  const [mantissa = '', exponent = '0'] = text.toLowerCase().split('e');
  const [whole = '', fraction = ''] = mantissa.replace('-', '').split('.');
  const all = whole + fraction;
  const start = all.search(/[1-9]/);
  if (start < 0) return { sign: 0, digits: '', exponent: 0 };
  let end = all.length;
  while (all[end - 1] === '0') end--;
  return { sign: text.startsWith('-') ? -1 : 1, digits: all.slice(start, end), exponent: whole.length - start + Number(exponent) };
}
