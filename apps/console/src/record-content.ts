/** Turns the bytes of keys, values and headers into text that people can read. That text is for display, and is never written back. */
import type { ConsumerRecord } from '@millrace/client';
import type { Clock } from '@millrace/platform';
import { type Part, RegistryError, type SchemaRegistryClient } from '@millrace/serde';
import { schemaIdOf } from '@millrace/serde/internal';
import { JsonNumber, readJson } from '@millrace/text';
import type { Content, Decoder, RecordRow } from './api.js';
import { ConsoleError } from './errors.js';
import { mayQuoteRecord } from './failure-headers.js';
import { isMaskedHeader, MASK, maskedTree, type PartMasks } from './masked-values.js';
import type { TopicMasks } from './masks.js';
import { recordWithoutSecrets } from './secrets.js';
import { asBuffer, codecs } from './values/encodings.js';
import { readMessagePack } from './values/message-pack.js';
import { type SchemaRead, schemaReader } from './values/schema-trees.js';
import { membersOf, shownText, textOf, typedValue, utf8Of } from './values/trees.js';

export type ShownRecord = Pick<ConsumerRecord, 'topic' | 'partition' | 'offset' | 'timestamp' | 'key' | 'value' | 'headers'>;

/** How one user looks at one topic. */
export interface View {
  readonly key: Decoder;
  readonly value: Decoder;
  readonly hidesSecrets: boolean;
  /** A failed record also has the masks of the topics that it came from. */
  masksOf(record: ShownRecord): TopicMasks | null;
}

/** Content whose text is complete, except for binary data. */
export interface Decoded extends Omit<Content, 'isCut'> {
  /** The value with the types that its text does not show; see values/trees.ts. */
  readonly tree?: unknown;
  /** The registry's failure, if that is why the content is not decoded. */
  readonly outage?: string | undefined;
}

export interface DecodedRecord {
  /** It has the bytes of masked parts too, which must not leave the console. */
  readonly record: ShownRecord;
  /** Whether the error of a failed record could quote something that is hidden. */
  readonly hidesError: boolean;
  readonly key: Decoded;
  readonly value: Decoded;
  readonly headers: readonly (readonly [string, Decoded])[];
}

/** Of binary data only this much becomes text. */
const MAX_BINARY_BYTES = 64 * 1024;
/** A larger value is masked as a whole, because looking for its fields would delay other requests. */
const MAX_MASKED_BYTES = 1024 * 1024;

/** A failed lookup is kept for this long. Otherwise each record would wait for a registry that is down. */
const RETRY_AFTER_MS = 10_000;
/** Any binary value that begins with a zero seems to have a schema ID, so there can be as many IDs as records. */
const MAX_READERS = 1_000;

const plain = { schemaId: null, problem: null, isMasked: false, isVerbatim: false } as const;
const nothing: Decoded = { ...plain, format: 'null', bytes: 0, text: '' };
const masked: Decoded = { ...plain, format: 'text', bytes: Buffer.byteLength(MASK), text: MASK, isMasked: true };

export class RecordDecoder {
  readonly #registry: SchemaRegistryClient | null;
  readonly #clock: Clock;
  readonly #readers = new Map<string, { readonly read: Promise<SchemaRead>; untilMs: number }>();

  constructor(registry: SchemaRegistryClient | null, clock: Clock) {
    this.#registry = registry;
    this.#clock = clock;
  }

  async decode(stored: ShownRecord, view: View): Promise<DecodedRecord> {
    const record = view.hidesSecrets ? recordWithoutSecrets(stored) : stored;
    const masks = view.masksOf(stored);
    const value = await this.#masked('value', record, view.value, masks);
    const ofHeaders = masks?.headers ?? null;
    const hidesError = masks !== null || record !== stored;
    const isHidden = (name: string, bytes: Uint8Array | null): boolean =>
      (hidesError && mayQuoteRecord(name)) ||
      (ofHeaders !== null && ((bytes?.length ?? 0) > MAX_MASKED_BYTES || isMaskedHeader(name, bytes, ofHeaders)));
    return {
      record,
      hidesError,
      key: await this.#masked('key', record, view.key, masks),
      value: record === stored || value.isMasked ? value : { ...plainContent(record.value), isMasked: true },
      headers: record.headers.map(({ key, value: bytes }) => [key, isHidden(key, bytes) ? masked : plainContent(bytes)] as const),
    };
  }

