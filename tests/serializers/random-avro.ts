/** Random Avro schemas, their values, and later versions of them. Nothing here uses the code under test. */
import { Draws, objectOf, type Path, type RandomSchema, type Sample, type Tagging } from './draws.js';

export type Type =
  | { kind: 'null' | 'boolean' | 'int' | 'long' | 'float' | 'double' | 'string' | 'bytes'; logical?: string; scale?: number }
  | { kind: 'fixed'; name: string; size: number; logical?: string; scale?: number; aliases?: string[] }
  | { kind: 'enum'; name: string; symbols: string[]; default?: string; aliases?: string[] }
  | { kind: 'array' | 'map'; of: Type }
  | { kind: 'union'; branches: Type[] }
  | { kind: 'record'; name: string; fields: Field[]; aliases?: string[] };

interface Field {
  name: string;
  type: Type;
  /** The seed of its default. */
  defaultSeed?: number | undefined;
  aliases?: string[];
  isTagged?: boolean;
}

const logicalOn = {
  int: ['date', 'time-millis'],
  long: ['time-micros', ...['millis', 'micros', 'nanos'].flatMap((unit) => [`timestamp-${unit}`, `local-timestamp-${unit}`])],
  string: ['uuid'],
  bytes: ['decimal', 'big-decimal'],
};
const PRECISION = 20;

export class RandomAvro implements RandomSchema {
  readonly root: Type;
  readonly schema: string;
  readonly imported: RandomSchema['imported'];
  readonly isEncryptable: boolean;
  readonly options: { readonly long: 'number' | 'bigint' | 'auto'; readonly unions?: 'named' };
  /** Whether `evolved` has removed a named branch of a union. */
  hasLostNamedBranch = false;
  readonly #draws: Draws;
  readonly #named: Extract<Type, { name: string }>[] = [];
  readonly #fields: Field[] = [];
  #names = 0;

  constructor(draws: Draws, hasImport: boolean) {
    this.#draws = draws;
    this.options = { long: draws.pick(['number', 'bigint', 'auto'] as const), ...(draws.oneIn(4) && { unions: 'named' }) };
    this.root = this.#record(0);
    const tagged = draws.pick(this.#fields);
    tagged.isTagged = true;
    this.isEncryptable = isEncryptable(tagged.type);
    // Types are listed when they are complete, so the first one has no other inside.
    const apart = hasImport && this.#named.length > 1 ? this.#named[0] : undefined;
    this.imported = apart && { name: apart.name, schema: this.text(apart) };
    this.schema = this.text(this.root, apart?.name);
  }

  text(type: Type, importedName?: string): string {
    const printed = this.#printed(type, new Set(importedName === undefined ? [] : [importedName]));
    return JSON.stringify(printed, (_key, value) => (typeof value === 'bigint' ? `long:${value}` : value)).replaceAll(
      /"long:(-?\d+)"/g,
      '$1',
    );
  }

  sample(draws: Draws): Sample {
    return this.#value(this.root, draws, [], 'none', false);
  }

  /** Two types in a row share their short name. */
  #name(): string {
    const index = this.#names++;
    return `${index % 2 === 0 ? 'orders' : 'users'}.T${index >> 1}`;
  }

