/** One random configuration and input for each of Kafka's plugins, by simple class name. */
import { dateSchema, jsonText, schemaOf, structOf, timeSchema, timestampSchema } from '@millrace/connect';
import { isDataObject, Plugins, simpleDateFormat } from '@millrace/connect/internal';
import { fieldNames, type RandomData } from './random-data.js';

const jsonConverter = new Plugins().converters.find('JsonConverter');
const defaults = { 'replace.null.with.default': [true, false] };
const castTypes = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'boolean', 'string', 'STRING'];
export const patterns = [
  '(.*)',
  '.*',
  '(.*)\\.(.*)\\.(.*)',
  '([^.]+)\\..*_(\\d+)',
  '(?i)(ORDERS)',
  '(?<name>\\w+).*',
  '(.*?)',
  '(\\p{Alpha}+)',
  '(',
];
export const replacements = ['$1', 'all-$1', '$0_$2', '${name}', 'fixed', 'a\\$b'];

/** `configure` gets names that the data mostly has. It may return other data as `part`. */
const onRow = (configure) => (random: RandomData, plugin: string) => {
  const row = random.row();
  const present = fieldNames.filter((name) => isDataObject(row.value) && Object.hasOwn(row.value, name));
  const names = random.some(present.length > 0 && !random.oneIn(8) ? present : fieldNames);
  const { part = row, ...config } = configure(random, names);
  const record = plugin.endsWith('$Key') ? random.record(random.anything(), part) : random.record(part);
  return { config: { ...random.options(defaults), ...config }, record };
};

function datePattern(random: RandomData) {
  const date = random.pick(
    'yyyy-MM-dd',
    'yyyyMMdd',
    'dd.MM.yy',
    'EEE, d MMM yyyy',
    'MMMM d, y G',
    'YYYY-MM-dd',
    "YYYY-'W'ww-u",
    'yyyy-DDD',
    'yyyy-MM',
  );
  const time = random.pick('', "'T'HH:mm:ss.SSS", ' h:mm a', 'HHmmss', ' kk:mm', ' KK a', ' HH:mm:ss.SSSSSS', " hh 'o''clock'");
  const letters = random.some('GyYMLwWDdFEuaHkKhmsSzZXq'.split(''), 4).map((letter) => letter.repeat(1 + random.below(4)));
  return random.oneIn(4) ? letters.join(random.pick('/', ' ')) : date + time;
}

const zoneNames =
  'UTC GMT HST AKST AKDT PST PDT MST MDT CST CDT EST EDT AST ADT NST NDT BRT WET WEST CET CEST EET EEST WAT BST SAST CAT MSK EAT'
    .concat(' PKT WIB ICT HKT SGT AWST JST KST ACST ACDT AEST AEDT NZST NZDT pst IST')
    .split(' ');

function timestampCase(random: RandomData) {
  const zone = random.pick('', '', ' z', ' z', ' Z', 'XXX', 'X');
  // Java looks up what a name of a zone meant in that year, so these cases get recent dates.
  const [pattern, time] = zone === ' z' ? ['yyyy-MM-dd HH:mm', 1.6e12 + random.below(1e11)] : [datePattern(random), random.time()];
  const offset = random.pick('+0200', '-0330', '+05:30', '-08', 'Z', 'GMT+02:00', 'GMT-3:30', 'Pacific Daylight Time');
  const zoneText = zone.replace(/\w+/, zone === ' z' ? random.pick(...zoneNames) : offset);
  const text = /q|XXXX/.test(pattern) || random.oneIn(12) ? random.text() : simpleDateFormat(pattern).format(new Date(time)) + zoneText;
  const unix = random.pick(random.time(), random.below(2 ** 31), BigInt(1e12 + random.below(1e12)) * 1_000_000n + 999_999n, -1_500);
  const given = random.pick(
    ...random.times(2, () => ({ schema: schemaOf('string'), value: text })),
    { schema: schemaOf('int64', { name: random.pick(null, null, null, 'io.debezium.time.MicroTimestamp') }), value: unix },
    random.typed(random.pick(dateSchema(true), timeSchema(), timestampSchema(true), timestampSchema(), random.scalarSchema())),
  );
  const field = random.pick('', 'at');
  const part =
    field === ''
      ? given
      : { schema: structOf({ at: given.schema }, { isOptional: true }), value: random.oneIn(12) ? null : { at: given.value } };
  return {
    part: random.oneIn(4) && given.schema.name === null ? { ...part, schema: null } : part,
    field,
    format: pattern + zone,
    'target.type': random.pick('string', 'unix', 'Date', 'Time', 'Timestamp'),
    ...random.options({ 'unix.precision': ['seconds', 'milliseconds', 'microseconds', 'nanoseconds'] }),
  };
}

function headerText(random: RandomData) {
  const number = () =>
    random.pick(String(random.integer(64)), random.digits(25), `${random.digits(3)}.${random.digits(random.pick(2, 20))}`, '1.0', '007');
  const lists = [
    `[${number()},${number()}]`,
    '[]',
    '["a", "b"]',
    '[1,"a"]',
    '[[1],[2]]',
    '{"a":1,"b":300}',
    '{1:true}',
    '{1:22}',
    '{}',
    '[1,',
    '{"a":"x","b":2}',
  ];
  const times = ['10:15:30.123Z', '2026-01-05T10:15:30.123Z', '2026-01-05T10:15:30Z', '12:30'];
  return random.pick(
    random.text(),
    number(),
    random.pick(...lists),
    random.pick(...times, 'null', '.5', '123e4567-e89b-12d3-a456-426614174000'),
  );
}

