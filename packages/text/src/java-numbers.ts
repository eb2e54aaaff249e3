/** Writes and reads numbers as Java does, wherever Kafka, Jackson or a JMX exporter would have the same text. */

/** `Double.parseDouble`, including a final `d` or `f`. Null if the text is not a number. */
export function doubleOf(text: string): number | null {
  return /^[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?[dDfF]?$/.test(text) ? Number(text.replace(/[dDfF]$/, '')) : null;
}

/** `Double.toString` of Java 19 and later: `0.5`, `1.0`, `2.147483647E9`, `Infinity`. */
export function doubleText(value: number): string {
  if (!Number.isFinite(value)) return String(value);
  if (Object.is(value, -0)) return '-0.0';
  const size = Math.abs(value);
  if (size === 0 || (size >= 1e-3 && size < 1e7)) return Number.isInteger(value) ? `${value}.0` : String(value);
  const shortest = value.toExponential();
  // Java writes at least two digits, and the second is not always 0: 5e-324 is 4.9E-324.
  const text = shortest.includes('.') ? shortest : value.toExponential(1);
  return text.replace(/e\+?/, 'E');
}

/** `Float.toString` of the nearest 32-bit float. */
export function floatText(value: number): string {
  return doubleText(shortestFloat(value));
}

/** The shortest number, of at least two digits, that becomes the same 32-bit float: 0.1, and not 0.10000000149011612. */
export function shortestFloat(value: number): number {
  const float = Math.fround(value);
  for (let digits = 2; digits <= 9 && float !== 0; digits++) {
    const short = Number(float.toPrecision(digits));
    if (Math.fround(short) === float) return short;
  }
  return float;
}

/** `BigDecimal.toString` of a decimal literal. Keeps trailing zeros; uses an exponent below 10^-6 and for a negative scale. */
export function bigDecimalText(literal: string): string {
  const match = /^(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/.exec(literal);
  if (match === null) return literal;
  const [, sign = '', whole = '', fraction = '', exponentText = '0'] = match;
  const digits = (whole + fraction).replace(/^0+(?=\d)/, '');
  const scale = fraction.length - Number(exponentText);
  const adjusted = digits.length - 1 - scale;
  const minus = digits === '0'.repeat(digits.length) ? '' : sign;
  if (scale === 0) return minus + digits;
  if (scale > 0 && adjusted >= -6) return minus + withPoint(digits, digits.length - scale);
  const mantissa = digits.length > 1 ? `${digits[0]}.${digits.slice(1)}` : digits;
  return adjusted === 0 ? minus + mantissa : `${minus}${mantissa}E${adjusted < 0 ? '' : '+'}${adjusted}`;
}

/** `BigInteger.toString` of an integer literal, which has no negative zero. */
export function bigIntegerText(literal: string): string {
  return literal === '-0' ? '0' : literal;
}

function withPoint(digits: string, pointAt: number): string {
  return pointAt <= 0 ? `0.${'0'.repeat(-pointAt)}${digits}` : `${digits.slice(0, pointAt)}.${digits.slice(pointAt)}`;
}
