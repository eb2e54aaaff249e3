/** `millrace topics create|list|describe|delete`. */
import { action, type Action } from '../../cli/action-tool.js';
import { withFlagsOf, withName, withShortCommands } from '../../cli/short-command.js';
import type { Tool } from '../../cli/tool.js';
import { actions, checkOptions, connectAndRun, reports, topicsCommand, topicsTool, type TopicsOptions } from './topics.js';

function topicsAction(name: 'create' | 'list' | 'describe' | 'delete', summary: string, flags: readonly string[]): Action {
  return action<TopicsOptions>(
    summary,
    (command, io) => withFlagsOf(name === 'list' ? command : withName(command, 'topic'), topicsCommand(io), (flag) => flags.includes(flag)),
    (given, io, [topic]) => {
      const options: TopicsOptions = { ...given, [name]: true, ...(topic !== undefined && { topic, isLiteral: true }) };
      checkOptions(options, io);
      return connectAndRun(options, io);
    },
  );
}

export const shortTopicsTool: Tool = withShortCommands(topicsTool, Object.values(actions), {
  create: topicsAction('create', 'Create a topic.', [
    '--partitions',
    '--replication-factor',
    '--replica-assignment',
    '--config',
    '--if-not-exists',
  ]),
  list: topicsAction('list', 'List topics.', ['--json', '--exclude-internal', '--topic']),
  describe: topicsAction('describe', 'Show the partitions, replicas and settings of a topic.', [
    '--json',
    '--if-exists',
    '--exclude-internal',
    '--topics-with-overrides',
    '--partition-size-limit-per-response',
    ...Object.values(reports),
  ]),
  delete: topicsAction('delete', 'Delete a topic.', ['--if-exists']),
});
