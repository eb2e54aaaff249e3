/** JSON with a schema: text in UTF-8, checked when written and when read. */
import { hasWarned } from '@millrace/platform/warnings';
import { jsonValueCheck, type JsonCheck, type JsonSchema } from '@millrace/schema';
import {
  equivalenceKey,
  formatlessValueCheck,
  jsonDefaults,
  jsonProjection,
  untranslatedValueCheck,
  type FillDefaults,
} from '@millrace/schema/internal';
import type { Codec, Decode, SchemaFormat } from '../codec.js';
import type { Conversion } from '../reader-schema.js';
import { plainToCel } from '../rules/cel-values.js';
import type { FieldVisitor } from '../rules/field-visitor.js';
import { messageOf, shown, ValueError } from '../serde-error.js';
import { skippedPatternText, warnTo, type Warn } from '../warnings.js';
import { checkWritten, parsedJson, valueToValidate, writtenJson, type InexactNumbers } from './exact-numbers.js';
import { JsonFields } from './map-json-fields.js';
import { withoutAnnotations } from './stable-schema.js';

export interface JsonValueOptions {
  /**
   * Checks values against the schema when they are written and read. Default: they are checked, but a reader only warns about a wrong
   * `format`.
   */
  validate?: boolean;
  /**
   * With `'linear'`, a serializer rejects a value that needs a pattern with lookaround or backreferences, and a deserializer skips the
   * pattern with a warning. `'native'` uses `RegExp`, which may take exponential time. Default: `'linear'`.
   */
  patterns?: 'linear' | 'native';
  /**
   * For numbers that JavaScript would round: `'refuse'` fails, `'round'` rounds them, and `'keep'` uses bigint and `JsonNumber`.
   * Default: `'refuse'`.
   */
  inexactNumbers?: InexactNumbers;
}

const noIndexes: Uint8Array = new Uint8Array(0);
const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: false });

/** A serializer that skipped a pattern would write values that violate it. */
export function jsonWritingFormat(options: JsonValueOptions): SchemaFormat<unknown> {
  const advice = options.patterns === 'native' ? 'Correct it' : "Rewrite it, or set patterns: 'native' to run it as a RegExp";
  return jsonFormat(options, undefined, (pattern) => {
    throw new TypeError(
      `values cannot be checked against the pattern ${shown(pattern)}, because it is invalid or cannot run in linear time. ${advice}`,
    );
  });
}

export function jsonFormat(
  { validate, patterns = 'linear', inexactNumbers = 'refuse' }: JsonValueOptions,
  warn: Warn = warnTo(() => {}),
  rejectPattern?: (pattern: string) => never,
): SchemaFormat<unknown> {
  if (inexactNumbers !== 'refuse' && inexactNumbers !== 'keep' && inexactNumbers !== 'round')
    throw new TypeError(`inexactNumbers: expected refuse, keep or round, got ${JSON.stringify(inexactNumbers)}`);
  const onSkippedPattern = (pattern: string): void =>
    rejectPattern?.(pattern) ??
    warn(
      'MLR_SKIPPED_PATTERN',
      `${skippedPatternText(pattern)}${patterns === 'native' ? '' : "; to run it as a RegExp, set patterns: 'native'"}`,
    );
  return {
    schemaType: 'JSON',
    compile: (schema: JsonSchema) => {
      const check = validate === undefined || validate ? jsonValueCheck(schema, { patterns, onSkippedPattern }) : undefined;
      const strict = check && readingCheck(check, schema, patterns, warn);
      const checks = strict && { write: check, read: validate ? strict : withAnyFormat(strict, schema, patterns, warn) };
      return new JsonCodec(schema, checks, { patterns, inexactNumbers });
    },
    recordsOf: (schema: JsonSchema) => new JsonFields(schema).records(),
    encodingOf: ({ canonicalString, referenced }: JsonSchema) =>
      JSON.stringify([canonicalString, ...referenced.values()].map(withoutAnnotations)),
  };
}

/** Topics hold records of serializers that gave patterns RE2's meaning. What those accepted must stay readable. @compat 0.3 */
function readingCheck(check: JsonCheck, schema: JsonSchema, patterns: 'linear' | 'native', warn: Warn): JsonCheck {
  let untranslated: JsonCheck | undefined;
  return (value) => {
    const problem = check(value);
    if (problem === undefined || (untranslated ??= untranslatedValueCheck(schema, { patterns }))(value) !== undefined) return problem;
    warn(
      'MLR_PATTERN_VIOLATED',
      `a record violates a pattern of its schema at ${problem.place}; it is read because it matches by the rules of RE2`,
      { oncePer: check },
    );
    return undefined;
  };
}

/** Confluent's clients write such records by default, for example with a date-time of Python that has no time zone. */
function withAnyFormat(strict: JsonCheck, schema: JsonSchema, patterns: 'linear' | 'native', warn: Warn): JsonCheck {
  let formatless: JsonCheck | undefined;
  return (value) => {
    if (hasWarned(strict, 'MLR_FORMAT_VIOLATED') && formatless!(value) === undefined) return undefined;
    const problem = strict(value);
    if (problem === undefined) return undefined;
    formatless ??= formatlessValueCheck(schema, { patterns });
    const other = formatless(value);
    if (other !== undefined) return other;
    warn(
      'MLR_FORMAT_VIOLATED',
      `a record violates a format of its schema at ${problem.place}, and is read anyway. To reject such records, set validate: true`,
      { oncePer: strict },
    );
    return undefined;
  };
}

