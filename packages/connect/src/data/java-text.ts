/** Values as the text that Kafka's Java classes make of them. A key must have the same text here, or its row moves to another partition. */
import { withScale, type Decimal } from '@millrace/text/decimal';
import { bigDecimalText, doubleText, shortestFloat } from '@millrace/text/java-numbers';
import { DAY_MS } from '@millrace/text/time-units';
import { simpleDateFormat } from '../transforms/simple-date-format.js';
import { requireDecimal } from './decimal.js';
import { isDecimal, scaleOf } from './logical.js';
import { entriesOf, isDataObject, logicalNames, memberOf, type Data, type Schema } from './schema.js';
import { textOf } from './text.js';

const javaDate = simpleDateFormat('EEE MMM dd HH:mm:ss z y');
const isoDate = simpleDateFormat('yyyy-MM-dd');
const isoTime = simpleDateFormat("HH:mm:ss.SSS'Z'");

/** Java's `toString`: `Struct{id=7}`, `[1, 2]`, `{a=1}`. Bytes are base64, because Java prints only their address. */
export function javaText(schema: Schema | null, value: Data): string {
  if (value instanceof Date) return javaDate.format(value);
  if (Array.isArray(value)) return `[${value.map((element: Data) => javaText(schema?.valueSchema ?? null, element)).join(', ')}]`;
  if (schema?.type === 'struct' && isDataObject(value)) {
    const fields = schema.fields.filter(({ name }) => memberOf(value, name) !== null);
    return `Struct{${fields.map((field) => `${field.name}=${javaText(field.schema, memberOf(value, field.name))}`).join(',')}}`;
  }
  if (!(value instanceof Map) && !isDataObject(value)) return scalarText(schema, value);
  const entries = entriesOf(value).map(
    ([key, member]) => `${javaText(schema?.keySchema ?? null, key)}=${javaText(schema?.valueSchema ?? null, member)}`,
  );
  return `{${entries.join(', ')}}`;
}

/** The text of a header or of a cast to string. It looks like JSON, but dates and numeric keys have no quotes. */
export function valueText(schema: Schema | null, value: Data): string {
  if (value instanceof Date) return dateText(schema, value);
  if (Array.isArray(value)) return `[${value.map((element: Data) => innerText(schema?.valueSchema ?? null, element)).join(',')}]`;
  if (!(value instanceof Map) && !isDataObject(value)) return scalarText(schema, value);
  const members =
    schema?.type === 'struct' && isDataObject(value)
      ? schema.fields.map(
          ({ name, schema: own }) =>
            `${innerText(null, name)}:${innerText(own, memberOf(value, name) ?? (own.isOptional ? null : own.defaultValue))}`,
        )
      : entriesOf(value).map(
          ([key, member]) => `${innerText(schema?.keySchema ?? null, key)}:${innerText(schema?.valueSchema ?? null, member)}`,
        );
  return `{${members.join(',')}}`;
}

function innerText(schema: Schema | null, value: Data): string {
  const isQuoted = value instanceof Uint8Array || (typeof value === 'string' && !isDecimal(schema));
  return isQuoted ? `"${textOf(value).replace(/["\\]/g, '\\$&')}"` : valueText(schema, value);
}

function scalarText(schema: Schema | null, value: Data): string {
  if (typeof value === 'string' && schema !== null && isDecimal(schema)) {
    const decimal = requireDecimal(value);
    return decimalText(scaleOf(schema) < 0 ? withScale(decimal, scaleOf(schema)) : decimal);
  }
  if (typeof value !== 'number' || !Number.isFinite(value)) return textOf(value);
  if (schema?.type === 'float32') return doubleText(shortestFloat(value));
  return isFloating(schema, value) ? doubleText(value) : String(value);
}

/** Whether Java would hold the number as a float or double. */
export function isFloating(schema: Schema | null, value: number): boolean {
  return schema === null ? !Number.isSafeInteger(value) || Object.is(value, -0) : schema.type.startsWith('float');
}

/** Kafka prints only the part that the value seems to have. It takes all dates up to 1970-01-01 for times, which would lose birthdays. */
function dateText(schema: Schema | null, value: Date): string {
  const ms = value.getTime();
  if (ms >= 0 && ms < DAY_MS && schema?.name !== logicalNames.date) return isoTime.format(value);
  return ms % DAY_MS === 0 ? isoDate.format(value) : `${isoDate.format(value)}T${isoTime.format(value)}`;
}

function decimalText({ unscaled, scale }: Decimal): string {
  return bigDecimalText(`${unscaled}e${-scale}`);
}
