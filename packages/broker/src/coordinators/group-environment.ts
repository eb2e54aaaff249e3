/** What group coordinators see of the cluster: topics with the racks of their replicas, and the settings of groups. */
import { type BrokerConfig, groupConfig } from '@millrace/config';
import type { GroupSettings as SettingsOfGroup } from '@millrace/config';
import type { GroupTopic, GroupTopics } from '@millrace/coordinator';
import { ConfigResourceType, type MetadataImage, type TopicImage } from '@millrace/metadata';

const views = new WeakMap<MetadataImage['topics'], GroupTopics>();

/** Returns the same object until a topic changes. */
export function groupTopics(image: MetadataImage): GroupTopics {
  let view = views.get(image.topics);
  if (view === undefined) views.set(image.topics, (view = newView(image)));
  return view;
}

function newView(image: MetadataImage): GroupTopics {
  const { byId, idByName } = image.topics;
  const find = (id: string | undefined): GroupTopic | undefined => {
    const topic = id === undefined ? undefined : byId.get(id);
    return topic === undefined ? undefined : groupTopic(topic, image);
  };
  return {
    version: image.offset,
    byId: find,
    byName: (name) => find(idByName.get(name)),
    names: () => idByName.keys(),
  };
}

const topics = new WeakMap<TopicImage, GroupTopic>();

function groupTopic(topic: TopicImage, { brokers }: MetadataImage): GroupTopic {
  let view = topics.get(topic);
  if (view !== undefined) return view;
  const rackOf = (broker: number): string[] => {
    const rack = brokers.get(broker)?.rack ?? null;
    return rack === null ? [] : [rack];
  };
  view = {
    id: topic.id,
    name: topic.name,
    partitionCount: topic.partitions.length,
    racks: (partition) => (topic.partitions[partition]?.replicas ?? []).flatMap(rackOf),
  };
  topics.set(topic, view);
  return view;
}

/** The effective settings of groups. Reading them takes longer than a heartbeat, so they are kept until they change. */
export class GroupSettings {
  readonly #image: () => MetadataImage;
  readonly #broker: () => BrokerConfig;
  #current: { readonly broker: BrokerConfig; readonly byOverrides: WeakMap<ReadonlyMap<string, string>, SettingsOfGroup> } | null = null;

  constructor(image: () => MetadataImage, broker: () => BrokerConfig) {
    this.#image = image;
    this.#broker = broker;
  }

  /** Whether the group or the broker has a value for a setting of groups, even if it equals the default. */
  isGiven(groupId: string, name: string): boolean {
    return this.#image().configValues(ConfigResourceType.GROUP, groupId).has(name) || this.#broker().isGiven(`group.${name}`);
  }

  of(groupId: string): SettingsOfGroup {
    const broker = this.#broker();
    if (this.#current?.broker !== broker) this.#current = { broker, byOverrides: new WeakMap() };
    const overrides = this.#image().configValues(ConfigResourceType.GROUP, groupId);
    let settings = this.#current.byOverrides.get(overrides);
    if (settings === undefined) {
      settings = groupConfig(Object.fromEntries(overrides), broker);
      this.#current.byOverrides.set(overrides, settings);
    }
    return settings;
  }
}
