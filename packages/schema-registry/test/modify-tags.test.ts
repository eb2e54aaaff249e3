import type { AnySchema } from '@millrace/schema';
import { describe, expect, test, vi } from 'vitest';
import { withDraftTags } from '../src/core/tagged-draft.js';
import { refusal, RegistryStory } from './registry-story.js';
import { TestServer } from './test-server.js';

const user = {
  schema: '{"type":"record","name":"User","namespace":"org.acme","fields":[{"name":"name","type":"string"},{"name":"age","type":"int"}]}',
};
const field = (name: string, ...tags: string[]): object => ({
  schemaEntity: { entityPath: `org.acme.User.${name}`, entityType: 'sr_field' },
  tags,
});
const record = (...tags: string[]): object => ({ schemaEntity: { entityPath: 'org.acme.User', entityType: 'sr_record' }, tags });
const VERSIONS = '/subjects/s/versions';

interface Found {
  version: number;
  schema: string;
  schemaTags?: unknown;
  metadata?: { properties?: Record<string, string> };
  ruleSet?: unknown;
}

const registered = async (): Promise<TestServer> => {
  const registry = await TestServer.start();
  await registry.request('POST', VERSIONS, user);
  return registry;
};

describe('tags of a registration', () => {
  test('are written into the schema, and the version is recorded in its metadata', async () => {
    const registry = await registered();
    const response = await registry.request('POST', VERSIONS, { ...user, schemaTagsToAdd: [field('name', 'PII'), record('PERSON')] });
    expect(response).toMatchObject({ status: 200, json: { version: 2, id: 2, metadata: { properties: { 'confluent:version': '2' } } } });
    expect((response.json as Found).schema).toContain('"confluent:tags":["PII"]');
    const removed = await registry.request('POST', VERSIONS, {
      schema: (response.json as Found).schema,
      schemaTagsToRemove: [record('PERSON')],
    });
    expect(removed).toMatchObject({ status: 200, json: { version: 3 } });
    expect((removed.json as Found).schema).not.toContain('PERSON');
    // A lookup with the tags finds the version.
    expect((await registry.request('POST', '/subjects/s', { ...user, schemaTagsToAdd: [field('name', 'PII')] })).json).toMatchObject({
      version: 3,
    });
    await registry.stop();
  });

  test('are copied from the previous version with propagateSchemaTags', async () => {
    const registry = await registered();
    await registry.request('POST', VERSIONS, { ...user, schemaTagsToAdd: [field('name', 'PII'), field('age', 'OLD')] });
    const next = {
      schema:
        '{"type":"record","name":"User","namespace":"org.acme","fields":[{"name":"name","type":"string"},{"name":"city","type":"string","default":""}]}',
      propagateSchemaTags: true,
    };
    const response = await registry.request('POST', VERSIONS, next);
    expect(response.status).toBe(200);
    expect((await registry.request('GET', `${VERSIONS}/3?findTags=*`)).json).toMatchObject({ schemaTags: [field('name', 'PII')] });
    // Repeating the request changes nothing.
    expect((await registry.request('POST', VERSIONS, next)).json).toMatchObject({ version: 3 });
    await registry.stop();
  });

  test.each([
    [{ ...user, schemaTagsToAdd: [field('nothing', 'PII')] }, 42201, "No matching path 'org.acme.User.nothing' found in the schema"],
    [{ ...user, schemaTagsToAdd: [{ tags: ['PII'] }] }, 400, 'schemaTagsToAdd[0].schemaEntity is missing'],
    [
      { ...user, schemaTagsToAdd: [{ schemaEntity: { entityPath: 'a', entityType: 'table' }, tags: ['PII'] }] },
      400,
      "schemaTagsToAdd[0].schemaEntity.entityType: 'table' is not one of sr_record, sr_field",
    ],
    [{ ...user, schemaTagsToRemove: 'PII' }, 400, 'schemaTagsToRemove is not an array'],
    [{ schema: '{', schemaTagsToAdd: [record('PII')] }, 42201, 'Invalid schema'],
  ])('refuses %j', async (body, code, message) => {
    const registry = await registered();
    expect((await registry.request('POST', VERSIONS, body)).json).toMatchObject({
      error_code: code,
      message: expect.stringContaining(message) as string,
    });
    expect((await registry.request('GET', VERSIONS)).json).toEqual([1]);
    await registry.stop();
  });
});

describe('a failure to write tags', () => {
  const draft = { ...user, schemaType: 'AVRO', references: [] };
  const change = { add: [{ schemaEntity: { entityPath: 'Other', entityType: 'sr_record' as const }, tags: ['PII'] }], remove: [] };

  test('is an invalid schema if the path does not exist', () => {
    const { registry } = new RegistryStory();
    expect(refusal(() => withDraftTags(registry, 's', draft, change))).toEqual([
      42201,
      expect.stringContaining("No matching path 'Other'"),
    ]);
  });

  test('is not blamed on the schema if it is unexpected', () => {
    const { registry } = new RegistryStory();
    const failure = new RangeError('Invalid string length');
    const broken = Object.create(registry.parsed.ofDraft(draft, { subject: 's', isNew: false }), {
      canonicalString: {
        get: () => {
          throw failure;
        },
      },
    }) as AnySchema;
    vi.spyOn(registry.parsed, 'ofDraft').mockReturnValue(broken);
    expect(() => withDraftTags(registry, 's', draft, change)).toThrow(failure);
  });
});