  /** The schema with which the part was written, if the console has a registry. */
  schemaIdOf(part: Part, bytes: Uint8Array, headers: ShownRecord['headers']): number | string | null {
    const id = this.#registry === null ? null : schemaIdOf(bytes, headers, part);
    // IDs begin at 1. Numbers of eight bytes, such as the counts of Kafka Streams, mostly begin with five zeros.
    return typeof id === 'number' && id <= 0 ? null : id;
  }

  async #masked(part: Part, record: ShownRecord, decoder: Decoder, masks: TopicMasks | null): Promise<Decoded> {
    const [bytes, paths] = [record[part], masks?.[part] ?? null];
    if (bytes === null) return nothing;
    if (paths === null) return this.#chosen(part, record, bytes, decoder);
    // Any other decoder would show bytes of masked fields, for example as the time of a window.
    const hasFields =
      decoder === 'auto' || (['json', 'msgpack'].includes(decoder) && this.schemaIdOf(part, bytes, record.headers) === null);
    return hasFields && bytes.length <= MAX_MASKED_BYTES ? maskedContent(await this.#chosen(part, record, bytes, decoder), paths) : masked;
  }

  async #chosen(part: Part, record: ShownRecord, bytes: Uint8Array, decoder: Decoder): Promise<Decoded> {
    if (decoder === 'auto') return this.#automatic(part, record, bytes);
    try {
      if (decoder !== 'time-window' && decoder !== 'session-window') return chosenContent(asBuffer(bytes), decoder);
      const { inner, times } = windowOf(asBuffer(bytes), decoder);
      const key = await this.#automatic(part, record, inner);
      return { ...treeContent('window', bytes, { key: treeOf(key), ...times }), outage: key.outage };
    } catch (error) {
      return { ...plainContent(bytes), problem: (error as Error).message };
    }
  }

  async #automatic(part: Part, { topic, headers }: ShownRecord, bytes: Uint8Array): Promise<Decoded> {
    const schemaId = this.schemaIdOf(part, bytes, headers);
    if (this.#registry === null || schemaId === null) return plainContent(bytes);
    try {
      const content = await (await this.#reader(this.#registry, topic, part, schemaId))(topic, bytes, headers);
      if (content.format === 'json') return { ...plain, ...content, bytes: bytes.length, schemaId };
      return { ...treeContent(content.format, bytes, content.tree), schemaId };
    } catch (error) {
      return { ...plainContent(bytes), schemaId, problem: (error as Error).message, outage: outageOf(error) };
    }
  }

  #reader(registry: SchemaRegistryClient, topic: string, part: Part, schemaId: number | string): Promise<SchemaRead> {
    const key = `${topic} ${part} ${schemaId}`;
    const known = this.#readers.get(key);
    if (known !== undefined && this.#clock.monotonic() < known.untilMs) return known.read;
    if (this.#readers.size >= MAX_READERS) this.#readers.clear();
    const reader = { read: schemaReader(registry, topic, part, schemaId), untilMs: Infinity };
    this.#readers.set(key, reader);
    reader.read.catch(() => {
      reader.untilMs = this.#clock.monotonic() + RETRY_AFTER_MS;
    });
    return reader.read;
  }
}

/** An unknown ID is a problem of one record. Any other failure of the registry says nothing about the record. */
function outageOf(error: unknown): string | undefined {
  if (error instanceof RegistryError) return error.isNotFound ? undefined : error.message;
  return error instanceof Error ? outageOf(error.cause) : undefined;
}

/** Without the schema, a search would miss the record and an export would lack its fields. @throws ConsoleError */
export function requireSchemas(decoded: DecodedRecord, parts: readonly Part[]): void {
  const outage = parts.map((part) => decoded[part].outage).find((text) => text !== undefined);
  if (outage !== undefined)
    throw new ConsoleError(503, 'UNREACHABLE_REGISTRY', `The records cannot be decoded without the schema registry: ${outage}`);
}

function plainContent(bytes: Uint8Array | null): Decoded {
  if (bytes === null) return nothing;
  const text = textOf(bytes);
  if (text === null) return chosenContent(asBuffer(bytes), 'hex');
  const ends = `${text.trimStart().at(0)}${text.trimEnd().at(-1)}`;
  return { ...plain, bytes: bytes.length, format: ends === '{}' || ends === '[]' ? 'json' : 'text', text, isVerbatim: true };
}

/** @throws an error that says why the decoder does not fit */
function chosenContent(bytes: Buffer, decoder: Exclude<Decoder, 'auto' | 'time-window' | 'session-window'>): Decoded {
  const shared = { ...plain, bytes: bytes.length };
  switch (decoder) {
    case 'hex':
      return { ...shared, format: 'binary', text: bytes.toString('hex', 0, MAX_BINARY_BYTES) };
    case 'text':
      return { ...shared, format: 'text', text: bytes.toString(), isVerbatim: utf8Of(bytes) !== null };
    case 'json': {
      const text = codecs.text.read(bytes);
      // Only the syntax is checked here.
      JSON.parse(text);
      return { ...shared, format: 'json', text, isVerbatim: true };
    }
    case 'msgpack':
      return treeContent('msgpack', bytes, readMessagePack(bytes));
    case 'uuid':
      // Kafka's UUIDSerializer writes the text.
      return bytes.length === 36 ? plainContent(bytes) : { ...shared, format: 'uuid', text: codecs.uuid.read(bytes) };
    default: {
      const text = codecs[decoder].read(bytes);
      return { ...shared, format: decoder, text, tree: decoder === 'double' ? Number(text) : new JsonNumber(text) };
    }
  }
}

function treeContent(format: Decoded['format'], bytes: Uint8Array, tree: unknown): Decoded {
  return { ...plain, format, bytes: bytes.length, text: shownText(tree), tree };
}

function treeOf({ format, text, tree }: Decoded): unknown {
  if (tree !== undefined) return tree;
  try {
    return format === 'json' ? readJson(text) : format === 'binary' ? `0x${text}` : text;
  } catch {
    return text;
  }
}

/** Kafka Streams appends the start of a time window to the key, and the end and then the start of a session. */
function windowOf(bytes: Buffer, kind: 'time-window' | 'session-window'): { inner: Buffer; times: Record<string, Date> } {
  const size = kind === 'time-window' ? 8 : 16;
  const timeAt = (fromEnd: number): Date => {
    const time = new Date(bytes.length < size ? NaN : Number(bytes.readBigInt64BE(bytes.length - fromEnd)));
    if (Number.isNaN(time.getTime())) throw new RangeError(`expected ${size} bytes at the end with the time of a window`);
    return time;
  };
  return { inner: bytes.subarray(0, -size), times: { start: timeAt(8), ...(size === 16 && { end: timeAt(16) }) } };
}

/** Also the size and the problem could tell something about a masked field. */
function maskedContent(content: Decoded, paths: PartMasks): Decoded {
  const whole = treeOf(content);
  if (content.problem !== null || (!Array.isArray(whole) && membersOf(whole) === null)) return { ...masked, outage: content.outage };
  try {
    const tree = maskedTree(whole, paths);
    if (tree === MASK) return masked;
    const text = shownText(tree);
    return { ...masked, format: content.format, schemaId: content.schemaId, bytes: Buffer.byteLength(text), text, tree };
  } catch {
    // The value is nested too deeply.
    return masked;
  }
}

export function typedContent({ tree }: Decoded): unknown {
  return tree === undefined ? undefined : typedValue(tree);
}

export function recordRow({ record, key, value, headers }: DecodedRecord, maxChars: number): RecordRow {
  const cut = ({ tree: _tree, outage: _outage, ...decoded }: Decoded): Content => {
    const isShort = decoded.text.length <= maxChars;
    const isWhole = decoded.format !== 'binary' || decoded.text.length === 2 * decoded.bytes;
    return { ...decoded, text: isShort ? decoded.text : decoded.text.slice(0, maxChars), isCut: !isShort || !isWhole };
  };
  return {
    partition: record.partition,
    offset: record.offset,
    timestamp: record.timestamp,
    key: cut(key),
    value: cut(value),
    headers: headers.map(([name, content]) => [name, cut(content)] as const),
  };
}
