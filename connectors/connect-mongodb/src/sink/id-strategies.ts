/** `document.id.strategy` */
import { ConfigError, DataError } from '@millrace/connect';
import { Binary, ObjectId, UUID } from 'bson';
import { asDocument, asString, type Value } from '../bson/values.js';
import { classIn } from '../option-values.js';
import type { TopicOptions } from './options.js';
import { allowList, blockList } from './projection.js';
import type { Part, RecordDocuments } from './record-documents.js';

export interface IdStrategy {
  /** Null if the ID is new, or comes from the record's place in Kafka. */
  readonly reads: Part | null;
  readonly isPartial?: true;
  idOf(documents: RecordDocuments): Value;
}

const strategies: Readonly<Record<string, (options: TopicOptions) => IdStrategy>> = {
  BsonOidStrategy: () => ({ reads: null, idOf: () => new ObjectId() }),
  UuidStrategy: (options) => ({
    reads: null,
    idOf: () => (options['document.id.strategy.uuid.format'].toLowerCase() === 'binary' ? new UUID() : new UUID().toHexString()),
  }),
  KafkaMetaDataStrategy: () => ({ reads: null, idOf: ({ record }) => `${record.topic}#${record.partition}#${record.offset}` }),
  FullKeyStrategy: () => ({ reads: 'key', idOf: ({ key }) => asDocument(key, 'The key') }),
  ProvidedInKeyStrategy: () => provided('key'),
  ProvidedInValueStrategy: () => provided('value'),
  UuidProvidedInKeyStrategy: () => provided('key', uuidOf),
  UuidProvidedInValueStrategy: () => provided('value', uuidOf),
  PartialKeyStrategy: (options) => partial('key', options),
  PartialValueStrategy: (options) => partial('value', options),
};

/** @throws ConfigError */
export function idStrategyOf(options: TopicOptions): IdStrategy {
  const strategy = classIn('document.id.strategy', options['document.id.strategy'], 'sink.processor.id.strategy', strategies)(options);
  for (const [part, name] of [
    ['key', 'PartialKeyStrategy'],
    ['value', 'PartialValueStrategy'],
  ] as const) {
    const list = `document.id.strategy.partial.${part}.projection.list` as const;
    if (options[list] !== '' && !(strategy.isPartial && strategy.reads === part))
      throw new ConfigError(`${list} needs document.id.strategy=${name}`);
  }
  return strategy;
}

function provided(part: Part, convert = (id: Value): Value => id): IdStrategy {
  const idOf = (documents: RecordDocuments): Value => {
    const id = documents[part]?.get('_id') ?? null;
    if (id === null) throw new DataError(`The ${part} has no field _id, which document.id.strategy needs`);
    return convert(id);
  };
  return { reads: part, idOf };
}

function uuidOf(id: Value): Value {
  return id instanceof Binary && (id.sub_type === 3 || id.sub_type === 4) ? id : new UUID(asString(id, '_id'));
}

function partial(part: Part, options: TopicOptions): IdStrategy {
  const prefix = `document.id.strategy.partial.${part}.projection` as const;
  const type = options[`${prefix}.type`] || options[`${part}.projection.type`];
  if (!/^(?:allow|white|block|black)list$/i.test(type)) throw new ConfigError(`${prefix}.type=${type}: expected AllowList or BlockList`);
  const project = (/^b/i.test(type) ? blockList : allowList)(options[`${prefix}.list`] || options[`${part}.projection.list`]);
  const idOf = (documents: RecordDocuments): Value => {
    const id = new Map(project(asDocument(documents[part], `The ${part}`)));
    // All such records would overwrite each other.
    if (id.size === 0) throw new DataError(`The ${part} has none of the fields that ${prefix}.list selects`);
    return id;
  };
  return { reads: part, isPartial: true, idOf };
}
