/** `post.processor.chain`: the steps that change key and value before they are written. */
import { JavaReplacement, translateJavaPattern } from '@millrace/config/patterns';
import { ConfigError, DataError } from '@millrace/connect';
import { RE2JS } from 're2js';
import { asString, type Document } from '../bson/values.js';
import { classIn, documentsIn, inOption, patternIn } from '../option-values.js';
import type { IdStrategy } from './id-strategies.js';
import type { TopicOptions } from './options.js';
import { allowList, blockList, withoutNulls, type Projection } from './projection.js';
import type { Part, RecordDocuments } from './record-documents.js';

export type Processor = (documents: RecordDocuments) => void;
type Rename = (path: string, name: string) => string;

interface Step {
  /** The option that the step reads. */
  readonly option?: (typeof stepOptions)[number];
  create(text: string): Processor;
}

export const stepOptions = ['key.projection.list', 'value.projection.list', 'field.renamer.mapping', 'field.renamer.regexp'] as const;

const steps: Readonly<Record<string, Step>> = {
  AllowListKeyProjector: projector('key', allowList),
  AllowListValueProjector: projector('value', allowList),
  BlockListKeyProjector: projector('key', blockList),
  BlockListValueProjector: projector('value', blockList),
  WhitelistKeyProjector: projector('key', allowList),
  WhitelistValueProjector: projector('value', allowList),
  BlacklistKeyProjector: projector('key', blockList),
  BlacklistValueProjector: projector('value', blockList),
  NullFieldValueRemover: { create: () => (documents) => documents.change('value', withoutNulls) },
  KafkaMetaAdder: { create: () => addPlace },
  'field.renaming.RenameByMapping': { option: 'field.renamer.mapping', create: (text) => renamer(byMapping(text)) },
  'field.renaming.RenameByRegExp': { option: 'field.renamer.regexp', create: (text) => renamer(byPatterns(text)) },
};

/** @throws ConfigError */
export function processorsOf(options: TopicOptions, ids: IdStrategy): Processor[] {
  const addId: Processor = (documents) => {
    const { value } = documents;
    if (value !== null && (!value.has('_id') || options['document.id.strategy.overwrite.existing'])) value.set('_id', ids.idOf(documents));
  };
  const idAdder: Step = { create: () => addId };
  const chain = options['post.processor.chain'].map((name) =>
    classIn('post.processor.chain', name, 'sink.processor', { DocumentIdAdder: idAdder, ...steps }),
  );
  if (!chain.includes(idAdder)) chain.unshift(idAdder);
  const isReadForId = (name: string): boolean =>
    ids.isPartial === true &&
    name === `${ids.reads}.projection.list` &&
    options[`document.id.strategy.partial.${ids.reads!}.projection.list`] === '';
  for (const name of stepOptions)
    if (isSet(options[name]) && !isReadForId(name) && !chain.some(({ option }) => option === name)) {
      const readers = Object.keys(steps).filter((step) => steps[step]!.option === name);
      throw new ConfigError(`${name} needs ${readers.slice(0, 2).join(' or ')} in post.processor.chain`);
    }
  return chain.map(({ option, create }) => (option === undefined ? create('') : inOption(option, () => create(options[option]))));
}

export function isSet(text: string): boolean {
  return text !== '' && text !== '[]';
}

function projector(part: Part, projectionOf: (list: string) => Projection): Step {
  const create = (list: string): Processor => {
    const projection = projectionOf(list);
    return (documents) => documents.change(part, projection);
  };
  return { option: `${part}.projection.list`, create };
}

function addPlace({ value, record }: RecordDocuments): void {
  value?.set('topic-partition-offset', `${record.topic}-${record.partition}-${record.offset}`);
  const timeName = record.timestampType === 'LogAppendTime' ? 'LOG_APPEND_TIME' : 'CREATE_TIME';
  if (record.timestamp !== null) value?.set(timeName, BigInt(record.timestamp));
}

function renamer(rename: Rename): Processor {
  return (documents) => {
    for (const part of ['key', 'value'] as const) documents.change(part, (document) => renamed(document, part, rename));
  };
}

/** Renamed fields move to the end, as in the Java connector. */
function renamed(document: Document, path: string, rename: Rename): Document {
  const fields = Array.from(document, ([old, value]) => ({ old, name: rename(`${path}.${old}`, old), value }));
  const result: Document = new Map();
  for (const { old, name, value } of fields.toSorted((left, right) => Number(left.name !== left.old) - Number(right.name !== right.old))) {
    if (result.has(name)) throw new DataError(`Cannot rename ${path}.${old} to ${name}, because that field exists`);
    result.set(name, value instanceof Map ? renamed(value, `${path}.${name}`, rename) : value);
  }
  return result;
}

function byMapping(text: string): Rename {
  const names = new Map(
    documentsIn(text).map((rule) => [asString(rule.get('oldName'), 'oldName'), asString(rule.get('newName'), 'newName')]),
  );
  for (const path of names.keys()) if (!/^(?:key|value)\./.test(path)) throw new Error(`oldName ${path} must begin with key. or value.`);
  return (path, name) => names.get(path) ?? name;
}

function byPatterns(text: string): Rename {
  const rules = documentsIn(text).map((rule) => ({
    paths: patternIn(asString(rule.get('regexp'), 'regexp')),
    replace: replacer(asString(rule.get('pattern'), 'pattern'), asString(rule.get('replace'), 'replace')),
  }));
  return (path, old) => rules.reduce((name, { paths, replace }) => (paths.matches(path) ? replace(name) : name), old);
}

function replacer(regex: string, replacement: string): (name: string) => string {
  const translated = translateJavaPattern(regex, 're2', { readsGroups: true });
  const [pattern, filler] = [RE2JS.compile(translated.source), new JavaReplacement(replacement, translated)];
  return (name) => {
    let [result, end] = ['', 0];
    for (const match = pattern.matcher(name); match.find(); end = match.end())
      result +=
        name.slice(end, match.start()) + filler.expand(Array.from({ length: translated.groupCount + 1 }, (_, group) => match.group(group)));
    return result + name.slice(end);
  };
}
