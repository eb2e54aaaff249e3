/** The type of a field in three schema languages, with a generator of its values. */
import { z } from 'zod';

/** Returns a number from 0 to below 1. */
export type Random = () => number;

export interface Field {
  readonly avro: unknown;
  /** It has no `format`, because the other client does not check formats by default. */
  readonly json: object;
  readonly zod: z.ZodType;
  readonly make: (random: Random) => unknown;
}

const below = (random: Random, limit: number): number => Math.floor(random() * limit);
const oneOf = <T>(random: Random, items: readonly T[]): T => items[below(random, items.length)]!;
const digits = (random: Random, count: number, radix: number): string =>
  Array.from({ length: count }, () => below(random, radix).toString(radix)).join('');

const english = 'the order was shipped on time and arrived in good condition with two small parcels from our main warehouse'.split(' ');
const international = [...english, 'Müller', 'café', 'São', 'Łódź', '東京', '“quoted”'];

export const flag: Field = { avro: 'boolean', json: { type: 'boolean' }, zod: z.boolean(), make: (random) => random() < 0.5 };

export const timestamp: Field = {
  avro: 'long',
  json: { type: 'integer' },
  zod: z.int(),
  make: (random) => 1_700_000_000_000 + below(random, 1e10),
};

export const price: Field = {
  avro: 'double',
  json: { type: 'number', minimum: 0 },
  zod: z.number().min(0),
  make: (random) => below(random, 100_000) / 100,
};

/** It has all the digits of a double. */
export const measurement: Field = { avro: 'double', json: { type: 'number' }, zod: z.number(), make: (random) => 200 * random() - 100 };

export const uuid: Field = {
  avro: 'string',
  json: { type: 'string', minLength: 36, maxLength: 36 },
  zod: z.uuid(),
  make: (random) =>
    [digits(random, 8, 16), digits(random, 4, 16), `4${digits(random, 3, 16)}`, `a${digits(random, 3, 16)}`, digits(random, 12, 16)].join(
      '-',
    ),
};

export function count(maximum: number): Field {
  return {
    avro: 'int',
    json: { type: 'integer', minimum: 0, maximum },
    zod: z.int().min(0).max(maximum),
    make: (random) => below(random, maximum),
  };
}

export function code(prefix: string, length: number): Field {
  const pattern = `^${prefix}-[0-9]{${length}}$`;
  return {
    avro: 'string',
    json: { type: 'string', pattern },
    zod: z.string().regex(new RegExp(pattern)),
    make: (random) => `${prefix}-${digits(random, length, 10)}`,
  };
}

export function words(most: number, alphabet: 'ascii' | 'unicode' = 'ascii'): Field {
  const list = alphabet === 'ascii' ? english : international;
  return {
    avro: 'string',
    json: { type: 'string', minLength: 1, maxLength: 20 * most },
    zod: z
      .string()
      .min(1)
      .max(20 * most),
    make: (random) => Array.from({ length: most - below(random, most / 2) }, () => oneOf(random, list)).join(' '),
  };
}

export function choice(name: string, symbols: readonly string[]): Field {
  return {
    avro: { type: 'enum', name, symbols },
    json: { type: 'string', enum: symbols },
    zod: z.enum(symbols),
    make: (random) => oneOf(random, symbols),
  };
}

export function nullable({ avro, json, zod, make }: Field): Field {
  return {
    avro: ['null', avro],
    json: { anyOf: [json, { type: 'null' }] },
    zod: zod.nullable(),
    make: (random) => (random() < 0.3 ? null : make(random)),
  };
}

/** The default of `currency`. Values for zod leave it out, so that the schema's output differs from its input. */
export const CURRENCY = 'EUR';

export const currency: Field = { avro: 'string', json: { type: 'string' }, zod: z.string().default(CURRENCY), make: () => CURRENCY };

export function list({ avro, json, zod, make }: Field, most: number): Field {
  return {
    avro: { type: 'array', items: avro },
    json: { type: 'array', items: json },
    zod: z.array(zod),
    make: (random) => Array.from({ length: most - below(random, most / 2) }, () => make(random)),
  };
}

export function dictionary({ avro, json, zod, make }: Field, size: number): Field {
  return {
    avro: { type: 'map', values: avro },
    json: { type: 'object', additionalProperties: json },
    zod: z.record(z.string(), zod),
    make: (random) => Object.fromEntries(Array.from({ length: size }, () => [oneOf(random, english), make(random)])),
  };
}

export function record(name: string, fields: Readonly<Record<string, Field>>): Field {
  const entries = Object.entries(fields);
  const each = <T>(part: (field: Field) => T): Record<string, T> => Object.fromEntries(entries.map(([key, field]) => [key, part(field)]));
  return {
    avro: { type: 'record', name, fields: entries.map(([key, { avro }]) => ({ name: key, type: avro })) },
    json: { type: 'object', properties: each(({ json }) => json), required: Object.keys(fields), additionalProperties: false },
    zod: z.object(each(({ zod }) => zod)),
    make: (random) => each(({ make }) => make(random)),
  };
}
