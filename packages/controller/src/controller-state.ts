/** What decisions are made from: the working image, the settings of the controller, and the broker sessions. */
import { type BrokerRegistration, ConfigResourceType, ELIGIBLE_LEADER_REPLICAS_FEATURE, type MetadataImage } from '@millrace/metadata';
import { DirectoryId } from '@millrace/protocol/internal';
import type { BrokerSessions } from './broker-sessions.js';
import type { ControllerOptions } from './controller-options.js';

export interface ControllerState {
  readonly options: Required<ControllerOptions>;
  /** Everything that was replayed, committed or not. */
  readonly image: MetadataImage;
  readonly sessions: BrokerSessions;
}

/** Whether the broker can lead partitions and be in sync: it is registered, not fenced, and not shutting down. */
export function isActive(image: MetadataImage, brokerId: number): boolean {
  const broker = image.brokers.get(brokerId);
  return broker !== undefined && !broker.fenced && !broker.inControlledShutdown;
}

/** The log directory for a new replica: the broker's only one, or UNASSIGNED for the broker to choose. */
export function defaultDirectory(broker: BrokerRegistration | undefined): string {
  return broker?.directories.length === 1 ? (broker.directories[0] ?? DirectoryId.UNASSIGNED) : DirectoryId.UNASSIGNED;
}

/** Whether the log directory of a replica works. It is taken for working until the broker has reported where the replica is. */
export function hasOnlineDirectory(image: MetadataImage, brokerId: number, directory: string = DirectoryId.UNASSIGNED): boolean {
  if (directory === DirectoryId.LOST) return false;
  if (directory === DirectoryId.UNASSIGNED || directory === DirectoryId.MIGRATING) return true;
  const directories = image.brokers.get(brokerId)?.directories ?? [];
  // A broker that registered before metadata.version 17 did not name its directories.
  return directories.length === 0 || directories.includes(directory);
}

/** Whether the broker has a log directory that takes new replicas (KIP-1066). */
export function takesReplicas({ directories, cordonedDirectories }: BrokerRegistration): boolean {
  return directories.length === 0 || directories.some((directory) => cordonedDirectories?.includes(directory) !== true);
}

export function elrEnabled(image: MetadataImage): boolean {
  return image.featureLevel(ELIGIBLE_LEADER_REPLICAS_FEATURE) > 0;
}

/**
 * The effective value of a topic setting: from the topic, this broker, all brokers, or the static settings. The setting can have
 * another name for brokers.
 */
export function effectiveTopicSetting(state: ControllerState, topic: string, key: string): string | null {
  const { image, options } = state;
  return (
    image.configValues(ConfigResourceType.TOPIC, topic).get(key) ??
    image.configValues(ConfigResourceType.BROKER, String(options.nodeId)).get(key) ??
    image.configValues(ConfigResourceType.BROKER, '').get(key) ??
    options.configs.defaultValue(ConfigResourceType.TOPIC, key)
  );
}

/** `min.insync.replicas`, limited to the number of replicas. */
export function effectiveMinIsr(state: ControllerState, topic: string, replicas: number): number {
  const setting = Number(effectiveTopicSetting(state, topic, 'min.insync.replicas') ?? '1');
  return Math.min(Number.isInteger(setting) && setting > 0 ? setting : 1, replicas);
}

export function uncleanElectionEnabled(state: ControllerState, topic: string): boolean {
  return effectiveTopicSetting(state, topic, 'unclean.leader.election.enable')?.trim().toLowerCase() === 'true';
}
