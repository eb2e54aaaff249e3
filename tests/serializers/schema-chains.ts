/** A model of three nested types that change step by step, printed in each format, with the values that a reader must get. */
import type { SchemaType } from '@millrace/schema';
import type { Draws } from './draws.js';

/** Each type may use those before it, and has a subject of its own. */
export const typeNames = ['Leaf', 'Middle', 'Root'] as const;
export type TypeName = (typeof typeNames)[number];

export interface Field {
  readonly number: number;
  readonly type: 'int' | 'long' | 'string' | TypeName;
  readonly shape: 'one' | 'nullable' | 'array' | 'map';
  readonly hasDefault: boolean;
}

export type Model = Readonly<Record<TypeName, readonly Field[]>>;

const nameOf = ({ number }: Field) => `f${number}`;
const isNamed = (type: string): type is TypeName => typeNames.includes(type as TypeName);

export class Models {
  readonly #draws: Draws;
  #numbers = 0;

  constructor(draws: Draws) {
    this.#draws = draws;
  }

  first(): Model {
    const fields = (name: TypeName) => [this.#field(name), this.#field(name), ...this.#draws.some(1, () => this.#field(name))];
    return { Leaf: fields('Leaf'), Middle: fields('Middle'), Root: fields('Root') };
  }

  /** The change may be incompatible. The registry decides. */
  changed(model: Model): Model {
    const draws = this.#draws;
    const name = draws.pick(typeNames);
    const fields = model[name];
    const chosen = draws.pick(fields);
    const add = () => [...fields, this.#field(name)];
    const replace = (change: Partial<Field>) => () => fields.map((field) => (field === chosen ? { ...field, ...change } : field));
    const remove = () => (fields.length > 1 ? fields.filter((field) => field !== chosen) : fields);
    const retype = replace({ type: chosen.type === 'int' ? 'long' : chosen.type === 'long' ? 'int' : chosen.type });
    const loosen = replace({ shape: chosen.shape === 'one' ? 'nullable' : chosen.shape });
    const next = { ...model, [name]: draws.pick([add, add, add, remove, retype, loosen, () => draws.shuffled(fields)])() };
    return draws.oneIn(3) ? this.changed(next) : next;
  }

  #field(owner: TypeName): Field {
    const inner = typeNames.slice(0, typeNames.indexOf(owner));
    const type = this.#draws.pick(['int', 'long', 'string', ...inner, ...inner] as const);
    const shape = this.#draws.pick(['one', 'one', 'nullable', 'array', 'map'] as const);
    return { number: ++this.#numbers, type, shape, hasDefault: !this.#draws.oneIn(4) && !(shape === 'one' && isNamed(type)) };
  }
}

export function usedBy(model: Model, name: TypeName): TypeName[] {
  return typeNames.filter((other) => model[name].some(({ type }) => type === other));
}

function defaultOf({ type, shape, number }: Field): unknown {
  return { one: type === 'string' ? `default ${number}` : number, nullable: null, array: [], map: {} }[shape];
}

export function referenceName(format: SchemaType, name: TypeName): string {
  return { AVRO: name, JSON: `${name}.json`, PROTOBUF: `${name}.proto` }[format];
}

export function schemaText(format: SchemaType, model: Model, name: TypeName): string {
  const fields = model[name];
  const withDefault = (field: Field, schema: object) => (field.hasDefault ? { ...schema, default: defaultOf(field) } : schema);
  if (format === 'AVRO') {
    const typeOf = ({ type, shape }: Field) =>
      ({ one: type, nullable: ['null', type], array: { type: 'array', items: type }, map: { type: 'map', values: type } })[shape];
    return JSON.stringify({
      type: 'record',
      name,
      fields: fields.map((field) => withDefault(field, { name: nameOf(field), type: typeOf(field) })),
    });
  }
  if (format === 'JSON') {
    const typeOf = ({ type, shape, number }: Field) => {
      const one = isNamed(type)
        ? { $ref: `${type}.json` }
        : { int: { type: 'integer', maximum: 2 ** 31 }, long: { type: 'integer' }, string: { type } }[type];
      const nullable = { [number % 2 === 0 ? 'oneOf' : 'anyOf']: [{ type: 'null' }, one] };
      return { one, nullable, array: { type: 'array', items: one }, map: { type: 'object', additionalProperties: one } }[shape];
    };
    const properties = Object.fromEntries(fields.map((field) => [nameOf(field), withDefault(field, typeOf(field))]));
    return JSON.stringify({ title: name, type: 'object', properties, required: fields.map(nameOf), additionalProperties: false });
  }
  const lines = fields.map((field) => {
    const one = field.type.replace(/^int/, 'int32').replace('long', 'int64');
    return `${{ one, nullable: one, array: `repeated ${one}`, map: `map<string, ${one}>` }[field.shape]} ${nameOf(field)} = ${field.number};`;
  });
  const imports = usedBy(model, name).map((used) => `import "${used}.proto";`);
  return `syntax = "proto3"; ${imports.join(' ')} message ${name} { ${lines.join(' ')} }`;
}

export function randomValue(format: SchemaType, model: Model, name: TypeName, draws: Draws): object {
  const one = ({ type }: Field): unknown => {
    if (isNamed(type)) return randomValue(format, model, type, draws);
    if (type !== 'long') return type === 'string' ? draws.text() : Number(draws.whole(32));
    const long = draws.whole(draws.pick([20, 50]));
    return format === 'PROTOBUF' ? long : Number(long);
  };
  const member = (field: Field): unknown => {
    if (field.shape === 'array') return draws.some(2, () => one(field));
    if (field.shape === 'map') return Object.fromEntries(draws.some(2, (index) => [`k${index}`, one(field)]));
    return field.shape === 'nullable' && draws.oneIn(3) ? null : one(field);
  };
  return Object.fromEntries(model[name].map((field) => [nameOf(field), member(field)]));
}

/** The value as a reader with this model must return it. */
export function projected(format: SchemaType, model: Model, value: object, name: TypeName = 'Root'): object {
  const member = (field: Field): unknown => {
    const { type, shape } = field;
    const given = value[nameOf(field)];
    const one = (item: unknown) => (isNamed(type) && item !== null ? projected(format, model, item, type) : item);
    if (format === 'PROTOBUF' && (given ?? null) === null)
      return shape === 'array' || shape === 'map' ? defaultOf(field) : isNamed(type) ? undefined : type === 'string' ? '' : 0;
    if (given === undefined) return field.hasDefault ? defaultOf(field) : 'lost';
    if (shape === 'map') return Object.fromEntries(Object.entries(given).map(([key, item]) => [key, one(item)]));
    return shape === 'array' ? given.map(one) : one(given);
  };
  return Object.fromEntries(model[name].map((field) => [nameOf(field), member(field)]));
}

/** The model without the fields that an earlier version had and `target` lacks. The subject's owner has removed those. */
export function withoutRemoved(own: Model, target: Model, earlier: readonly Model[]): Model {
  const fieldsOf = (name: TypeName) =>
    own[name].filter((field) => {
      const isIn = (model: Model) => model[name].some(({ number }) => number === field.number);
      return isIn(target) || !earlier.some(isIn);
    });
  return { Leaf: fieldsOf('Leaf'), Middle: fieldsOf('Middle'), Root: fieldsOf('Root') };
}

/** Nothing is lost if a field without a default was null. */
export function withLostAsNull(value: object): object {
  return JSON.parse(JSON.stringify(value), (_name, member) => (member === 'lost' ? null : member));
}
