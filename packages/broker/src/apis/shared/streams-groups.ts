/** What StreamsGroupHeartbeat and StreamsGroupDescribe share. */
import type { BrokerServices } from '../services.js';

/** Older clusters have the feature only after `millrace features upgrade`. */
export function supportsStreamsGroups(node: BrokerServices): boolean {
  return node.settings.groupProtocols.has('streams') && node.image.featureLevel('streams.version') >= 1;
}

interface SubtopologyTopics {
  readonly sourceTopics: readonly string[];
  readonly repartitionSinkTopics: readonly string[];
  readonly repartitionSourceTopics: readonly { readonly name: string }[];
  readonly stateChangelogTopics: readonly { readonly name: string }[];
}

/** The names of all topics that a topology reads or writes. */
export function topicsOfTopology({ subtopologies }: { readonly subtopologies: readonly SubtopologyTopics[] | null }): string[] {
  const names = (subtopologies ?? []).flatMap((one) => [
    ...one.sourceTopics,
    ...one.repartitionSinkTopics,
    ...[...one.repartitionSourceTopics, ...one.stateChangelogTopics].map(({ name }) => name),
  ]);
  return [...new Set(names)];
}
