/** What the source requests from the server. */
import { ConfigError } from '@millrace/connect';
import { deserialize, serialize, Timestamp } from 'bson';
import type { ChangeStreamOptions, CollationOptions } from 'mongodb';
import type { RE2JS } from 're2js';
import { isoDateOf } from '../bson/json-types.js';
import { readJson } from '../bson/read-json.js';
import type { Document } from '../bson/values.js';
import { documentIn, documentsIn, inOption, patternIn } from '../option-values.js';
import type { SourceOptions } from './options.js';

export interface Selection {
  /** Empty means all, for both. */
  readonly database: string;
  readonly collection: string;
  readonly pipeline: readonly Document[];
  /** For the copy and for the change stream. */
  readonly cursor: { readonly batchSize: number; readonly collation?: CollationOptions };
  readonly stream: ChangeStreamOptions;
  readonly startTime: Timestamp | null;
  readonly copy: { readonly pipeline: readonly Document[]; readonly namespaces: RE2JS; readonly allowDiskUse: boolean } | null;
}

const START_TIME = 'startup.mode.timestamp.start.at.operation.time';

/** @throws ConfigError */
export function selectionOf(options: SourceOptions): Selection {
  const { database, collection, collation } = options;
  if (collection !== '' && database === '') throw new ConfigError(`collection=${collection} needs the option database`);
  const mode =
    choiceOf(options, 'startup.mode', ['latest', 'timestamp', 'copy_existing']) ?? (options['copy.existing'] ? 'copy_existing' : 'latest');
  if (options[START_TIME] !== '' && mode !== 'timestamp') throw new ConfigError(`${START_TIME} needs startup.mode=timestamp`);
  return {
    database,
    collection,
    pipeline: inOption('pipeline', () => stagesIn(options.pipeline)),
    cursor: {
      batchSize: options['batch.size'] || options['poll.max.batch.size'],
      ...(collation !== '' && {
        collation: inOption('collation', () => deserialize(serialize(documentIn(collation))) as CollationOptions),
      }),
    },
    stream: streamOf(options),
    startTime: options[START_TIME] === '' ? null : inOption(START_TIME, () => timestampIn(options[START_TIME])),
    copy: mode === 'copy_existing' ? copyOf(options) : null,
  };
}

function streamOf(options: SourceOptions): ChangeStreamOptions {
  const given = choiceOf(options, 'change.stream.full.document', ['default', 'updateLookup', 'whenAvailable', 'required']);
  // With the other values, updates could come without their documents and would not be published.
  const after = options['publish.full.document.only'] && given !== 'required' ? 'updateLookup' : given;
  const before = choiceOf(options, 'change.stream.full.document.before.change', ['default', 'off', 'whenAvailable', 'required']);
  return {
    maxAwaitTimeMS: options['poll.await.time.ms'],
    ...(after !== null && { fullDocument: after }),
    ...(before !== null && before !== 'default' && { fullDocumentBeforeChange: before }),
    ...(options['change.stream.show.expanded.events'] && { showExpandedEvents: true }),
  };
}

function copyOf(options: SourceOptions): Selection['copy'] {
  const read = <Result>(name: 'copy.existing.pipeline' | 'copy.existing.namespace.regex', parse: (text: string) => Result): Result => {
    const newer = options[`startup.mode.${name}`];
    return inOption(newer === null ? name : `startup.mode.${name}`, () => parse(newer ?? options[name]));
  };
  return {
    pipeline: read('copy.existing.pipeline', stagesIn),
    namespaces: read('copy.existing.namespace.regex', patternIn),
    allowDiskUse: options['startup.mode.copy.existing.allow.disk.use'] ?? options['copy.existing.allow.disk.use'],
  };
}

function stagesIn(text: string): Document[] {
  const stages = documentsIn(text);
  if (stages.some((stage) => stage.has('$changeStreamSplitLargeEvent')))
    throw new Error('$changeStreamSplitLargeEvent is not supported. Remove large fields with $project');
  if (stages.some((stage) => stage.has('$out') || stage.has('$merge'))) throw new Error('a source cannot write. Remove $out and $merge');
  return stages;
}

function timestampIn(text: string): Timestamp {
  if (!text.startsWith('{')) {
    const seconds = /^\d+$/.test(text) ? Number(text) : Math.floor(isoDateOf(text).getTime() / 1000);
    if (seconds < 0 || seconds >= 2 ** 32)
      throw new Error(`${text} is not between 1970 and 2106. A number counts seconds, not milliseconds`);
    return new Timestamp({ t: seconds, i: 0 });
  }
  const value = readJson(text);
  if (value instanceof Timestamp) return value;
  throw new Error('expected JSON such as {"$timestamp": {"t": 30, "i": 0}}');
}

/** Returns the choice in the server's spelling, or null for an empty value. */
function choiceOf(options: SourceOptions, name: keyof SourceOptions, choices: readonly string[]): string | null {
  const given = String(options[name]);
  const found = choices.find((choice) => choice.toLowerCase() === given.toLowerCase());
  if (found === undefined && given !== '') throw new ConfigError(`${name}=${given}: expected one of ${choices.join(', ')}`);
  return found ?? null;
}
