/** Random schemas of zod, Valibot and ArkType. A model says for each value what the record must hold and what a reader must get. */
import { seededRandom } from '@millrace/platform/simulated';
import { toStandardJsonSchema } from '@valibot/to-json-schema';
import { type } from 'arktype';
import * as v from 'valibot';
import { z } from 'zod';

export const libraries = ['zod', 'valibot', 'arktype'] as const;
type Library = (typeof libraries)[number];

export interface Sample {
  readonly given: unknown;
  /** The record without `writes`. */
  readonly written: unknown;
  /** The record with `writes: 'input'`. */
  readonly input: unknown;
  readonly read: unknown;
}

interface Shape {
  /** Builds the schema anew, as a program does at each start. */
  // oxlint-disable-next-line typescript/no-explicit-any -- each library has its own types
  readonly build: Partial<Record<Library, () => any>>;
  sample(): Sample;
}

const mask = (card: string) => `****${card.slice(-4)}`;
const cents = (euros: number) => euros * 100;
const same = (value: unknown): Sample => ({ given: value, written: value, input: value, read: value });
const asOutput = (given: unknown, read: unknown): Sample => ({ given, written: read, input: given, read });
const asInput = (given: unknown, read: unknown): Sample => ({ given, written: given, input: given, read });
const renamed = (object: object) => Object.fromEntries(Object.entries(object).map(([name, member]) => [`new_${name}`, member]));

export class RandomStandardSchema {
  readonly #random;
  readonly #library: Library;
  readonly #shape: Shape;

  constructor(library: Library, seed: number) {
    this.#random = seededRandom(seed);
    this.#library = library;
    this.#shape = this.#object(2, false);
  }

  build() {
    const schema = this.#shape.build[this.#library]!();
    return this.#library === 'valibot' ? toStandardJsonSchema(schema) : schema;
  }

  sample(): Sample {
    return this.#shape.sample();
  }

