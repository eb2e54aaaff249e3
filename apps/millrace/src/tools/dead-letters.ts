/** `millrace dead-letters list|replay`: the methods of `Kafka` for the records that a group could not process. */
import { isUtf8 } from 'node:buffer';
import type { DeadLetter, Kafka } from '@millrace/client';
import { type Command, InvalidArgumentError } from 'commander';
import { action, actionTool } from '../cli/action-tool.js';
import { withClient } from '../cli/cluster.js';
import { type CommonOptions, withConnection, withJson } from '../cli/command.js';
import type { ToolIo } from '../cli/io.js';
import { withLoginFlags } from '../cli/login-flags.js';
import { type Tool, ToolError } from '../cli/tool.js';

interface ListFlags extends CommonOptions {
  group?: string;
}

interface ReplayFlags extends ListFlags {
  to?: string;
  allowOtherGroups?: boolean;
  skip?: Place[];
}

type Place = Pick<DeadLetter, 'partition' | 'offset'>;

const SHOWN_CHARACTERS = 200;

export const deadLettersTool: Tool = actionTool('List and replay the records that a consumer or a share group could not process.', {
  list: action<ListFlags>('List the dead letters of a topic or a share group that have not been replayed.', withCommonFlags, list),
  replay: action<ReplayFlags>(
    'Write each dead letter of a topic or a share group back to the topic of its original, once.',
    (command) =>
      withCommonFlags(command)
        .option('--to <topic>', 'write to this topic instead, such as a retry topic of the group')
        .option('--allow-other-groups', 'replay although other groups read the topic, and get the records twice')
        .option('--skip <partition:offset>', 'give this dead letter up; may be repeated', addPlace),
    replay,
  ),
});

function withCommonFlags(command: Command): Command {
  const connected = withLoginFlags(withConnection(command.argument('[topic]', 'the name of the dead-letter topic')));
  return withJson(connected).option('--group <id>', 'only the dead letters of this group; without a topic, those of this share group');
}

/** An empty name is usually a variable that the shell did not have. */
function requireSource(topic: string | undefined, { group }: ListFlags): void {
  if ((topic ?? group ?? '') === '') throw new ToolError('Name a dead-letter topic, or a share group with --group.');
}

function addPlace(text: string, earlier: Place[] = []): Place[] {
  const [, partition, offset] = /^(\d+):(\d+)$/.exec(text) ?? [];
  if (offset === undefined) throw new InvalidArgumentError('Expected a partition and an offset, such as 0:17.');
  return [...earlier, { partition: Number(partition), offset: Number(offset) }];
}

function list(flags: ListFlags, io: ToolIo, [topic]: readonly string[]): Promise<number> {
  requireSource(topic, flags);
  const options = flags.group === undefined ? {} : { groupId: flags.group };
  return withKafka(flags, io, async (kafka) => {
    let count = 0;
    const letters = topic === undefined ? kafka.listDeadLetters({ groupId: flags.group! }) : kafka.listDeadLetters(topic, options);
    for await (const letter of letters) {
      count++;
      if (flags.json === true) io.out(JSON.stringify(jsonOf(letter)));
      else for (const line of linesOf(letter)) io.out(line);
    }
    if (flags.json !== true) io.out(`Dead letters that wait for a replay: ${count}`);
  });
}

function replay(flags: ReplayFlags, io: ToolIo, [topic]: readonly string[]): Promise<number> {
  requireSource(topic, flags);
  const { group, to, allowOtherGroups = false, skip = [] } = flags;
  const options = { allowOtherGroups, skip, ...(group !== undefined && { groupId: group }), ...(to !== undefined && { to }) };
  return withKafka(flags, io, async (kafka) => {
    const result = await (topic === undefined
      ? kafka.replayDeadLetters({ ...options, groupId: group! })
      : kafka.replayDeadLetters(topic, options));
    io.out(flags.json === true ? JSON.stringify(result) : `Replayed: ${result.replayed}. Skipped: ${result.skipped}.`);
  });
}

async function withKafka(flags: CommonOptions, io: ToolIo, use: (kafka: Kafka) => Promise<void>): Promise<number> {
  const { Kafka } = await import('@millrace/client');
  await withClient(flags, io, (options) =>
    use(new Kafka(options)).catch((error: unknown) => {
      throw error instanceof Error && error.constructor === Error ? new ToolError(error.message) : error;
    }),
  );
  return 0;
}

function jsonOf({ key, value, headers, ...facts }: DeadLetter): object {
  return { ...facts, key: shown(key), value: shown(value), headers: headers.map((one) => ({ key: one.key, value: shown(one.value) })) };
}

function linesOf({ partition, offset, timestamp, origin, groupId, error, key, value }: DeadLetter): string[] {
  const from = origin === null ? 'an unknown topic' : `${origin.topic} ${origin.partition}:${origin.offset}`;
  const short = (part: unknown): string => JSON.stringify(part).slice(0, SHOWN_CHARACTERS);
  return [
    `${partition}:${offset}  ${new Date(timestamp).toJSON()}  from ${from}, group ${groupId ?? 'unknown'}`,
    `  error: ${short(error)}`,
    `  key: ${short(shown(key))}  value: ${short(shown(value))}`,
  ];
}

/** As `consume --json` prints bytes. */
function shown(bytes: Uint8Array | null): string | { base64: string } | null {
  if (bytes === null) return null;
  return isUtf8(bytes) ? Buffer.from(bytes).toString() : { base64: Buffer.from(bytes).toString('base64') };
}
