/** The defaults of an association, and the combinations that a request may not have. */
import { expect, test } from 'vitest';
import type { AssociationRequest, RequestedAssociation } from '../src/core/association-request.js';
import { changeAssociations } from '../src/core/change-associations.js';
import { deleteAssociations } from '../src/core/delete-associations.js';
import { deleteVersion } from '../src/core/deletes.js';
import { refusal, RegistryStory } from './registry-story.js';

const OWN = ':.lkc:orders-value';
const schema = { schema: '"string"' };

/** The topic has `before`, if that is given. The subjects `shared` and `other` have a schema. */
function change(isCreate: boolean, association: RequestedAssociation, before?: RequestedAssociation, resource: AssociationRequest = {}) {
  const story = new RegistryStory();
  for (const subject of ['shared', 'other']) story.register(subject, schema);
  const decide = (creates: boolean, one: RequestedAssociation, more: AssociationRequest = {}) => {
    const request = { resourceName: 'orders', resourceNamespace: 'lkc', resourceId: 'id', associations: [one], ...more };
    return changeAssociations(story.registry, request, { isCreate: creates, isDryRun: false, context: '', newGuid: () => 'guid' });
  };
  if (before?.schema !== undefined) story.register(OWN, schema);
  if (before !== undefined) story.apply(decide(true, before));
  return decide(isCreate, association, resource);
}

test.each<[boolean, RequestedAssociation, RequestedAssociation | undefined, object, number]>([
  [true, { schema }, undefined, { subject: OWN, lifecycle: 'STRONG', frozen: true, associationType: 'value' }, 1],
  [true, { subject: 'shared', associationType: '' }, undefined, { lifecycle: 'WEAK', frozen: false, associationType: 'value' }, 1],
  [false, { subject: 'shared', lifecycle: 'WEAK', frozen: false }, undefined, { lifecycle: 'WEAK' }, 1],
  [false, { lifecycle: 'WEAK' }, { subject: 'shared' }, { subject: 'shared' }, 0],
  [false, { frozen: true }, { schema }, { subject: OWN }, 0],
])('with isCreate %s, %j after %j gives %j', (isCreate, association, before, expected, written) => {
  const { response, records } = change(isCreate, association, before);
  expect(response[0]!.association).toMatchObject(expected);
  expect(records).toHaveLength(written);
});

test.each<[string, boolean, RequestedAssociation, RequestedAssociation?]>([
  ['cannot be WEAK when schema is provided', true, { schema, lifecycle: 'WEAK', subject: 'shared' }],
  ['cannot be WEAK when schema is provided', false, { schema, lifecycle: 'WEAK', subject: 'shared' }],
  ['cannot be WEAK when schema is provided', false, { schema }, { subject: 'shared' }],
  ['cannot be WEAK when schema is provided', true, { schema, lifecycle: 'WEAK' }],
  ['WEAK associations cannot use subject', false, { lifecycle: 'WEAK' }, { schema }],
  ['frozen attribute of association cannot be changed', false, { lifecycle: 'STRONG', frozen: true }, { subject: 'shared' }],
  ['cannot be false when a schema is provided', true, { schema, frozen: false }],
  ['WEAK cannot be frozen=true', true, { subject: 'shared', frozen: true }],
  ['WEAK cannot be frozen=true', false, { lifecycle: 'WEAK', frozen: true }, { schema }],
  ['must be provided for WEAK associations', true, {}],
  ['must be provided for WEAK associations', false, {}],
  ['WEAK associations cannot use subject', true, { subject: OWN }],
  ['frozen associations must use subject', true, { schema, subject: 'shared' }],
  ['schema must be provided when creating a frozen association', true, { lifecycle: 'STRONG' }],
  ['at least lifecycle or schema must be provided', false, { subject: 'other' }, { subject: 'shared' }],
  ['subject of association cannot be changed', false, { subject: 'other', lifecycle: 'WEAK' }, { subject: 'shared' }],
  ['must not be empty or contain control characters', true, { subject: '' }],
  ['must not be empty or contain control characters', true, { subject: 'a\0' }],
])('refuses an association with: %s (%s, %j)', (message, isCreate, association, before) => {
  expect(refusal(() => change(isCreate, association, before))).toEqual([42212, expect.stringContaining(message)]);
});

