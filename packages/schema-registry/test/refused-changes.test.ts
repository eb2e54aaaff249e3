/** The changes that the registry refuses, with Confluent's error codes, and their nearest neighbours that it accepts. */
import { describe, expect, test } from 'vitest';
import { deleteConfig, readConfig, updateConfig } from '../src/core/change-config.js';
import { deleteMode, readMode, updateMode } from '../src/core/change-mode.js';
import { testCompatibility } from '../src/core/check-compatibility.js';
import { deleteContext, deleteSubject, deleteVersion } from '../src/core/deletes.js';
import { GLOBAL_SCOPE } from '../src/core/mode.js';
import { registeredAlready } from '../src/core/register-schema.js';
import { RegistryError } from '../src/core/registry-error.js';
import { avroRecord, refusal, RegistryStory } from './registry-story.js';

const first = avroRecord('R', ['a']);
const second = avroRecord('R', ['a'], ['b']);
const referrer = {
  schema: JSON.stringify({ type: 'record', name: 'Outer', fields: [{ name: 'r', type: 'R' }] }),
  references: [{ name: 'R', subject: 'used', version: 1 }],
};

/** `live` has the versions 1 (soft-deleted) and 2. `gone` is soft-deleted. `used` is soft-deleted, as is `user`, which refers to it. */
function filled(): RegistryStory {
  const story = new RegistryStory();
  for (const subject of ['live', 'gone', 'used', 'locked', ':.other:live']) story.register(subject, first);
  story.register('live', second);
  story.register('user', referrer);
  story.apply(deleteVersion(story.registry, 'live', 1, false));
  for (const subject of ['gone', 'user', 'used']) story.apply(deleteSubject(story.registry, subject, false));
  story.apply(updateConfig(story.registry, 'locked', { compatibilityLevel: 'FULL' }));
  story.apply(updateMode(story.registry, 'locked', 'READONLY', false));
  return story;
}

function codeOf(decide: () => unknown): number | 'accepted' {
  try {
    decide();
    return 'accepted';
  } catch (error) {
    if (error instanceof RegistryError) return error.code;
    throw error;
  }
}

describe('in a registry with live, soft-deleted and read-only subjects', () => {
  // A decision changes nothing until it is applied.
  const { registry } = filled();

  test.each([
    ['unknown', 1, false, 40401],
    ['live', 3, false, 40402],
    ['live', 1, false, 40406],
    ['live', 1, true, 'accepted'],
    ['live', 2, true, 40407],
    ['live', -1, false, 'accepted'],
    ['gone', -1, true, 40402],
    ['locked', 1, false, 42205],
    ['used', 1, true, 42206],
    ['user', 1, true, 'accepted'],
  ])('deleting %s version %i, permanent: %s, gives %s', (subject, version, permanent, expected) => {
    expect(codeOf(() => deleteVersion(registry, subject, version, permanent))).toBe(expected);
  });

  test.each([
    ['unknown', true, 40401],
    ['gone', false, 40404],
    ['gone', true, 'accepted'],
    ['live', true, 40405],
    ['locked', false, 42205],
    ['used', true, 42206],
  ])('deleting %s, permanent: %s, gives %s', (subject, permanent, expected) => {
    expect(codeOf(() => deleteSubject(registry, subject, permanent))).toBe(expected);
  });

  test.each<[string, () => unknown, number | string]>([
    ['deleting a context with subjects', () => deleteContext(registry, '.other'), 42211],
    ['deleting an empty context', () => deleteContext(registry, '.empty'), 'accepted'],
    ['a mode for an invalid subject', () => updateMode(registry, 'a\0', 'READONLY', false), 42208],
    ['FORWARD for a subject', () => updateMode(registry, 'live', 'FORWARD', false), 42204],
    ['FORWARD for all contexts', () => updateMode(registry, ':.__GLOBAL:', 'FORWARD', false), 'accepted'],
    ['IMPORT for a subject with versions', () => updateMode(registry, 'live', 'IMPORT', false), 42205],
    ['a forced IMPORT for a subject with versions', () => updateMode(registry, 'live', 'IMPORT', true), 'accepted'],
    ['IMPORT for a soft-deleted subject with a referrer', () => updateMode(registry, 'used', 'IMPORT', false), 42206],
    ['deleting a mode that is not set', () => deleteMode(registry, 'live', true), 40401],
    ['deleting the global mode', () => deleteMode(registry, GLOBAL_SCOPE, false), 'accepted'],
    ['deleting the modes of a context', () => deleteMode(registry, ':.other:', true), 'accepted'],
    ['reading a mode that is not set', () => readMode(registry, 'live', false), 40409],
    ['reading an inherited mode', () => readMode(registry, 'live', true), 'accepted'],
    ['a config for an invalid subject', () => updateConfig(registry, 'a\0', {}), 42208],
    ['a config for a read-only subject', () => updateConfig(registry, 'locked', {}), 42205],
    ['a config with an invalid rule', () => updateConfig(registry, 'live', { defaultRuleSet: { domainRules: [{ name: '' }] } }), 42210],
    ['a config that removes its rules', () => updateConfig(registry, 'live', { overrideRuleSet: null }), 'accepted'],
    ['deleting a config that is not set', () => deleteConfig(registry, 'live'), 40401],
    ['deleting the global config', () => deleteConfig(registry, GLOBAL_SCOPE), 'accepted'],
    ['deleting the config of a read-only subject', () => deleteConfig(registry, 'locked'), 42205],
    ['reading a config that is not set', () => readConfig(registry, 'live', false), 40408],
    ['reading the global config', () => readConfig(registry, GLOBAL_SCOPE, false), 'accepted'],
    ['comparing with a soft-deleted version', () => testCompatibility(registry, 'live', 1, { schema: first }), 40402],
    ['comparing with a live version', () => testCompatibility(registry, 'live', 2, { schema: first }), 'accepted'],
  ])('%s', (_, decide, expected) => {
    expect(codeOf(decide)).toBe(expected);
  });

  test.each<[object, number | undefined]>([
    [{ schema: second }, 2],
    [{ schema: second, id: 2 }, 2],
    [{ schema: second, id: 2, version: 2 }, 2],
    [{ schema: second, version: -1 }, 2],
    [{ schema: second, id: 1 }, undefined],
    [{ schema: second, version: 2 }, undefined],
    [{ schema: second, id: 2, version: 1 }, undefined],
    [{ schema: second, propagateSchemaTags: true }, undefined],
    [{ schema: first }, undefined],
    [{ schema: ' ' }, undefined],
  ])('a follower answers the registration %j itself with version %s', (request, version) => {
    expect(registeredAlready(registry, 'live', request)?.version).toBe(version);
  });
});

