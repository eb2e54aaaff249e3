/** The outbox pattern: each row that is inserted into an outbox table becomes a message with its own topic, key and payload. */
import type { Logger } from '@millrace/platform';
import type { ConnectRecord } from '../../connector.js';
import { dataObject, schemaOf, type Data, type Schema } from '../../data/schema.js';
import { textOf } from '../../data/text.js';
import { ConfigError, DataError } from '../../errors.js';
import type { OptionsOf } from '../../options/option.js';
import { schemaVariants, transformation, withFields } from '../parts.js';
import { renamer, validRegex } from '../topics.js';
import type { TransformationPlugin } from '../transformation.js';
import { adjustmentMode, DEBEZIUM, envelopeOf, findMember, requireMember, typedMember, type Typed } from './envelope.js';
import { expandJson } from './expand-json.js';

const PLACEMENT = 'table.fields.additional.placement';
const onUpdate = { type: 'STRING', default: 'warn', check: '(case insensitive) [warn, error, fatal]' } as const;

const options = {
  'table.field.event.id': { type: 'STRING', default: 'id', doc: 'The column for the header `id`.' },
  'table.field.event.key': { type: 'STRING', default: 'aggregateid', doc: 'The column for the key.' },
  'table.field.event.payload': { type: 'STRING', default: 'payload', doc: 'The column for the value.' },
  'table.field.event.timestamp': {
    type: 'STRING',
    default: null,
    doc: 'The column for the timestamp. Default: the time of the change event.',
  },
  'table.field.event.schema.version': { type: 'STRING', default: null, doc: 'The column for the version of the schema of an `envelope`.' },
  [PLACEMENT]: {
    type: 'LIST',
    default: '',
    doc: 'More columns, as `column:place` or `column:place:name`. Places: `header`, `envelope`, `partition`.',
  },
  'table.field.additional.missing': {
    type: 'STRING',
    default: 'error',
    check: '(case insensitive) [error, ignore]',
    doc: 'What happens if the table lacks one of these columns.',
  },
  'table.expand.json.payload': { type: 'BOOLEAN', default: false, doc: 'Whether a payload of JSON text becomes a struct.' },
  'table.json.payload.null.behavior': {
    type: 'STRING',
    default: 'ignore',
    check: '(case insensitive) [ignore, optional_bytes]',
    doc: 'Whether members that are null are left out of that struct.',
  },
  'table.json.payload.empty.array.behavior': {
    type: 'STRING',
    default: 'ignore',
    check: '(case insensitive) [ignore, optional_string]',
    doc: 'Whether empty arrays are left out of that struct.',
  },
  'field.name.adjustment.mode': adjustmentMode,
  'table.op.invalid.behavior': { ...onUpdate, doc: 'An update of an outbox row is logged and skipped, or with `fatal` fails.' },
  'route.by.field': { type: 'STRING', default: 'aggregatetype', doc: 'The column that determines the topic.' },
  'route.topic.regex': {
    type: 'STRING',
    default: '(?<routedByValue>.*)',
    validate: validRegex,
    doc: 'A pattern for the value of that column.',
  },
  'route.topic.replacement': {
    type: 'STRING',
    default: 'outbox.event.${routedByValue}',
    doc: 'The topic, with the groups of that pattern.',
  },
  'route.tombstone.on.empty.payload': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Whether a payload that is null or blank becomes a tombstone.',
  },
  'table.field.event.payload.id': { type: 'STRING', default: 'aggregateid', doc: 'Older name of `table.field.event.key`.' },
  'debezium.op.invalid.behavior': { ...onUpdate, doc: 'Older name of `table.op.invalid.behavior`.' },
  'table.fields.additional.error.on.missing': {
    type: 'BOOLEAN',
    default: true,
    doc: 'Older option: false means `table.field.additional.missing=ignore`.',
  },
} as const;

type Options = OptionsOf<typeof options>;

