/** One archive of each release. The long test opens the others. */
import { expect, test } from 'vitest';
import { archiveNames, readArchive } from './archive.js';
import { expectToOpenWhole } from './stored-data.js';

test('the data has several segments, marks, tiered segments, backups, processes, the state of Streams and schema histories', () => {
  const paths = archiveNames(/./).flatMap((archive) => Object.keys(readArchive(archive).files).map((path) => `${archive}/${path}`));
  for (const pattern of [
    '^0.1-.*killed.*/orders-0/0+20\\.log$',
    ...['0.2', '0.3', '0.4', '0.5', '0.6', '0.7', '0.8', '0.9', '0.10'].flatMap((release) => [
      `^${release}-cluster-killed.*\\.unsynced\\.deleted$`,
      `^${release}-cluster-stopped.*/remote/tiered/.*\\.log$`,
      `^${release}-node-killed.*/backup/.*orders`,
      `^${release}-node-killed.*/state/.*data\\.mdb$`,
    ]),
    ...['0.3', '0.4', '0.5', '0.6', '0.7', '0.8', '0.9', '0.10'].flatMap((release) => [
      `^${release}-processes-killed.*/millrace\\.processes/1001/orders-\\d/.*\\.log$`,
      `^${release}-streams-killed.*/state/.*data\\.mdb$`,
      `^${release}-mysql.*/history-0/.*\\.log$`,
      `^${release}-mariadb.*/history-0/.*\\.log$`,
      `^${release}-mongodb.*/connect-offset-\\d/.*\\.log$`,
    ]),
    ...['0.4', '0.5', '0.6', '0.7', '0.8', '0.9', '0.10'].flatMap((release) => [
      `^${release}-stores-killed.*/state/.*data\\.mdb$`,
      `^${release}-damage-killed.*/damaged-0/.*\\.damaged$`,
      `^${release}-damage-killed.*/skipped-0/.*\\.aside$`,
    ]),
    ...['stopped', 'killed'].flatMap((end) => [
      `^0.5-node-${end}.*/orders-0/segment-.*\\.summary\\.deleted$`,
      `^0.5-node-${end}.*/orders-0/log-.*\\.summary\\.deleted$`,
      `^0.6-node-${end}.*/schemas\\.jsonl$`,
      `^0.7-node-${end}.*/schemas\\.jsonl$`,
      `^0.8-node-${end}.*/schemas\\.jsonl$`,
      `^0.9-node-${end}.*/schemas\\.jsonl$`,
      `^0.10-node-${end}.*/schemas\\.jsonl$`,
    ]),
    ...['0.7', '0.8', '0.9', '0.10'].flatMap((release) => [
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
  const files = Object.entries<string>(readArchive(`0.5-${kind}.json.gz`).files).filter(([path]) => paths.test(path));
  const contents = files.map(([, bytes]) => atob(bytes)).join();
  expect(parts.filter((part) => !contents.includes(part))).toEqual([]);
});

test.each(['mysql', 'mariadb', 'sink'])('the archive %s of 0.6 has the options of its source in the offsets', (kind) => {
  const files = Object.entries<string>(readArchive(`0.6-${kind}-stopped.json.gz`).files);
  const offsets = files.filter(([path]) => /connect-offset-.*\.log$/.test(path)).map(([, bytes]) => atob(bytes));
  expect(offsets.join()).toContain('ordered_partitions');
});

test.each(archiveNames(/-node-stopped/))('%s opens whole, and takes new records', (archive) => expectToOpenWhole(archive));
