import { describe, expect, test } from 'vitest';
import { updateConfig } from '../src/core/change-config.js';
import { updateMode } from '../src/core/change-mode.js';
import { testCompatibility } from '../src/core/check-compatibility.js';
import { deleteContext, deleteSubject, deleteVersion } from '../src/core/deletes.js';
import { findById } from '../src/core/find-by-id.js';
import { findVersion, referencedBy } from '../src/core/find-version.js';
import { listSubjects, listVersions, type DeletedFilter } from '../src/core/list-schemas.js';
import { lookupSchema } from '../src/core/lookup-schema.js';
import { avroRecord, refusal, RegistryStory } from './registry-story.js';

const first = avroRecord('R', ['a']);
const second = avroRecord('R', ['a'], ['b']);

describe('deleting a subject', () => {
  test('soft-deletes its versions first', () => {
    const story = new RegistryStory();
    story.register('s', first);
    story.register('s', second);
    expect(story.writtenBy(() => expect(story.apply(deleteSubject(story.registry, 's', false))).toEqual([1, 2]))).toEqual([
      ['{"keytype":"DELETE_SUBJECT","subject":"s","magic":0}', '{"subject":"s","version":2}'],
    ]);
    expect(refusal(() => deleteSubject(story.registry, 's', false))).toEqual([
      40404,
      "Subject 's' was soft deleted.Set permanent=true to delete permanently",
    ]);
    expect(listSubjects(story.registry, '', 'without-deleted')).toEqual([]);
    expect(listSubjects(story.registry, '', 'only-deleted')).toEqual(['s']);
    // Data written with the schema may still exist.
    expect(findById(story.registry, 2, '').content.schema).toBe(second);
  });

  test('removes it with its config and mode if permanent', () => {
    const story = new RegistryStory();
    story.register('s', first);
    story.apply(updateConfig(story.registry, 's', { compatibilityLevel: 'FULL' }));
    story.apply(updateMode(story.registry, 's', 'READWRITE', false));
    expect(refusal(() => deleteSubject(story.registry, 's', true))).toEqual([
      40405,
      "Subject 's' was not deleted first before being permanently deleted",
    ]);
    story.apply(deleteSubject(story.registry, 's', false));
    expect(story.writtenBy(() => story.apply(deleteSubject(story.registry, 's', true)))).toEqual([
      ['{"keytype":"SCHEMA","subject":"s","version":1,"magic":1}', null],
      ['{"keytype":"MODE","subject":"s","magic":0}', null],
      ['{"keytype":"CONFIG","subject":"s","magic":0}', null],
    ]);
    expect(refusal(() => findById(story.registry, 1, ''))).toEqual([40403, 'Schema 1 not found']);
    expect(refusal(() => deleteSubject(story.registry, 's', true))).toEqual([40401, "Subject 's' not found."]);
  });

  test('keeps the versions after the one that its record names', () => {
    const story = new RegistryStory();
    story.register('s', first);
    story.register('s', second);
    story.write({ key: '{"keytype":"DELETE_SUBJECT","subject":"s","magic":0}', value: '{"subject":"s","version":1}' });
    expect(listVersions(story.registry, 's', 'without-deleted').map(({ version }) => version)).toEqual([2]);
  });

  test('leaves its context empty if permanent', () => {
    const story = new RegistryStory();
    story.register(':.c:s', first);
    for (const permanent of [false, true]) story.apply(deleteSubject(story.registry, ':.c:s', permanent));
    expect(deleteContext(story.registry, '.c').records).toMatchObject([{ keytype: 'CONTEXT', context: '.c', value: null }]);
  });

  test('is refused while another subject refers to it', () => {
    const story = new RegistryStory();
    story.register('s', first);
    story.register('t', {
      schema: '{"type":"record","name":"T","fields":[{"name":"r","type":"R"}]}',
      references: [{ name: 'R', subject: 's', version: 1 }],
    });
    const refused = [42206, 'One or more references exist to the schema {magic=1,keytype=SCHEMA,subject=s,version=1}.'];
    expect(refusal(() => deleteSubject(story.registry, 's', false))).toEqual(refused);
    expect(refusal(() => deleteVersion(story.registry, 's', 1, false))).toEqual(refused);
    expect(referencedBy(story.registry, findVersion(story.registry, 's', 1, true), false)).toEqual([2]);
    story.apply(deleteSubject(story.registry, 't', false));
    expect(referencedBy(story.registry, findVersion(story.registry, 's', 1, true), false)).toEqual([]);
    story.apply(deleteSubject(story.registry, 's', false));
    // A soft-deleted schema can still be read, so its references count.
    expect(refusal(() => deleteSubject(story.registry, 's', true))).toEqual(refused);
  });
});

