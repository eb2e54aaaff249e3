/** The voters of the quorum (KIP-853). */
import { ZERO_UUID } from '@millrace/protocol/internal';
import type { VotersRecord } from './generated/index.js';

/** Identifies a node of the quorum by its ID and by the directory of its metadata log. */
export interface ReplicaKey {
  readonly id: number;
  /** A UUID of 22 characters; all zeros if it is unknown, as with kraft.version 0. */
  readonly directoryId: string;
}

export interface VoterEndpoint {
  /** The name of the listener, such as CONTROLLER. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

export interface Voter extends ReplicaKey {
  readonly endpoints: readonly VoterEndpoint[];
  readonly minKraftVersion: number;
  readonly maxKraftVersion: number;
}

export type VoterSet = readonly Voter[];

/** The smallest number of voters that is more than half of them. */
export function majority(voters: VoterSet): number {
  return Math.floor(voters.length / 2) + 1;
}

/** The levels of kraft.version that this implementation supports. */
export const supportedKraftVersions = { minKraftVersion: 0, maxKraftVersion: 1 } as const;

/** Whether two keys can mean the same node. An unknown directory matches any directory. To count votes use `quorumRules.isVoter`. */
export function sameReplica(a: ReplicaKey, b: ReplicaKey): boolean {
  return a.id === b.id && (a.directoryId === b.directoryId || a.directoryId === ZERO_UUID || b.directoryId === ZERO_UUID);
}

/** For messages, such as `3 (directory JTAhEceLS5eRU92ELW7Cow)`. */
export function replicaText({ id, directoryId }: ReplicaKey): string {
  return `${id} (directory ${directoryId})`;
}

export function hasEndpoint({ endpoints }: Pick<Voter, 'endpoints'>, listenerName: string): boolean {
  return endpoints.some(({ name }) => name === listenerName);
}

/** Whether two descriptions of a voter say the same, its directory included. */
export function sameVoter(a: Voter, b: Voter): boolean {
  const text = ({ id, directoryId, endpoints, minKraftVersion, maxKraftVersion }: Voter): string =>
    JSON.stringify([id, directoryId, minKraftVersion, maxKraftVersion, endpoints.map(({ name, host, port }) => [name, host, port])]);
  return text(a) === text(b);
}

/** The static voters of `controller.quorum.voters`, without directory IDs (kraft.version 0). */
export function staticVoters(nodes: readonly { readonly id: number; readonly endpoints: readonly VoterEndpoint[] }[]): VoterSet {
  return nodes.map(({ id, endpoints }) => ({ id, directoryId: ZERO_UUID, endpoints, minKraftVersion: 0, maxKraftVersion: 0 }));
}

export function votersFromRecord(record: VotersRecord): VoterSet {
  return record.voters.map((voter) => ({
    id: voter.voterId,
    directoryId: voter.voterDirectoryId,
    endpoints: voter.endpoints.map(({ name, host, port }) => ({ name, host, port })),
    minKraftVersion: voter.kRaftVersionFeature.minSupportedVersion,
    maxKraftVersion: voter.kRaftVersionFeature.maxSupportedVersion,
  }));
}

export function votersToRecord(voters: VoterSet): VotersRecord {
  return {
    version: 0,
    voters: voters.map((voter) => ({
      voterId: voter.id,
      voterDirectoryId: voter.directoryId,
      endpoints: voter.endpoints.map(({ name, host, port }) => ({ name, host, port })),
      kRaftVersionFeature: { minSupportedVersion: voter.minKraftVersion, maxSupportedVersion: voter.maxKraftVersion },
    })),
  };
}