test.each<[string, AssociationRequest]>([
  ["must be 'topic'", { resourceType: 'queue' }],
  ["'resourceId', detail: cannot be null or empty", { resourceId: '' }],
  ["'resourceName', detail: cannot be null or empty", { resourceName: '' }],
  ['exceeds max length of 256', { resourceName: 'a'.repeat(257) }],
  ["illegal character ' '", { resourceNamespace: 'a b' }],
  ["'associations', detail: cannot be null or empty", { associations: [] }],
])('refuses a resource with: %s', (message, resource) => {
  expect(refusal(() => change(true, { schema }, undefined, resource))).toEqual([42212, expect.stringContaining(message)]);
});

test('refuses an incompatible schema for the subject of a STRONG association', () => {
  expect(refusal(() => change(false, { schema: { schema: '"int"' } }, { schema }))[0]).toBe(40901);
});

test('refuses a STRONG association for a subject that another schema of the request refers to', () => {
  const key = { associationType: 'key', schema: { ...schema, references: [{ name: 'x', subject: OWN, version: 1 }] } };
  expect(refusal(() => change(true, { schema }, undefined, { associations: [{ schema }, key] }))[0]).toBe(42206);
});

/** The log holds a STRONG association that is not frozen. No request creates one. `shared` and `other` have two versions. */
function withUnfrozen(): RegistryStory {
  const story = new RegistryStory();
  for (const subject of ['shared', 'other']) for (const type of ['"int"', '"long"']) story.register(subject, type);
  const key = {
    tenant: 'default',
    resourceName: 'orders',
    resourceNamespace: 'lkc',
    resourceType: 'topic',
    associationType: 'value',
    subject: 'shared',
  };
  const value = { ...key, guid: 'guid', resourceId: 'id', lifecycle: 'STRONG', frozen: false } as const;
  story.apply({ records: [{ keytype: 'ASSOC', ...key, value }], response: null });
  return story;
}

const topic = { resourceName: 'orders', resourceNamespace: 'lkc' };
const options = { context: '', newGuid: () => 'new' };

test('a STRONG association that is not frozen can become WEAK', () => {
  const request: AssociationRequest = { ...topic, resourceId: 'id', associations: [{ lifecycle: 'WEAK' }] };
  const { response } = changeAssociations(withUnfrozen().registry, request, { ...options, isCreate: false, isDryRun: false });
  expect(response[0]!.association).toMatchObject({ guid: 'guid', subject: 'shared', lifecycle: 'WEAK' });
});

test('a dry run with a topic ID ignores the associations of an earlier topic with the same name', () => {
  const request = { ...topic, resourceId: 'recreated', associations: [{ subject: 'other' }] };
  const { response } = changeAssociations(withUnfrozen().registry, request, { ...options, isCreate: true, isDryRun: true });
  expect(response[0]!.association).toMatchObject({ guid: 'new', resourceId: 'recreated', subject: 'other' });
});

test('an associated subject can lose every live version but the last', () => {
  const story = withUnfrozen();
  expect(story.apply(deleteVersion(story.registry, 'shared', 1, false))).toBe(1);
  expect(refusal(() => deleteVersion(story.registry, 'shared', 2, false))[0]).toBe(40907);
});

test('a cascade does not remove a subject that another subject refers to', () => {
  const story = withUnfrozen();
  const references = [{ name: 'x', subject: 'shared', version: 1 }];
  story.write({
    key: '{"keytype":"SCHEMA","subject":"user","version":1,"magic":1}',
    value: JSON.stringify({ subject: 'user', version: 1, id: 9, references, ...schema }),
  });
  expect(refusal(() => deleteAssociations(story.registry, { resourceId: 'id', resourceType: 'topic' }, true))[0]).toBe(42206);
});
