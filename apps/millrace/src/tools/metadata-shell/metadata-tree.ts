/** The metadata as a tree, with the names and texts of Apache Kafka's shell. Unlike that, it hides secrets. */
import { isSecretSetting } from '@millrace/config/secrets';
import {
  type AccessControlEntry,
  type BrokerRegistration,
  type ClientQuota,
  type ControllerRegistration,
  ConfigResourceType,
  type Endpoint,
  type FeatureRange,
  type ImmutableMap,
  type MetadataImage,
  METADATA_VERSION_FEATURE,
  metadataVersionName,
  type PartitionRegistration,
  type ScramCredential,
  type TopicImage,
} from '@millrace/metadata';
import { VERSION_TEXT } from '../../cli/tool.js';
import type { ReadMetadata } from './read-metadata.js';

const HIDDEN = '[hidden]';

export interface Leaf {
  readonly text: string;
  /** What `--json` prints. */
  readonly value: unknown;
}

/** Its entries are made when they are needed: a cluster can have many thousands of partitions. */
export interface Directory {
  entries(): ReadonlyMap<string, MetadataNode>;
}

export type MetadataNode = Leaf | Directory;

export function isDirectory(node: MetadataNode): node is Directory {
  return 'entries' in node;
}

/** The entries of a directory, sorted by name. */
export function sortedEntries(directory: Directory): [string, MetadataNode][] {
  return [...directory.entries()].toSorted(([a], [b]) => (a < b ? -1 : 1));
}

const leaf = (text: string | number, value: unknown = text): Leaf => ({ text: String(text), value });

const directory = (entries: () => Readonly<Record<string, MetadataNode>>): Directory => ({
  entries: () => new Map(Object.entries(entries())),
});

const listing = <Item>(items: () => Iterable<Item>, nameOf: (item: Item) => string, nodeOf: (item: Item) => MetadataNode): Directory => ({
  entries: () => new Map([...items()].map((item) => [nameOf(item), nodeOf(item)])),
});

export function metadataTree({ image, lastTimestamp }: ReadMetadata): Directory {
  return directory(() => ({ image: imageNode(image, lastTimestamp), local: directory(() => ({ version: leaf(VERSION_TEXT) })) }));
}

function imageNode(image: MetadataImage, lastTimestamp: number): Directory {
  // Java omits zeros at the end of the fraction.
  const time = new Date(lastTimestamp).toISOString().replace(/\.?0+Z$/, 'Z');
  return directory(() => ({
    acls: directory(() => ({
      byId: listing(
        () => image.acls.values(),
        ({ id }) => id,
        (entry) => leaf(aclText(entry), entry),
      ),
    })),
    clientQuotas: listing(
      () => image.clientQuotas.values(),
      quotaName,
      ({ values }) => valuesNode(values),
    ),
    cluster: directory(() => ({
      brokers: listing(
        () => image.brokers.values(),
        ({ id }) => String(id),
        (broker) => leaf(brokerText(broker), broker),
      ),
      controllers: listing(
        () => image.controllers.values(),
        ({ id }) => String(id),
        (controller) => leaf(controllerText(controller), controller),
      ),
    })),
    configs: listing(
      () => image.configs.values(),
      ({ type, name }) => `${resourceTypes.get(type) ?? type}${name === '' ? '' : `:${name}`}`,
      ({ values }) => valuesNode(values),
    ),
    delegationToken: listing(
      () => image.delegationTokens.values(),
      ({ tokenId }) => tokenId,
      (token) => leaf(JSON.stringify(token), token),
    ),
    features: featuresNode(image),
    producerIds: directory(() => ({ nextProducerId: leaf(image.nextProducerId === 0 ? -1 : image.nextProducerId) })),
    provenance: leaf(`offset ${image.offset}, epoch ${image.epoch}, time ${time}[UTC]`, { offset: image.offset, epoch: image.epoch, time }),
    scram: directory(() => ({ 'SCRAM-SHA-256': scramNode(image.scram, 1), 'SCRAM-SHA-512': scramNode(image.scram, 2) })),
    topics: directory(() => ({
      byId: listing(
        () => image.topics.byId.values(),
        ({ id }) => id,
        topicNode,
      ),
      byName: listing(
        () => image.topics.byId.values(),
        ({ name }) => name,
        topicNode,
      ),
    })),
  }));
}

function valuesNode(values: ReadonlyMap<string, string | number>): Directory {
  return listing(
    () => values,
    ([name]) => name,
    ([name, value]) => leaf(isSecretSetting(name) ? HIDDEN : value),
  );
}

function featuresNode(image: MetadataImage): Directory {
  return {
    entries: () =>
      new Map([
        [
          'metadataVersion',
          leaf(`Optional[${metadataVersionName(image.metadataVersion) ?? image.metadataVersion}]`, image.metadataVersion),
        ],
        ...[...image.features]
          .filter(([name]) => name !== METADATA_VERSION_FEATURE)
          .map(([name, level]): [string, Leaf] => [`finalized_${name}`, leaf(level)]),
      ]),
  };
}

