/** Schemas that differ from a stored one only in their spelling. */
import { parseSchema } from '@millrace/schema';
import { expect, test, vi } from 'vitest';
import { lookupSchema } from '../src/core/lookup-schema.js';
import { registeredAlready, schemaRecord } from '../src/core/register-schema.js';
import { avroRecord, refusal, RegistryStory } from './registry-story.js';

const named = `syntax = "proto2"; package shop;
message Order {
  optional int32 total_cents = 1 [deprecated = true, json_name = "totalCents"];
  optional string own_name = 2 [json_name='own', deprecated = true];
  oneof how { string card_id = 3 [json_name = "cardId"]; }
  optional group Extra = 4 { optional int32 extra_id = 5 [json_name = "extraId"]; }
  extensions 100 to 200;
  message Line { optional int32 line_id = 1 [json_name = "lineId"]; }
  extend Order { optional int32 inner_id = 100 [json_name = "innerId"]; }
}
extend Order { optional int32 outer_id = 101 [json_name = "outerId"]; }`;
const plain = named.replaceAll(/ \[json_name = "\w+"\]|, json_name = "\w+"/g, '');
const proto = (schema: string, more = {}) => ({ schemaType: 'PROTOBUF', schema, ...more });

/** Stores versions as an import does. Each has the ID 100 plus its number. */
function storyWith(...versions: [subject: string, schema: string, more?: object][]) {
  const story = new RegistryStory();
  for (const [index, [subject, text, more]] of versions.entries()) {
    const content = { ...proto(parseSchema('PROTOBUF', { schema: text }).canonicalString, more), references: [] };
    story.apply({ records: [schemaRecord(subject, index + 1, 101 + index, content as never)], response: null });
  }
  return story;
}

/** What a lookup, a follower and the leader return. */
const idsOf = (story: RegistryStory, schema: string, options = {}) => [
  lookupSchema(story.registry, 's', proto(schema), options).id,
  registeredAlready(story.registry, 's', proto(schema), options)?.id,
  story.register('s', proto(schema), options).id,
];

test.each([
  ['with', named, plain],
  ['without', plain, named],
])('finds a version that is stored %s default JSON names', (_, stored, sent) => {
  expect(idsOf(storyWith(['s', stored]), sent)).toEqual([101, 101, 101]);
  const normalized = parseSchema('PROTOBUF', { schema: stored }).normalize().canonicalString;
  expect(idsOf(storyWith(['s', normalized]), sent, { normalize: true })).toEqual([101, 101, 101]);
});

test('finds the text that Confluent stores for a descriptor', () => {
  const stored = 'syntax = "proto3"; message Order { int32 total_cents = 1 [json_name = "totalCents"]; }';
  const descriptor = parseSchema('PROTOBUF', { schema: stored }).formattedString('serialized');
  expect(idsOf(storyWith(['s', stored]), descriptor)).toEqual([101, 101, 101]);
});

test('does not ignore a JSON name of its own', () => {
  const { registry } = storyWith(['s', named]);
  for (const other of [plain.replace("json_name='own', ", ''), named.replace('"cardId"', '"card"')])
    expect(refusal(() => lookupSchema(registry, 's', proto(other)))[0]).toBe(40403);
});

test('prefers the version with exactly the text, wherever it is', () => {
  const both = storyWith(['s', plain], ['s', named]);
  expect([idsOf(both, plain), idsOf(both, named)]).toEqual([
    [101, 101, 101],
    [102, 102, 102],
  ]);
  const inherited = storyWith(['s', named], ['s', plain, { metadata: { properties: { owner: 'shop' } } }]);
  expect(idsOf(inherited, plain)).toEqual([102, undefined, 102]);
  const elsewhere = storyWith(['s', named]);
  elsewhere.register(':.other:s', proto(plain));
  expect(lookupSchema(elsewhere.registry, 's', proto(plain)).subject).toBe(':.other:s');
});

test('finds a version that is not stored in canonical form, each time', () => {
  const story = new RegistryStory();
  const schema = avroRecord('A', ['a']);
  const content = { schemaType: 'AVRO', schema: JSON.stringify(JSON.parse(schema), null, 2), references: [] };
  story.apply({ records: [schemaRecord('s', 1, 7, content as never)], response: null });
  expect([1, 2, 3].map(() => lookupSchema(story.registry, 's', { schema }).id)).toEqual([7, 7, 7]);
});

test('parses only the latest version to register another one', () => {
  const story = new RegistryStory();
  for (let version = 1; version <= 20; version++) story.register('s', avroRecord('A', [], [`a${version}`]));
  const parses = vi.spyOn(story.registry.parsed, 'ofStored');
  expect(story.register('s', avroRecord('A', [], ['last'])).version).toBe(21);
  expect(new Set(parses.mock.calls.map(([{ version }]) => version))).toEqual(new Set([20]));
});
