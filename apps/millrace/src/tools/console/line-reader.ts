/** Reads lines of input as records. With headers and keys a line is `headers<delimiter>key<separator>value`. */
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import { isHttpProperty } from '../schema/registry-http.js';
import { lineOf, type Line } from './input-lines.js';
import type { RecordToSend } from './ports.js';

export interface ReaderSettings {
  parseKey: boolean;
  keySeparator: string;
  /** @compat 0.8 The two characters of `--key-separator '\t'`, which input can have in place of a tab. See `withChosenSeparator`. */
  otherKeySeparator?: string;
  parseHeaders: boolean;
  headersDelimiter: string;
  headersSeparator: string;
  headersKeySeparator: string;
  /** A line without a separator is a value without a key, instead of an error. */
  ignoreError: boolean;
  /** This text as a key, value or header means null. */
  nullMarker: string | null;
}

/** Properties of Confluent's readers; see console-producer-options.ts. */
export const registryProperties: readonly string[] = [
  'schema.registry.url',
  'basic.auth.user.info',
  'bearer.auth.token',
  'auto.register',
  ...['key', 'value'].flatMap((part) => ['schema', 'schema.file', 'schema.id', 'refs'].map((name) => `${part}.${name}`)),
];

export interface LineRecord {
  key: string | null;
  value: string | null;
  headers: readonly (readonly [name: string, value: string | null])[];
}

/** Warns about unknown properties instead of refusing them, because existing scripts name serializers here, which never had an effect. */
export function readerSettings(properties: Readonly<Record<string, string>>, io: ToolIo): ReaderSettings {
  const known = [
    ...registryProperties,
    'parse.key',
    'key.separator',
    'parse.headers',
    'headers.delimiter',
    'headers.separator',
    'headers.key.separator',
    'ignore.error',
    'null.marker',
    'topic',
  ];
  for (const name of Object.keys(properties))
    if (!known.includes(name) && !isHttpProperty(name)) io.err(`Ignored reader property ${name}: expected one of ${known.join(', ')}`);
  const settings: ReaderSettings = {
    parseKey: isTrue(properties['parse.key']),
    keySeparator: properties['key.separator'] ?? '\t',
    parseHeaders: isTrue(properties['parse.headers']),
    headersDelimiter: properties['headers.delimiter'] ?? '\t',
    headersSeparator: properties['headers.separator'] ?? ',',
    headersKeySeparator: properties['headers.key.separator'] ?? ':',
    ignoreError: isTrue(properties['ignore.error']),
    nullMarker: properties['null.marker'] ?? null,
  };
  if (settings.headersDelimiter === settings.headersSeparator)
    throw new ToolError('headers.delimiter and headers.separator may not be equal');
  if (settings.headersDelimiter === settings.headersKeySeparator)
    throw new ToolError('headers.delimiter and headers.key.separator may not be equal');
  if (settings.headersSeparator === settings.headersKeySeparator)
    throw new ToolError('headers.separator and headers.key.separator may not be equal');
  if (
    settings.nullMarker !== null &&
    [settings.keySeparator, settings.headersDelimiter, settings.headersSeparator, settings.headersKeySeparator].includes(
      settings.nullMarker,
    )
  ) {
    throw new ToolError('null.marker may not be equal to a separator');
  }
  return settings;
}

function isTrue(text: string | undefined): boolean {
  return text?.trim().toLowerCase() === 'true';
}

/** @param number of the line, from 1, for errors */
export function parseLine(line: string, number: number, settings: ReaderSettings): LineRecord {
  const orNull = (text: string): string | null => (text === settings.nullMarker ? null : text);
  const [headerText, afterHeaders] = settings.parseHeaders
    ? cut(line, settings.headersDelimiter, 'headers delimiter', number, settings)
    : [null, line];
  const [keyText, value] = settings.parseKey
    ? cut(afterHeaders, settings.keySeparator, 'key separator', number, settings)
    : [null, afterHeaders];
  const headers =
    headerText === null || orNull(headerText) === null
      ? []
      : headerPairs(headerText, settings).map((pair) => header(pair, number, settings));
  return { key: keyText === null ? null : orNull(keyText), value: orNull(value), headers };
}

