/** Formats log directories: writes meta.properties and the bootstrap snapshot, as `kafka-storage format` does (KIP-853, KIP-1170). */
import type { BrokerConfig } from '@millrace/config';
import { bootstrapRecords, type BootstrapOptions } from '@millrace/controller';
import {
  bootstrapLevel,
  ELIGIBLE_LEADER_REPLICAS_FEATURE,
  encodeMetadataRecord,
  LATEST_METADATA_VERSION,
  type MetadataRecord,
} from '@millrace/metadata';
import { FileError, type Platform } from '@millrace/platform';
import { bootstrapSnapshotId, readSnapshot, snapshotFileName, snapshotIdFromFileName, type Voter, writeSnapshot } from '@millrace/raft';
import { makeDurableDirectory, readMetaProperties, writeMetaProperties } from '@millrace/storage';
import { CLUSTER_METADATA_TOPIC } from '../internal-topics.js';
import { StartError } from '../start-error.js';
import { refuseNewQuorum, UNCONFIRMED_FILE } from './missing-volumes.js';

export interface FormatOptions extends BootstrapOptions {
  /** Ignored if one of the node's directories is already formatted. The others then join its cluster. */
  clusterId: string;
  /** The initial voters; 'none' for a node that joins an existing quorum or uses static voters. */
  initialVoters: 'standalone' | 'none' | readonly Voter[];
  /** Records of SCRAM credentials, with which the nodes of the new cluster can log in to each other. */
  credentials?: readonly MetadataRecord[];
  /** Set it if a start formats whatever is empty. An empty directory next to used ones may then be a volume that is not mounted. */
  isAutomatic?: boolean;
}

/** The directories of the node that are not formatted. */
export function unformattedDirectories(platform: Platform, config: BrokerConfig): string[] {
  return directoriesOf(config).filter((path) => readMetaProperties(platform.files, path) === null);
}

export function directoriesOf(config: BrokerConfig): string[] {
  return [...new Set([...config.logDirs, config.metadataLogDir])];
}

/** The cluster ID of the node's formatted directories; null if none is formatted. */
export function formattedClusterId(platform: Platform, config: BrokerConfig): string | null {
  for (const path of directoriesOf(config)) {
    const properties = readMetaProperties(platform.files, path);
    if (properties !== null) return properties.clusterId;
  }
  return null;
}

/**
 * Formats the directories that are not formatted, and returns their paths.
 * @throws StartError, StorageError
 */
export function format(platform: Platform, config: BrokerConfig, options: FormatOptions): string[] {
  const { files, random } = platform;
  const paths = unformattedDirectories(platform, config);
  const existing = formattedClusterId(platform, config);
  const clusterId = existing ?? options.clusterId;
  if (paths.length > 0 && clusterId.trim() === '') throw new StartError('Cannot format with an empty cluster ID');
  refuseDefaultDirectory(config, paths);
  const mayBeUnmounted = options.isAutomatic === true && existing !== null;
  if (options.isAutomatic === true && paths.includes(config.metadataLogDir) && isOnlyVoter(config, options)) refuseNewQuorum(config, paths);
  // The metadata come first, so that an interrupted format does not look like the loss of their volume.
  for (const path of paths.toSorted((one, other) => Number(other === config.metadataLogDir) - Number(one === config.metadataLogDir))) {
    try {
      if (files.stat(path)?.isDirectory === false) throw new StartError('it is a file, not a directory');
      makeDurableDirectory(files, path);
      const isOfMetadata = path === config.metadataLogDir;
      const storedId = isOfMetadata ? storedVoterId(platform, config) : undefined;
      const directoryId = storedId ?? (isOfMetadata ? voterDirectoryId(config, options) : undefined) ?? random.uuid();
      if (files.list(path).some((name) => /-\d+$/.test(name) && files.exists(`${path}/${name}/leader-epoch-checkpoint`)))
        platform.logger.warn(`${path} has partitions but no meta.properties; writing that file again`, { clusterId });
      if (isOfMetadata && storedId === undefined) writeBootstrapSnapshot(platform, config, options, directoryId);
      if (mayBeUnmounted && config.logDirs.includes(path)) files.replace(`${path}/${UNCONFIRMED_FILE}`, new Uint8Array(0));
      // Write this file last, because it marks the directory as formatted.
      writeMetaProperties(files, path, { version: 1, clusterId, nodeId: config.nodeId, directoryId });
    } catch (error) {
      if (!(error instanceof FileError || error instanceof StartError)) throw error;
      throw new StartError(`Cannot create the log directory ${path}: ${error.message}`, { cause: error });
    }
  }
  return paths;
}