/** Gives values the defaults that the application's schema requires. */
export function jsonConversion(own: JsonSchema, options: JsonValueOptions): Conversion<unknown> {
  const fill = jsonDefaults(own, fillOptions(options));
  return {
    from: (registered) => (fill === undefined || (registered instanceof JsonCodec && registered.hasSchema(own)) ? undefined : fill),
  };
}

function fillOptions({ patterns, inexactNumbers = 'refuse' }: JsonValueOptions): Parameters<typeof jsonDefaults>[1] {
  return {
    patterns,
    parse: (text) => parsedJson(text, inexactNumbers),
    toValidate: (value) => (inexactNumbers === 'keep' ? valueToValidate(writtenJson(value, 'keep')) : value),
  };
}

type Checks = Readonly<Record<'write' | 'read', JsonCheck>>;

export class JsonCodec implements Codec<unknown> {
  readonly recordName: string | undefined;
  readonly #schema: JsonSchema;
  readonly #checks: Checks | undefined;
  readonly #fill: FillDefaults | undefined;
  readonly #inexactNumbers: InexactNumbers;
  readonly #options: JsonValueOptions;
  #projection: FillDefaults | undefined;
  #fields: JsonFields | undefined;

  constructor(schema: JsonSchema, checks: Checks | undefined, options: JsonValueOptions & { inexactNumbers: InexactNumbers }) {
    this.recordName = schema.name;
    this.#schema = schema;
    this.#checks = checks;
    this.#options = options;
    this.#fill = jsonDefaults(schema, fillOptions(options));
    this.#inexactNumbers = options.inexactNumbers;
  }

  hasSchema(schema: JsonSchema): boolean {
    return equivalenceKey(schema) === equivalenceKey(this.#schema);
  }

  indexesOf(): Uint8Array {
    return noIndexes;
  }

  encode(value: unknown, room: number): Uint8Array {
    const text = writtenJson(value, this.#inexactNumbers);
    this.#validate('write', value, text);
    checkWritten(value, this.#inexactNumbers);
    const length = Buffer.byteLength(text);
    const bytes = Buffer.allocUnsafe(room + length);
    bytes.write(text, room);
    return bytes;
  }

  decode(bytes: Uint8Array, start: number): unknown {
    return this.#read(bytes, start, undefined);
  }

  #read(bytes: Uint8Array, start: number, fill: FillDefaults | undefined): unknown {
    let text: string;
    let value: unknown;
    try {
      text = utf8.decode(start === 0 ? bytes : bytes.subarray(start));
      value = parsedJson(text, this.#inexactNumbers);
    } catch (error) {
      if (error instanceof ValueError) throw error;
      throw new ValueError([], `cannot read ${bytes.length - start} bytes as JSON: ${messageOf(error)}`, error);
    }
    if (fill !== undefined) {
      value = fill(value);
      if (this.#inexactNumbers === 'keep') text = writtenJson(value, 'keep');
    }
    this.#validate('read', value, text);
    return value;
  }

  /** JSON names its members, so the writer's schema is not needed to read it. */
  readerOf(): Decode<unknown> {
    return (bytes, start) => this.#read(bytes, start, this.#fill);
  }

  /** The writer validated the ciphertext, so the reader does too. Its defaults are plain text, and are added after the decryption. */
  async decodeChanged(
    bytes: Uint8Array,
    indexes: readonly number[],
    change: (value: unknown) => Promise<unknown>,
    read: Decode<unknown>,
    reader?: Codec<unknown>,
  ): Promise<unknown> {
    const validated = read(bytes, 0, indexes);
    const fill = reader !== this && reader instanceof JsonCodec ? reader.#fill : undefined;
    return fill === undefined ? change(validated) : fill(await change(parsedJson(utf8.decode(bytes), this.#inexactNumbers)));
  }

  project(value: unknown, writer: Codec<unknown>): unknown {
    if (!(writer instanceof JsonCodec)) return value;
    this.#projection ??= jsonProjection(this.#schema, fillOptions(this.#options));
    // The application can have changed the value in place. A property that neither schema allows is its mistake.
    writer.#validate('read', value, writtenJson(value, writer.#inexactNumbers));
    return this.#projection(value);
  }

  toPlain(value: unknown): unknown {
    return this.#asEncoded(value);
  }

  fromPlain(plain: unknown): unknown {
    const value = this.#fill === undefined ? plain : this.#fill(plain);
    this.#validate('read', value, writtenJson(value, this.#inexactNumbers));
    return value;
  }

  toCel(value: unknown): unknown {
    return plainToCel(this.#asEncoded(value));
  }

  fromCel(result: unknown): unknown {
    return result;
  }

  mapFields(value: unknown, visit: FieldVisitor): Promise<unknown> {
    return (this.#fields ??= new JsonFields(this.#schema)).map(this.#asEncoded(value), visit);
  }

  /** Rules see what is written: the text of a Date, for example. */
  #asEncoded(value: unknown): unknown {
    const text = writtenJson(value, this.#inexactNumbers);
    checkWritten(value, this.#inexactNumbers);
    return parsedJson(text, this.#inexactNumbers);
  }

  #validate(use: keyof Checks, value: unknown, text: string): void {
    const problem = this.#checks?.[use](this.#inexactNumbers === 'keep' ? valueToValidate(text) : value);
    if (problem !== undefined) throw new ValueError([], problem.place === '$' ? problem.detail : `${problem.detail} at ${problem.place}`);
  }
}