const plugin = transformation(`${DEBEZIUM}outbox.EventRouter`, options, (given, { config, logger }) => {
  const router = new EventRouter(
    {
      ...given,
      ...(!('table.field.event.key' in config) && { 'table.field.event.key': given['table.field.event.payload.id'] }),
      ...(!('table.op.invalid.behavior' in config) && { 'table.op.invalid.behavior': given['debezium.op.invalid.behavior'] }),
      ...(!('table.field.additional.missing' in config) &&
        !given['table.fields.additional.error.on.missing'] && { 'table.field.additional.missing': 'ignore' }),
    },
    logger,
  );
  return (record) => router.route(record);
});

export const eventRouter: TransformationPlugin = {
  ...plugin,
  unsupported: [
    { names: ['table.field.event.type'], noEffect: `Debezium does not read it either. Add the type with \`${PLACEMENT}\`.` },
    {
      names: ['tracing.span.context.field', 'tracing.operation.name', 'tracing.with.context.field.only'],
      noEffect: 'The worker records no spans, like Debezium without OpenTelemetry.',
    },
  ],
};

interface Placement {
  readonly column: string;
  readonly place: string;
  readonly name: string;
}

const unitsPerMs: ReadonlyMap<string | null, bigint> = new Map([
  ['io.debezium.time.Timestamp', 1n],
  ['io.debezium.time.MicroTimestamp', 1_000n],
  ['io.debezium.time.NanoTimestamp', 1_000_000n],
]);

class EventRouter {
  readonly #options: Options;
  readonly #logger: Logger | undefined;
  readonly #placements: readonly Placement[];
  readonly #topicOf: (route: string) => string | null;
  readonly #payloadVariant = schemaVariants();
  readonly #wrapperVariant = schemaVariants();

  constructor(given: Options, logger: Logger | undefined) {
    this.#options = given;
    this.#logger = logger;
    this.#placements = given[PLACEMENT].map(placementOf);
    this.#topicOf = renamer(given['route.topic.regex'], given['route.topic.replacement'], 'route.topic.regex');
  }

  route(record: ConnectRecord): ConnectRecord | null {
    if (record.value === null) return null;
    const envelope = envelopeOf(record);
    if (envelope === null) return record;
    const { value: operation } = requireMember(envelope, 'op');
    if (operation === 'u') this.#reportUpdate(record);
    // Applications delete or truncate their outbox to keep it small.
    return operation === 'u' || operation === 'd' || operation === 't' ? null : this.#message(record, envelope);
  }

