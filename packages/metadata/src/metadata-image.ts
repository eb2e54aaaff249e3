/** The state of the cluster at one offset of the metadata log. It never changes. The next image shares the parts that are equal. */
import type { BrokerRegistration, ControllerRegistration } from './broker-registration.js';
import { configValues, type ConfigsImage } from './configs-image.js';
import { imageRecords } from './image-records.js';
import { ImmutableMap } from './immutable-map.js';
import { METADATA_VERSION_FEATURE, MINIMUM_METADATA_VERSION } from './metadata-version.js';
import type { MetadataRecord } from './record-types.js';
import type { AclsImage, ClientQuotasImage, DelegationTokensImage, ScramImage } from './security-images.js';
import { emptyTopics, type TopicImage, type TopicsImage } from './topics-image.js';
import type { PartitionRegistration } from './partition-registration.js';

export interface MetadataParts {
  /** The offset and epoch of the last record that the image includes; -1 before the first record. */
  readonly offset: number;
  readonly epoch: number;
  /** Finalized levels above 0 by feature, including metadata.version. */
  readonly features: ReadonlyMap<string, number>;
  readonly brokers: ImmutableMap<number, BrokerRegistration>;
  readonly controllers: ImmutableMap<number, ControllerRegistration>;
  readonly topics: TopicsImage;
  readonly configs: ConfigsImage;
  /** The first producer ID of the next block. */
  readonly nextProducerId: number;
  readonly clientQuotas: ClientQuotasImage;
  readonly scram: ScramImage;
  readonly acls: AclsImage;
  readonly delegationTokens: DelegationTokensImage;
  /** Kept for clusters that were migrated from ZooKeeper, but not used; otherwise 0. */
  readonly zkMigrationState: number;
}

export class MetadataImage {
  readonly parts: MetadataParts;
  /** The topics that were looked up. Most requests name a topic, and `ImmutableMap` hashes each character of a key. */
  readonly #foundByName = new Map<string, TopicImage>();
  readonly #foundById = new Map<string, TopicImage>();

  constructor(parts: MetadataParts) {
    this.parts = parts;
  }

  static readonly empty: MetadataImage = new MetadataImage({
    offset: -1,
    epoch: -1,
    features: new Map(),
    brokers: ImmutableMap.empty(),
    controllers: ImmutableMap.empty(),
    topics: emptyTopics,
    configs: ImmutableMap.empty(),
    nextProducerId: 0,
    clientQuotas: ImmutableMap.empty(),
    scram: ImmutableMap.empty(),
    acls: ImmutableMap.empty(),
    delegationTokens: ImmutableMap.empty(),
    zkMigrationState: 0,
  });

  get offset(): number {
    return this.parts.offset;
  }

  get epoch(): number {
    return this.parts.epoch;
  }

  get features(): ReadonlyMap<string, number> {
    return this.parts.features;
  }

  /** The finalized metadata.version; the lowest possible one if the log has none yet. */
  get metadataVersion(): number {
    return this.parts.features.get(METADATA_VERSION_FEATURE) ?? MINIMUM_METADATA_VERSION;
  }

  get brokers(): ImmutableMap<number, BrokerRegistration> {
    return this.parts.brokers;
  }

  get controllers(): ImmutableMap<number, ControllerRegistration> {
    return this.parts.controllers;
  }

  get topics(): TopicsImage {
    return this.parts.topics;
  }

  get configs(): ConfigsImage {
    return this.parts.configs;
  }

  get nextProducerId(): number {
    return this.parts.nextProducerId;
  }

  get clientQuotas(): ClientQuotasImage {
    return this.parts.clientQuotas;
  }

  get scram(): ScramImage {
    return this.parts.scram;
  }

  get acls(): AclsImage {
    return this.parts.acls;
  }

  get delegationTokens(): DelegationTokensImage {
    return this.parts.delegationTokens;
  }

  topicByName(name: string): TopicImage | undefined {
    const known = this.#foundByName.get(name);
    if (known !== undefined) return known;
    const id = this.parts.topics.idByName.get(name);
    const topic = id === undefined ? undefined : this.parts.topics.byId.get(id);
    if (topic !== undefined) this.#foundByName.set(topic.name, topic);
    return topic;
  }

  topicById(id: string): TopicImage | undefined {
    const known = this.#foundById.get(id);
    if (known !== undefined) return known;
    const topic = this.parts.topics.byId.get(id);
    if (topic !== undefined) this.#foundById.set(topic.id, topic);
    return topic;
  }

  partition(topicId: string, partitionId: number): PartitionRegistration | undefined {
    return this.topicById(topicId)?.partitions[partitionId];
  }

  /** The dynamic settings of a resource; empty if it has none. `type` is a `ConfigResourceType`. */
  configValues(type: number, name: string): ReadonlyMap<string, string> {
    return configValues(this.parts.configs, type, name);
  }

  /** The finalized level of a feature; 0 if it is not finalized. */
  featureLevel(name: string): number {
    return this.parts.features.get(name) ?? 0;
  }

  /** The same content with another offset and epoch, as a snapshot needs it. */
  at(offset: number, epoch: number): MetadataImage {
    return new MetadataImage({ ...this.parts, offset, epoch });
  }

  /** Yields the records that result in this image: the content of a snapshot. */
  records(): Generator<MetadataRecord> {
    return imageRecords(this.parts);
  }

  /** Like {@link records}, as an array. */
  toRecords(): MetadataRecord[] {
    return [...this.records()];
  }
}
