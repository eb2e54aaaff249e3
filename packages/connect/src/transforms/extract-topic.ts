/** Confluent's transformation that takes the name of the topic from the key, the value or a header. */
import type { ConnectRecord } from '../connector.js';
import { typeName } from '../data/logical.js';
import { isDataObject, memberOf, type Data } from '../data/schema.js';
import { ConfigError, DataError } from '../errors.js';
import { transformation } from './parts.js';
import type { TransformationPlugin } from './transformation.js';

const options = {
  field: { type: 'STRING', default: '', importance: 'HIGH', doc: 'The field or header with the topic. Default: the whole key or value.' },
  'field.format': {
    type: 'STRING',
    default: 'PLAIN',
    check: '(case insensitive) [PLAIN, JSON_PATH]',
    doc: '`JSON_PATH` finds nested fields of a key or value: `$.a.b` or `$["a"]["b"]`.',
  },
  'skip.missing.or.null': { type: 'BOOLEAN', default: false, doc: 'Whether a record without a name keeps its topic, instead of failing.' },
} as const;

const stepPattern = /\.([\p{L}\d_-]+)|\["([^"]*)"\]|\['([^']*)'\]/guy;

export const extractTopic: readonly TransformationPlugin[] = (['Key', 'Value', 'Header'] as const).map((part) =>
  transformation(`io.confluent.connect.transforms.ExtractTopic$${part}`, options, (given) => {
    const { field } = given;
    const isPath = given['field.format'].toUpperCase() === 'JSON_PATH';
    if (part === 'Header' && (field === '' || isPath))
      throw new ConfigError('ExtractTopic$Header needs the name of a header in field, and field.format=PLAIN');
    const steps = field === '' ? [] : isPath ? stepsOf(field) : [field];
    const place = part === 'Header' ? `the header ${field}` : `${field === '' ? '' : `the field ${field} of `}the ${part.toLowerCase()}`;
    const read = (record: ConnectRecord): Data => {
      if (part === 'Header') return record.headers.findLast(({ key }) => key === field)?.value ?? null;
      return steps.reduce(
        (found, step) => (isDataObject(found) ? memberOf(found, step) : null),
        part === 'Key' ? record.key : record.value,
      );
    };
    return (record) => {
      const name = read(record);
      if (name === null && given['skip.missing.or.null']) return record;
      if (name === null) throw new DataError(`${place} is missing or null. To keep the topic, set skip.missing.or.null=true`);
      if (name instanceof Uint8Array) return { ...record, topic: Buffer.from(name).toString() };
      if (typeof name === 'object' || name === '')
        throw new DataError(`${place} is ${name === '' ? 'empty' : typeName(name)}: expected a topic`);
      return { ...record, topic: String(name) };
    };
  }),
);

/** @throws ConfigError */
function stepsOf(path: string): string[] {
  const rest = path.startsWith('$') ? path.slice(1) : path.startsWith('[') ? path : `.${path}`;
  const matches = [...rest.matchAll(stepPattern)];
  if (matches.map(([whole]) => whole).join('') !== rest)
    throw new ConfigError(`field=${path}: expected a path of names, such as $.a.b or $["a"]["b"], without indexes or filters`);
  return matches.map(([, plain, double, single]) => plain ?? double ?? single!);
}