function topicNode({ id, name, partitions }: TopicImage): Directory {
  return {
    entries: () =>
      new Map([
        ['id', leaf(id)],
        ['name', leaf(name)],
        ...partitions.map((partition, index): [string, Leaf] => [String(index), leaf(partitionText(partition), partition)]),
      ]),
  };
}

function scramNode(credentials: ImmutableMap<string, ScramCredential>, wanted: number): Directory {
  return listing(
    () => [...credentials.values()].filter(({ mechanism }) => mechanism === wanted),
    ({ name }) => name,
    ({ iterations }) => {
      // The keys are enough to pose as a broker, and to guess the password without one.
      const value = { salt: HIDDEN, storedKey: HIDDEN, serverKey: HIDDEN, iterations };
      return leaf(`ScramCredentialData(${membersText(value)})`, value);
    },
  );
}

/** Such as `clientId(app)_user(alice)`. A default has an empty name. */
function quotaName({ entity }: ClientQuota): string {
  const types: Readonly<Record<string, string>> = { 'client-id': 'clientId', ip: 'ip', user: 'user' };
  return entity
    .map(({ entityType, entityName }) => `${types[entityType] ?? entityType}(${(entityName ?? '').replaceAll(/[\\()]/g, String.raw`\$&`)})`)
    .toSorted()
    .join('_');
}

const resourceTypes = new Map<number, string>(Object.entries(ConfigResourceType).map(([name, type]) => [type, name]));
const securityProtocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];
const aclResources = ['UNKNOWN', 'ANY', 'TOPIC', 'GROUP', 'CLUSTER', 'TRANSACTIONAL_ID', 'DELEGATION_TOKEN', 'USER'];
const aclPatterns = ['UNKNOWN', 'ANY', 'MATCH', 'LITERAL', 'PREFIXED'];
const aclPermissions = ['UNKNOWN', 'ANY', 'DENY', 'ALLOW'];
const aclOperations = [
  ...['UNKNOWN', 'ANY', 'ALL', 'READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE', 'CLUSTER_ACTION', 'DESCRIBE_CONFIGS'],
  ...['ALTER_CONFIGS', 'IDEMPOTENT_WRITE', 'CREATE_TOKENS', 'DESCRIBE_TOKENS', 'TWO_PHASE_COMMIT'],
];

function membersText(members: Readonly<Record<string, unknown>>): string {
  return Object.entries(members)
    .map(([name, value]) => `${name}=${Array.isArray(value) ? `[${value.join(', ')}]` : String(value)}`)
    .join(', ');
}

const endpointText = ({ name, host, port, securityProtocol }: Endpoint): string =>
  `Endpoint(listenerName='${name}', securityProtocol=${securityProtocols[securityProtocol]}, host='${host}', port=${port})`;

function featuresText(features: readonly FeatureRange[]): string {
  const ranges = features.map(
    ({ name, minSupportedVersion, maxSupportedVersion }) => `${name}: ${minSupportedVersion}-${maxSupportedVersion}`,
  );
  return `{${ranges.toSorted().join(', ')}}`;
}

function brokerText(broker: BrokerRegistration): string {
  return `BrokerRegistration(${membersText({
    id: broker.id,
    epoch: broker.epoch,
    incarnationId: broker.incarnationId,
    listeners: broker.listeners.map(endpointText),
    supportedFeatures: featuresText(broker.features),
    rack: broker.rack === null ? 'Optional.empty' : `Optional[${broker.rack}]`,
    fenced: broker.fenced,
    inControlledShutdown: broker.inControlledShutdown,
    isMigratingZkBroker: broker.isMigratingZkBroker,
    directories: broker.directories,
    cordonedDirectories: broker.cordonedDirectories ?? [],
  })})`;
}

function controllerText({ id, incarnationId, zkMigrationReady, listeners, features }: ControllerRegistration): string {
  const members = {
    id,
    incarnationId,
    zkMigrationReady,
    listeners: listeners.map(endpointText),
    supportedFeatures: featuresText(features),
  };
  return `ControllerRegistration(${membersText(members)})`;
}

function partitionText(partition: PartitionRegistration): string {
  return `PartitionRegistration(${membersText({
    replicas: partition.replicas,
    directories: partition.directories,
    isr: partition.isr,
    removingReplicas: partition.removingReplicas,
    addingReplicas: partition.addingReplicas,
    elr: partition.eligibleLeaderReplicas,
    lastKnownElr: partition.lastKnownElr,
    leader: partition.leader,
    leaderRecoveryState: partition.leaderRecoveryState === 0 ? 'RECOVERED' : 'RECOVERING',
    leaderEpoch: partition.leaderEpoch,
    partitionEpoch: partition.partitionEpoch,
  })})`;
}

function aclText(entry: AccessControlEntry): string {
  return `StandardAcl(${membersText({
    resourceType: aclResources[entry.resourceType],
    resourceName: entry.resourceName,
    patternType: aclPatterns[entry.patternType],
    principal: entry.principal,
    host: entry.host,
    operation: aclOperations[entry.operation],
    permissionType: aclPermissions[entry.permissionType],
  })})`;
}
