/** Which topics and partitions flags mean: `orders|bills`, `0,3`, or `a:0,b:1-3,c:2-,d`. */
import type { TopicPartition } from '@millrace/admin';
import { wholeJavaPattern } from '@millrace/config/patterns';
import { ToolError } from './tool.js';

/** Several patterns may be separated by commas. */
export function topicPattern(text: string): (name: string) => boolean {
  const expression = topicExpression(text);
  return (name) => expression.test(name);
}

/** Matches whole names. */
export function topicExpression(text: string): RegExp {
  const pattern = text
    .trim()
    .replaceAll(',', '|')
    .replaceAll(' ', '')
    .replace(/^["']+/, '')
    .replace(/["']+$/, '');
  try {
    return wholeJavaPattern(pattern);
  } catch (error) {
    const { message } = error as Error;
    // Kafka's tools give no reason, but they would accept a pattern that is only unsupported here.
    throw new ToolError(message.endsWith('is not supported') ? `${text}: ${message}.` : `${text} is an invalid regex.`);
  }
}

/** With partition null: whether the filter may accept any partition of the topic. */
export type PartitionFilter = (topic: string, partition: number | null) => boolean;

export function partitionFilter(text: string): (partition: number) => boolean {
  if (text.trim() === '') return () => true;
  const partitions = new Set(
    text.split(',').map((part) => {
      if (!/^\d{1,10}$/.test(part.trim()))
        throw new ToolError(`--partitions expects a comma separated list of numeric partition ids, but received: ${text}`);
      return Number(part);
    }),
  );
  return (partition) => partitions.has(partition);
}

/** Parses rules separated by commas: `topic` or `topic:`, `topic:1`, `topic:1-3` (without 3), `topic:1-`, `topic:-3`. */
export function topicPartitionsFilter(text: string): PartitionFilter {
  const rules = text.split(',').map(ruleOf);
  return (topic, partition) => rules.some((rule) => rule(topic, partition));
}

function ruleOf(rule: string): PartitionFilter {
  const match = /^([^:]*)(?::(\d*)(-)?(\d*))?$/.exec(rule.trim());
  if (match === null) throw new ToolError(`Invalid rule specification: ${rule}`);
  const [, topic = '', from = '', dash, to = ''] = match;
  const isTopic = topic === '' ? () => true : topicPattern(topic);
  const first = from === '' ? 0 : Number(from);
  const end = dash === undefined ? (from === '' ? Infinity : first + 1) : to === '' ? Infinity : Number(to);
  return (name, partition) => isTopic(name) && (partition === null || (partition >= first && partition < end));
}

/** The order in which Kafka's tools print partitions. */
export function byTopicAndPartition(a: TopicPartition, b: TopicPartition): number {
  if (a.topic !== b.topic) return a.topic < b.topic ? -1 : 1;
  return a.partition - b.partition;
}