describe('deleting a version', () => {
  test('soft-deletes it first and then removes it', () => {
    const story = new RegistryStory();
    story.register('s', first);
    story.register('s', second);
    expect(refusal(() => deleteVersion(story.registry, 's', 2, true))).toEqual([
      40407,
      "Subject 's' Version 2 was not deleted first before being permanently deleted",
    ]);
    expect(story.apply(deleteVersion(story.registry, 's', -1, false))).toBe(2);
    expect(story.registry.state.latest('s')?.version).toBe(1);
    expect(refusal(() => deleteVersion(story.registry, 's', 2, false))).toEqual([
      40406,
      "Subject 's' Version 2 was soft deleted.Set permanent=true to delete permanently",
    ]);
    expect(refusal(() => findVersion(story.registry, 's', 2, false))).toEqual([40402, 'Version 2 not found.']);
    expect(findVersion(story.registry, 's', 2, true).deleted).toBe(true);
    expect(story.apply(deleteVersion(story.registry, 's', 2, true))).toBe(2);
    expect(refusal(() => deleteVersion(story.registry, 's', 2, true))).toEqual([40402, 'Version 2 not found.']);
    expect(refusal(() => deleteVersion(story.registry, 'gone', 2, true))).toEqual([40401, "Subject 'gone' not found."]);
  });
});

describe('soft-deleted versions', () => {
  const story = new RegistryStory();
  story.register('mixed', first);
  story.register('mixed', second);
  story.apply(deleteVersion(story.registry, 'mixed', 2, false));
  story.register('kept', first);
  story.register('gone', first);
  story.apply(deleteSubject(story.registry, 'gone', false));
  const versions = (subject: string, filter: DeletedFilter): number[] =>
    listVersions(story.registry, subject, filter).map(({ version }) => version);

  test('are listed alone with only-deleted, and there may be none', () => {
    expect(versions('mixed', 'only-deleted')).toEqual([2]);
    expect(versions('kept', 'only-deleted')).toEqual([]);
    expect(versions('gone', 'only-deleted')).toEqual([1]);
  });

  test('do not make their subject exist unless they are asked for', () => {
    expect(refusal(() => versions('gone', 'without-deleted'))).toEqual([40401, "Subject 'gone' not found."]);
    expect(versions('gone', 'with-deleted')).toEqual([1]);
  });

  test('are the latest version only if no other is left', () => {
    expect(findVersion(story.registry, 'mixed', -1, true).version).toBe(1);
    expect(findVersion(story.registry, 'gone', -1, true).version).toBe(1);
    expect(refusal(() => findVersion(story.registry, 'gone', -1, false))).toEqual([40401, "Subject 'gone' not found."]);
  });

  test('cannot be referenced by a new schema, but still serve schemas that refer to them', () => {
    const referring = {
      schema: '{"type":"record","name":"T","fields":[{"name":"r","type":"R"}]}',
      references: [{ name: 'R', subject: 'gone', version: 1 }],
    };
    const [code, message] = refusal(() => story.register('new', referring));
    expect(code).toBe(42201);
    expect(message).toContain('details: No schema reference found for subject "gone" and version 1');
    expect(refusal(() => testCompatibility(story.registry, 'new', -1, referring))).toEqual([42201, message]);

    const old = new RegistryStory();
    old.register('gone', first);
    old.register('old', referring);
    old.apply(deleteSubject(old.registry, 'old', false));
    old.apply(deleteSubject(old.registry, 'gone', false));
    expect(lookupSchema(old.registry, 'old', referring, { deleted: true }).version).toBe(1);
  });
});
