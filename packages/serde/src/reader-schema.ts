/** The schema that a deserializer was created with, in whose form the application wants the values. */
import { SchemaError, type AnySchema, type SchemaReference } from '@millrace/schema';
import { BoundedMap } from './bounded-map.js';
import type { Codec, Decode } from './codec.js';
import { parseRegistered, schemaBytes, schemaKey } from './references.js';
import type { RegisteredSchema, SchemaInContext } from './registry/registry-api.js';
import { RegistryError } from './registry/registry-error.js';
import { messageOf } from './serde-error.js';
import type { SerdeSettings } from './serde-options.js';

export interface Conversion<T> {
  /** Reads the writer's bytes in one step, if the format can. */
  readerOf?(writer: Codec<T>): Decode<T>;
  /** Converts values of a registered schema. Undefined if they need no change. */
  from(registered: Codec<T>): ((value: T) => T) | undefined;
}

export interface ReaderSchemaOptions<T> {
  readonly text: string;
  readonly references: readonly SchemaReference[] | undefined;
  compile(schema: AnySchema): Conversion<T>;
}

export class ReaderSchema<T> {
  readonly #options: ReaderSchemaOptions<T>;
  readonly #settings: SerdeSettings;
  readonly #conversions: BoundedMap<string, Conversion<T>>;

  constructor(options: ReaderSchemaOptions<T>, settings: SerdeSettings) {
    this.#options = options;
    this.#settings = settings;
    this.#conversions = new BoundedMap(settings.cacheSize);
  }

  /** References are resolved in the context of `target`, the registered schema that a record is read with. */
  async conversion(target: RegisteredSchema): Promise<Conversion<T>> {
    const { text, references } = this.#options;
    try {
      return await this.#compiled({ ...target, schema: text, references: references ?? [] });
    } catch (error) {
      if (error instanceof RegistryError) throw error;
      const hint = references === undefined && error instanceof SchemaError ? '; if it uses types of other subjects, pass references' : '';
      throw new TypeError(`schema of the deserializer cannot be used: ${messageOf(error)}${hint}`, { cause: error });
    }
  }

  async #compiled(schema: SchemaInContext): Promise<Conversion<T>> {
    const key = schemaKey(schema);
    const known = this.#conversions.get(key);
    if (known !== undefined) return known;
    const parsed = await parseRegistered(this.#settings.registry, schema);
    const conversion = this.#options.compile(parsed);
    this.#conversions.set(key, conversion, schemaBytes(schema, parsed));
    return conversion;
  }
}
