/** The scrubber is off in these archives, so a broker knows of the damage only from the marks that the earlier release has left. */
import { expect, test } from 'vitest';
import { archiveNames } from './archive.js';
import { topicContents } from './contents.js';
import { lastStableOffset, logDamage } from './damaged-logs.js';
import { currentProgram, openArchive, packages } from './opened-archive.js';
import { allowLoggedErrors } from '../settings/logged-errors.js';
import { ofDamagedLogs } from '../settings/storage-errors.js';

test.each(archiveNames(/-damage-/))('%s keeps its damage marks and skipped ranges, and all intact records', async (archive) => {
  allowLoggedErrors(...ofDamagedLogs);
  const { stored, servers } = await openArchive(archive);
  const tool = currentProgram('millrace').path;
  const valuesOf = async (topic: string) => {
    const { partitions } = await topicContents(packages, servers, topic);
    return partitions[0].records.map((record) => record[3]);
  };
  expect(stored.damage.map(({ topic }) => topic)).toEqual(['damaged', 'undecided']);
  await expect.poll(() => logDamage(tool, servers), { interval: 500 }).toEqual(stored.damage);
  expect(await topicContents(packages, servers, 'skipped')).toEqual(stored.skipped);
  expect(await valuesOf('skipped')).toEqual(['0', '1', '3', '4']);
  expect(await lastStableOffset(packages, servers, 'undecided')).toBe(stored.lastStableOffset);

  await logDamage(tool, servers, '--skip', 'damaged-0:2-2,undecided-0:2-2');
  expect(await valuesOf('damaged')).toEqual(['0', '1', '3', '4']);
  expect(await valuesOf('undecided')).toEqual(['0', '1', '3']);
});
