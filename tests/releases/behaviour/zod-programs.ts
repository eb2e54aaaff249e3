/** A key or value of a random zod schema with transformations is written and read, with a registry or without one. */
import type { Random } from '@millrace/platform';
import { z } from 'zod';
import type { Libraries } from '../earlier-release.js';
import { pick, withoutEach } from './comparison.js';

export interface ZodProgram {
  readonly fields: readonly { readonly name: keyof typeof zodFields; readonly input: unknown }[];
  readonly side: 'key' | 'value';
  readonly hasRegistry: boolean;
  readonly writes: 'input' | 'output' | null;
}

/** `record` is what a sink or a reader in another language gets, and `read` what a reader with the same schema gets. */
export type ZodResult = 'rejected' | { record: string; read: unknown };

const toDate = (text: string): Date => new Date(text);
const instants = ['2026-03-01T00:30:00.123456+02:00', '2026-03-01T00:00:00.000Z'];

export const zodFields = {
  plain: { schema: z.string(), inputs: ['größe', ''] },
  checked: { schema: z.number().min(0), inputs: [0, 1, 2.5, -1] },
  defaulted: { schema: z.string().default('EUR'), inputs: [undefined, 'USD'] },
  trimmed: { schema: z.string().trim(), inputs: [' a ', 'b'] },
  coerced: { schema: z.coerce.number(), inputs: [7] },
  stripped: { schema: z.object({ id: z.number() }), inputs: [{ id: 1, secret: 'x' }, { id: 2 }] },
  masked: { schema: z.string().transform((card) => `****${card.slice(-4)}`), inputs: ['12345678'] },
  cents: { schema: z.number().transform((euros) => euros * 100), inputs: [3] },
  split: { schema: z.string().transform((tags) => tags.split(',')), inputs: ['a,b'] },
  day: { schema: z.string().transform(toDate), inputs: ['2026-03-01'] },
  instant: { schema: z.iso.datetime({ offset: true }).transform(toDate), inputs: instants },
  codec: { schema: z.codec(z.string(), z.date(), { decode: toDate, encode: (date) => date.toISOString() }), inputs: instants },
};

export function generateZod(random: Random): ZodProgram {
  const all = Object.keys(zodFields) as (keyof typeof zodFields)[];
  const names = new Set(Array.from({ length: 1 + random.below(3) }, () => pick(random, all)));
  return {
    fields: [...names].map((name) => ({ name, input: pick<unknown>(random, zodFields[name].inputs) })),
    side: pick(random, ['key', 'value', 'value'] as const),
    hasRegistry: random.below(3) > 0,
    writes: pick(random, [null, null, null, 'input', 'output'] as const),
  };
}

export const smallerZod = (program: ZodProgram): ZodProgram[] => withoutEach(program.fields).map((fields) => ({ ...program, fields }));

const SCHEMA_ID_BYTES = 5;
let runs = 0;

export async function runZod({ serde }: Libraries, registryUrl: string, program: ZodProgram): Promise<ZodResult> {
  const { fields, side, hasRegistry, writes } = program;
  const schema = z.object(Object.fromEntries(fields.map(({ name }) => [name, zodFields[name].schema])));
  const given = Object.fromEntries(fields.filter(({ input }) => input !== undefined).map(({ name, input }) => [name, input]));
  const declared = writes === null ? {} : { writes };
  const options = { registry: new serde.SchemaRegistryClient({ urls: registryUrl }), schema };
  const formats = hasRegistry
    ? {
        [side]: {
          serializer: serde.jsonSerializer({ ...options, ...declared, part: side }),
          deserializer: serde.jsonDeserializer({ ...options, part: side }),
        },
      }
    : { [side]: schema, ...declared };
  const topic = serde.defineTopic(`zod-${runs++}`, { value: z.string(), ...formats });
  let encoded;
  try {
    encoded = await topic.encode({ value: 'order', [side]: structuredClone(given) });
  } catch (error) {
    return rejection(error);
  }
  const record = Buffer.from(encoded[side]).toString('utf8', hasRegistry ? SCHEMA_ID_BYTES : 0);
  try {
    return { record, read: (await topic.decode(encoded))[side] };
  } catch (error) {
    return { record, read: rejection(error) };
  }
}

function rejection(error: unknown): 'rejected' {
  if ((error as Error).name !== 'SerdeError') throw error;
  return 'rejected';
}