/** Kafka's default is in /tmp. A controller with a metadata.log.dir keeps no data there. */
function refuseDefaultDirectory(config: BrokerConfig, unformatted: readonly string[]): void {
  if (config.listOrNull('log.dirs') !== null || config.isGiven('log.dir')) return;
  const path = config.logDirs.find((one) => unformatted.includes(one) && (config.isBroker || one === config.metadataLogDir));
  if (path === undefined) return;
  throw new StartError(
    `log.dirs is not set, and the system may empty the default directory ${path} at any time. ` +
      `Set log.dirs to a directory that lasts, such as /var/lib/millrace/data, or for a test to ${path}`,
  );
}

function isOnlyVoter(config: BrokerConfig, { initialVoters }: FormatOptions): boolean {
  if (initialVoters === 'standalone') return true;
  return config.isController && (initialVoters === 'none' ? config.voters : initialVoters).length === 1;
}

/** The directory ID under which the voters know this node. With another ID it would not be a voter. */
function voterDirectoryId(config: BrokerConfig, { initialVoters }: FormatOptions): string | undefined {
  return typeof initialVoters === 'string' ? undefined : initialVoters.find(({ id }) => id === config.nodeId)?.directoryId;
}

/** The same for a voter that has lost its meta.properties, but still has its log and its vote. */
function storedVoterId({ files }: Platform, { metadataLogDir, nodeId }: BrokerConfig): string | undefined {
  const path = `${metadataLogDir}/${CLUSTER_METADATA_TOPIC}-0`;
  if (!files.exists(`${path}/quorum-state`)) return undefined;
  const newest = files.list(path).findLast((name) => snapshotIdFromFileName(name) !== undefined);
  const voters = newest === undefined ? null : readSnapshot(files.readAll(`${path}/${newest}`)).voters;
  return voters?.find(({ id }) => id === nodeId)?.directoryId;
}

function writeBootstrapSnapshot({ files, clock }: Platform, config: BrokerConfig, options: FormatOptions, directoryId: string): void {
  const path = `${config.metadataLogDir}/${CLUSTER_METADATA_TOPIC}-0`;
  files.makeDirectory(path);
  const voters = votersOf(config, options, directoryId);
  const records = formatRecords(config, options).map(encodeMetadataRecord);
  const kraftVersion = voters === null ? 0 : 1;
  const content = { lastContainedLogTimestamp: 0, kraftVersion, voters, records };
  const bytes = writeSnapshot(content, bootstrapSnapshotId, clock.now());
  files.replace(`${path}/${snapshotFileName(bootstrapSnapshotId)}`, bytes);
  files.syncDirectory(config.metadataLogDir);
}

/** The records that `format` writes for a new cluster. */
export function formatRecords(config: BrokerConfig, options: FormatOptions): MetadataRecord[] {
  const isCluster = config.voters.length > 1 || (Array.isArray(options.initialVoters) && options.initialVoters.length > 1);
  return [...bootstrapRecords(isCluster ? withEligibleLeaders(options) : options), ...(options.credentials ?? [])];
}

/**
 * With eligible leader replicas (KIP-966) a broker that stopped cleanly can lead after the last in-sync one has lost unsynced records, so
 * new clusters have them unless another level is named, as in Apache Kafka.
 */
function withEligibleLeaders({ metadataVersion = LATEST_METADATA_VERSION, features }: BootstrapOptions): BootstrapOptions {
  const level = bootstrapLevel(ELIGIBLE_LEADER_REPLICAS_FEATURE, metadataVersion);
  return { metadataVersion, features: new Map([[ELIGIBLE_LEADER_REPLICAS_FEATURE, level], ...(features ?? [])]) };
}

// Null for kraft.version 0, whose voters are in controller.quorum.voters.
function votersOf(config: BrokerConfig, options: FormatOptions, directoryId: string): Voter[] | null {
  if (options.initialVoters === 'none') return null;
  if (options.initialVoters !== 'standalone') return [...options.initialVoters];
  const endpoints = config.advertisedControllerListeners.map(({ listenerName, host, port }) => ({ name: listenerName, host, port }));
  return [{ id: config.nodeId, directoryId, endpoints, minKraftVersion: 0, maxKraftVersion: 1 }];
}
