/** If a change of a schema is accepted, its readers read the records of the other version. A change that harms no reader is accepted. */
import { seededRandom } from '@millrace/platform/simulated';
import { toStandardJsonSchema } from '@valibot/to-json-schema';
import { type } from 'arktype';
import * as v from 'valibot';
import { describe, expect, onTestFailed, test } from 'vitest';
import { z } from 'zod';
import { jsonDeserializer, jsonSerializer } from '@millrace/serde';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { FakeRegistry } from './fake-registry.js';

const toDate = (text) => new Date(text);
const text = (...actions) => v.pipe(v.string(), ...actions);
const INSTANT = '2026-01-31T12:00:00.000Z';
const leaves = [
  { value: 'order-1', zod: z.string(), valibot: v.string(), arktype: type('string') },
  { value: 'ann@example.com', zod: z.email(), valibot: text(v.email()), arktype: type('string.email') },
  { value: 'f81d4fae-7dec-41d0-a765-00a0c91e6bf6', zod: z.uuid(), valibot: text(v.uuid()), arktype: type('string.uuid') },
  { value: '01ARZ3NDEKTSV4RRFFQ69G5FAV', zod: z.ulid() },
  { value: '2026-01-31', zod: z.iso.date(), valibot: text(v.isoDate()) },
  { value: INSTANT, zod: z.iso.datetime(), valibot: text(v.isoTimestamp()), arktype: type('string.date.iso') },
  {
    value: INSTANT,
    zod: z.iso.datetime().transform(toDate),
    valibot: text(v.isoTimestamp(), v.transform(toDate)),
    arktype: type('string.date.iso').pipe(toDate),
  },
  { value: 'ab', zod: z.string().regex(/^a/), valibot: text(v.regex(/^a/)), arktype: type(/^a/) },
  { value: 'xyz', zod: z.string().max(3), valibot: text(v.maxLength(3)), arktype: type('string <= 3') },
  { value: 'b', zod: z.enum(['a', 'b']), valibot: v.picklist(['a', 'b']), arktype: type('"a" | "b"') },
  { value: 1.5, zod: z.number(), valibot: v.number(), arktype: type('number') },
  { value: 2, zod: z.int(), valibot: v.pipe(v.number(), v.integer()), arktype: type('number.integer') },
];
const objects = { zod: z.object, valibot: v.object, arktype: (members) => type({ '+': 'delete', ...members }) };
const literals = { zod: z.literal, valibot: v.literal, arktype: (tag) => type.unit(tag) };
const unions = {
  zod: [z.union, (branches) => z.discriminatedUnion('tag', branches)],
  valibot: [v.union, (branches) => v.variant('tag', branches)],
  arktype: [(branches) => branches.reduce((all, one) => all.or(one))],
};
const plain = (one) => one;
const orMissing = (value) => [value, undefined];
const wrappers = [
  { values: (value) => [value], zod: plain, valibot: plain, arktype: plain },
  { values: (value) => [value, null], zod: (one) => one.nullable(), valibot: (one) => v.nullable(one), arktype: (one) => one.or('null') },
  { values: (value) => [[value]], zod: (one) => one.array(), valibot: (one) => v.array(one), arktype: (one) => one.array() },
  {
    values: (inner) => [{ inner, secret: 1 }],
    zod: (inner) => z.object({ inner }),
    valibot: (inner) => v.object({ inner }),
    arktype: (inner) => objects.arktype({ inner }),
  },
  { values: orMissing, zod: (one) => one.optional(), valibot: (one) => v.optional(one), arktype: (one) => [one, '?'] },
  {
    values: orMissing,
    zod: (one, value) => one.default(one.parse(value)),
    valibot: v.optional,
    arktype: (one, value) => [one, '=', value],
  },
  { values: orMissing, zod: (one, value) => one.default(one.parse(value)).nullable() },
];

