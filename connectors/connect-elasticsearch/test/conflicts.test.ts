import { expect, test, vi } from 'vitest';
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { Conflicts } from '../src/conflicts.js';

/** Three redelivered documents of this size wait for their newer records. Returns those that are written anyway. */
async function writtenOf(mebibytes) {
  const warn = vi.fn();
  const conflicts = new Conflicts({ logger: { warn }, endOffsetOf: async () => 100 });
  for (const offset of [0, 1, 2])
    conflicts.add({ record: { topic: 't', partition: 0, offset }, index: 't', id: `${offset}` }, 50n, mebibytes * 1024 * 1024);
  await conflicts.due([]);
  return { ids: (await conflicts.due([])).map(({ id }) => id), warnings: warn.mock.calls.map(([message]) => message) };
}

test('warns once if it writes documents that newer records may have replaced', async () => {
  expect(await writtenOf(5)).toEqual({ ids: [], warnings: [] });
  expect(await writtenOf(9)).toEqual({ ids: ['0', '1'], warnings: [expect.stringContaining('16 MiB')] });
});

knownBug('a redelivered record does not revert its document, however many wait', "expected [ '0', '1' ] to deeply equal []", async () => {
  expect((await writtenOf(9)).ids).toEqual([]);
});
