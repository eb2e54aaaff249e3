/** Exact decimals, as Java's `BigDecimal` has them: their arithmetic, their text and their bytes. */

/** The number `unscaled` × 10^-`scale`. */
export interface Decimal {
  readonly unscaled: bigint;
  readonly scale: number;
}

/** Without it, a few bytes such as `1e999999999` would become a gigabyte of zeros. */
export const MAX_EXPONENT = 1_000;

/** Null if the text is not a number, or if its exponent is beyond the limit. */
export function parseDecimal(text: string, maxExponent: number = MAX_EXPONENT): Decimal | null {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] = /^([+-]?)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i.exec(text) ?? [];
  if (whole + fraction === '' || Math.abs(Number(exponent)) > maxExponent) return null;
  return { unscaled: BigInt(sign + whole + fraction), scale: fraction.length - Number(exponent) };
}

/** Cuts off the digits that the scale has no room for. */
export function withScale({ unscaled, scale: given }: Decimal, scale: number): Decimal {
  return { unscaled: scale >= given ? unscaled * 10n ** BigInt(scale - given) : unscaled / 10n ** BigInt(given - scale), scale };
}

export function compareDecimals(left: Decimal, right: Decimal): number {
  const scale = Math.max(left.scale, right.scale);
  return Math.sign(Number(withScale(left, scale).unscaled - withScale(right, scale).unscaled));
}

/** The text without an exponent. */
export function plainText({ unscaled, scale }: Decimal): string {
  if (scale <= 0) return String(unscaled * 10n ** BigInt(-scale));
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

/** Big-endian two's complement, as Java's `BigInteger` writes it: in as few bytes as possible, or in exactly `size`. */
export function twosComplement(value: bigint, size: number = byteLength(value)): Uint8Array {
  const bytes = new Uint8Array(size);
  const hex = BigInt.asUintN(size * 8, value)
    .toString(16)
    .padStart(size * 2, '0');
  for (let index = 0; index < size; index++) bytes[index] = Number.parseInt(hex.slice(index * 2, index * 2 + 2), 16);
  return bytes;
}

const hexOfByte: readonly string[] = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

export function fromTwosComplement(bytes: Uint8Array): bigint {
  // Shifting a bigint for each byte would take quadratic time.
  let hex = '0x0';
  for (const byte of bytes) hex += hexOfByte[byte];
  return BigInt.asIntN(bytes.length * 8, BigInt(hex));
}

function byteLength(value: bigint): number {
  const bitsWithSign = (value < 0n ? ~value : value).toString(2).length + 1;
  return Math.ceil(bitsWithSign / 8);
}
