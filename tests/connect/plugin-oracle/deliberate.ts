/** The differences from Java that the manual lists, by their titles there. Each function says whether it explains one difference of one case. */
import { logicalNames } from '@millrace/connect/internal';

const partOf = ({ plugin, record, data }) =>
  data ?? (plugin.endsWith('$Key') ? { schema: record.keySchema, value: record.key } : { schema: record.valueSchema, value: record.value });

/** The input of a TimestampConverter. */
function timeOf(one) {
  const { schema, value } = partOf(one);
  return one.config.field === '' ? { schema, value } : { schema: schema?.fields[0].schema, value: value?.at };
}

const onlyJavaFails = ({ path, ours, java }, reason: RegExp) => path === 'error' && ours === '' && reason.test(java);
const onlyOursFails = ({ path, ours, java }, reason: RegExp) => path === 'error' && java === '' && reason.test(ours);
const headerOf = ({ name, config, bytes }) => (name === 'SimpleHeaderConverter' ? String(bytes) : (config['value.literal'] ?? ''));

/** Whether two texts are the same but for long floats, and for the parts of Java's that match `hole` where ours match `filler`. */
function isSameText({ path, ours, java }, hole = /(?!)/, filler = '') {
  if (path === 'error' || typeof ours !== 'string' || typeof java !== 'string') return false;
  const spelled = (text: string) =>
    text
      .replaceAll('\0', '')
      .replace(/\d\.\d+E\d+/g, (number) => String(number.length < 14 ? Math.fround(Number(number)) : Number(number)))
      .replace(/(?<![\d.])(?:0\.0{6}\d+|\d(?:\.\d+)?E[+-]\d+|\d+00(?![\d.]))/g, (number) => String(Number(number)));
  const fixed = java
    .replaceAll('\0', '')
    .split(hole)
    .map((part) => spelled(part).replace(/\W/g, '\\$&'));
  return new RegExp(`^${fixed.join(filler)}$`).test(spelled(ours));
}

/** Whether an optional field is null although it has a default. */
function hasNullForDefault(schema, value): boolean {
  if (schema === null || schema === undefined || value === null) return false;
  if (schema.type === 'struct')
    return schema.fields.some(({ name, schema: own }) =>
      (value[name] ?? null) === null ? own.isOptional && own.defaultValue !== null : hasNullForDefault(own, value[name]),
    );
  const elements = schema.valueSchema === null ? [] : value instanceof Map ? [...value.values()] : Object.values(value);
  return elements.some((element) => hasNullForDefault(schema.valueSchema, element));
}

