/**
 * Registers a chain of schemas, writes with random options, and reads with the versions that the registry calls compatible. A value
 * must come back as it was written, or be rejected. Another context has other types under the same subjects.
 */
import { isDeepStrictEqual } from 'node:util';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { parseSchema, registryOf, type SchemaReference, type SchemaType } from '@millrace/schema';
import * as serde from '@millrace/serde';
import { SchemaValidator } from '@millrace/serde/internal/validation';
import avsc from 'avsc';
import { Draws } from './draws.js';
import {
  Models,
  projected,
  randomValue,
  referenceName,
  schemaText,
  typeNames,
  usedBy,
  withLostAsNull,
  withoutRemoved,
  type Model,
  type TypeName,
} from './schema-chains.js';

const factories = {
  AVRO: [serde.avroSerializer, serde.avroDeserializer],
  JSON: [serde.jsonSerializer, serde.jsonDeserializer],
  PROTOBUF: [serde.protobufSerializer, serde.protobufDeserializer],
};

interface Version {
  readonly model: Model;
  readonly content: { schema: string; references: SchemaReference[]; metadata: { properties: { step: string } } };
  /** Undefined for a version that is deployed but not registered. */
  readonly id?: number;
}

interface Written {
  readonly bytes: Uint8Array;
  readonly headers: [string, Uint8Array][];
}

export class Evolution {
  readonly problems: string[] = [];
  reads = 0;
  readonly #url: string;
  readonly #admin: serde.SchemaRegistryClient;
  readonly #draws: Draws;
  readonly #format: SchemaType;
  readonly #topic: string;
  readonly #context: 'none' | 'url' | 'subject' | 'record name';
  readonly #versions: Version[] = [];
  readonly #responses = new Map<string, { status: number; text: string }>();
  readonly #clock = { now: () => this.#nowMs, monotonic: () => this.#nowMs };
  #nowMs = 0;
  #isDown = false;

  constructor(url: string, seed: number) {
    this.#url = url;
    this.#admin = new serde.SchemaRegistryClient({ urls: url });
    this.#draws = new Draws(seed);
    this.#format = (['AVRO', 'JSON', 'PROTOBUF'] as const)[seed % 3]!;
    this.#topic = `t${seed}`;
    this.#context = this.#draws.pick(['none', 'url', 'subject', 'subject', 'record name'] as const);
  }

