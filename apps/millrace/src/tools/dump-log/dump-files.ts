/** Prints each file by its suffix. What is wrong in a file goes to standard error after its content. */
import { extname, resolve } from 'node:path';
import { nodeFiles, type Files } from '@millrace/platform';
import type { ToolIo } from '../../cli/io.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError } from '../../cli/tool.js';
import type { DumpLogFlags } from './dump-log.js';
import { offsetIndexLines, producerSnapshotLines, timeIndexLines, transactionIndexLines } from './dump-indexes.js';
import { segmentLines } from './dump-segment.js';
import { recordDecoder, type RecordDecoder } from './record-decoders.js';

export interface Dump {
  readonly path: string;
  readonly files: Files;
  readonly flags: DumpLogFlags;
  /** Null if keys and values are not printed. */
  readonly decode: RecordDecoder | null;
  /** Notes a problem. Kafka's tool prints the path of the file after the heading, and then all lines of that heading. */
  report(heading: string, line: string): void;
}

const dumpers: Readonly<Record<string, (dump: Dump) => Iterable<string>>> = {
  '.log': segmentLines,
  '.checkpoint': segmentLines,
  '.index': offsetIndexLines,
  '.timeindex': timeIndexLines,
  '.txnindex': transactionIndexLines,
  '.snapshot': producerSnapshotLines,
};

const WRITE_LENGTH = 65_536;
/** A compacted segment can have millions of gaps. */
const MAX_PROBLEM_LINES = 10_000;

export async function dumpFiles(flags: DumpLogFlags, io: ToolIo): Promise<void> {
  const files = nodeFiles();
  const decode = recordDecoder(flags);
  const unread = new AbortController();
  io.onOutputClosed(() => unread.abort());
  for (const path of flags.files.split(',')) {
    if (unread.signal.aborted) return;
    io.out(`Dumping ${path}`);
    const dumper = dumpers[extname(path)];
    if (dumper === undefined) {
      io.err(`Ignoring unknown file ${path}`);
      continue;
    }
    const problems = new Map<string, string[]>();
    const report = (heading: string, line: string): void => {
      const lines = problems.get(heading) ?? [];
      problems.set(heading, lines);
      if (lines.length <= MAX_PROBLEM_LINES) lines.push(lines.length < MAX_PROBLEM_LINES ? line : '  and more');
    };
    try {
      await printLines(dumper({ path, files, flags, decode, report }), io, unread.signal);
    } catch (error) {
      throw new ToolError(`Cannot dump ${path}: ${oneLine(error)}`);
    } finally {
      for (const [heading, lines] of problems) for (const line of [heading + resolve(path), ...lines]) io.err(line);
    }
  }
}

/** Waits for a slow reader, so that a large segment does not fill the memory. Also prints the lines before an error. */
async function printLines(lines: Iterable<string>, io: ToolIo, unread: AbortSignal): Promise<void> {
  let text = '';
  try {
    for (const line of lines) {
      text += `${line}\n`;
      if (text.length < WRITE_LENGTH) continue;
      await io.writeBytes(Buffer.from(text));
      text = '';
      if (unread.aborted) return;
    }
  } finally {
    await io.writeBytes(Buffer.from(text));
  }
}
