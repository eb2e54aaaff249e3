/** The order of the source's offsets. Numbers and times compare by value, with all their digits, and everything else as text. */

export type Offset = string | number;

/** `units` × 10 ^ `exponent` */
interface Exact {
  readonly units: bigint;
  readonly exponent: number;
}

const decimal = /^(-?\d{1,100})(?:\.(\d{1,100}))?(?:e([+-]?\d{1,3}))?$/i;
const isoTime = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d)?)(?:[.,](\d{1,100}))? ?(?:Z|UTC|([+-]\d\d):?(\d\d)?)?$/i;
const mailTime = /^\w{3}, \d\d? \w{3} \d{4} [\d:]{8} (?:GMT|UTC|[+-]\d{4})$/;

export function compareOffsets(one: Offset, other: Offset): number {
  const [left, right] = [exactOf(one), exactOf(other)];
  if (left === null || right === null) return Number(String(one) > String(other)) - Number(String(one) < String(other));
  const scaled = ({ units, exponent }: Exact): bigint => units * 10n ** BigInt(exponent - Math.min(left.exponent, right.exponent));
  return Math.sign(Number(scaled(left) - scaled(right)));
}

/** Times count in seconds, and are UTC if they have no zone. */
function exactOf(offset: Offset): Exact | null {
  const text = String(offset);
  const [, whole, decimals = '', power = '0'] = decimal.exec(text) ?? [];
  // Text such as 12e4 is a hexadecimal ID.
  if (whole !== undefined && (typeof offset === 'number' || !/^\d+e\d+$/i.test(text)))
    return { units: BigInt(whole + decimals), exponent: Number(power) - decimals.length };
  const [, day, time, fraction = '', hours = '+00', minutes = '00'] = isoTime.exec(text) ?? [];
  if (day === undefined && !mailTime.test(text)) return null;
  const ms = Date.parse(day === undefined ? text : `${day}T${time}${hours}:${minutes}`);
  if (Number.isNaN(ms)) return null;
  return { units: BigInt(ms / 1_000) * 10n ** BigInt(fraction.length) + BigInt(fraction), exponent: -fraction.length };
}