const bytesOf = (random: RandomData, size: number) =>
  random.oneIn(10) ? null : Buffer.from(random.times(random.oneIn(8) ? 3 : size, () => random.pick(0, 1, random.below(256))));
const ofType = (type, size) => (random: RandomData) =>
  random.oneIn(2)
    ? { bytes: bytesOf(random, size) }
    : { data: random.oneIn(4) ? random.anything() : random.typed(schemaOf(type, { isOptional: true })) };

function jsonCase(random: RandomData) {
  const config = random.options({ ...defaults, 'schemas.enable': [true, false], 'decimal.format': ['NUMERIC', 'base64'] });
  const data = random.pick(random.row(), random.anything());
  if (random.oneIn(2)) return { config, data };
  const bytes = jsonConverter.create({ ...config, 'replace.null.with.default': 'false' }).toBytes(data.schema, data.value, 't');
  if (!random.oneIn(4)) return { config, bytes };
  const schema = jsonText({
    type: random.pick('int8', 'int32', 'int64', 'float', 'double', 'string', 'bytes', 'boolean'),
    optional: random.oneIn(2),
  });
  const payload = random.pick(
    'null',
    '1',
    '1.0',
    '1.5',
    '300',
    '1e3',
    '9007199254740993',
    '9007199254740993.0',
    '"12.50"',
    '"AQ=="',
    'true',
    '[1]',
    '{',
  );
  // Apache's converter defines a fraction without a schema as a double, whatever its length.
  if (random.oneIn(5)) return { config: { 'schemas.enable': 'false' }, bytes: Buffer.from('{"a":1234.567890123456789012}') };
  if (random.oneIn(3)) return { config: { 'schema.content': schema }, bytes: Buffer.from(payload) };
  return { bytes: Buffer.from(`{"schema":${schema},"payload":${payload}}`) };
}

export const apacheCases = {
  Cast: onRow((random, names) =>
    random.oneIn(3)
      ? { part: random.anything(), spec: random.pick(...castTypes, 'bytes') }
      : { spec: names.map((name) => `${name}:${random.pick(...castTypes)}`).join() },
  ),
  ExtractField: onRow((random, [name]) => ({
    field: random.pick(name, name, name, `\`${name}\``, `${name}.${random.pick(...fieldNames)}`),
    ...random.options({ 'field.syntax.version': ['V1', 'V2', 'v2'] }),
  })),
  Flatten: onRow((random) => random.options({ delimiter: ['_', '.', ''] })),
  HoistField: onRow((_random, [field]) => ({ field })),
  InsertField: onRow((random) => ({
    'static.value': random.text(),
    ...random.options({
      'topic.field': ['t', 't!', 'id'],
      'partition.field': ['p?', 'p!'],
      'offset.field': ['o'],
      'timestamp.field': ['ts', 'ts!'],
      'static.field': ['s'],
    }),
  })),
  MaskField: onRow((random, names) => ({
    fields: names.join(),
    ...random.options({ replacement: ['***', '7', '1.25', '300', '9007199254740993'] }),
  })),
  ReplaceField: onRow((random, names) =>
    random.options({
      exclude: [random.some(fieldNames)],
      include: [names],
      renames: [`${names[0]}:new`, `${names[0]}:id`, 'id:at,at:id', 'id'],
    }),
  ),
  ValueToKey: onRow((_random, names) => ({ fields: names.join() })),
  HeaderFrom: onRow((random, names) => ({
    fields: names.join(),
    headers: names.map((name) => `h-${name}`).join(),
    operation: random.pick('move', 'copy'),
  })),
  InsertHeader: onRow((random) => ({ header: 'h', 'value.literal': headerText(random) })),
  DropHeaders: onRow((random) => ({ headers: random.pick('h', 'h,trace', 'H', '') })),
  SetSchemaMetadata: onRow((random) => random.options({ 'schema.name': ['my.Name'], 'schema.version': [3] })),
  TimestampConverter: onRow(timestampCase),
  TimestampRouter: onRow((random) => ({
    'timestamp.format': datePattern(random),
    ...random.options({ 'topic.format': ['${timestamp}.${topic}$1', 'x${timestamp}'] }),
  })),
  RegexRouter: onRow((random) => ({ regex: random.pick(...patterns), replacement: random.pick(...replacements) })),
  Filter: onRow(() => ({})),
  HasHeaderKey: onRow((random) => ({ name: random.pick('h', 'trace', 'H', '') })),
  RecordIsTombstone: onRow((random) => ({ part: random.anything() })),
  TopicNameMatches: onRow((random) => ({ pattern: random.pick(...patterns) })),
  JsonConverter: jsonCase,
  StringConverter: (random) => ({
    config: random.oneIn(2)
      ? {}
      : random.options({ 'converter.encoding': ['utf8', 'UTF-16', 'UTF-16BE', 'UTF-16LE', 'ISO-8859-1', 'US-ASCII', 'none'] }),
    ...random.pick({ data: random.row() }, { data: random.anything() }, { bytes: Buffer.from(random.text()) }),
  }),
  SimpleHeaderConverter: (random) => (random.oneIn(2) ? { data: random.anything() } : { bytes: Buffer.from(headerText(random)) }),
  ByteArrayConverter: ofType('bytes', 5),
  BooleanConverter: ofType('boolean', 1),
  ShortConverter: ofType('int16', 2),
  IntegerConverter: ofType('int32', 4),
  LongConverter: ofType('int64', 8),
  FloatConverter: ofType('float32', 4),
  DoubleConverter: ofType('float64', 8),
};
