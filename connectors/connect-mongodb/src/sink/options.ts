/** The options of MongoDB's own sink. */
import type { OptionsOf, UnsupportedOption } from '@millrace/connect';
import { connectionOptions, unsupportedForConnection } from '../connection-options.js';

/** These can differ by topic. */
export const topicOptions = {
  database: { type: 'STRING', check: 'non-empty string', importance: 'HIGH', doc: 'The database to write to.' },
  collection: { type: 'STRING', default: '', importance: 'HIGH', doc: 'The collection to write to. Empty means the name of the topic.' },
  'namespace.mapper': {
    type: 'STRING',
    default: 'DefaultNamespaceMapper',
    doc: '`FieldPathNamespaceMapper` takes database and collection from fields of the record.',
  },
  'namespace.mapper.key.database.field': { type: 'STRING', default: '', doc: 'The field of the key that names the database.' },
  'namespace.mapper.key.collection.field': { type: 'STRING', default: '', doc: 'The field of the key that names the collection.' },
  'namespace.mapper.value.database.field': { type: 'STRING', default: '', doc: 'The field of the value that names the database.' },
  'namespace.mapper.value.collection.field': { type: 'STRING', default: '', doc: 'The field of the value that names the collection.' },
  'namespace.mapper.error.if.invalid': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Whether a record without that field is refused. Otherwise `database` and `collection` apply.',
  },
  'document.id.strategy': {
    type: 'STRING',
    default: 'BsonOidStrategy',
    importance: 'HIGH',
    doc: 'Where `_id` comes from, such as `ProvidedInKeyStrategy`, `FullKeyStrategy` or `KafkaMetaDataStrategy`.',
  },
  'document.id.strategy.overwrite.existing': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Whether that also replaces an `_id` that the value has.',
  },
  'document.id.strategy.uuid.format': {
    type: 'STRING',
    default: 'string',
    check: '(case insensitive) [string, binary]',
    doc: 'The type of `_id` with `UuidStrategy`.',
  },
  'document.id.strategy.partial.key.projection.type': {
    type: 'STRING',
    default: '',
    doc: '`AllowList` or `BlockList`, for `PartialKeyStrategy`.',
  },
  'document.id.strategy.partial.key.projection.list': { type: 'STRING', default: '', doc: 'The fields of that list.' },
  'document.id.strategy.partial.value.projection.type': {
    type: 'STRING',
    default: '',
    doc: '`AllowList` or `BlockList`, for `PartialValueStrategy`.',
  },
  'document.id.strategy.partial.value.projection.list': { type: 'STRING', default: '', doc: 'The fields of that list.' },
  'writemodel.strategy': {
    type: 'STRING',
    default: 'DefaultWriteModelStrategy',
    doc: 'How a value is written. By default it replaces the document with its `_id`, or is inserted.',
  },
  'delete.on.null.values': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Whether a tombstone deletes its document. Otherwise it is rejected. With `change.data.capture.handler`, tombstones are always skipped.',
  },
  'delete.writemodel.strategy': {
    type: 'STRING',
    default: 'DeleteOneDefaultStrategy',
    doc: '`DeleteOneTombstoneBusinessKeyStrategy` finds that document by other fields than `_id`.',
  },
  'post.processor.chain': {
    type: 'LIST',
    default: 'DocumentIdAdder',
    doc: 'The steps that change a document, such as `BlockListValueProjector` or `field.renaming.RenameByMapping`.',
  },
  'key.projection.type': {
    type: 'STRING',
    default: 'none',
    check: '(case insensitive) [none, allowlist, blocklist, whitelist, blacklist]',
    doc: 'The default of `document.id.strategy.partial.key.projection.type`.',
  },
  'key.projection.list': { type: 'STRING', default: '', doc: 'The fields for a projector of the key, with dots, `*` and `**`.' },
  'value.projection.type': {
    type: 'STRING',
    default: 'none',
    check: '(case insensitive) [none, allowlist, blocklist, whitelist, blacklist]',
    doc: 'The default of `document.id.strategy.partial.value.projection.type`.',
  },
  'value.projection.list': { type: 'STRING', default: '', doc: 'The fields for a projector of the value, with dots, `*` and `**`.' },
  'field.renamer.mapping': {
    type: 'STRING',
    default: '[]',
    doc: 'For `RenameByMapping`: a JSON array of objects with `oldName`, such as `value.city`, and `newName`.',
  },
  'field.renamer.regexp': {
    type: 'STRING',
    default: '[]',
    doc: 'For `RenameByRegExp`: a JSON array of objects with `regexp` for the path, and `pattern` and `replace` for the name.',
  },
  'change.data.capture.handler': {
    type: 'STRING',
    default: '',
    doc: 'Applies records as changes: `mongodb.ChangeStreamHandler`, `debezium.rdbms.RdbmsHandler` or `debezium.mongodb.ChangeStreamHandler`.',
  },
  'change.data.capture.handler.remove.null.values': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Whether a handler leaves out the fields that are null.',
  },
  'max.batch.size': {
    type: 'INT',
    default: 0,
    check: '[0,...]',
    doc: 'The maximum number of writes per request. 0 means all records of a poll.',
  },
  'rate.limiting.every.n': { type: 'INT', default: 0, check: '[0,...]', doc: 'The sink pauses after this many requests. 0 means never.' },
  'rate.limiting.timeout': { type: 'INT', default: 0, check: '[0,...]', doc: 'The milliseconds of that pause.' },
  'timeseries.timefield': {
    type: 'STRING',
    default: '',
    doc: 'The field with the time. With it, the sink creates a time series collection and inserts.',
  },
  'timeseries.metafield': { type: 'STRING', default: '', doc: 'The field that identifies a series.' },
  'timeseries.granularity': { type: 'STRING', default: '', doc: '`seconds`, `minutes` or `hours`.' },
  'timeseries.expire.after.seconds': {
    type: 'LONG',
    default: 0,
    check: '[0,...]',
    doc: 'The age at which the server deletes measurements. 0 means never.',
  },
  'timeseries.timefield.auto.convert': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Whether milliseconds and ISO 8601 strings in the time field become dates.',
  },
  'timeseries.timefield.auto.convert.date.format': {
    type: 'STRING',
    default: '',
    doc: "The format of these strings, as a pattern of Java's `DateTimeFormatter`. Default: ISO 8601.",
  },
  'mongo.errors.tolerance': {
    type: 'STRING',
    default: null,
    check: '(case insensitive) [none, data, all]',
    doc: 'Replaces `errors.tolerance` for records that the sink or the server rejects. With a dead-letter topic, skipping them also needs `errors.tolerance=all`.',
  },
  'mongo.errors.log.enable': {
    type: 'BOOLEAN',
    default: null,
    doc: 'Replaces `errors.log.enable` for them. They are logged if neither is set.',
  },
} as const;

export const sinkOptions: typeof connectionOptions & typeof topicOptions = { ...connectionOptions, ...topicOptions };

export type TopicOptions = OptionsOf<typeof topicOptions>;

export const unsupported: readonly UnsupportedOption[] = [
  ...unsupportedForConnection,
  { names: ['topic.override.*'], works: '`topic.override.<topic>.<option>` sets an option for one topic, except those of the connection.' },
  { names: ['csfle.*'], refused: 'Encrypt the fields before they reach Kafka.', accepted: ['false', ''] },
  { names: ['field.value.transformer*'], refused: 'Use a transformation.', accepted: [''] },
  {
    names: ['timeseries.timefield.auto.convert.*'],
    refused: 'The names of months must be in English.',
    accepted: ['', 'en', 'en-US'],
  },
  { names: ['bulk.write.ordered'], noEffect: 'Writes are always ordered, and the sink continues after a tolerated record.' },
  { names: ['max.num.retries', 'retries.defer.timeout'], noEffect: 'The sink retries for as long as the server is unavailable.' },
];
