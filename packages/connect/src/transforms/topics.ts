/** Transformations of topic names and schema names, and the filter. */
import { JavaReplacement, translateJavaPattern } from '@millrace/config/patterns';
import { RE2JS } from 're2js';
import { dataObject, isDataObject } from '../data/schema.js';
import { ConfigError, DataError } from '../errors.js';
import { keyAndValue, replaceNullWithDefault, schemaCache, structValues, transformation } from './parts.js';
import { simpleDateFormat } from './simple-date-format.js';
import type { TransformationPlugin } from './transformation.js';

/** Patterns come from users, so they run in linear time. RE2 has no lookahead and no backreferences. @throws Error with the reason */
export function linearPattern(javaPattern: string): RE2JS {
  return RE2JS.compile(translateJavaPattern(javaPattern, 're2').source);
}

export function validRegex(value: unknown): string | null {
  try {
    linearPattern(String(value));
    return null;
  } catch (error) {
    const advice = /[*+?}]\+/.test(String(value)) ? '. Possessive quantifiers are not supported. Write + for ++, and * for *+' : '';
    return `Invalid regex: ${(error as Error).message}${advice}`;
  }
}

const regexRouter = transformation(
  'RegexRouter',
  {
    regex: { type: 'STRING', validate: validRegex, importance: 'HIGH', doc: 'A pattern that the whole topic name must match.' },
    replacement: { type: 'STRING', importance: 'HIGH', doc: 'The new name. `$1` is the first group.' },
  },
  ({ regex, replacement }) => {
    const rename = renamer(regex, replacement, 'RegexRouter with regex');
    return (record) => {
      const topic = rename(record.topic);
      return topic === null ? record : { ...record, topic };
    };
  },
);

/** Replaces the first match in a name that matches as a whole, and returns null for other names. */
export function renamer(regex: string, replacement: string, option: string): (topic: string) => string | null {
  try {
    const translated = translateJavaPattern(regex, 're2', { readsGroups: true });
    const [pattern, filler] = [RE2JS.compile(translated.source), new JavaReplacement(replacement, translated)];
    return (topic) => {
      if (!pattern.matches(topic)) return null;
      const match = pattern.matcher(topic);
      match.find();
      const groups = Array.from({ length: translated.groupCount + 1 }, (_, group) => match.group(group));
      return topic.slice(0, match.start()) + filler.expand(groups) + topic.slice(match.end());
    };
  } catch (error) {
    throw new ConfigError(`${option}=${regex}: ${(error as Error).message}`);
  }
}

const timestampRouter = transformation(
  'TimestampRouter',
  {
    'topic.format': {
      type: 'STRING',
      default: '${topic}-${timestamp}',
      importance: 'HIGH',
      doc: 'The new name, with `${topic}` and `${timestamp}`.',
    },
    'timestamp.format': {
      type: 'STRING',
      default: 'yyyyMMdd',
      importance: 'HIGH',
      doc: 'The format of the timestamp, in the notation of `SimpleDateFormat`.',
    },
  },
  ({ 'topic.format': topicFormat, 'timestamp.format': format }) => {
    const timestampFormat = simpleDateFormat(format);
    return (record) => {
      if (record.timestamp === null) throw new DataError(`Timestamp missing on a record of topic ${record.topic}`);
      const parts: Readonly<Record<string, string>> = {
        topic: record.topic,
        timestamp: timestampFormat.format(new Date(record.timestamp)),
      };
      return { ...record, topic: topicFormat.replace(/\$\{(topic|timestamp)\}/g, (_, name: string) => parts[name] ?? '') };
    };
  },
);

const setSchemaMetadata = keyAndValue(
  'SetSchemaMetadata',
  {
    'schema.name': { type: 'STRING', default: null, importance: 'HIGH', doc: 'The new name of the schema.' },
    'schema.version': { type: 'INT', default: null, importance: 'HIGH', doc: 'The new version of the schema.' },
    ...replaceNullWithDefault,
  },
  ({ 'schema.name': name, 'schema.version': version, 'replace.null.with.default': usesDefault }) => {
    if (name === null && version === null) throw new ConfigError('Neither schema name nor version configured');
    const renamed = schemaCache((schema) => ({ ...schema, name: name ?? schema.name, version: version ?? schema.version }));
    return ({ schema, value }) => {
      if (schema === null && value === null) return { schema, value };
      if (schema === null) throw new DataError('Schema required for [updating schema metadata]');
      const isStruct = schema.type === 'struct' && isDataObject(value);
      return { schema: renamed(schema), value: isStruct ? dataObject(structValues(value, schema.fields, usesDefault)) : value };
    };
  },
);

const filter = transformation('Filter', {}, () => () => null);

export const topicTransformations: readonly TransformationPlugin[] = [filter, regexRouter, ...setSchemaMetadata, timestampRouter];