  async run(): Promise<this> {
    const models = new Models(this.#draws);
    const [prefix, other] = this.#context === 'none' ? ['', ':.shop:'] : [':.shop:', ''];
    let model = models.first();
    const reversed = { ...model, Leaf: model.Leaf.toReversed(), Middle: model.Middle.toReversed() };
    await this.#register(other, await this.#draft(other, this.#draws.oneIn(2) ? reversed : { ...models.first(), Root: model.Root }, 0));
    await this.#admin.updateConfig({ compatibility: 'BACKWARD_TRANSITIVE' }, this.#subject(prefix));
    for (let step = 0; step < 5; step++) {
      const version = await this.#register(prefix, await this.#draft(prefix, model, step));
      if (version !== undefined) this.#versions.push(version);
      model = models.changed(this.#versions.at(-1)!.model);
    }
    const unregistered = await this.#draft(prefix, model, 5);
    for (let round = 0; round < 8 || (this.reads === 0 && round < 50); round++)
      await this.#write(this.#draws.pick([...this.#versions, unregistered]));
    const count = (await this.#admin.versions(this.#subject(prefix))).length;
    if (count !== this.#versions.length) this.#report('a serializer registers a known schema again', {}, count);
    return this;
  }

  #subject(prefix: string): string {
    return `${prefix}${this.#topic}-${this.#context === 'record name' ? 'Root' : 'value'}`;
  }

  /** Registers the types that the root uses. */
  async #draft(prefix: string, model: Model, step: number): Promise<Version> {
    const references = new Map<TypeName, SchemaReference>();
    const contentOf = (name: TypeName) => ({
      schema: schemaText(this.#format, model, name),
      references: usedBy(model, name).map((used) => references.get(used)!),
    });
    for (const name of typeNames.slice(0, -1)) {
      const subject = `${this.#topic}-${name}`;
      if (step === 0) await this.#admin.updateConfig({ compatibility: 'NONE' }, prefix + subject);
      const { version } = await this.#admin.register(prefix + subject, { schemaType: this.#format, ...contentOf(name) });
      references.set(name, { name: referenceName(this.#format, name), subject, version: version! });
    }
    return { model, content: { ...contentOf('Root'), metadata: { properties: { step: String(step) } } } };
  }

  async #register(prefix: string, draft: Version): Promise<Version | undefined> {
    try {
      return { ...draft, id: (await this.#admin.register(this.#subject(prefix), { schemaType: this.#format, ...draft.content })).id };
    } catch (error) {
      if ((error as serde.RegistryError).status === 409) return undefined;
      throw error;
    }
  }

  /** The registry does not change while records are written and read, so each request is sent only once. */
  readonly #fetch: serde.Fetch = async (url, init) => {
    for (let turns = (url.length + this.#nowMs) % 3; turns > 0; turns--) await setImmediate();
    const key = `${url} ${init.body}`;
    if (!this.#isDown && !this.#responses.has(key)) {
      const response = await fetch(url, init);
      this.#responses.set(key, { status: response.status, text: await response.text() });
    }
    const { status, text } = this.#isDown ? { status: 503, text: '' } : this.#responses.get(key)!;
    return { status, headers: { get: () => null }, text: async () => text };
  };

  #client(hasContext = this.#context === 'url'): serde.SchemaRegistryClient {
    const urls = hasContext ? `${this.#url}/contexts/.shop` : this.#url;
    return new serde.SchemaRegistryClient({
      urls,
      fetch: this.#fetch,
      clock: this.#clock,
      maxRetries: 0,
      ...this.#draws.pick([{}, { latestTtlMs: 0 }, { latestTtlMs: 10 }]),
    });
  }

  #common(): object {
    const strategy = this.#context === 'record name' ? serde.topicRecordNameStrategy : serde.topicNameStrategy;
    const prefix = this.#context === 'none' || this.#context === 'url' ? '' : ':.shop:';
    const subjectName: serde.SubjectNameStrategy = async (context) => prefix + (await strategy(context));
    return { registry: this.#client(), clock: this.#clock, subjectName, onWarning: () => {} };
  }

  /** The schema as text with references, as an avsc type, or as generated code. */
  #ownSchema({ model, content: { schema, references } }: Version, isObject: boolean): object {
    if (!isObject || this.#format === 'JSON') return { schema, references };
    const texts = typeNames.map((name) => schemaText(this.#format, model, name));
    const registry = {};
    if (this.#format === 'AVRO') return { schema: texts.map((text) => avsc.Type.forSchema(JSON.parse(text), { registry })).at(-1) };
    const imports = typeNames.slice(0, -1).map((name, version) => ({ name: `${name}.proto`, subject: name, version }));
    const parsed = parseSchema('PROTOBUF', { schema, references: imports, resolve: ({ version }) => ({ schema: texts[version]! }) });
    return { messages: [registryOf(parsed).getMessage('Root')] };
  }

  async #write(own: Version): Promise<void> {
    const [draws, format] = [this.#draws, this.#format];
    const any = draws.pick(this.#versions);
    const choices: [Version, object][] = [
      [this.#versions.at(-1)!, { useLatestVersion: true }],
      [any, { useSchemaId: any.id }],
      [any, { useLatestWithMetadata: any.content.metadata.properties }],
    ];
    if (own.id !== undefined)
      for (const autoRegister of [true, false]) choices.push([own, { autoRegister, metadata: own.content.metadata }]);
    const [target, choice] = draws.pick(choices);
    const options = {
      ...choice,
      ...this.#ownSchema(own, draws.oneIn(3)),
      compatibilityStrict: !draws.oneIn(3),
      idIn: draws.pick(['prefix', 'header']),
    };
    const warnings: string[] = [];
    const serializer = factories[format][0]({ ...this.#common(), ...options, onWarning: (text: string) => warnings.push(text) });
    const value = randomValue(format, own.model, 'Root', draws);
    const later = draws.oneIn(3) ? randomValue(format, own.model, 'Root', draws) : undefined;
    const { result, error } = await this.#attempt(options, async () => {
      const [given, headers] = [structuredClone(value), [] as Written['headers']];
      const bytes = serializer.serialize(this.#topic, given, headers);
      if (later !== undefined) overwrite(given, later);
      return { bytes: Buffer.from(await bytes), headers };
    });
    if (result === undefined) return target === own ? this.#report('a valid value is rejected', options, error) : undefined;
    // Generated code also writes the fields that the registered file lacks.
    const stored = 'messages' in options ? value : projected(format, target.model, value);
    const hasWarned = warnings.some((text) => text.includes('a value is dropped'));
    const mayDrop = !options.compatibilityStrict && hasWarned;
    const earlier = this.#versions.slice(0, this.#versions.indexOf(target)).map(({ model }) => model);
    const kept = hasWarned ? withoutRemoved(own.model, target.model, earlier) : own.model;
    const read = projected(format, kept, stored);
    if (!mayDrop && !isSame(format === 'AVRO' ? withLostAsNull(read) : read, projected(format, kept, value)))
      this.#report('a field is dropped', options, value);
    if (this.#context !== 'record name') await this.#validate(result);
    const compatible = this.#versions.slice(this.#versions.indexOf(target));
    await this.#read(result, {}, projected(format, target.model, stored));
    for (let round = 0; round < 3; round++) {
      const reader = draws.pick(compatible);
      const ofRegistry =
        reader === compatible.at(-1) ? { useLatestVersion: true } : { useLatestWithMetadata: reader.content.metadata.properties };
      const ofCode = this.#ownSchema(reader, format === 'PROTOBUF' || draws.oneIn(3));
      const ofValues = format === 'JSON' ? { validate: !draws.oneIn(3), inexactNumbers: draws.pick(['refuse', 'keep']) } : {};
      await this.#read(
        result,
        { ...draws.pick([ofRegistry, ofCode, { ...ofRegistry, ...ofCode }]), ...ofValues },
        projected(format, reader.model, stored),
      );
    }
  }

  async #read({ bytes, headers }: Written, options: object, expected: object): Promise<void> {
    const deserializer = factories[this.#format][1]({ ...this.#common(), ...options });
    const isReused = this.#draws.oneIn(4);
    const { result, error } = await this.#attempt(options, async () => {
      const given = Buffer.from(bytes);
      const value = deserializer.deserialize(this.#topic, given, headers);
      if (isReused) given.fill(0);
      return value;
    });
    this.reads++;
    // Protobuf calls int64 and int32 compatible. A number that does not fit must be rejected.
    if (this.#format === 'PROTOBUF' && /\d{10}n? was written as .*int64>? and cannot be read as .*int32/.test(error ?? '')) return;
    if (error !== undefined) this.#report('a compatible record is rejected', options, error);
    else if (!isSame(result, expected)) this.#report('a value changes', options, { result, expected });
  }

  async #validate({ bytes, headers }: Written): Promise<void> {
    const validator = new SchemaValidator({ registry: this.#client(this.#context !== 'none'), retryMs: 0 });
    const check = () =>
      validator.check(
        this.#topic,
        'value',
        bytes,
        headers.map(([key, value]) => ({ key, value })),
      );
    while (check() === 'later') await setTimeout(1);
    if (check() !== null) this.#report("the broker's validation rejects a record", {}, check());
  }

  /** Runs the work before the registry is up, while it is up, and in an outage after the cached versions have expired. */
  async #attempt<T>(options: object, work: () => Promise<T>): Promise<{ result?: T; error?: string }> {
    const run = (isDown: boolean): Promise<{ result?: T; error?: string; isBadRecord?: boolean }> => {
      this.#isDown = isDown;
      this.#nowMs += 100;
      return work()
        .then(
          (result) => ({ result }),
          ({ message, isBadRecord }) => ({ error: message, isBadRecord }),
        )
        .finally(() => (this.#isDown = false));
    };
    if (this.#draws.oneIn(4) && (await run(true)).isBadRecord === true) this.#report('an outage is blamed on the record', options, '');
    const outcome = await run(false);
    const again = outcome.error === undefined ? await run(true) : outcome;
    if (again.error !== outcome.error) this.#report('an outage stops a known schema', options, again.error);
    else if (!isSame(again, outcome)) this.#report('the first call differs from the second', options, [outcome, again]);
    return outcome;
  }

  #report(problem: string, options: object, detail: unknown): void {
    this.problems.push(`${problem} (${this.#format}, context: ${this.#context}, ${Object.keys(options).join(' ')}): ${textOf(detail)}`);
  }
}

/** Changes a value in place, at every depth. */
function overwrite(value: object, later: object): void {
  for (const [name, member] of Object.entries(later)) {
    if (member instanceof Object && value[name] instanceof Object) overwrite(value[name], member);
    else value[name] = structuredClone(member);
  }
}

function textOf(value: unknown): string {
  return JSON.stringify(value, (name, member) => (name.startsWith('$') ? undefined : typeof member === 'bigint' ? Number(member) : member));
}

function isSame(one: unknown, other: unknown): boolean {
  return isDeepStrictEqual(JSON.parse(textOf(one)), JSON.parse(textOf(other)));
}
