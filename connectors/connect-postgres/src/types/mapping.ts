/** Chooses the schema of each type: Debezium's, or that of PostgresCdcSource, which has text for most types that Connect lacks. */
import { schemaOf } from '@millrace/connect';
import { logicalNames } from '@millrace/connect/internal';
import {
  binaryType,
  dateType,
  named,
  plain,
  timestampType,
  timeType,
  type ValueType,
  wholeNumber,
  zonedTimestampType,
} from '@millrace/connect-sql/internal';
import type { CdcOptions, Format } from '../cdc/options.js';
import { typeOf } from '../column-types.js';
import { geometricTypes } from './geometry.js';
import { bitsType, finite, moneyType, numericType } from './numbers.js';
import { intervalType, zonedTimeType } from './intervals.js';
import { arrayOf, type Type } from './type.js';

export interface Mapping {
  readonly format: Format;
  readonly options: CdcOptions;
  /** The digits after the point of `money` in the locale of the server. */
  readonly moneyScale: number;
}

const text = plain('string', String);
const json = named('data.Json', 'string', String);
const textTypes =
  'text varchar bpchar char name citext inet cidr macaddr macaddr8 int4range int8range numrange daterange tsrange tstzrange isbn'.split(
    ' ',
  );
const fixedTypes: ReadonlyMap<string, ValueType> = new Map([
  ...textTypes.map((name) => [name, text] as const),
  ...geometricTypes,
  ...Object.entries({
    bool: plain('boolean', (value) => value.startsWith('t')),
    int2: plain('int16', Number),
    int4: plain('int32', Number),
    int8: plain('int64', wholeNumber),
    oid: plain('int64', Number),
    float4: plain('float32', Number),
    float8: plain('float64', Number),
    json,
    jsonb: json,
    xml: named('data.Xml', 'string', String),
    uuid: named('data.Uuid', 'string', String),
    ltree: named('data.Ltree', 'string', String),
    tsvector: named('data.Tsvector', 'string', String),
    timetz: zonedTimeType,
  }),
]);
/** Debezium leaves out arrays of these. */
const withoutArrays: ReadonlySet<string> = new Set(['money', 'name', 'varbit', 'interval', 'xml', 'point']);

/** Null if the column is left out. */
export function valueTypeOf(type: Type, mapping: Mapping): ValueType | null {
  const known = debeziumType(type, mapping);
  if (known === null && !mapping.options['include.unknown.datatypes']) return null;
  if (mapping.format !== 'debezium') return ownType(type, mapping);
  const unknown = binaryType(mapping.options['binary.handling.mode'], (value) => Buffer.from(value));
  return known ?? (type.element === null ? unknown : arrayOf(unknown, type.element, false));
}

function debeziumType({ name, mod, labels, element }: Type, mapping: Mapping): ValueType | null {
  const { options } = mapping;
  if (element !== null) {
    const inner = element.isDomain || withoutArrays.has(element.name) ? null : debeziumType(element, mapping);
    return inner && arrayOf(inner, element, element.labels === null && element.name !== 'tsvector');
  }
  if (labels !== null) return named('data.Enum', 'string', String, { allowed: labels.join(',') });
  const [times, precision] = [options['time.precision.mode'], mod < 0 ? 6 : mod];
  switch (name) {
    case 'numeric':
      return numericType(mod, options['decimal.handling.mode']);
    case 'money':
      return moneyType(mapping.moneyScale, options['money.fraction.digits'] ?? mapping.moneyScale, options['decimal.handling.mode']);
    case 'bit':
    case 'varbit':
      return bitsType(mod);
    case 'bytea':
      return binaryType(options['binary.handling.mode'], (value) => Buffer.from(value.slice(2), 'hex'));
    case 'date':
      return dateType(times);
    case 'time':
      return timeType(times, precision);
    case 'timestamp':
      return timestampType(times, precision);
    case 'timestamptz':
      return zonedTimestampType(precision);
    case 'interval':
      return intervalType(options['interval.handling.mode']);
    case 'hstore':
      return hstoreType(options['hstore.handling.mode']);
    default:
      return fixedTypes.get(name) ?? null;
  }
}

function ownType(type: Type, mapping: Mapping): ValueType {
  const { options, format, moneyScale } = mapping;
  const { name, element } = type;
  if (type.isDomain) return text;
  const decimals = options['decimal.handling.mode'];
  if (name === 'numeric' && decimals !== 'precise') return decimals === 'double' ? plain('float64', Number) : text;
  const basic = typeOf(type.oid, type.mod);
  if (element !== null) return format === 1 && basic.schema.type !== 'array' ? text : arrayOf(ownType(element, mapping), element);
  if (name === 'money' && format !== 1) return moneyType(moneyScale, options['money.fraction.digits'] ?? moneyScale, 'string');
  if (basic.schema.name === logicalNames.decimal) return { schema: basic.schema, read: finite };
  const isTime = name === 'date' || name === 'time' || name === 'timestamp';
  const hasMode =
    name === 'bytea' ||
    (isTime && options['time.precision.mode'] !== 'adaptive') ||
    ((name === 'interval' || name === 'hstore') && options[`${name}.handling.mode`] !== 'text');
  if (!hasMode && !isTime) return basic;
  const chosen = debeziumType(type, mapping)!;
  // The two formats have the same times, except for their ends.
  return hasMode ? chosen : { schema: chosen.schema, read: (value) => (value.endsWith('infinity') ? basic : chosen).read(value) };
}

function hstoreType(mode: string): ValueType {
  const unescaped = (value: string): string => value.replaceAll(/\\(.)/gs, '$1');
  const read = (value: string): Record<string, string | null> =>
    Object.fromEntries(
      Array.from(value.matchAll(/"([^"\\]*(?:\\.[^"\\]*)*)"=>(?:NULL|"([^"\\]*(?:\\.[^"\\]*)*)")/gs), ([, key, member]) => [
        unescaped(key!),
        member === undefined ? null : unescaped(member),
      ]),
    );
  if (mode !== 'map') return { schema: json.schema, read: (value) => JSON.stringify(read(value)) };
  return { schema: schemaOf('map', { keySchema: text.schema, valueSchema: { ...text.schema, isOptional: true } }), read };
}
