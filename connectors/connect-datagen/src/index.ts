/** Random records, to try things out. The options are those of Confluent's connector. */
import {
  ConfigError,
  type DataObject,
  defineSource,
  type OptionTable,
  schemaOf,
  type SourceConnector,
  type SourceRecord,
  textOf,
} from '@millrace/connect';
import { MILLRACE_VERSION } from '@millrace/connect/internal';
import { decodeText, parseJsonKeepingDigits } from '@millrace/text';
import { generatorOf, type AvroJson, type Generator } from './generator.js';
import { quickstarts } from './quickstarts.js';

const options = {
  'kafka.topic': { type: 'STRING', check: 'non-empty string', importance: 'HIGH', doc: 'The topic to write to.' },
  quickstart: {
    type: 'STRING',
    default: '',
    importance: 'HIGH',
    validate: (value) => {
      const name = String(value).toLowerCase();
      return name === '' || Object.hasOwn(quickstarts, name)
        ? null
        : `expected ${Object.keys(quickstarts).join(', ')}, or your own schema in schema.string`;
    },
    doc: `A ready-made schema: ${Object.keys(quickstarts).join(', ')}.`,
  },
  'schema.string': { type: 'STRING', default: '', importance: 'HIGH', doc: 'Your own schema instead: Avro, with rules for the values.' },
  'schema.filename': {
    type: 'STRING',
    default: '',
    importance: 'HIGH',
    doc: 'The path of a file on the worker that contains such a schema.',
  },
  'schema.keyfield': {
    type: 'STRING',
    default: '',
    importance: 'HIGH',
    doc: 'The field that becomes the key. Default: the key field of the quickstart, or no key.',
  },
  'max.interval': {
    type: 'LONG',
    default: 500,
    importance: 'HIGH',
    doc: 'The maximum interval between records, in milliseconds. 0 produces at full speed.',
  },
  iterations: { type: 'INT', default: -1, importance: 'HIGH', doc: 'How many records each task writes. A value below 1 means no limit.' },
  'random.seed': { type: 'LONG', default: null, importance: 'LOW', doc: 'Connectors with the same seed write the same values.' },
} as const satisfies OptionTable;

/** Records that are made at once if there is no wait between them. */
const BATCH_SIZE = 500;

export const datagenSource: SourceConnector = defineSource({
  name: 'io.confluent.kafka.connect.datagen.DatagenConnector',
  version: MILLRACE_VERSION,
  isExactlyOnce: true,
  options,
  unsupported: [{ names: ['generate.timeout'], noEffect: 'The generator does not search for values, so it cannot hang.' }],
  check(given) {
    // Only the worker that runs the task needs to have the file.
    if (given['schema.filename'] === '') generatorFrom(given, () => new Uint8Array());
  },

  tasks: (_options, maxTasks) => Array.from({ length: maxTasks }, (_, index) => ({ 'task.id': String(index) })),

  async *read({ options: given, config, signal, sleep, offsetOf, platform }) {
    const { generator, keyField, hasTypedKey } = generatorFrom(given, (path) => platform.files.readAll(path));
    const keySchema = hasTypedKey ? generator.schema.fields.find(({ name }) => name === keyField)!.schema : schemaOf('string');
    const task = Number(config['task.id'] ?? 0);
    const sourcePartition = { 'task.id': task };
    const { 'max.interval': maxInterval, iterations, 'random.seed': seed, 'kafka.topic': topic } = given;
    const end = iterations < 1 ? Infinity : iterations;
    const recordAt = (iteration: number): SourceRecord => {
      const random = seed === null ? () => platform.random.float() : seededRandom([seed, task, iteration]);
      const value = generator.next({ random, iteration, nowMs: platform.clock.now() }) as DataObject;
      return {
        topic,
        ...(keyField !== '' && { keySchema, key: hasTypedKey ? value[keyField]! : textOf(value[keyField]!) }),
        valueSchema: generator.schema,
        value,
        sourcePartition,
        sourceOffset: { 'current.iteration': iteration + 1 },
      };
    };
    let next = Number(offsetOf(sourcePartition)?.['current.iteration'] ?? 0);
    while (!signal.aborted && next < end) {
      if (maxInterval > 0) await sleep(maxInterval * platform.random.float());
      const size = maxInterval > 0 ? 1 : Math.min(BATCH_SIZE, end - next);
      const first = next;
      yield Array.from({ length: size }, (_, index) => recordAt(first + index));
      next += size;
    }
  },
});

interface SchemaOptions {
  readonly quickstart: string;
  readonly 'schema.string': string;
  readonly 'schema.filename': string;
  readonly 'schema.keyfield': string;
}

/** @throws ConfigError */
function generatorFrom(
  given: SchemaOptions,
  read: (path: string) => Uint8Array,
): { readonly generator: Generator; readonly keyField: string; readonly hasTypedKey: boolean } {
  const { quickstart, 'schema.string': text, 'schema.filename': file } = given;
  if ([quickstart, text, file].filter((source) => source !== '').length !== 1)
    throw new ConfigError('Set one of quickstart, schema.string and schema.filename');
  const ready = quickstarts[quickstart.toLowerCase()];
  const keyField = given['schema.keyfield'] || (ready?.key ?? '');
  const setting = text === '' ? `schema.filename=${file}` : 'schema.string';
  let json: AvroJson;
  try {
    json = ready?.schema ?? (parseJsonKeepingDigits(text === '' ? decodeText(read(file), file) : text) as AvroJson);
  } catch (error) {
    throw new ConfigError(`${setting}: ${(error as Error).message}`, { cause: error });
  }
  const generator = generatorOf(json);
  if (generator.schema.type !== 'struct') throw new ConfigError(`${setting}: expected a record`);
  if (keyField !== '' && !generator.schema.fields.some(({ name }) => name === keyField))
    throw new ConfigError(`schema.keyfield=${keyField}: the schema has only ${generator.schema.fields.map(({ name }) => name).join(', ')}`);
  return { generator, keyField, hasTypedKey: ready?.hasTypedKey ?? false };
}

/** Mulberry32. Each record has a seed of its own, so a task that starts again goes on with the same values. */
function seededRandom(seeds: readonly number[]): () => number {
  let state = seeds.reduce((mixed, seed) => Math.imul(mixed ^ seed, 0x9e37_79b1) + 0x85eb_ca6b, 0);
  return () => {
    state = (state + 0x6d2b_79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}
