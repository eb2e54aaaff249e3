/** JSON with a schema: text in UTF-8, checked when written and when read. */
import { jsonValueCheck, parseSchema, type JsonCheck, type JsonSchema, type ResolveReference } from '@millrace/schema';
import type { Codec, Decode, SchemaFormat } from '../codec.js';
import type { SchemaToRegister } from '../registry/registry-api.js';
import { plainToCel } from '../rules/cel-values.js';
import type { FieldVisitor } from '../rules/field-visitor.js';
import { messageOf, ValueError } from '../serde-error.js';
import { checkWritten, parsedJson, valueToValidate, writtenJson, type InexactNumbers } from './exact-numbers.js';
import { JsonFields } from './map-json-fields.js';

export interface JsonValueOptions {
  /** Check values against the schema when they are written and read. Default: true. */
  validate?: boolean;
  /**
   * `linear` does not check patterns with look-around or back references. `native` runs them as RegExp, which may take exponential
   * time. Default: linear.
   */
  patterns?: 'linear' | 'native';
  /**
   * For numbers that JavaScript would round, such as 64-bit IDs. `refuse` fails. `keep` reads and writes integers beyond 2^53 as bigint,
   * and long decimals as `JsonNumber`. `round` reads the nearest number. Default: refuse.
   */
  inexactNumbers?: InexactNumbers;
}

const noIndexes: Uint8Array = new Uint8Array(0);
const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: false });

export function jsonFormat({ validate = true, patterns = 'linear', inexactNumbers = 'refuse' }: JsonValueOptions): SchemaFormat<unknown> {
  if (inexactNumbers !== 'refuse' && inexactNumbers !== 'keep' && inexactNumbers !== 'round')
    throw new TypeError(`inexactNumbers: expected refuse, keep or round, got ${JSON.stringify(inexactNumbers)}`);
  return {
    schemaType: 'JSON',
    compile: (schema: SchemaToRegister, resolve: ResolveReference) => {
      const parsed = parseSchema('JSON', { schema: schema.schema, references: schema.references, resolve });
      return new JsonCodec(parsed, validate ? jsonValueCheck(parsed, { patterns }) : undefined, inexactNumbers);
    },
  };
}

export class JsonCodec implements Codec<unknown> {
  readonly recordName: string | undefined;
  readonly #schema: JsonSchema;
  readonly #check: JsonCheck | undefined;
  readonly #inexactNumbers: InexactNumbers;
  #fields: JsonFields | undefined;

  constructor(schema: JsonSchema, check: JsonCheck | undefined, inexactNumbers: InexactNumbers) {
    this.recordName = schema.name;
    this.#schema = schema;
    this.#check = check;
    this.#inexactNumbers = inexactNumbers;
  }

  indexesOf(): Uint8Array {
    return noIndexes;
  }

  encode(value: unknown, room: number): Uint8Array {
    const text = writtenJson(value, this.#inexactNumbers);
    this.#validate(value, text);
    checkWritten(value, this.#inexactNumbers);
    const length = Buffer.byteLength(text);
    const bytes = Buffer.allocUnsafe(room + length);
    bytes.write(text, room);
    return bytes;
  }

  decode(bytes: Uint8Array, start: number): unknown {
    let text: string;
    let value: unknown;
    try {
      text = utf8.decode(start === 0 ? bytes : bytes.subarray(start));
      value = parsedJson(text, this.#inexactNumbers);
    } catch (error) {
      if (error instanceof ValueError) throw error;
      throw new ValueError([], `cannot read ${bytes.length - start} bytes as JSON: ${messageOf(error)}`, error);
    }
    this.#validate(value, text);
    return value;
  }

  /** JSON names its members, so no schema is needed to read it. */
  readerOf(): Decode<unknown> {
    return (bytes, start) => this.decode(bytes, start);
  }

  toPlain(value: unknown): unknown {
    return this.#asEncoded(value);
  }

  fromPlain(plain: unknown): unknown {
    this.#validate(plain, writtenJson(plain, this.#inexactNumbers));
    return plain;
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

  #validate(value: unknown, text: string): void {
    const problem = this.#check?.(this.#inexactNumbers === 'keep' ? valueToValidate(text) : value);
    if (problem !== undefined) throw new ValueError([], problem.place === '$' ? problem.detail : `${problem.detail} at ${problem.place}`);
  }
}
