import { describe, expect, test, vi } from 'vitest';
import { updateConfig } from '../src/core/change-config.js';
import { lookupSchema } from '../src/core/lookup-schema.js';
import { avroRecord, refusal, RegistryStory } from './registry-story.js';

const SPACED = '{ "name": "R", "type": "record", "fields": [ { "type": "int", "name": "b" }, {"name":"a","type":"int"} ] }';

describe('a schema that was parsed before', () => {
  test('is found without parsing it again, in any spelling', () => {
    const story = new RegistryStory();
    story.register('s', SPACED);
    const find = () => lookupSchema(story.registry, 's', { schema: SPACED });
    expect(find().version).toBe(1);
    const parses = vi.spyOn(story.registry.parsed, 'ofDraft');
    expect(find().version).toBe(1);
    expect(parses).not.toHaveBeenCalled();
    expect(lookupSchema(story.registry, 's', { schema: avroRecord('R', ['b', 'a']) }).version).toBe(1);
  });

  test('is a different one if it is normalized or has another type', () => {
    const story = new RegistryStory();
    const text = '{"type":"object","properties":{"b":{"type":"string"},"a":{"type":"string"}}}';
    story.register('s', { schema: text, schemaType: 'JSON' });
    for (let times = 0; times < 2; times++) {
      expect(lookupSchema(story.registry, 's', { schema: text, schemaType: 'JSON' }).version).toBe(1);
      expect(refusal(() => lookupSchema(story.registry, 's', { schema: text, schemaType: 'JSON' }, { normalize: true }))[0]).toBe(40403);
      expect(refusal(() => lookupSchema(story.registry, 's', { schema: text }))[0]).toBe(42201);
    }
  });

  test('is still refused if fields are validated', () => {
    const story = new RegistryStory();
    const reserved = avroRecord('R', ['$$id']);
    const find = () => lookupSchema(story.registry, 's', { schema: reserved });
    expect(refusal(find)[0]).toBe(42201);
    const ordinary = avroRecord('R', ['id']);
    story.register('s', ordinary);
    expect(lookupSchema(story.registry, 's', { schema: ordinary }).version).toBe(1);
    story.apply(updateConfig(story.registry, 's', { validateFields: true }));
    expect(lookupSchema(story.registry, 's', { schema: ordinary }).version).toBe(1);
  });

  test('is refused for a reserved field name once fields are validated', () => {
    const story = new RegistryStory();
    const request = { schemaType: 'JSON', schema: '{"type":"object","properties":{"$$id":{"type":"string"}}}' };
    story.register('s', request);
    expect(lookupSchema(story.registry, 's', request).version).toBe(1);
    story.apply(updateConfig(story.registry, 's', { validateFields: true }));
    expect(refusal(() => lookupSchema(story.registry, 's', request))[0]).toBe(42201);
  });

  test('is not confused with a text that has the same hash', () => {
    const story = new RegistryStory();
    const metadata = { properties: { k: 'v' } };
    story.register('s', { schema: '"int"', metadata });
    expect(lookupSchema(story.registry, 's', { schema: '"int"', metadata }).version).toBe(1);
    expect(refusal(() => lookupSchema(story.registry, 's', { schema: '"int"\u0001kv' }))[0]).toBe(42201);
    expect(refusal(() => story.register('s', '"int"\u0001kv'))[0]).toBe(42201);
  });
});
