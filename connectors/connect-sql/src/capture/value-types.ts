/** Debezium's types that several databases have. */
import { type Schema, schemaOf, type SchemaType, structOf } from '@millrace/connect';
import type { ValueType } from '../times.js';

const [double, string, bytes, srid] = [schemaOf('float64'), schemaOf('string'), schemaOf('bytes'), schemaOf('int32', { isOptional: true })];

export const dataStruct = (name: string, doc: string, fields: Record<string, Schema>, version: number = 1): Schema =>
  structOf(fields, { name: `io.debezium.data.${name}`, version, doc });
export const pointSchema: Schema = dataStruct('geometry.Point', 'Geometry (POINT)', {
  x: double,
  y: double,
  wkb: { ...bytes, isOptional: true },
  srid,
});
const extensions = schemaOf('map', { isOptional: true, keySchema: string, valueSchema: string });
export const geometrySchema: Schema = dataStruct('geometry.Geometry', 'Geometry', { wkb: bytes, srid, extensions }, 2);

export function plain(type: SchemaType, read: ValueType['read']): ValueType {
  return { schema: schemaOf(type), read };
}

export function named(
  name: string,
  type: SchemaType,
  read: ValueType['read'],
  parameters: Record<string, string> | null = null,
): ValueType {
  return { schema: schemaOf(type, { name: `io.debezium.${name}`, version: 1, parameters }), read };
}

export function binaryType(mode: string, bytesOf: (value: string) => Buffer): ValueType {
  if (mode === 'bytes') return plain('bytes', bytesOf);
  if (mode === 'hex' || mode === 'base64') return plain('string', (value) => bytesOf(value).toString(mode));
  return plain('string', (value) => bytesOf(value).toString('base64').replaceAll('+', '-').replaceAll('/', '_'));
}

/** Rounds half away from zero, as the databases do. */
export function rescaled(magnitude: bigint, isNegative: boolean, from: number, to: number): string {
  const unit = 10n ** BigInt(from);
  const digits = String((magnitude * 10n ** BigInt(to) + unit / 2n) / unit).padStart(to + 1, '0');
  return (isNegative ? '-' : '') + (to === 0 ? digits : `${digits.slice(0, -to)}.${digits.slice(-to)}`);
}
