/** Selects topics by `--topic` or `--topic-id`. */
import type { Admin, TopicListing } from '@millrace/admin';
import { ZERO_UUID } from '@millrace/protocol/internal';
import { ToolError } from '../../cli/tool.js';
import { topicPattern } from '../../cli/topic-filter.js';

export interface TopicSelection {
  topic?: string;
  /** `topic` is a name, not a pattern. */
  isLiteral?: boolean;
  topicId?: string;
  excludeInternal?: true;
  ifExists?: true;
}

/** Returns the topics sorted by name. A topic ID wins over a name, unless it is the zero UUID. */
export async function selectTopics(selection: TopicSelection, admin: Admin): Promise<TopicListing[]> {
  const { topicId } = selection;
  const matches = nameFilter(selection);
  const isSelected = (topic: TopicListing): boolean =>
    topicId !== undefined && topicId !== ZERO_UUID ? topic.topicId === topicId : matches(topic.topic);
  return (await admin.listTopics({ includeInternal: true })).filter(
    (topic) => !(selection.excludeInternal && topic.isInternal) && isSelected(topic),
  );
}

function nameFilter({ topic, isLiteral }: TopicSelection): (name: string) => boolean {
  if (topic === undefined) return () => true;
  return isLiteral === true ? (name) => name === topic : topicPattern(topic);
}

export function requireTopics(found: readonly TopicListing[], selection: TopicSelection): void {
  if (found.length > 0 || selection.ifExists) return;
  if (selection.topicId !== undefined && selection.topicId !== ZERO_UUID)
    throw new ToolError(`TopicId '${selection.topicId}' does not exist as expected`);
  if (selection.topic !== undefined && selection.topic !== '') throw new ToolError(`Topic '${selection.topic}' does not exist as expected`);
}
