/**
 * The rules for a new version of a Standard Schema: its objects are closed, and its formats are compared. Existing versions stay in use.
 * Add no further spelling to this search, and no further refusal: both decide at the first write in production.
 */
import type { AnySchema, CompatibilityLevel } from '@millrace/schema';
import { compatibilityLevel } from '@millrace/schema/internal';
import { findSchema, INCOMPATIBLE, liveVersions, register, undefinedIfUnusable } from '../find-schema.js';
import type { FindOptions, OwnSchema } from '../own-schema.js';
import { parseRegistered } from '../references.js';
import type { RegisteredSchema } from '../registry/registry-api.js';
import type { ListingRegistry } from '../registry/registry-client.js';
import { RegistryError } from '../registry/registry-error.js';
import { warnOf, type SerializerOptions } from '../serde-options.js';
import type { Warn } from '../warnings.js';
import { openObjectCount } from './closed-objects.js';
import type { ConvertedSchema } from './converted-schema.js';
import { formatChanges } from './format-changes.js';

export class StandardVersion {
  readonly #subject: string;
  readonly #own: OwnSchema;
  readonly #converted: ConvertedSchema;
  readonly #find: FindOptions;
  readonly #registry: ListingRegistry;
  readonly #warn: Warn;
  readonly #part: string;

  constructor(subject: string, own: OwnSchema, converted: ConvertedSchema, options: SerializerOptions, find: FindOptions) {
    this.#subject = subject;
    this.#own = own;
    this.#converted = converted;
    this.#find = find;
    this.#registry = options.registry;
    this.#warn = warnOf(options);
    const part = options.part ?? /-(key|value)$/.exec(subject)?.[1];
    if (part === undefined)
      throw new TypeError(
        `the name of subject ${subject} does not show whether it is for keys, which a new version would move to other partitions. ` +
          "Set part: 'key' or part: 'value'",
      );
    this.#part = part;
  }

