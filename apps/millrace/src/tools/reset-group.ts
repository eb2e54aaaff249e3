/** `millrace groups reset`. Unlike Kafka's tools, it fails whenever it has no offsets to set. */
import type { Admin } from '@millrace/admin';
import { isRepartitionTopicOf, resetCount, resetEffects, sharePositions } from '@millrace/rules/reset-plan';
import { describedConsumerGroups } from '../cli/admin-results.js';
import type { ToolIo } from '../cli/io.js';
import { ToolError } from '../cli/tool.js';
import { checkScenario, resetScenarios, type GroupsOptions } from './consumer-groups/groups-options.js';
import { resetSource } from './consumer-groups/new-offsets.js';
import { partitionsToReset, resetInactiveGroups } from './consumer-groups/reset-offsets.js';
import { resetShareOffsets } from './share-groups/reset-share-offsets.js';
import { describedGroups } from './streams-groups/describe-streams-groups.js';
import { partitionsToReset as inputToReset } from './streams-groups/reset-streams-offsets.js';

const notForShareGroups: Readonly<Record<string, string>> = {
  toOffset: '--to-offset',
  shiftBy: '--shift-by',
  byDuration: '--by-duration',
  toCurrent: '--to-current',
  json: '--json',
  export: '--export',
};

export function checkReset(options: GroupsOptions): void {
  if (!Object.keys(resetScenarios).some((name) => name in options))
    throw new ToolError(`Expected one of these targets: ${Object.values(resetScenarios).join(', ')}`);
  checkScenario(options);
  if (options.export && options.json) throw new ToolError("Option --json can't be used with option --export");
  if (options.topic !== undefined && options.fromFile !== undefined)
    throw new ToolError("Option --topic can't be used with option --from-file, whose lines name the topics");
}

export async function resetGroup(groupId: string, type: string, options: GroupsOptions, admin: Admin, io: ToolIo): Promise<number> {
  if (type === 'share') return resetShareGroup(groupId, options, admin, io);
  const [streamsGroup] = type === 'streams' ? await describedGroups([groupId], admin) : [];
  const groups = streamsGroup === undefined ? await describedConsumerGroups(admin, [groupId]) : [streamsGroup];
  // New offsets would create a group again that was deleted since it was listed.
  if (groups[0]?.state === 'Dead') throw new ToolError(`Group '${groupId}' does not exist.`);
  const { topic } = options;
  const scope = topic === undefined ? { allInputTopics: true as const } : { inputTopic: topic };
  const partitionsOf = async (): ReturnType<typeof partitionsToReset> => {
    const partitions = await (streamsGroup === undefined
      ? partitionsToReset(groupId, options, admin)
      : inputToReset(streamsGroup, { ...options, ...scope }, admin, io));
    if (partitions.length === 0) throw withoutOffsets(groupId, options);
    if (topic === undefined && options.fromFile === undefined) refuseRepartitionTopics(groupId, partitions);
    return partitions;
  };
  const reset = await resetInactiveGroups(groups, partitionsOf, { ...options, group: [groupId] }, admin, io);
  return reset.length === 1 ? 0 : 1;
}

/** With the classic protocol, a Streams application is a consumer group. It would process its repartitioned records a second time. */
function refuseRepartitionTopics(groupId: string, partitions: readonly { readonly topic: string }[]): void {
  const found = partitions.find(({ topic }) => isRepartitionTopicOf(groupId, topic));
  if (found === undefined) return;
  throw new ToolError(
    `Group '${groupId}' reads ${found.topic}, which is named like an internal topic of Streams. ` +
      'Name the topics to reset with --topic, or reset the application and its state with `millrace streams-application-reset`.',
  );
}

async function resetShareGroup(groupId: string, options: GroupsOptions, admin: Admin, io: ToolIo): Promise<number> {
  const [, flag] = Object.entries(notForShareGroups).find(([name]) => name in options) ?? [];
  if (flag !== undefined)
    throw new ToolError(
      `${flag} does not work with the share group '${groupId}'. It takes --to-earliest, --to-latest, --to-datetime or --from-file.`,
    );
  const { topic, fromFile } = options;
  // The file may be a pipe, which can be read only once.
  const text = fromFile === undefined ? '' : io.readText(fromFile, 'verbatim');
  const { parseResetPlan } = await import('./consumer-groups/reset-plan.js');
  if (fromFile !== undefined && !parseResetPlan(fromFile, text, [groupId]).has(groupId))
    throw new ToolError(`${fromFile} has no offsets for the group '${groupId}'.`);
  const isForAllTopics = topic === undefined && fromFile === undefined;
  if (isForAllTopics && (await admin.listShareGroupOffsets(groupId)).length === 0) throw withoutOffsets(groupId, options);
  const source = resetSource(admin, async () => sharePositions(await admin.listShareGroupOffsets(groupId)));
  const code = await resetShareOffsets(groupId, options, admin, { ...io, readText: () => text }, async (offsets) => {
    const effects = await resetEffects(source, offsets);
    io.err(`Unfinished jobs that are skipped: ${resetCount(effects, 'skipped')}.`);
    io.err(`Finished jobs that run again: ${resetCount(effects, 'repeated')}.`);
  });
  if (!options.execute && !options.dryRun) io.err('WARN: No action will be performed as the --execute option is missing.');
  return code;
}

function withoutOffsets(groupId: string, { topic }: GroupsOptions): ToolError {
  return new ToolError(`Group '${groupId}' has no offsets ${topic === undefined ? 'to reset' : `for all of ${topic.join(', ')}`}.`);
}
