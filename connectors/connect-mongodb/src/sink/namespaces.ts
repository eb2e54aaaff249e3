/** `namespace.mapper`: the database and collection of a record. */
import { ConfigError, DataError } from '@millrace/connect';
import { asString, valueAt } from '../bson/values.js';
import { classIn, inOption } from '../option-values.js';
import type { TopicOptions } from './options.js';
import type { RecordDocuments } from './record-documents.js';

export interface Namespace {
  readonly database: string;
  readonly collection: string;
}

/** @throws ConfigError */
export function namespaceMapperOf(options: TopicOptions): (documents: RecordDocuments) => Namespace {
  const readsFields = classIn('namespace.mapper', options['namespace.mapper'], 'sink.namespace.mapping', {
    DefaultNamespaceMapper: false,
    FieldPathNamespaceMapper: true,
  });
  const [database, collection] = [fieldReader(options, 'database'), fieldReader(options, 'collection')];
  if (readsFields !== (database !== null || collection !== null))
    throw new ConfigError(
      'namespace.mapper=FieldPathNamespaceMapper and an option such as namespace.mapper.value.collection.field need each other',
    );
  inOption('database and collection', () => checked({ database: options.database, collection: options.collection || 'topic' }));
  return (documents) => {
    const named = database?.(documents) ?? options.database;
    if (named !== options.database && /^(?:admin|config|local)$/.test(named))
      throw new DataError(`A record may not select the database ${named}`);
    return checked({ database: named, collection: collection?.(documents) ?? (options.collection || documents.record.topic) });
  };
}

function fieldReader(options: TopicOptions, level: keyof Namespace): ((documents: RecordDocuments) => string | null) | null {
  const [part, other] = (['key', 'value'] as const).filter((one) => options[`namespace.mapper.${one}.${level}.field`] !== '');
  if (part === undefined) return null;
  if (other !== undefined) throw new ConfigError(`Set either namespace.mapper.key.${level}.field or namespace.mapper.value.${level}.field`);
  const path = options[`namespace.mapper.${part}.${level}.field`];
  return (documents) => {
    const name = valueAt(documents[part] ?? new Map(), path);
    return typeof name === 'string' || options['namespace.mapper.error.if.invalid'] ? asString(name, `${part}.${path}`) : null;
  };
}

/** The server would refuse the whole request, and not only the record. */
function checked(namespace: Namespace): Namespace {
  const { database, collection } = namespace;
  const name = `${database}.${collection}`;
  const isTooLong = Buffer.byteLength(database) > 63 || Buffer.byteLength(name) > 255;
  if (isTooLong || name.includes('\0') || /^$|[/\\. "$]/.test(database) || /^$|^\.|^system\.|\$/.test(collection))
    throw new DataError(
      `MongoDB does not allow the collection ${JSON.stringify(collection.slice(0, 255))} in the database ${JSON.stringify(database.slice(0, 64))}`,
    );
  return namespace;
}