const rule = { name: 'rule', type: 'CEL' };

test.each<[string, object]>([
  ['Missing rule name', { domainRules: [{ type: 'CEL' }] }],
  ['Empty rule name', { domainRules: [{ ...rule, name: '' }] }],
  ['Rule name too long', { domainRules: [{ ...rule, name: 'a'.repeat(257) }] }],
  ['Illegal initial character', { domainRules: [{ ...rule, name: '1a' }] }],
  ['Illegal character', { domainRules: [{ ...rule, name: 'a.b' }] }],
  ['Missing rule type', { domainRules: [{ name: 'rule' }] }],
  ["duplicate name 'rule'", { domainRules: [rule], encodingRules: [rule] }],
  ['Migration rules can only be', { migrationRules: [rule] }],
  ['Domain rules can only be', { domainRules: [{ ...rule, mode: 'UPGRADE' }] }],
  ['Encoding rules can only be', { encodingRules: [{ ...rule, mode: 'UPDOWN' }] }],
  ['Multiple actions only valid', { domainRules: [{ ...rule, mode: 'WRITE', onFailure: 'ERROR,NONE' }] }],
])('refuses a rule set with: %s', (message, ruleSet) => {
  expect(refusal(() => new RegistryStory().register('s', { schema: first, ruleSet }))).toEqual([42210, expect.stringContaining(message)]);
});

test('accepts two actions for a rule with two directions, and one for any rule', () => {
  const domainRules = [
    { ...rule, onFailure: 'ERROR,NONE' },
    { ...rule, name: 'other', mode: 'WRITE', onFailure: 'ERROR' },
  ] as const;
  expect(new RegistryStory().register('s', { schema: first, ruleSet: { domainRules } })).toEqual({ id: 1, version: 1 });
});

test('refuses an invalid subject, an empty schema and an ID outside of an import', () => {
  const story = new RegistryStory();
  expect(refusal(() => story.register('a\0', first))[0]).toBe(42208);
  expect(refusal(() => story.register('s', ' '))).toEqual([42201, expect.stringContaining('Empty schema')]);
  expect(refusal(() => story.register('s', { schema: first, id: 5 }))).toEqual([42205, expect.stringContaining('not in import mode')]);
});

test('an import chooses a new ID only with the permission for the whole context, and the largest ID has no successor', () => {
  const story = new RegistryStory();
  story.apply(updateMode(story.registry, GLOBAL_SCOPE, 'IMPORT', false));
  const request = { schema: first, id: 2 ** 31 - 1 };
  expect(refusal(() => story.register('s', request, { mayChooseId: false }))[0]).toBe(403);
  story.register('s', request);
  expect(story.register('other', request, { mayChooseId: false }).id).toBe(request.id);
  story.apply(updateMode(story.registry, GLOBAL_SCOPE, 'READWRITE', false));
  expect(refusal(() => story.register('s', second, { mayChooseId: false }))[0]).toBe(50001);
});
