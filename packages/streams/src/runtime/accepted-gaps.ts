/** Decides whether the program has accepted that it misses records of an input, and writes the option with which it can do so. */
import { valueText } from '@millrace/config/options';
import { partitionText, type TopicPartition } from '@millrace/network-client';
import { StreamsError } from '../streams-error.js';
import type { SourceNode, Topology } from '../topology/topology.js';
import type { StreamsSettings } from './streams-options.js';

/** By topic and partition: the offset before which records may be missing. */
export type AcceptedGaps = Readonly<Record<string, Readonly<Record<number, number>>>>;

/** The offsets from `from` up to, but not including, `to`. */
export interface Gap extends TopicPartition {
  readonly from: number;
  readonly to: number;
}

/** @throws TypeError naming the option */
export function checkedGaps(given: AcceptedGaps = {}): AcceptedGaps {
  const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null;
  const isOffset = ([partition, offset]: [string, number]): boolean =>
    /^\d+$/.test(partition) && Number.isSafeInteger(offset) && offset >= 0;
  if (isObject(given) && Object.values(given).every((offsets) => isObject(offsets) && Object.entries(offsets).every(isOffset)))
    return given;
  throw new TypeError(`acceptGapsBefore=${valueText(given)}: expected offsets by topic and partition, such as { orders: { 0: 1200 } }`);
}

export function isListed({ acceptedGaps }: StreamsSettings, { topic, partition, to }: Gap): boolean {
  return to <= (acceptedGaps[topic]?.[partition] ?? 0);
}

/** A program that chooses an offset reset has said where it goes on after deleted records. Internal topics are purged on purpose. */
export function acceptsDeletion(topology: Topology, settings: StreamsSettings, gap: Gap): boolean {
  const source = inputSource(topology, gap.topic);
  if (source === undefined || isListed(settings, gap)) return true;
  // The application's option does not apply to global tables, which have no committed offsets.
  const reset =
    source.offsetReset ?? (settings.hasOffsetReset && !globalTopics(topology).includes(gap.topic) ? settings.autoOffsetReset : 'none');
  return reset !== 'none';
}

/** Undefined for an internal topic. */
export function inputSource(topology: Topology, topic: string): SourceNode | undefined {
  return topology.internalTopics.has(topic) ? undefined : topology.sources().find(({ topics }) => topics.includes(topic));
}

export function globalTopics(topology: Topology): string[] {
  const nodes = topology.subtopologies().flatMap(({ isGlobal, nodes: own }) => (isGlobal ? own : []));
  return nodes.flatMap((node) => (node.kind === 'source' ? node.topics : []));
}

export function gapsText(gaps: readonly Gap[]): string {
  return gaps.map((gap) => `offsets ${gap.from} to ${gap.to - 1} of ${partitionText(gap)}`).join(', ');
}

/** The option that accepts what the program accepts already, and everything before these offsets. */
export function acceptingOption({ acceptedGaps }: StreamsSettings, limits: readonly (TopicPartition & { readonly end: number })[]): string {
  const accepted = new Map(Object.entries(acceptedGaps));
  for (const { topic, partition, end } of limits) accepted.set(topic, { ...accepted.get(topic), [partition]: end });
  return `acceptGapsBefore: ${JSON.stringify(Object.fromEntries(accepted))}`;
}

/** For records that are deleted while the application runs. Null if it may go on. */
export function deletionFailure(topology: Topology, settings: StreamsSettings, gap: Gap): StreamsError | null {
  if (acceptsDeletion(topology, settings, gap)) return null;
  return new StreamsError(
    `Kafka deleted ${gapsText([gap])} before the application read them. To go on without them, pass ${acceptingOption(settings, [{ ...gap, end: gap.to }])}, which keeps the state`,
  );
}