describe.each(['zod', 'valibot', 'arktype'])('%s', (library) => {
  const membersOf = (fields) =>
    Object.fromEntries(fields.map(({ leaf, wrapper }, index) => [`f${index}`, wrapper[library](leaf[library], leaf.value)]));
  const standard = (schema) => (library === 'valibot' ? toStandardJsonSchema(schema) : schema);
  const schemaOf = (fields) => standard(objects[library](membersOf(fields)));
  const valuesOf = (fields) =>
    [0, -1].map((which) =>
      JSON.parse(
        JSON.stringify(Object.fromEntries(fields.map(({ leaf, wrapper }, index) => [`f${index}`, wrapper.values(leaf.value).at(which)]))),
      ),
    );

  test.each(seeds({ ci: 50, short: 150, full: 3000, failedOnce: [53, 79, 81, 385] }))(
    'an accepted change keeps records readable, seed %i',
    async (seed) => {
      const random = seededRandom(seed);
      const pick = (items) => items[random.below(items.length)];
      const newField = () => ({ leaf: pick(leaves.filter((one) => one[library])), wrapper: pick(wrappers.filter((one) => one[library])) });
      const [kept, changed, other] = [newField(), newField(), newField()];
      const older = [kept, changed];
      const newer = pick([
        [kept],
        [kept, changed, other],
        [kept, other],
        [kept, { ...changed, leaf: other.leaf }],
        [kept, { ...changed, wrapper: other.wrapper }],
      ]);
      const fake = new FakeRegistry();
      fake.level = pick(['BACKWARD', 'BACKWARD', 'BACKWARD', 'FORWARD', 'FULL']);
      const options = { writes: pick([undefined, 'input', 'output']), draft: pick(['7', '2020-12']), onWarning() {} };
      const write = (fields, more = {}) => {
        const serializer = jsonSerializer({ registry: fake.client(), schema: schemaOf(fields), ...options, ...more });
        return Promise.all(valuesOf(fields).map(async (value) => serializer.serialize('t', value)));
      };
      const read = (fields, records) => {
        const deserializer = jsonDeserializer({ registry: fake.client(), schema: schemaOf(fields) });
        return Promise.all(records.map((bytes) => deserializer.deserialize('t', bytes)));
      };
      const oldRecords = await write(older);
      const addsOptionalField = fake.level === 'BACKWARD' && newer.length === 3 && other.wrapper.values === orMissing;
      const newRecords = await write(newer).catch((error) => {
        if (addsOptionalField || error.cause?.status !== 409) throw error;
      });
      if (newRecords === undefined) return expect(fake.stored).toHaveLength(1);
      const texts = fake.stored.map(({ schema }) => schema).join('\n');
      onTestFailed(() => console.log(fake.level, options, texts));
      if (fake.level !== 'FORWARD') await expect(read(newer, oldRecords)).resolves.toHaveLength(2);
      if (fake.level !== 'BACKWARD') await expect(read(older, newRecords)).resolves.toHaveLength(2);
      // Both programs find their versions again after a restart.
      for (const more of [{}, { autoRegister: false }])
        expect([await write(older, more), await write(newer, more)]).toEqual([oldRecords, newRecords]);
    },
  );

  test.each(seeds({ ci: 20, short: 60, full: 1500, failedOnce: [19, 34] }))(
    'each event type of a union takes new fields, seed %i',
    async (seed) => {
      const random = seededRandom(seed);
      const pick = (items) => items[random.below(items.length)];
      const usable = (items) => items.filter((one) => one[library]);
      const newField = (among) => ({ leaf: pick(usable(leaves)), wrapper: pick(usable(among)) });
      const shared = { leaf: pick([leaves[0], leaves[6], leaves[6]]), wrapper: wrappers[0] };
      const newEvent = (number) => ({ tag: pick(['a', 'm', 'z']) + number, fields: [shared, newField(wrappers)] });
      const history = [[0, 1].slice(random.below(2)).map(newEvent)];
      for (let count = 3 + random.below(2); history.length < count;) {
        const events = history.at(-1);
        const added = newField(wrappers.filter(({ values }) => values === orMissing));
        const grown = pick(events);
        history.push(
          history.length === 1 || random.below(4) === 0
            ? events.toSpliced(random.below(events.length + 1), 0, newEvent(history.length + 1))
            : events.map((one) => (one === grown ? { ...one, fields: [...one.fields, added] } : one)),
        );
      }
      const union = pick(unions[library]);
      const place = pick([wrappers[0], wrappers[0], ...wrappers.slice(1, 4)]);
      const unionOf = (events) => {
        // ArkType merges types that differ only in their tag, which is a known bug with a test of its own.
        const ownMember = (tag) => library === 'arktype' && { [`${tag}?`]: 'boolean' };
        const branches = events.map(({ tag, fields }) =>
          objects[library]({ tag: literals[library](tag), ...ownMember(tag), ...membersOf(fields) }),
        );
        return standard(place[library](union(branches)));
      };
      const fake = new FakeRegistry();
      fake.level = pick(['BACKWARD', 'BACKWARD_TRANSITIVE']);
      const options = { writes: pick([undefined, 'input', 'output']), draft: pick(['7', '2020-12']), onWarning() {} };
      onTestFailed(() => console.log(fake.level, options, fake.stored.map(({ schema }) => schema).join('\n')));
      const write = (events, more = {}) => {
        const serializer = jsonSerializer({ registry: fake.client(), schema: unionOf(events), ...options, ...more });
        const values = events.flatMap(({ tag, fields }) => valuesOf(fields).map((value) => place.values({ tag, ...value })[0]));
        return Promise.all(values.map(async (value) => serializer.serialize('t', value)));
      };
      const records = [];
      for (const events of history) records.push(await write(events));
      const deserializer = jsonDeserializer({ registry: fake.client(), schema: unionOf(history.at(-1)) });
      for (const bytes of records.flat()) await deserializer.deserialize('t', bytes);
      for (const more of [{}, { autoRegister: false }])
        for (const [index, events] of history.entries()) expect(await write(events, more)).toEqual(records[index]);
      expect(fake.stored).toHaveLength(history.length);
    },
  );
});