  #remembered<T extends Extract<Type, { name: string }>>(type: T): T {
    this.#named.push(type);
    return type;
  }

  #record(depth: number, name = this.#name()): Type {
    const draws = this.#draws;
    const names = draws.shuffled(['id', 'note', 'constructor', 'size', 'value', 'lines']).slice(0, 1 + draws.below(depth === 0 ? 6 : 3));
    const fields = names.map((field) => ({
      name: field,
      type: this.#type(depth + 1),
      defaultSeed: draws.oneIn(3) ? draws.below(1e6) : undefined,
    }));
    this.#fields.push(...fields);
    return this.#remembered({ kind: 'record', name, fields });
  }

  #enum(name = this.#name()): Type {
    return this.#remembered({ kind: 'enum', name, symbols: this.#draws.shuffled(['A', 'B', 'C', 'D']).slice(0, 3) });
  }

  #type(depth: number): Type {
    const draws = this.#draws;
    const choice = draws.below(depth > 2 ? 9 : 15);
    if (choice < 4)
      return { kind: draws.pick(['null', 'boolean', 'int', 'long', 'float', 'double', 'string', 'string', 'bytes'] as const) };
    if (choice < 7) {
      const kind = draws.pick(['int', 'long', 'long', 'string', 'bytes'] as const);
      return { kind, logical: draws.pick(logicalOn[kind]), scale: draws.below(5) };
    }
    if (choice === 7) return this.#named.length > 0 && draws.oneIn(2) ? draws.pick(this.#named) : this.#enum();
    if (choice === 8) {
      const sizes = [
        { size: 3 },
        { size: 9, logical: 'decimal', scale: 2 },
        { size: 16, logical: 'uuid' },
        { size: 12, logical: 'duration' },
      ];
      return this.#remembered({ kind: 'fixed', name: this.#name(), ...draws.pick(sizes) });
    }
    if (choice < 11) return { kind: draws.pick(['array', 'map'] as const), of: this.#type(depth + 1) };
    return choice === 11 ? this.#record(depth) : this.#union(depth);
  }

  #union(depth: number): Type {
    const draws = this.#draws;
    const candidates: Type[] = [{ kind: 'null' }, ...draws.some(2, () => this.#type(depth + 1))];
    if (draws.oneIn(2)) {
      this.#names += this.#names % 2;
      const names = [this.#name(), this.#name()];
      candidates.push(...(draws.oneIn(3) ? names.map((name) => this.#enum(name)) : names.map((name) => this.#record(depth + 1, name))));
    }
    const byName = new Map(
      candidates.flatMap((type) => (type.kind === 'union' ? type.branches : [type])).map((type) => [branchName(type), type]),
    );
    return { kind: 'union', branches: draws.shuffled([...byName.values()]) };
  }

  #printed(type: Type, defined: Set<string>): unknown {
    if (type.kind === 'union') return type.branches.map((branch) => this.#printed(branch, defined));
    if ('of' in type) return { type: type.kind, [type.kind === 'map' ? 'values' : 'items']: this.#printed(type.of, defined) };
    if ('name' in type && defined.has(type.name)) return type.name;
    if ('name' in type) defined.add(type.name);
    if (type.kind === 'enum') return { ...type, kind: undefined, type: 'enum' };
    if (type.kind !== 'record') {
      const { kind, logical, scale, ...rest } = type;
      return { type: kind, ...rest, logicalType: logical, ...(logical === 'decimal' && { precision: PRECISION, scale }) };
    }
    const fields = type.fields.map((field) => ({
      name: field.name,
      type: this.#printed(field.type, defined),
      aliases: field.aliases,
      default: this.#default(field, 'none')?.asDefault,
      'confluent:tags': field.isTagged === true ? ['PII'] : undefined,
    }));
    return { type: 'record', name: type.name, aliases: type.aliases, fields };
  }

  #default(field: Field, tagging: Tagging): AvroSample | undefined {
    if (field.defaultSeed === undefined) return undefined;
    return this.#value(field.type, new Draws(field.defaultSeed), [], field.isTagged === true ? 'tagged' : tagging, true);
  }

  #value(type: Type, draws: Draws, path: Path, tagging: Tagging, isDefault: boolean): AvroSample {
    if (type.kind === 'union') {
      const index = isDefault ? 0 : draws.below(type.branches.length);
      const branch = type.branches[index]!;
      const kinds = type.branches.flatMap((one) => kindsOf(one, this.options.long));
      const isNamed = branch.kind !== 'null' && (this.options.unions === 'named' || new Set(kinds).size < kinds.length);
      // A wrong value for one branch may be right for another.
      const isSafe = isNamed || ['record', 'array', 'map'].includes(branch.kind);
      const innerDraws = isSafe ? draws : new Draws(draws.below(1e6));
      const make = isNamed ? this.#value.bind(this) : this.#content.bind(this);
      const inner = make(branch, innerDraws, isNamed ? [...path, branchName(branch)] : path, tagging, isDefault);
      const named = (value: unknown) => (isNamed ? { [branchName(branch)]: value } : value);
      const sample = {
        given: named(inner.given),
        expected: named(inner.expected),
        forJava: [index, inner.forJava],
        asDefault: inner.asDefault,
      };
      return draws.at(path, sample, []);
    }
    const sample = this.#content(type, draws, path, tagging, isDefault);
    return draws.at(path, sample, wrongFor(type));
  }

  #content(type: Type, draws: Draws, path: Path, tagging: Tagging, isDefault: boolean): AvroSample {
    if (type.kind === 'union') throw new Error('a union has no union as a branch');
    if ('of' in type) {
      const steps = type.kind === 'map' ? draws.keys() : draws.some(3, (index) => index);
      const items = steps.map((step) => [String(step), this.#value(type.of, draws, [...path, step], tagging, isDefault)] as const);
      const side = (name: keyof AvroSample) => {
        const members = items.map(([key, item]) => [key, item[name]] as const);
        return type.kind === 'map' ? Object.fromEntries(members) : members.map(([, item]) => item);
      };
      return { given: side('given'), expected: side('expected'), forJava: side('forJava'), asDefault: side('asDefault') };
    }
    if (type.kind !== 'record') return leaf(type, draws, tagging, isDefault, this.options.long);
    const members = type.fields.map((field) => {
      const inner = field.isTagged === true ? 'tagged' : tagging === 'none' || isDefault ? 'none' : 'inside';
      const fallback = isDefault || !draws.oneIn(2) ? undefined : this.#default(field, 'none');
      const sample = fallback ? { ...fallback, given: undefined } : this.#value(field.type, draws, [...path, field.name], inner, isDefault);
      return [field.name, sample] as const;
    });
    const given = objectOf(members, 'given');
    const asDefault = Object.fromEntries(members.map(([name, sample]) => [name, sample.asDefault]));
    return { given, expected: objectOf(members, 'expected'), forJava: objectOf(members, 'forJava'), asDefault };
  }

  /** A reader's schema: fields are added, removed, renamed and moved, types are promoted, and unions and enums change. */
  evolved(draws: Draws): string {
    const done = new Map<Type, Type>();
    const evolve = (type: Type, isBranch = false): Type => {
      const next = done.get(type) ?? changed(type, isBranch);
      if ('name' in type) done.set(type, next);
      return !isBranch && type.kind !== 'union' && type.kind !== 'null' && type !== this.root && draws.oneIn(8)
        ? { kind: 'union', branches: draws.shuffled([{ kind: 'null' }, next]) }
        : next;
    };
    const changed = (type: Type, isBranch: boolean): Type => {
      if ('of' in type) return { ...type, of: evolve(type.of) };
      if (type.kind === 'union') {
        const branches = draws.shuffled(type.branches);
        const removed = branches.length > 1 && draws.oneIn(4) ? branches.pop() : undefined;
        this.hasLostNamedBranch ||= removed !== undefined && 'name' in removed;
        return { kind: 'union', branches: branches.map((branch) => evolve(branch, true)) };
      }
      const renamed = 'name' in type && draws.oneIn(5) ? { name: `${type.name}Renamed`, aliases: [type.name] } : {};
      if (type.kind === 'enum') {
        const symbols = draws.shuffled([...type.symbols.slice(draws.below(2)), 'NEW']);
        return { ...type, ...renamed, symbols, ...(draws.oneIn(2) && { default: 'NEW' }) };
      }
      if (type.kind === 'fixed') return { ...type, ...renamed };
      if (type.kind !== 'record')
        return isBranch || type.logical !== undefined ? type : { kind: draws.pick([type.kind, ...(promotions[type.kind] ?? [])]) };
      const kept = type.fields.filter(() => !draws.oneIn(5));
      const fields: Field[] = kept.map(({ name, type: old }) => ({
        name,
        type: evolve(old),
        ...(draws.oneIn(5) && { name: `${name}2`, aliases: [name] }),
      }));
      if (draws.oneIn(2)) fields.push({ name: 'added', type: this.#addedType(), defaultSeed: draws.below(1e6) });
      return { ...type, ...renamed, fields: draws.shuffled(fields) };
    };
    return this.text(evolve(this.root));
  }

  /** It does not refer to the other types, which are changing. */
  #addedType(): Type {
    this.#named.length = 0;
    return this.#type(2);
  }
}

const promotions: Partial<Record<Type['kind'], ('long' | 'float' | 'double' | 'bytes' | 'string')[]>> = {
  int: ['long', 'float', 'double'],
  long: ['float', 'double'],
  float: ['double'],
  string: ['bytes'],
  bytes: ['string'],
};

interface AvroSample extends Sample {
  /** The value as the default of a field. */
  readonly asDefault: unknown;
}

type Leaf = Exclude<Type, { kind: 'union' | 'record' | 'array' | 'map' }>;

function leaf(type: Leaf, draws: Draws, tagging: Tagging, isDefault: boolean, long: string): AvroSample {
  const same = (value: unknown, forJava: unknown, asDefault = value) => ({ given: value, expected: value, forJava, asDefault });
  if (type.kind === 'enum') {
    const symbol = draws.pick(type.symbols);
    return same(symbol, symbol);
  }
  if (type.logical !== undefined) {
    const { value, text, base } = logicalValue(type, draws);
    return same(value, text ?? value, Buffer.isBuffer(base) ? base.toString('latin1') : base);
  }
  switch (type.kind) {
    case 'null':
      return same(null, null);
    case 'boolean':
      return draws.oneIn(2) ? same(true, true) : same(false, false);
    case 'int':
    case 'long': {
      const whole = draws.whole(type.kind === 'int' ? 32 : long === 'number' ? 53 : 64);
      const isBig = type.kind === 'long' && (long === 'bigint' || !Number.isSafeInteger(Number(whole)));
      return same(isBig ? whole : Number(whole), String(whole), whole);
    }
    case 'float':
    case 'double': {
      const drawn = isDefault ? draws.pick([0.5, -7, 1e10]) : draws.double();
      const value = type.kind === 'float' ? Math.fround(drawn) : drawn;
      return same(value, Object.is(value, -0) ? '-0' : String(value));
    }
    case 'string': {
      const text = draws.text(tagging);
      return same(text, text);
    }
    default: {
      const bytes = type.kind === 'fixed' ? draws.bytes('none', type.size) : draws.bytes(tagging);
      return same(bytes, bytes.toString('base64'), bytes.toString('latin1'));
    }
  }
}

function logicalValue(type: Exclude<Leaf, { kind: 'enum' }>, draws: Draws): { value: unknown; text?: string; base: unknown } {
  const { logical = '', kind } = type;
  if (logical === 'uuid') {
    const bytes = draws.bytes('none', 16);
    const value = bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
    return { value, base: kind === 'fixed' ? bytes : value };
  }
  if (logical === 'duration') {
    const base = draws.bytes('none', 12);
    const [months, days, milliseconds] = [0, 4, 8].map((offset) => base.readUInt32LE(offset));
    return { value: { months, days, milliseconds }, base };
  }
  if (logical.endsWith('decimal')) {
    const [unscaled, scale = 0] = [draws.whole(66), type.scale];
    const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
    const value = `${unscaled < 0n ? '-' : ''}${scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`}`;
    const size = kind === 'fixed' ? 9 : [1, 2, 3, 4, 5, 6, 7, 8, 9].find((length) => BigInt.asIntN(8 * length, unscaled) === unscaled)!;
    const bytes = Buffer.from(
      BigInt.asUintN(8 * size, unscaled)
        .toString(16)
        .padStart(2 * size, '0'),
      'hex',
    );
    return { value, base: logical === 'decimal' ? bytes : Buffer.of(2 * bytes.length, ...bytes, 2 * scale) };
  }
  if (logical === 'date') {
    const day = draws.below(1_000_000) - 700_000;
    return { value: new Date(day * 86_400_000).toISOString().slice(0, 10), base: day };
  }
  const extraDigits = logical.endsWith('millis') ? 0 : logical.endsWith('micros') ? 3 : 6;
  const ms = logical.startsWith('time-') ? draws.below(86_400_000) : Number(draws.whole(43));
  const extra = draws.below(10 ** extraDigits);
  const base = BigInt(ms) * 10n ** BigInt(extraDigits) + BigInt(extra);
  const local = new Date(ms).toISOString().slice(0, -1) + (extraDigits === 0 ? '' : String(extra).padStart(extraDigits, '0'));
  if (logical.startsWith('timestamp')) return { value: extraDigits === 0 ? new Date(ms) : base, text: `${local}Z`, base };
  return { value: logical.startsWith('time-') ? local.slice(11) : local, base };
}

function wrongFor(type: Exclude<Type, { kind: 'union' }>): unknown[] {
  const logical = 'logical' in type ? type.logical : undefined;
  if (logical === 'timestamp-millis') return [0, '2026-01-01'];
  if (logical !== undefined) return [2n ** 63n, -(2n ** 63n) - 1n, 1.5, 'x', '9999999-01-01', new Date(0)];
  const byKind = {
    null: [0, 'null'],
    boolean: ['false', 0, { value: false }],
    int: [2 ** 31, 1.5, '7', 7n, Number.NaN],
    long: [2 ** 53, 2n ** 63n, 1.5, '7'],
    float: [1e39, '1', 1n],
    double: ['high', 1n],
    string: [5, 'half \ud83d', Buffer.of(1)],
    bytes: ['text', [1], Uint16Array.of(256)],
    fixed: [Buffer.of(1), 'abc'],
    enum: ['Z', 0],
    array: [{ length: 0 }, 'ab', Buffer.of(1)],
    map: [[], Buffer.alloc(0), new URLSearchParams('a=1')],
    record: [[], 'text', Buffer.alloc(0), /a/],
  };
  return [new Date(0), ...byKind[type.kind]];
}

function branchName(type: Type): string {
  return 'name' in type ? type.name : type.kind;
}

/** The kinds of JavaScript values that the README gives for a type. */
function kindsOf(type: Type, long: string): string[] {
  const logical = 'logical' in type ? type.logical : undefined;
  if (logical === 'timestamp-millis' || logical === 'duration') return ['object'];
  if (logical !== undefined) return [logical.startsWith('timestamp') ? 'bigint' : 'string'];
  if (type.kind === 'long') return long === 'auto' ? ['number', 'bigint'] : [long];
  const others: Record<string, string> = {
    int: 'number',
    float: 'number',
    double: 'number',
    fixed: 'bytes',
    enum: 'string',
    map: 'object',
    record: 'object',
  };
  return [others[type.kind] ?? type.kind];
}

function isEncryptable(type: Type): boolean {
  if (type.kind === 'union') return type.branches.every(isEncryptable);
  return 'of' in type ? isEncryptable(type.of) : ['null', 'string', 'bytes'].includes(type.kind);
}
