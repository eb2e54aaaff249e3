/** The flags of `millrace backup` and `millrace restore`. Kafka has no such tools. */
import { Option, type Command } from 'commander';
import { parseFlags, repeated, toolCommand, wholeNumber, withBootstrap, type CommonOptions } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import type { Tool } from '../../cli/tool.js';

export interface SharedFlags extends CommonOptions {
  directory: string;
  include?: string;
  groups: string;
}

/** In the order of their numbers in a record batch. */
export const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

export interface BackupFlags extends SharedFlags {
  compression: (typeof codecs)[number];
  maxWaitMs: number;
  check?: true;
  requireConsistent?: true;
  failIfIncomplete?: true;
}

export interface RestoreFlags extends SharedFlags {
  prefix?: string;
  replicationFactor?: number;
  config?: string[];
  keepOffsets?: true;
  offsetHeader?: string;
}

export const backupTool: Tool = {
  async run(args, io) {
    const flags = parseFlags<BackupFlags>(backupCommand(io), args);
    return (await import('./backup.js')).backup(flags, io);
  },
  commands: (io) => ({ '': backupCommand(io) }),
};

export const restoreTool: Tool = {
  async run(args, io) {
    const flags = parseFlags<RestoreFlags>(restoreCommand(io), args);
    await (await import('./restore.js')).restore(flags, io);
    return 0;
  },
  commands: (io) => ({ '': restoreCommand(io) }),
};

function backupCommand(io: ToolIo): Command {
  return sharedCommand('Back up topics and the positions of groups to a directory. Later runs are incremental.', io)
    .addOption(new Option('--compression <codec>', 'the compression codec of the backup files').choices(codecs).default('zstd'))
    .option('--max-wait-ms <number>', 'how long to wait for a consistent cut across transactions and offset commits', wholeNumber, 10_000)
    .option('--require-consistent', 'fail and keep the last backup, instead of saving one that may not be a consistent cut')
    .option('--fail-if-incomplete', 'also exit with 1 if the backup has an earlier gap or may not be a consistent cut')
    .option('--check', 'only check the files of the backup, and that it has no gaps; this needs no cluster');
}

function restoreCommand(io: ToolIo): Command {
  return sharedCommand('Restore a backup to a cluster, and verify the result. Run it again to resume.', io)
    .option('--prefix <text>', 'a prefix for the names of the restored topics')
    .option(
      '--replication-factor <number>',
      'the replication factor of new topics (default: the original or the cluster default, whichever is higher)',
      wholeNumber,
    )
    .addOption(repeated('--config <name=value>', 'a setting of new topics, such as retention.ms=-1'))
    .option('--keep-offsets', 'preserve the original offsets, or write nothing if that is impossible')
    .option('--offset-header <name>', 'add a header with the original offset to each record');
}

function sharedCommand(description: string, io: ToolIo): Command {
  return withBootstrap(toolCommand(description, io))
    .requiredOption('--directory <path>', 'the directory of the backup')
    .option('--include <pattern>', 'the topics, as a regular expression (default: all that are not internal)')
    .option('--groups <pattern>', "the consumer groups and share groups, as a regular expression; '' for none", '.*');
}