  /** An equal value whose objects have their members in a random order. */
  shuffled(value: unknown): unknown {
    if (Array.isArray(value)) return value.map((item) => this.shuffled(item));
    if (typeof value !== 'object' || value === null) return value;
    const members: [string, unknown][] = [];
    for (const [name, member] of Object.entries(value))
      members.splice(this.#random.below(members.length + 1), 0, [name, this.shuffled(member)]);
    return Object.fromEntries(members);
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#random.below(items.length)]!;
  }

  #any(depth: number, isHidden: boolean): Shape {
    const kind = depth === 0 ? 'leaf' : this.#pick(['leaf', 'leaf', 'leaf', 'object', 'array', 'set', 'union']);
    if (kind === 'object') return this.#object(depth - 1, isHidden);
    if (kind === 'array') return this.#list(this.#any(depth - 1, isHidden), false);
    if (kind === 'set') return this.#list(this.#object(0, true), true);
    if (kind === 'union') return this.#union(this.#object(0, isHidden), this.#object(0, isHidden));
    // Below a transformation that rebuilds an object, the output has no field that could take the place of the input.
    const leaves = [...this.#plainLeaves(), ...this.#inputLeaves(), ...(isHidden ? [] : this.#outputLeaves())];
    return this.#pick(leaves.filter(({ build }) => build[this.#library] !== undefined));
  }

  #plainLeaves(): Shape[] {
    return [
      {
        build: { zod: () => z.string(), valibot: () => v.string(), arktype: () => type('string') },
        sample: () => same(this.#pick(['', 'text'])),
      },
      {
        build: { zod: () => z.email(), valibot: () => v.pipe(v.string(), v.email()), arktype: () => type('string.email') },
        sample: () => same('ann@example.com'),
      },
      {
        build: { zod: () => z.unknown(), valibot: () => v.unknown(), arktype: () => type('unknown') },
        sample: () => same(this.#pick([1, null, { free: { form: [1], extra: 2 } }])),
      },
    ];
  }

  /** A reader would reject the output of these, or transform it again. */
  #inputLeaves(): Shape[] {
    const amount = () => {
      const euros = this.#pick([0, 2, 3]);
      return asInput(euros, cents(euros));
    };
    return [
      {
        build: {
          zod: () => z.number().transform(cents),
          valibot: () => v.pipe(v.number(), v.transform(cents)),
          arktype: () => type('number').pipe(cents),
        },
        sample: amount,
      },
      { build: { zod: () => z.number().overwrite(cents) }, sample: amount },
      {
        build: {
          zod: () => z.string().transform(Number),
          valibot: () => v.pipe(v.string(), v.transform(Number)),
          arktype: () => type('string.numeric.parse'),
        },
        sample: () => asInput('12', 12),
      },
    ];
  }

  #outputLeaves(): Shape[] {
    return [
      {
        build: {
          zod: () => z.string().transform(mask),
          valibot: () => v.pipe(v.string(), v.transform(mask)),
          arktype: () => type('string').pipe(mask),
        },
        sample: () => asOutput(this.#pick(['4111-1234', '****1234']), '****1234'),
      },
      { build: { zod: () => z.coerce.number() }, sample: () => asOutput(this.#pick(['12', 12]), 12) },
      {
        build: { zod: () => z.string().trim().max(3), arktype: () => type('string.trim').to('string <= 3') },
        sample: () => asOutput(this.#pick([' abc ', 'abc']), 'abc'),
      },
    ];
  }

  #object(depth: number, isHidden: boolean): Shape {
    const isRenamed = this.#random.below(4) === 0;
    const fields = Array.from({ length: 1 + this.#random.below(3) }, () => ({
      name: `f${this.#random.below(1e6)}`,
      isOptional: this.#random.below(4) === 0,
      shape: this.#any(depth, isHidden || isRenamed),
    }));
    const hasDefault = !isHidden && !isRenamed && this.#random.below(3) === 0;
    const entries = (library: Library, optional) =>
      Object.fromEntries(
        fields.map(({ name, isOptional, shape }) => [name, isOptional ? optional(shape.build[library]!()) : shape.build[library]!()]),
      );
    const build = {
      zod: () => {
        const schema = z.object({ ...entries('zod', z.optional), ...(hasDefault && { unit: z.string().default('kg') }) });
        return isRenamed ? schema.transform(renamed) : schema;
      },
      valibot: () => {
        const schema = v.object({ ...entries('valibot', v.optional), ...(hasDefault && { unit: v.optional(v.string(), 'kg') }) });
        return isRenamed ? v.pipe(schema, v.transform(renamed)) : schema;
      },
      arktype: () => {
        const schema = type({ '+': 'delete', ...entries('arktype', (one) => [one, '?']), ...(hasDefault && { unit: 'string = "kg"' }) });
        return isRenamed ? schema.pipe(renamed) : schema;
      },
    };
    const sample = (): Sample => {
      const present = fields.filter(({ isOptional }) => !isOptional || this.#random.below(2) === 0);
      const samples = present.map(({ name, shape }) => [name, shape.sample()] as const);
      const side = (name: keyof Sample) => Object.fromEntries(samples.map(([field, one]) => [field, one[name]]));
      const defaults = hasDefault ? { unit: 'kg' } : {};
      const read = { ...side('read'), ...defaults };
      return {
        given: { ...side('given'), ...this.#pick([{}, { passwordHash: 'SECRET' }, { session: { token: 'SECRET' } }]) },
        written: { ...side('written'), ...defaults },
        input: { ...side('input'), ...defaults },
        read: isRenamed ? renamed(read) : read,
      };
    };
    return { build, sample };
  }

  #list(item: Shape, isSet: boolean): Shape {
    const toSet = (items: unknown[]) => new Set(items);
    const build = {
      zod: () => (isSet ? z.array(item.build.zod!()).transform(toSet) : z.array(item.build.zod!())),
      valibot: () => (isSet ? v.pipe(v.array(item.build.valibot!()), v.transform(toSet)) : v.array(item.build.valibot!())),
      arktype: () => (isSet ? item.build.arktype!().array().pipe(toSet) : item.build.arktype!().array()),
    };
    const sample = (): Sample => {
      const samples = Array.from({ length: this.#random.below(3) }, () => item.sample());
      const read = samples.map((one) => one.read);
      return {
        given: samples.map((one) => one.given),
        written: samples.map((one) => one.written),
        input: samples.map((one) => one.input),
        read: isSet ? toSet(read) : read,
      };
    };
    return { build, sample };
  }

  /** A value of the second branch also has a member that only the first one declares. */
  #union(first: Shape, second: Shape): Shape {
    const build = {
      zod: () =>
        z.union([
          z.object({ kind: z.literal('a'), body: first.build.zod!(), pin: z.string() }),
          z.object({ kind: z.literal('b'), body: second.build.zod!() }),
        ]),
      valibot: () =>
        v.union([
          v.object({ kind: v.literal('a'), body: first.build.valibot!(), pin: v.string() }),
          v.object({ kind: v.literal('b'), body: second.build.valibot!() }),
        ]),
      arktype: () =>
        type({ '+': 'delete', kind: '"a"', body: first.build.arktype!(), pin: 'string' }).or({
          '+': 'delete',
          kind: '"b"',
          body: second.build.arktype!(),
        }),
    };
    const sample = (): Sample => {
      const kind = this.#pick(['a', 'b']);
      const body = (kind === 'a' ? first : second).sample();
      const kept = kind === 'a' ? { kind, pin: '1' } : { kind };
      return {
        given: { pin: 'SECRET', ...kept, body: body.given },
        written: { ...kept, body: body.written },
        input: { ...kept, body: body.input },
        read: { ...kept, body: body.read },
      };
    };
    return { build, sample };
  }
}
