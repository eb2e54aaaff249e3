/** `kafka-share-groups --delete-offsets`. */
import type { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal/results-of';
import { problemOf } from '../groups-of-kind.js';
import type { ToolIo } from '../../cli/io.js';
import { cell, columnWidth, printHeading } from '../../cli/output.js';
import { oneLine } from '../../cli/one-line.js';

export async function deleteShareOffsets(groupId: string, topics: readonly string[], admin: Admin, io: ToolIo): Promise<number> {
  const names = [...new Set(topics)].toSorted();
  const errors = new Map<string, string | null>();
  const problem = await problemOf(async () => {
    for (const { topic, error } of await resultsOf(admin.deleteShareGroupOffsets(groupId, names)))
      errors.set(topic, error === null ? null : oneLine(error));
  });
  if (problem !== null) io.err(`\nError: ${problem}`);
  const width = columnWidth(names, 15);
  io.out('');
  printHeading(io, `${cell('TOPIC', width)} STATUS`);
  for (const topic of names) {
    const error = errors.get(topic) ?? problem;
    io.out(`${cell(topic, width)} ${error === null ? 'Successful' : `Error: ${error}`}`);
  }
  return 0;
}
