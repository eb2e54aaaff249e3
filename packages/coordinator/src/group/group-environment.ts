import type { GroupSettings } from '@millrace/config';
import type { GroupConfig } from './group-config.js';

/** A topic as the coordinator sees it. The object stays the same until the topic or a rack of its replicas changes. */
export interface GroupTopic {
  readonly id: string;
  readonly name: string;
  readonly partitionCount: number;
  /** The racks of the partition's replicas. Brokers without a rack are left out. */
  readonly racks: (partition: number) => readonly string[];
}

/** The topics of the cluster at one moment. */
export interface GroupTopics {
  /** The offset of the metadata log that this state comes from. It increases with each change. */
  readonly version: number;
  readonly byName: (name: string) => GroupTopic | undefined;
  readonly byId: (id: string) => GroupTopic | undefined;
  readonly names: () => Iterable<string>;
}

/** The settings of the broker, and what else it knows. */
export interface GroupEnvironment extends GroupConfig {
  /** The time for intervals. A request's `now` is for stored timestamps: it jumps when the clock is set, and a test can stop it. */
  readonly monotonic: () => number;
  readonly topics: () => GroupTopics;
  /** The effective settings of a group, such as `consumer.session.timeout.ms`. */
  readonly settingsOf: (groupId: string) => GroupSettings;
}

/** A cluster without topics. */
export const noTopics: GroupTopics = { version: -1, byName: () => undefined, byId: () => undefined, names: () => [] };
