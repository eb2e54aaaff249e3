/** One archive of each release. The long test opens the others. */
import { expect, test } from 'vitest';
import { archiveNames, readArchive } from './archive.js';
import { expectToOpenWhole } from './stored-data.js';

test('the data has several segments, marks, tiered segments, backups, processes, the state of Streams and schema histories', () => {
  const paths = archiveNames(/./).flatMap((archive) => Object.keys(readArchive(archive).files).map((path) => `${archive}/${path}`));
  for (const pattern of [
    '^fc8ad32.*killed.*/orders-0/0+20\\.log$',
    ...['56be7bc8', 'db212a05', '4be72aa1', '96d88131', 'a0cafbad', 'fac1091a', 'f3c3c2b3', '6eef651a', '13524cac'].flatMap((release) => [
      `^${release}-cluster-killed.*\\.unsynced\\.deleted$`,
      `^${release}-cluster-stopped.*/remote/tiered/.*\\.log$`,
      `^${release}-node-killed.*/backup/.*orders`,
      `^${release}-node-killed.*/state/.*data\\.mdb$`,
    ]),
    ...['db212a05', '4be72aa1', '96d88131', 'a0cafbad', 'fac1091a', 'f3c3c2b3', '6eef651a', '13524cac'].flatMap((release) => [
      `^${release}-processes-killed.*/millrace\\.processes/1001/orders-\\d/.*\\.log$`,
      `^${release}-streams-killed.*/state/.*data\\.mdb$`,
      `^${release}-mysql.*/history-0/.*\\.log$`,
      `^${release}-mariadb.*/history-0/.*\\.log$`,
      `^${release}-mongodb.*/connect-offset-\\d/.*\\.log$`,
    ]),
    ...['4be72aa1', '96d88131', 'a0cafbad', 'fac1091a', 'f3c3c2b3', '6eef651a', '13524cac'].flatMap((release) => [
      `^${release}-stores-killed.*/state/.*data\\.mdb$`,
      `^${release}-damage-killed.*/damaged-0/.*\\.damaged$`,
      `^${release}-damage-killed.*/skipped-0/.*\\.aside$`,
    ]),
    ...['stopped', 'killed'].flatMap((end) => [
      `^96d88131-node-${end}.*/orders-0/segment-.*\\.summary\\.deleted$`,
      `^96d88131-node-${end}.*/orders-0/log-.*\\.summary\\.deleted$`,
      `^a0cafbad-node-${end}.*/schemas\\.jsonl$`,
      `^fac1091a-node-${end}.*/schemas\\.jsonl$`,
      `^f3c3c2b3-node-${end}.*/schemas\\.jsonl$`,
      `^6eef651a-node-${end}.*/schemas\\.jsonl$`,
      `^13524cac-node-${end}.*/schemas\\.jsonl$`,
    ]),
    ...['fac1091a', 'f3c3c2b3', '6eef651a', '13524cac'].flatMap((release) => [
      `^${release}-notes-standalone.*/offsets$`,
      `^${release}-notes-distributed.*/connect-offsets-\\d/.*\\.log$`,
      `^${release}-notes-exactly-once.*/connect-offsets-\\d/.*\\.log$`,
      `^${release}-profiles.*/profiles/secure\\.properties$`,
    ]),
  ])
    expect(new RegExp(pattern, 'm').test(paths.join('\n')), pattern).toBe(true);
});

test.each([
  ['node-killed', /log-start-offset-checkpoint$/, ['millrace:crc32c']],
  ['node-stopped', /recovery-point-offset-checkpoint$/, ['millrace:crc32c']],
  ['cluster-stopped', /replication-offset-checkpoint$/, ['millrace:crc32c']],
  ['node-stopped', /meta\.properties$/, ['#crc32c']],
  ['sink-stopped', /connect-offset-.*\.log$/, ['columnType', 'key:shop', 'cutoff:shop', 'firstTopic', 'keyless:shop']],
])('the archive %s of 0.5 has checksums or notes in %s', (kind, paths, parts) => {
  const files = Object.entries<string>(readArchive(`96d88131-${kind}.json.gz`).files).filter(([path]) => paths.test(path));
  const contents = files.map(([, bytes]) => atob(bytes)).join();
  expect(parts.filter((part) => !contents.includes(part))).toEqual([]);
});

test.each(['mysql', 'mariadb', 'sink'])('the archive %s of 0.6 has the options of its source in the offsets', (kind) => {
  const files = Object.entries<string>(readArchive(`a0cafbad-${kind}-stopped.json.gz`).files);
  const offsets = files.filter(([path]) => /connect-offset-.*\.log$/.test(path)).map(([, bytes]) => atob(bytes));
  expect(offsets.join()).toContain('ordered_partitions');
});

test.each(archiveNames(/-node-stopped/))('%s opens whole, and takes new records', (archive) => expectToOpenWhole(archive));
