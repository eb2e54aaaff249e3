/** Waits for the coordinators of groups. */
import { partitionForGroup } from '@millrace/protocol/internal';
import type { Message, Peer } from '../peer.js';

/** As in `apache-kafka.ts`. */
export const OFFSETS_PARTITIONS = 4;

/** One for each partition of `__consumer_offsets`. */
const groups = Array.from({ length: OFFSETS_PARTITIONS }, (_, partition) => {
  for (let number = 0; ; number++) if (partitionForGroup(`ready-${number}`, OFFSETS_PARTITIONS) === partition) return `ready-${number}`;
});

const hasNoErrors = (list: unknown): boolean => (list as { errorCode: number }[]).every(({ errorCode }) => errorCode === 0);

/** Waits until the broker has loaded all groups, so that groups that do not exist also get the final response. */
export async function untilCoordinated(peer: Peer): Promise<void> {
  const isFound = ({ coordinators }: Message): boolean => hasNoErrors(coordinators);
  await peer.until('FindCoordinator', 6, { keyType: 0, coordinatorKeys: groups }, isFound);
  const request = { groups: groups.map((groupId) => ({ groupId, topics: null })), requireStable: false };
  await peer.until('OffsetFetch', 9, request, (answer) => hasNoErrors(answer['groups']));
}