  async register(): Promise<RegisteredSchema> {
    const versions = await liveVersions(this.#registry, this.#subject).catch(undefinedIfUnusable);
    if (versions === undefined) return this.#registerAsPrinted();
    const { text, earlierTexts } = this.#converted;
    for (const form of versions.length === 0 ? [] : new Set([...earlierTexts, text, this.#closed(text)]))
      if ((await this.#send('lookup', form).catch(undefinedIfUnusable)) !== undefined) return this.#send('register', form);

    const config = await this.#registry.config?.(this.#subject, { defaultToGlobal: true }).catch(undefinedIfUnusable);
    const level = compatibilityLevel(config?.compatibilityLevel ?? '');
    const latest = versions.at(-1);
    const change = await this.#changeAfter(latest, level).catch(undefinedIfUnusable);
    if (change !== undefined) {
      const lookup = { ...this.#find, isRegistering: false };
      const respelled = await findSchema(this.#registry, this.#subject, this.#own, lookup).catch(undefinedIfUnusable);
      if (respelled !== undefined) return respelled;
      const message = `${change}. Use a new field. If all records fit, register the schema with \`millrace schema export <module>\` and \`schema register\``;
      // Without the level, or with groups, the versions that were compared may be the wrong ones.
      if (level === undefined || config?.compatibilityGroup !== undefined) this.#warn('MLR_FORMAT_CHANGED', message);
      else throw new RegistryError(message, { status: INCOMPATIBLE, errorCode: INCOMPATIBLE, url: '' });
    }
    // At the forward levels, it is an open object that takes new properties.
    if (level?.startsWith('FORWARD') === true || this.#part === 'key') return this.#registerAsPrinted();
    return latest === undefined ? this.#registerFirst(level) : this.#registerAfter(latest, level);
  }

  async #registerFirst(level: CompatibilityLevel | undefined): Promise<RegisteredSchema> {
    // At the full levels, a closed object takes no new property either, and it locks out producers that register the open one.
    if (level?.startsWith('FULL') === true) return this.#registerAsPrinted();
    const schema = this.#closed(this.#converted.text);
    const registered = await this.#send('register', schema);
    if (this.#converted.describesInput && level !== 'NONE' && openObjectCount(schema) > 0)
      this.#warnOfOpenObject('use a strict object such as z.strictObject() from the first version on');
    return registered;
  }

  async #registerAfter(version: number, level: CompatibilityLevel | undefined): Promise<RegisteredSchema> {
    const { text } = this.#converted;
    const latest = await this.#registry.version(this.#subject, version).catch(undefinedIfUnusable);
    if (latest?.schemaType !== 'JSON') return this.#registerAsPrinted();
    const checked = (registered: RegisteredSchema): RegisteredSchema => {
      if (this.#converted.describesInput && level !== 'NONE' && openObjectCount(registered.schema) > openObjectCount(latest.schema))
        this.#warnOfOpenObject('delete this version, and make the new object a strict one, such as z.strictObject()');
      return registered;
    };
    if (this.#closed(text, latest.schema) === text) return checked(await this.#registerAsPrinted());
    const closed = await this.#send('register', this.#closed(text, latest.schema)).catch(undefinedIfUnusable);
    if (closed !== undefined) return checked(closed);
    const registered = await this.#registerAsPrinted();
    if (openObjectCount(registered.schema) > 0)
      this.#warnOfOpenObject('delete this version, and keep a removed property as an optional one');
    return registered;
  }

  #registerAsPrinted(): Promise<RegisteredSchema> {
    return findSchema(this.#registry, this.#subject, this.#own, { ...this.#find, keepsSpelling: this.#part === 'key' }).catch(
      explainRequired,
    );
  }

  /**
   * Compares the open and the closed text. Only the latest version counts, even at a transitive level, because the subject's
   * owner has accepted its differences from older ones.
   */
  async #changeAfter(version: number | undefined, level: CompatibilityLevel = 'BACKWARD'): Promise<string | undefined> {
    const stored = version === undefined ? undefined : await this.#registry.version(this.#subject, version);
    if (stored?.schemaType !== 'JSON') return undefined;
    const { text, enforced } = this.#converted;
    const content = await this.#own.toRegister(this.#subject);
    const earlier = await parseRegistered(this.#registry, stored);
    const parse = (schema: string): Promise<AnySchema> =>
      parseRegistered(this.#registry, { ...content, schema, schemaType: 'JSON', subject: this.#subject });
    for (const schema of new Set([text, this.#closed(text, stored.schema)])) {
      const declared = formatChanges(await parse(schema), earlier, level);
      if (declared.length === 0) continue;
      const changes = formatChanges(await parse(enforced(schema)), earlier, level).filter((change) => declared.includes(change));
      if (changes.length > 0) return `compared with version ${version} of subject ${this.#subject}, ${changes.join(', and ')}`;
    }
    return undefined;
  }

  /** The schema ID is a part of a key's bytes, so keys keep the text that other topics have. */
  #closed(form: string, earlier?: string): string {
    return this.#part === 'value' ? this.#converted.closed(form, earlier) : form;
  }

  async #send(method: 'lookup' | 'register', schema: string): Promise<RegisteredSchema> {
    const content = { ...(await this.#own.toRegister(this.#subject)), schema };
    if (method === 'register') return register(this.#registry, this.#subject, content, this.#find);
    return this.#registry.lookup(this.#subject, content, { normalize: this.#find.normalize });
  }

  #warnOfOpenObject(advice: string): void {
    this.#warn(
      'MLR_OPEN_OBJECT',
      `subject ${this.#subject} gets an open object, to which no later version can add a property. To avoid that, ${advice}`,
    );
  }
}

function explainRequired(error: unknown): never {
  if (!(error instanceof RegistryError) || !error.message.includes('REQUIRED_ATTRIBUTE_ADDED')) throw error;
  const { message, status, errorCode, url } = error;
  const advice = 'A property with a default is registered as optional, so keep its default, and give a new property one';
  throw new RegistryError(`${message}. ${advice}`, { status, errorCode, url, cause: error });
}