describe('findTags', () => {
  test('returns the records and fields with one of the tags', async () => {
    const registry = await registered();
    await registry.request('POST', VERSIONS, {
      ...user,
      schemaTagsToAdd: [field('name', 'PII', 'NAME'), field('age', 'OLD'), record('PERSON')],
    });
    const found = async (query: string): Promise<unknown> => ((await registry.request('GET', query)).json as Found).schemaTags;
    expect(await found(`${VERSIONS}/2?findTags=PII`)).toEqual([field('name', 'PII', 'NAME')]);
    expect(await found(`${VERSIONS}/latest?findTags=OLD,PERSON`)).toEqual([record('PERSON'), field('age', 'OLD')]);
    expect(await found(`${VERSIONS}/latest?findTags=OLD&findTags=PERSON`)).toEqual([record('PERSON'), field('age', 'OLD')]);
    expect(await found('/schemas/ids/2?findTags=*')).toHaveLength(3);
    expect(await found(`${VERSIONS}/2?findTags=NONE`)).toBeUndefined();
    expect(await found(`${VERSIONS}/2`)).toBeUndefined();
    expect(await found(`${VERSIONS}/1?findTags=*`)).toBeUndefined();
    await registry.stop();
  });
});

describe('POST …/tags', () => {
  test('registers a new version with other tags, metadata and rules', async () => {
    const registry = await registered();
    const rule = { name: 'r', kind: 'CONDITION', type: 'CEL', mode: 'WRITE', expr: 'true' };
    const first = await registry.request('POST', `${VERSIONS}/1/tags`, {
      tagsToAdd: [field('name', 'PII')],
      metadata: { properties: { owner: 'ada' } },
      ruleSet: { domainRules: [rule] },
    });
    expect(first).toMatchObject({
      status: 200,
      json: { version: 2, metadata: { properties: { owner: 'ada', 'confluent:version': '2' } }, ruleSet: { domainRules: [{ name: 'r' }] } },
    });
    const second = await registry.request('POST', `${VERSIONS}/latest/tags`, {
      newVersion: 3,
      tagsToRemove: [field('name', 'PII')],
      rulesToMerge: { domainRules: [{ ...rule, name: 'second' }] },
      rulesToRemove: ['r'],
    });
    expect(second).toMatchObject({
      status: 200,
      json: {
        version: 3,
        metadata: { properties: { owner: 'ada', 'confluent:version': '3' } },
        ruleSet: { domainRules: [{ name: 'second' }] },
      },
    });
    expect((second.json as { schema: string }).schema).not.toContain('PII');
    await registry.stop();
  });

  test('merges rules into those of the version before newVersion', async () => {
    const registry = await TestServer.start();
    const rules = (name: string): object => ({ domainRules: [{ name, type: 'CEL' }] });
    await registry.request('POST', VERSIONS, { ...user, ruleSet: rules('old') });
    const { json } = await registry.request('POST', `${VERSIONS}/1/tags`, { newVersion: 2, rulesToMerge: rules('new') });
    expect(json).toMatchObject({ version: 2, ruleSet: { domainRules: [{ name: 'old' }, { name: 'new' }] } });
    await registry.stop();
  });

  test.each([
    ['/subjects/none/versions/1/tags', {}, 40401],
    [`${VERSIONS}/7/tags`, {}, 40402],
    [`${VERSIONS}/zero/tags`, {}, 42202],
    [`${VERSIONS}/1/tags`, { tagsToAdd: [field('nothing', 'T')] }, 42201],
    [`${VERSIONS}/1/tags`, { newVersion: 9 }, 42201],
    [`${VERSIONS}/1/tags`, { ruleSet: {}, rulesToRemove: ['r'] }, 42210],
    [`${VERSIONS}/1/tags`, { rulesToMerge: { domainRules: [{ name: '1', type: 'CEL' }] } }, 42210],
    [`${VERSIONS}/1/tags`, 'null', 422],
  ])('%s refuses %j with %i', async (path, body, code) => {
    const registry = await registered();
    expect((await registry.request('POST', path, body)).json).toMatchObject({ error_code: code });
    expect((await registry.request('GET', VERSIONS)).json).toEqual([1]);
    await registry.stop();
  });

  test('needs permission to write', async () => {
    const registry = await TestServer.start({ authenticator: { grants: [{ role: '*', operation: 'read', prefix: '' }] } });
    expect((await registry.request('POST', `${VERSIONS}/1/tags`, {})).status).toBe(403);
    await registry.stop();
  });
});

test('a lookup ignores confluent:version unless it names another version', async () => {
  const registry = await registered();
  const named = (version: string): object => ({ ...user, metadata: { properties: { 'confluent:version': version } } });
  expect((await registry.request('POST', '/subjects/s', named('1'))).json).toMatchObject({ version: 1 });
  expect((await registry.request('POST', '/subjects/s', named('2'))).json).toMatchObject({ error_code: 40403 });
  await registry.request('POST', `${VERSIONS}/1/tags`, {});
  expect((await registry.request('POST', '/subjects/s', named('2'))).json).toMatchObject({ version: 2 });
  expect((await registry.request('POST', '/subjects/s', user)).json).toMatchObject({ version: 1 });
  await registry.stop();
});
