/**
 * Changes the topology of a streams group (KIP-1071). Brokers refuse another topology, also if the group is empty. But an empty group can
 * change its type and keep its offsets. So an instance joins it as a classic group and leaves, and the next member brings the new topology.
 * The broker refuses that join while the group has members, so no running instance is affected.
 */
import type { Admin, StreamsGroupDescription, StreamsSubtopologyDescription } from '@millrace/admin';
import { clientSettings, ErrorCode, GroupMember, KafkaError, NetworkClient, type ClientOptions } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import type { GroupTopology } from './group-topology.js';
import { differenceText } from './task-layout.js';

const CHECK_INTERVAL_MS = 1_000;
/** The default of consumers, which brokers allow. */
const SESSION_TIMEOUT_MS = 45_000;
/** With the type 'consumer', the broker could expire offsets meanwhile, because the member subscribes to nothing. */
const PROTOCOL = 'millrace-streams-topology';

export interface Replacement {
  readonly groupId: string;
  readonly topology: GroupTopology;
  readonly admin: Admin;
  readonly client: ClientOptions;
  readonly platform: Platform;
  readonly signal: AbortSignal;
  onWait(reason: string): void;
}

/** Whether a streams group has refused the topology of this instance. Brokers use a general error code for that. */
export function isTopologyRefused(error: unknown): boolean {
  if (!(error instanceof KafkaError)) return false;
  if (error.code === ErrorCode.STREAMS_INVALID_TOPOLOGY_EPOCH || error.code === ErrorCode.STREAMS_TOPOLOGY_FENCED) return true;
  return error.code === ErrorCode.INVALID_REQUEST && /(topology updates|updates of the topology) are not supported/i.test(error.message);
}

/** Resolves when it is worth joining again: the group has no topology any more, or other members. */
export async function replaceTopology(replacement: Replacement): Promise<void> {
  const { groupId, topology, admin, platform, signal } = replacement;
  const describe = async (): Promise<StreamsGroupDescription> => (await admin.describeStreamsGroups([groupId]))[0]!;
  const group = await describe();
  // Another instance is changing the type of the group.
  if (group.error?.code === ErrorCode.GROUP_ID_NOT_FOUND) return;
  if (group.members.length === 0) return dropTopology(replacement);
  const difference = differenceText(topology.subtopologies.map(namesOf).flatMap(partsOf), group.subtopologies.flatMap(partsOf));
  replacement.onWait(
    `instances with another topology are running: ${difference || 'its joins or the settings of its internal topics differ, such as a retention'}`,
  );
  do await sleep(platform.timers, CHECK_INTERVAL_MS, { signal });
  while (!signal.aborted && membersOf(await describe()) === membersOf(group));
}

async function dropTopology({ groupId, client: options, platform, signal }: Replacement): Promise<void> {
  const client = new NetworkClient(clientSettings(options, 'millrace-streams'));
  const member = new GroupMember(client, {
    groupId,
    protocolType: PROTOCOL,
    groupInstanceId: null,
    sessionTimeoutMs: SESSION_TIMEOUT_MS,
    rebalanceTimeoutMs: SESSION_TIMEOUT_MS,
    heartbeatIntervalMs: CHECK_INTERVAL_MS,
    onRejoin: () => {},
  });
  const leave = async (): Promise<void> => {
    await member.leave('the group can take another topology');
    client.close();
  };
  const onAbort = (): void => void leave();
  signal.addEventListener('abort', onAbort);
  try {
    const joined = await member.join([{ name: PROTOCOL, metadata: new Uint8Array(0) }], () => []);
    if (joined !== undefined) platform.logger.info('replacing the topology of the streams group', { group: groupId });
  } finally {
    signal.removeEventListener('abort', onAbort);
    await leave();
  }
}

function membersOf({ members }: StreamsGroupDescription): string {
  return members
    .map(({ memberId }) => memberId)
    .toSorted()
    .join();
}

function namesOf(subtopology: GroupTopology['subtopologies'][number]): StreamsSubtopologyDescription {
  return {
    ...subtopology,
    repartitionSourceTopics: subtopology.repartitionSourceTopics.map(({ name }) => name),
    stateChangelogTopics: subtopology.stateChangelogTopics.map(({ name }) => name),
  };
}

function partsOf(subtopology: StreamsSubtopologyDescription): string[] {
  const parts = [
    ...[...subtopology.sourceTopics, ...subtopology.repartitionSourceTopics].map((topic) => `input ${topic}`),
    ...subtopology.repartitionSinkTopics.map((topic) => `output ${topic}`),
    ...subtopology.stateChangelogTopics.map((topic) => `changelog ${topic}`),
  ];
  return parts.map((part) => `${part} in subtopology ${subtopology.subtopologyId}`);
}
