/** The schema that a deserializer was created with, in whose form the application wants the values. */
import { SchemaError, type AnySchema, type SchemaReference } from '@millrace/schema';
import { BoundedMap } from './bounded-map.js';
import type { Codec, Decode } from './codec.js';
import { parseRegistered, qualifiedReferences, schemaBytes, schemaKey } from './references.js';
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

  /** `target` is the latest version if the deserializer follows it, and otherwise the writer's schema. */
  async conversion(writer: RegisteredSchema, target: RegisteredSchema): Promise<Conversion<T> | undefined> {
    const { text, references } = this.#options;
    const candidates = references === undefined ? [[], qualifiedReferences(target), qualifiedReferences(writer)] : [references];
    let failure: unknown;
    for (const candidate of candidates) {
      try {
        const conversion = await this.#compiled({ ...target, schema: text, references: candidate });
        if (references === undefined && candidate.length > 0)
          this.#settings.warn(
            'MLR_NO_REFERENCES',
            "the deserializer's schema uses types of other subjects, whose versions may differ from record to record; pass references",
            { oncePer: this },
          );
        return conversion;
      } catch (error) {
        if (error instanceof RegistryError) throw error;
        failure = error;
      }
    }
    const hint = references === undefined && failure instanceof SchemaError ? '; if it uses types of other subjects, pass references' : '';
    const message = `schema of the deserializer cannot be used: ${messageOf(failure)}${hint}`;
    // JSON is readable without the schema, and applications pass one just for its TypeScript type.
    if (writer.schemaType !== 'JSON' || references !== undefined) throw new TypeError(message, { cause: failure });
    this.#settings.warn('MLR_UNUSABLE_SCHEMA', `defaults are not filled in, because the ${message}`, { oncePer: this });
    return undefined;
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
