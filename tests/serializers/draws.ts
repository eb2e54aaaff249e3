/** The random choices that the schemas and values of all formats share. */
import { seededRandom } from '@millrace/platform/simulated';

export type Path = readonly (string | number)[];

/** Where a value is: in the tagged field itself, in a record inside of it, or elsewhere. */
export type Tagging = 'tagged' | 'inside' | 'none';

/** Strings and bytes begin with these, so that a test finds them in a record. */
export const marks = { tagged: 'SECRET', inside: 'INSIDE', none: '' } as const;

/** A value in the form that an application gives, in the form that it must get back, and as Java's side of the test takes it. */
export interface Sample<ForJava = unknown> {
  readonly given: unknown;
  readonly expected: unknown;
  readonly forJava: ForJava;
}

export class Draws {
  readonly #random;
  /** The number of the place that gets a wrong value; -1 for none. */
  readonly #wrongAt: number;
  places = 0;
  wrongPath: Path | undefined;

  constructor(seed: number, wrongAt = -1) {
    this.#random = seededRandom(seed);
    this.#wrongAt = wrongAt;
  }

  below(limit: number): number {
    return this.#random.below(limit);
  }

  oneIn(count: number): boolean {
    return this.below(count) === 0;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)]!;
  }

  some<T>(limit: number, make: (index: number) => T): T[] {
    return Array.from({ length: this.below(limit + 1) }, (_, index) => make(index));
  }

  shuffled<T>(items: readonly T[]): T[] {
    const keyed = items.map((item) => ({ item, key: this.#random.float() }));
    return keyed.toSorted((one, other) => one.key - other.key).map(({ item }) => item);
  }

  /** Often at the ends of the range. */
  whole(bits: number, isSigned = true): bigint {
    const raw = this.pick([0n, -1n, 1n << BigInt(bits - 1), (1n << BigInt(bits - 1)) - 1n, ...[0, 1, 2].map(() => this.#bits(bits))]);
    return isSigned ? BigInt.asIntN(bits, raw) : BigInt.asUintN(bits, raw);
  }

  #bits(bits: number): bigint {
    const all = BigInt(`0x${Buffer.from(this.#random.bytes(16)).toString('hex')}`);
    return BigInt.asUintN(1 + this.below(bits), all) * (this.oneIn(2) ? 1n : -1n);
  }

  finite(): number {
    return this.pick([0, 0.1, 2.5, -7, 1e21, this.#random.float(), (this.#random.float() - 0.5) * 10 ** (this.below(60) - 30)]);
  }

  double(): number {
    return this.oneIn(4) ? this.pick([Number.NaN, Infinity, -Infinity, -0, Number.MIN_VALUE, Number.MAX_VALUE]) : this.finite();
  }

  text(tagging: Tagging = 'none'): string {
    const pieces = ['a', 'false', '7', 'é', '😀', '\ufeff', '\n', '\0', '"', '\\', ':9007199254740993', 'x'.repeat(70)];
    return marks[tagging] + this.some(3, () => this.pick(pieces)).join('');
  }

  bytes(tagging: Tagging = 'none', length = this.below(5)): Buffer {
    return Buffer.concat([Buffer.from(marks[tagging]), this.#random.bytes(length)]);
  }

  keys(): string[] {
    return [...new Set(this.some(3, () => (this.oneIn(4) ? this.pick(['__proto__', 'constructor', 'then', '7']) : this.text())))];
  }

  /** Counts a place. If it is the chosen one, replaces what is given by something that no type accepts, or by one of `wrong`. */
  at<S extends Sample>(path: Path, sample: S, wrong: readonly unknown[]): S {
    if (this.places++ !== this.#wrongAt) return sample;
    this.wrongPath = path;
    // Other choices must stay the same as without a wrong value.
    const candidates = [new Map([['a', 1]]), new Set([1]), Promise.resolve(sample.given), new Date(Number.NaN), ...wrong, ...wrong];
    return { ...sample, given: candidates[seededRandom(this.#wrongAt + path.length + wrong.length).below(candidates.length)] };
  }
}

export function objectOf<S extends Sample>(members: readonly (readonly [string, S])[], side: keyof Sample): Record<string, unknown> {
  return Object.fromEntries(members.map(([name, sample]) => [name, sample[side]]).filter(([, member]) => member !== undefined));
}

/** A random schema, and random values for it. */
export interface RandomSchema {
  readonly schema: string;
  /** A schema that the main one refers to. */
  readonly imported?: { readonly name: string; readonly schema: string } | undefined;
  /** Whether the field with the tag PII holds only strings and bytes. */
  readonly isEncryptable: boolean;
  /** The tag is in an imported schema that no field refers to. */
  readonly lacksTaggedField?: boolean;
  /** Options of the serializer and the deserializer. */
  readonly options: object;
  sample(draws: Draws): Sample;
}
