/** One archive of each release. The long test opens the others. */
import { expect, test } from 'vitest';
import { archiveNames, readArchive } from './archive.js';
import { expectToOpenWhole } from './stored-data.js';

test('the data has several segments, marks, tiered segments, backups, processes, the state of Streams and schema histories', () => {
  const paths = archiveNames(/./).flatMap((archive) => Object.keys(readArchive(archive).files).map((path) => `${archive}/${path}`));
  for (const pattern of [
    '^fc8ad32.*killed.*/orders-0/0+20\\.log$',
    ...['56be7bc8', 'db212a05', '4be72aa1'].flatMap((release) => [
      `^${release}-cluster-killed.*\\.unsynced\\.deleted$`,
      `^${release}-cluster-stopped.*/remote/tiered/.*\\.log$`,
      `^${release}-node-killed.*/backup/.*orders`,
      `^${release}-node-killed.*/state/.*data\\.mdb$`,
    ]),
    ...['db212a05', '4be72aa1'].flatMap((release) => [
      `^${release}-processes-killed.*/millrace\\.processes/1001/orders-\\d/.*\\.log$`,
      `^${release}-streams-killed.*/state/.*data\\.mdb$`,
      `^${release}-mysql.*/history-0/.*\\.log$`,
      `^${release}-mariadb.*/history-0/.*\\.log$`,
      `^${release}-mongodb.*/connect-offset-\\d/.*\\.log$`,
    ]),
    '^4be72aa1-stores-killed.*/state/.*data\\.mdb$',
    '^4be72aa1-damage-killed.*/damaged-0/.*\\.damaged$',
    '^4be72aa1-damage-killed.*/skipped-0/.*\\.aside$',
  ])
    expect(new RegExp(pattern, 'm').test(paths.join('\n')), pattern).toBe(true);
});

test.each(archiveNames(/-node-stopped/))('%s opens whole, and takes new records', (archive) => expectToOpenWhole(archive));
