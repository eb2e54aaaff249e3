/** The topic of a collection. */
import { createHash } from 'node:crypto';
import { asString } from '../bson/values.js';
import { documentIn, inOption, patternIn } from '../option-values.js';
import type { SourceOptions } from './options.js';

/** The collection is empty for an event of a whole database. */
export type TopicOf = (database: string, collection: string) => string;

const MAX_TOPIC_LENGTH = 249;
/** A namespace has at most 255 bytes. */
const MAX_CACHED_TOPICS = 10_000;
const illegalCharacters = /[^\w.-]/g;

/** @throws ConfigError */
export function topicMapper(options: SourceOptions): TopicOf {
  for (const name of ['topic.prefix', 'topic.suffix', 'topic.separator'] as const) inOption(name, () => checkTopic(options[name]));
  const { 'topic.prefix': prefix, 'topic.suffix': suffix, 'topic.separator': separator } = options;
  const mapped = inOption('topic.namespace.map', () => namespaceMap(options['topic.namespace.map'], separator));
  const topics = new Map<string, string>();
  return (database, collection) => {
    const namespace = `${database}.${collection}`;
    let topic = topics.get(namespace);
    if (topic === undefined) {
      if (topics.size === MAX_CACHED_TOPICS) topics.clear();
      topic = legalTopic(joined(separator, prefix, mapped(database, collection), suffix));
      topics.set(namespace, topic);
    }
    return topic;
  };
}

function namespaceMap(text: string, separator: string): TopicOf {
  const pairs = Array.from(documentIn(text), ([key, value]) => [key, asString(value, key)] as const).filter(([, name]) => name !== '');
  for (const [key, name] of pairs) checkTopic(key.startsWith('/') ? expanded(name, 'a', 'b', separator) : name);
  const names = new Map(pairs);
  const patterns = pairs.flatMap(([key, template]) => (key.startsWith('/') ? [{ pattern: patternIn(key.slice(1)), template }] : []));
  return (database, collection) => {
    const namespace = joined('.', database, collection);
    if (names.has(namespace)) return names.get(namespace)!;
    if (names.has(database)) return joined(separator, names.get(database)!, collection);
    const found = patterns.find(({ pattern }) => pattern.matches(namespace));
    if (found !== undefined) return expanded(found.template, database, collection, separator);
    return names.get('*') ?? joined(separator, database, collection);
  };
}

function expanded(template: string, database: string, collection: string, separator: string): string {
  return template.replaceAll(/\{(db|sep|(?:sep_)?coll(?:_sep)?)\}/g, (_, variable: string) => {
    if (variable === 'db') return database;
    if (variable !== 'sep' && collection === '') return '';
    return variable
      .split('_')
      .map((part) => (part === 'sep' ? separator : collection))
      .join('');
  });
}

function joined(separator: string, ...parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join(separator);
}

function checkTopic(name: string): void {
  if (name.search(illegalCharacters) >= 0) throw new Error(`'${name}' has other characters than letters, digits, '.', '_' and '-'`);
}

/** One replacement for all characters would merge collections whose names are not Latin. */
function legalTopic(name: string): string {
  const topic = name.replace(illegalCharacters, (unit) => `_u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  if (topic.length <= MAX_TOPIC_LENGTH) return topic;
  return topic.slice(0, MAX_TOPIC_LENGTH - 16) + createHash('sha256').update(name).digest('hex').slice(0, 16);
}
