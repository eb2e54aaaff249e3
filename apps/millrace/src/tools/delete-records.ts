/** `kafka-delete-records`: moves the start of partitions forward (KIP-107). */
import type { RecordsToDelete } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal/results-of';
import type { Command } from 'commander';
import { withAdmin } from '../cli/cluster.js';
import { parseFlags, toolCommand, withBootstrap, type CommonOptions } from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { isId, jsonList, parseJson, partitionOf, shown } from './reassign/json-input.js';
import { oneLine } from '../cli/one-line.js';
import { ToolError, type Tool } from '../cli/tool.js';

export const deleteRecordsTool: Tool = {
  async run(args, io) {
    const options = parseFlags<CommonOptions & { offsetJsonFile: string }>(deleteRecordsCommand(io), args);
    const wanted = recordsToDelete(options.offsetJsonFile, io);
    io.out('Executing records delete operation');
    const results = await withAdmin(options, io, (admin) => resultsOf(admin.deleteRecords(wanted)));
    io.out('Records delete operation completed:');
    // As in Kafka's tool, the error of a partition does not change the exit code.
    for (const { topic, partition, lowWatermark, error } of results)
      io.out(`partition: ${topic}-${partition}\t${error === null ? `low_watermark: ${lowWatermark}` : `error: ${oneLine(error)}`}`);
    return 0;
  },
  commands: (io) => ({ '': deleteRecordsCommand(io) }),
};

function deleteRecordsCommand(io: ToolIo): Command {
  return withBootstrap(toolCommand('Delete the records of partitions before an offset.', io)).requiredOption(
    '--offset-json-file <file>',
    '{"partitions":[{"topic":"orders","partition":0,"offset":10}],"version":1}; the offset -1 deletes all records',
  );
}

function recordsToDelete(file: string, io: ToolIo): RecordsToDelete[] {
  const names = new Set<string>();
  return jsonList(file, parseJson(file, io.readText(file)), 'partitions').map((item) => {
    const { topic, partition } = partitionOf(file, item);
    const { offset } = item;
    const name = `${topic}-${partition}`;
    if (offset !== -1 && !isId(offset)) throw new ToolError(`${file}: offset of ${name} is ${shown(offset)}: expected a whole number ≥ -1`);
    if (names.has(name)) throw new ToolError(`Offset json file contains duplicate topic partitions: ${name}`);
    names.add(name);
    return { topic, partition, beforeOffset: offset };
  });
}