export const deliberate = {
  Nulls: ({ name, data, record, ours }) =>
    (name === 'SimpleHeaderConverter' && String(ours).includes(':null') && hasNullForDefault(data?.schema, data?.value)) ||
    (name === 'EventRouter' &&
      ours === null &&
      hasNullForDefault(record.valueSchema.fields.find((field) => field.name === 'after').schema, record.value.after)),
  'Truncate events': (one) => onlyOursFails(one, /the source table was truncated/) && one.record.value.op === 't',
  'Spelling of numbers': (one) =>
    /Converter$|^Cast$/.test(one.name) && /\dE[+-]?\d/.test(String(one.java).replaceAll('\0', '')) && isSameText(one),
  'Numbers without a schema': (one) =>
    (one.ours === 'number -0' && one.java === 'number 0' && one.name === 'JsonConverter') ||
    (onlyJavaFails(one, /Failed to serialize to|class java.lang.Double objects/) && partOf(one).schema === null),
  'Numbers in headers': (one) => one.path !== 'error' && /[\d.]{8}/.test(headerOf(one)) && /\d\.\d+(?!\d*Z)|\[.*\d{19}/.test(headerOf(one)),
  'Text in headers': (one) => headerOf(one) === '12:30',
  'JSON of another type': (one) =>
    one.name === 'JsonConverter' &&
    (onlyOursFails(one, /^Invalid (type for|value for INT64|bytes field)/) ||
      (/^number (NaN|-?Infinity)$/.test(one.ours) && one.java === 'number 0') ||
      (/^number (300|1000)$/.test(one.ours) && /int8/.test(String(one.bytes) + one.config['schema.content']))),
  'Bytes as text': (one) => one.name === 'StringConverter' && isSameText(one, /(?:þÿ)?\[B@[\da-f]+/, '(?:þÿ)?[\\w+/=]*'),
  'Dates up to 1970 as text': (one) =>
    /^(Cast|SimpleHeaderConverter)$/.test(one.name) && isSameText(one, /(?<!T)\d\d:\d\d:\d\d\.\d{3}Z/, '[\\d:.TZ-]+'),
  'Cast of a whole logical value': (one) =>
    one.name === 'Cast' &&
    Object.values(logicalNames).includes(partOf(one).schema?.name) &&
    (/schema\/(name|version|parameters|doc)$/.test(one.path) || onlyJavaFails(one, /Invalid default value/)),
  'Masked decimals': ({ name, ours, java }) =>
    name === 'MaskField' && /^decimal (0|7|1|1\.25|300|90071992547409(93|00))\.?0*$/.test(ours) && java.startsWith('decimal'),
  'Renaming onto a dropped field': ({ config, path, java }) =>
    /:(id|at)/.test(config.renames) &&
    (config.include ?? config.exclude) !== undefined &&
    (/\/(id|at)(\/|$)/.test(path) || (path === 'error' && /field: "(id|at)"|schemas do not match/.test(java))),
  'Microseconds and nanoseconds': (one) =>
    one.name === 'TimestampConverter' &&
    timeOf(one).schema?.name === 'io.debezium.time.MicroTimestamp' &&
    !('unix.precision' in one.config),
  'Times out of range': (one) =>
    onlyOursFails(one, /out of range for (a date|64 bits)/) ||
    (one.name === 'TimestampConverter' &&
      /^number \d{17}/.test(one.ours) &&
      [one.ours.replace('number', 'date'), 'number 9223372036854775'].includes(one.java)),
  'Time zones': (one) => {
    if (one.name !== 'TimestampConverter') return false;
    const [{ value }, { format }] = [timeOf(one), one.config];
    if (typeof value !== 'string') return false;
    if (/UTC[+-]/.test(value)) return true;
    if (/[^X]X$/.test(format) && value.endsWith('30')) return true;
    if (one.path === 'error') return value.endsWith('IST') || (onlyJavaFails(one, /Could not parse/) && /[XZ]$/.test(format));
    return (
      value.endsWith('ACDT') ||
      (value.endsWith('Daylight Time') && format.endsWith(' Z')) ||
      (one.config['target.type'] === 'string' && / z$|Y.*[zZX]$/.test(format))
    );
  },
  'Expanded outbox payloads': ({ name, config, record, path, java }) =>
    name === 'EventRouter' &&
    config['table.expand.json.payload'] === 'true' &&
    path.startsWith('/record/value/') &&
    ((java === null && /avro/.test(config['field.name.adjustment.mode']) && /_\w+$/.test(path)) ||
      /\.\d{20}|\[(null|\[\]|[^\]]*,(?!\{"b))/.test(record.value.after.payload)),
  'Missing groups': (one) => onlyOursFails(one, /the pattern has no group/),
  'White space around options': ({ config, path }) =>
    path !== 'error' &&
    /\/(s|headers\/\d\/1\/value)$/.test(path) &&
    /^\ufeff|\p{Cc}$/u.test(config['static.value'] ?? config['value.literal']),
  'Records that only Java fails on': (one) =>
    onlyJavaFails(
      one,
      /Cannot mask value of type: .*Struct|Cannot list fields on non-struct|\[Read Outbox Event\], found: null|Schema.fields\(\)" because "schema" is null/,
    ) ||
    (onlyJavaFails(one, /known timestamp type/) && (timeOf(one).value ?? null) === null),
};
