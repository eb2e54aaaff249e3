/** Decimals, money and bits. */
import { decimalSchema, schemaOf, structOf } from '@millrace/connect';
import { primitiveOf } from '@millrace/connect/internal';
import { named, plain, rescaled, UnfitValue, type ValueType, withParameters } from '@millrace/connect-sql/internal';

export const UNLIMITED = 2_147_483_647;
const MOD_HEADER = 4;
const notFinite: Readonly<Record<string, string>> = { NaN: 'NAN', Infinity: 'POSITIVE_INFINITY', '-Infinity': 'NEGATIVE_INFINITY' };
const wholeDecimal = decimalSchema(0);

export function digitsOf(mod: number): { readonly precision: number; readonly scale: number } | null {
  return mod < MOD_HEADER ? null : { precision: (mod - MOD_HEADER) >> 16, scale: (((mod - MOD_HEADER) & 0x7ff) ^ 0x400) - 0x400 };
}

export function numericType(mod: number, mode: string): ValueType {
  if (mode === 'double') return plain('float64', Number);
  if (mode === 'string') return plain('string', (text) => notFinite[text] ?? text);
  const digits = digitsOf(mod);
  if (digits !== null) {
    // A negative scale stands for zeros before the point.
    const precision = String(digits.precision - Math.min(digits.scale, 0));
    return { schema: withParameters(decimalSchema(Math.max(digits.scale, 0)), { 'connect.decimal.precision': precision }), read: finite };
  }
  return {
    schema: structOf(
      { scale: schemaOf('int32'), value: schemaOf('bytes') },
      { name: 'io.debezium.data.VariableScaleDecimal', version: 1, doc: 'Variable scaled decimal' },
    ),
    read(text) {
      const [whole = '', fraction = ''] = finite(text).split('.');
      let scale = fraction.length;
      while (fraction[scale - 1] === '0') scale--;
      return { scale, value: primitiveOf(wholeDecimal, whole + fraction.slice(0, scale))!.value };
    },
  };
}

export function finite(text: string): string {
  if (text in notFinite) throw new UnfitValue(`a decimal cannot be ${text}. Set decimal.handling.mode to string or double to keep it.`);
  return text;
}

/** @param stored the digits after the point in the locale of the server, which also chooses the signs between the digits */
export function moneyType(stored: number, scale: number, mode: string): ValueType {
  const read = (text: string): string => rescaled(BigInt(text.replaceAll(/\D/g, '')), /[-(]/.test(text), stored, scale);
  if (mode === 'double') return plain('float64', (text) => Number(read(text)));
  return mode === 'string' ? plain('string', read) : { schema: decimalSchema(scale), read };
}

/** The lowest byte comes first, and high bytes without a set bit are left out. */
export function bitsType(mod: number): ValueType {
  if (mod === 1) return plain('boolean', (text) => text === '1');
  const read = (text: string): Uint8Array => {
    const bits = text.replace(/^0+/, '');
    return Uint8Array.from({ length: Math.ceil(bits.length / 8) }, (_byte, index) => {
      const end = bits.length - index * 8;
      return Number.parseInt(bits.slice(Math.max(0, end - 8), end), 2);
    });
  };
  return named('data.Bits', 'bytes', read, { length: String(mod < 0 ? UNLIMITED : mod) });
}