  #reportUpdate({ topic, key }: ConnectRecord): void {
    const behavior = this.#options['table.op.invalid.behavior'].toLowerCase();
    const problem = `The outbox row ${textOf(key)} of ${topic} was updated, but only inserts become messages`;
    if (behavior === 'fatal') throw new DataError(`${problem}. Set table.op.invalid.behavior=warn to skip updates`);
    this.#logger?.[behavior === 'error' ? 'error' : 'warn'](problem);
  }

  #message(record: ConnectRecord, envelope: Typed): ConnectRecord {
    const given = this.#options;
    const row = requireMember(envelope, 'after');
    const column = (part: 'id' | 'key' | 'payload'): Typed =>
      requireMember(row, given[`table.field.event.${part}`], `table.field.event.${part}`);
    const [id, key] = [column('id'), column('key')];
    const route = typedMember(row, given['route.by.field'], 'route.by.field', 'string');
    if (route === null)
      throw new DataError(`The outbox event ${textOf(id.value)} has no topic, because ${given['route.by.field']} is null`);
    const payload = this.#expanded(column('payload'), id.value);
    const value = this.#placements.some(({ place }) => place === 'envelope') ? this.#wrapped(payload, row, route) : payload;
    const isEmpty = payload.value === null || (typeof payload.value === 'string' && payload.value.trim() === '');
    const isTombstone = isEmpty && given['route.tombstone.on.empty.payload'];
    const partitions = this.#placed(row, 'partition').map((one) => typedMember(row, one.column, PLACEMENT, 'int32'));
    const headers = this.#placed(row, 'header').map((one) => ({ key: one.name, ...requireMember(row, one.column, PLACEMENT) }));
    return {
      ...record,
      topic: this.#topicOf(route) ?? route,
      // A sink commits its offsets by the partition that the record came from.
      partition: record.offset === null ? (partitions.at(-1) ?? null) : record.partition,
      keySchema: key.schema,
      // Other bytes would move a key to another partition.
      key: key.value ?? key.schema.defaultValue,
      valueSchema: isTombstone ? null : value.schema,
      value: isTombstone ? null : value.value,
      timestamp: this.#timestamp(row) ?? (requireMember(envelope, 'ts_ms').value as number | null),
      headers: [...record.headers, { key: 'id', ...id }, ...headers],
    };
  }

  #placed(row: Typed, wanted: string): Placement[] {
    const isRequired = this.#options['table.field.additional.missing'].toLowerCase() === 'error';
    return this.#placements.filter(({ place, column }) => place === wanted && (isRequired || findMember(row, column) !== null));
  }

  #expanded(payload: Typed, id: Data): Typed {
    const given = this.#options;
    if (!given['table.expand.json.payload'] || typeof payload.value !== 'string' || payload.value === '') return payload;
    try {
      const { schema, value } = expandJson(payload.value, given['table.field.event.payload'], {
        keepsNulls: given['table.json.payload.null.behavior'].toLowerCase() !== 'ignore',
        keepsEmptyArrays: given['table.json.payload.empty.array.behavior'].toLowerCase() !== 'ignore',
        adjustmentMode: given['field.name.adjustment.mode'],
      });
      return { schema: this.#payloadVariant(payload.schema, shapeOf(schema), () => schema), value };
    } catch (error) {
      this.#logger?.warn(`The payload of the outbox event ${textOf(id)} stays text: ${(error as Error).message}`);
      return payload;
    }
  }

  #wrapped(payload: Typed, row: Typed, route: string): Typed {
    const versionColumn = this.#options['table.field.event.schema.version'];
    const version = versionColumn === null ? null : typedMember(row, versionColumn, 'table.field.event.schema.version', 'int32');
    const others = this.#placed(row, 'envelope').map(({ name, column }) => ({ name, ...requireMember(row, column, PLACEMENT) }));
    const members = [{ name: 'payload', ...payload }, ...others];
    const schema = this.#wrapperVariant(row.schema, JSON.stringify([route, version]) + shapeOf(payload.schema), () => {
      const name = row.schema.name?.split('.').toSpliced(-1, 0, route).join('.') ?? route;
      return withFields(
        schemaOf('struct', { name, version }),
        members.map((member) => ({ name: member.name, schema: member.schema })),
      );
    });
    return { schema, value: dataObject(members.map(({ name, value }) => [name, value])) };
  }

  #timestamp(row: Typed): number | null {
    const column = this.#options['table.field.event.timestamp'];
    if (column === null) return null;
    const { schema, value } = requireMember(row, column, 'table.field.event.timestamp');
    if (value === null) return null;
    if (value instanceof Date && schema.type === 'int64') return value.getTime();
    const units = unitsPerMs.get(schema.name);
    if (units !== undefined) return Number(BigInt(value as number | bigint) / units);
    const zoned = schema.name === 'io.debezium.time.ZonedTimestamp' ? Date.parse(value as string) : Number.NaN;
    if (Number.isNaN(zoned))
      throw new DataError(`table.field.event.timestamp=${column}: expected a timestamp, but the column is ${schema.name ?? schema.type}`);
    return zoned;
  }
}

function placementOf(text: string): Placement {
  const [column = '', place = '', name = column, ...rest] = text.split(':').map((part) => part.trim());
  if (column === '' || name === '' || rest.length > 0 || !/^(?:header|envelope|partition)$/i.test(place))
    throw new ConfigError(
      `${PLACEMENT} contains '${text}': expected column:place or column:place:name, with the place header, envelope or partition`,
    );
  return { column, place: place.toLowerCase(), name };
}

/** Equal for the schemas of two payloads with the same members and types. */
function shapeOf({ type, parameters, fields, valueSchema }: Schema): string {
  const inner =
    valueSchema === null ? fields.map(({ name, schema }) => JSON.stringify(name) + shapeOf(schema)).join('') : shapeOf(valueSchema);
  return `${type}${parameters?.['scale'] ?? ''}(${inner})`;
}
