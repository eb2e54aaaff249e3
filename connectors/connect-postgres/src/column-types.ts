/** The types of PostgreSQL in the records of the polling source. Schemas have the names that Debezium gives them. */
import { type Data, decimalSchema, schemaOf, type SchemaType } from '@millrace/connect';
import { jdbcTimeType, wholeNumber, type ValueType } from '@millrace/connect-sql/internal';
import { parse as parseArray } from 'postgres-array';

export const TYPE_MOD_HEADER = 4;

/** Types of the element by the OID of their array type. */
const elementTypes: Readonly<Record<number, number>> = {
  1000: 16,
  1005: 21,
  1007: 23,
  1009: 25,
  1014: 1042,
  1015: 1043,
  1016: 20,
  1021: 700,
  1022: 701,
  1115: 1114,
  1182: 1082,
  1185: 1184,
  1231: 1700,
  2951: 2950,
  199: 114,
  3807: 3802,
};

/** @param typeMod -1 if the type has no parameters */
export function typeOf(typeOid: number, typeMod: number): ValueType {
  const isOptional = true;
  const plain = (type: SchemaType, read: (text: string) => Data, name: string | null = null): ValueType => ({
    schema: schemaOf(type, { isOptional, name, version: name === null ? null : 1 }),
    read,
  });
  const precision = typeMod < 0 ? 6 : typeMod;
  const element = elementTypes[typeOid];
  if (element !== undefined) {
    const { schema, read } = typeOf(element, typeMod);
    // The type does not say how many of the six possible dimensions a value has.
    return {
      schema: schemaOf('array', { isOptional, valueSchema: schema }),
      read: (text) => (parseArray(text, read) as unknown[]).flat(5) as Data,
    };
  }
  switch (typeOid) {
    case 16:
      return plain('boolean', (text) => text === 't');
    case 17:
      return plain('bytes', (text) => Buffer.from(text.slice(2), 'hex'));
    case 20:
      return plain('int64', wholeNumber);
    case 21:
      return plain('int16', Number);
    case 23:
      return plain('int32', Number);
    case 26:
      return plain('int64', Number);
    case 700:
      return plain('float32', Number);
    case 701:
      return plain('float64', Number);
    case 114:
    case 3802:
      return plain('string', String, 'io.debezium.data.Json');
    case 142:
      return plain('string', String, 'io.debezium.data.Xml');
    case 2950:
      return plain('string', String, 'io.debezium.data.Uuid');
    case 1082:
      return jdbcTimeType('date', precision, isOptional);
    case 1083:
      return jdbcTimeType('time', precision, isOptional);
    case 1114:
      return jdbcTimeType('timestamp', precision, isOptional);
    case 1184:
      return jdbcTimeType('timestamptz', precision, isOptional);
    case 1266:
      return plain('string', (text) => text.replace(/([+-]\d\d)$/, '$1:00'), 'io.debezium.time.ZonedTime');
    case 1700: {
      const scale = typeMod < TYPE_MOD_HEADER ? null : (((typeMod - TYPE_MOD_HEADER) & 0x7ff) ^ 0x400) - 0x400;
      // A number without a scale can have any, which Connect's decimals cannot.
      if (scale === null || scale < 0) return plain('string', String);
      return { schema: decimalSchema(scale, isOptional), read: (text) => (text === 'NaN' ? null : text) };
    }
    default:
      return plain('string', String);
  }
}