/** The first separator in the input applies to all lines, because keys and values can contain the other one. */
export function withChosenSeparator(line: Line, number: number, settings: ReaderSettings, io: ToolIo): ReaderSettings {
  const { otherKeySeparator: other, ...chosen } = settings;
  if (other === undefined) return settings;
  const bytes = Buffer.from(line);
  const headersEnd = settings.parseHeaders ? bytes.indexOf(settings.headersDelimiter) : -1;
  const keyStart = headersEnd < 0 ? 0 : headersEnd + Buffer.byteLength(settings.headersDelimiter);
  const tabAt = bytes.indexOf(settings.keySeparator, keyStart);
  const otherAt = bytes.indexOf(other, keyStart);
  if (otherAt < 0) return tabAt < 0 ? settings : chosen;
  if (tabAt >= 0 && tabAt < otherAt) return chosen;
  if (tabAt >= 0)
    io.err(
      `Warning: line ${number} has the two characters ${other} before its first tab, so all keys end at those. ` +
        `To split at tabs, write --key-separator $'${other}' in bash or zsh.`,
    );
  return { ...chosen, keySeparator: other };
}

function cut(
  line: string,
  separator: string,
  what: string,
  number: number,
  { ignoreError }: ReaderSettings,
): [before: string | null, after: string] {
  const at = line.indexOf(separator);
  if (at >= 0) return [line.slice(0, at), line.slice(at + separator.length)];
  if (ignoreError) return [null, line];
  throw new ToolError(`No ${what} found on line number ${number}: '${line}'${causeOfMissing(separator, line)}`);
}

function causeOfMissing(separator: string, line: string): string {
  if (separator.includes('\\'))
    return `. The backslash in the separator ${separator} starts no escape. In bash or zsh, write $'${separator}' for a control character.`;
  return line.includes('\0') ? '. The line has zero bytes. If the input is UTF-16, save it as UTF-8.' : '';
}

/** A separator at the end adds no empty pair, as in Java's `split`. */
function headerPairs(text: string, { headersSeparator }: ReaderSettings): string[] {
  const pairs = text.split(headersSeparator);
  while (pairs.length > 1 && pairs.at(-1) === '') pairs.pop();
  return pairs;
}

function header(pair: string, number: number, settings: ReaderSettings): [string, string | null] {
  const at = pair.indexOf(settings.headersKeySeparator);
  if (at < 0) {
    if (settings.ignoreError) return [pair, null];
    throw new ToolError(`No header key separator found in pair '${pair}' on line number ${number}`);
  }
  const [name, value] = [pair.slice(0, at), pair.slice(at + settings.headersKeySeparator.length)];
  if (name === settings.nullMarker)
    throw new ToolError(`Header keys should not be equal to the null marker '${name}' as they can't be null`);
  return [name, value === settings.nullMarker ? null : value];
}

/** For a line that is not UTF-8: its parts keep their bytes. */
export function parseBinaryLine(line: Uint8Array, number: number, settings: ReaderSettings): RecordToSend {
  const perByte = (text: string | Uint8Array): string => Buffer.from(text).toString('latin1');
  const { key, value, headers } = parseLine(perByte(line), number, {
    ...settings,
    keySeparator: perByte(settings.keySeparator),
    headersDelimiter: perByte(settings.headersDelimiter),
    headersSeparator: perByte(settings.headersSeparator),
    headersKeySeparator: perByte(settings.headersKeySeparator),
    nullMarker: settings.nullMarker === null ? null : perByte(settings.nullMarker),
  });
  const part = (text: string | null): Line | null => (text === null ? null : lineOf(text));
  const nameOf = (text: string): string => {
    const name = lineOf(text);
    if (typeof name !== 'string') throw new ToolError(`line ${number}: the name of a header is not valid UTF-8`);
    return name;
  };
  return { key: part(key), value: part(value), headers: headers.map(([name, text]) => [nameOf(name), part(text)]) };
}

/** Whether the line is blank and lacks a separator that a record needs. */
export function isBlankWithoutSeparator(line: string, settings: ReaderSettings): boolean {
  if (settings.ignoreError || line.trim() !== '') return false;
  return (
    (settings.parseKey && !line.includes(settings.keySeparator)) || (settings.parseHeaders && !line.includes(settings.headersDelimiter))
  );
}
