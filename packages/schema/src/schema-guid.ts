import { getTextEncoding } from '@bufbuild/protobuf/wire';
import { md5 as portableMd5 } from '@noble/hashes/legacy.js';
import type { Metadata, Rule, RuleSet } from './data-contract.js';
import type { SchemaReference } from './schema-reference.js';

/** The content that identifies a schema. The same content has the same GUID in every registry, and one ID per context. */
export interface SchemaContent {
  /** The canonical text. */
  readonly schema: string;
  readonly references?: readonly SchemaReference[] | undefined;
  readonly metadata?: Metadata | undefined;
  readonly ruleSet?: RuleSet | undefined;
}

/** Replaces the MD5 of this package if the platform has a faster one. */
export type Md5 = (bytes: Uint8Array) => Uint8Array;

/** This package is pure, so it cannot use the hash functions of the platform. */
export const md5: Md5 = portableMd5;

const hex: readonly string[] = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** The GUID of Confluent 8.0: the MD5 of the content in the form of a UUID. */
export function schemaGuid(content: SchemaContent, hash: Md5 = md5): string {
  const digest = hash(hashedBytes(content));
  let text = '';
  for (let i = 0; i < 16; i++) text += (i === 4 || i === 6 || i === 8 || i === 10 ? '-' : '') + hex[digest[i] ?? 0];
  return text;
}

/** The bytes to hash: all parts without lengths or separators, as in Confluent. */
export function hashedBytes(content: SchemaContent): Uint8Array {
  const parts: (string | number[])[] = [content.schema];
  for (const { name, subject, version } of content.references ?? []) {
    parts.push(name, subject, [(version >> 24) & 255, (version >> 16) & 255, (version >> 8) & 255, version & 255]);
  }
  if (content.metadata !== undefined) parts.push([1], ...metadataParts(content.metadata));
  if (content.ruleSet !== undefined) parts.push([1], ...ruleSetParts(content.ruleSet));
  return joinedBytes(parts);
}

function metadataParts(metadata: Metadata): string[] {
  return [
    ...sortedEntries(metadata.tags).flatMap(([path, tags]) => [path, ...sortedSet(tags)]),
    ...sortedEntries(metadata.properties).flat(),
    ...sortedSet(metadata.sensitive ?? []),
  ];
}

function ruleSetParts(ruleSet: RuleSet): (string | number[])[] {
  const rules = [...(ruleSet.migrationRules ?? []), ...(ruleSet.domainRules ?? []), ...(ruleSet.encodingRules ?? [])];
  return [...rules.flatMap(ruleParts), ...(ruleSet.enableAt === undefined ? [] : [ruleSet.enableAt])];
}

/** The defaults of kind and mode are hashed too. */
function ruleParts(rule: Rule): (string | number[])[] {
  return [
    // A client may send a rule without a name. It is refused later.
    (rule.name as string | undefined) ?? '',
    rule.doc ?? '',
    rule.kind ?? 'TRANSFORM',
    rule.mode ?? 'WRITEREAD',
    rule.type ?? '',
    ...sortedSet(rule.tags ?? []),
    ...sortedEntries(rule.params).flat(),
    rule.expr ?? '',
    rule.onSuccess ?? '',
    rule.onFailure ?? '',
    ...(rule.disabled === true ? [[1]] : []),
  ];
}

function sortedEntries<V>(record: Readonly<Record<string, V>> | undefined): [string, V][] {
  return Object.entries(record ?? {}).toSorted(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
}

function sortedSet(texts: readonly string[]): string[] {
  return [...new Set(texts)].toSorted();
}

function joinedBytes(parts: readonly (string | readonly number[])[]): Uint8Array {
  const { encodeUtf8 } = getTextEncoding();
  const [only] = parts;
  // The fast path for schemas without references, metadata and rules.
  if (parts.length === 1 && typeof only === 'string') return encodeUtf8(only);
  const chunks = parts.map((part) => (typeof part === 'string' ? encodeUtf8(part) : Uint8Array.from(part)));
  const bytes = new Uint8Array(chunks.reduce((length, chunk) => length + chunk.length, 0));
  let offset = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, offset);
    offset += chunk.length;
  }
  return bytes;
}
