/** The epoch, vote and leader of a node, which it must not forget. They are stored as JSON in the file `quorum-state`. */
import { ZERO_UUID } from '@millrace/protocol/internal';
import type { ReplicaKey } from './voter-set.js';

/** The durable state of a node. It must be on disk before the node sends a response that depends on it. */
export interface QuorumState {
  readonly leaderEpoch: number;
  /** -1 if the leader of the epoch is unknown. */
  readonly leaderId: number;
  /** The candidate that this node voted for in the epoch. */
  readonly voted: ReplicaKey | null;
}

export const initialQuorumState: QuorumState = { leaderEpoch: 0, leaderId: -1, voted: null };

export class QuorumStateError extends Error {
  constructor(reason: string) {
    super(`quorum-state: ${reason}`);
    this.name = 'QuorumStateError';
  }
}

/**
 * Returns the text of the file. kraft.version 1 uses data_version 1, with the candidate's directory ID. kraft.version 0 uses
 * data_version 0, with the static voters.
 */
export function writeQuorumState(state: QuorumState, kraftVersion: number, voterIds: readonly number[]): string {
  const { leaderId, leaderEpoch, voted } = state;
  const votedId = voted?.id ?? -1;
  if (kraftVersion >= 1) {
    return JSON.stringify({ leaderId, leaderEpoch, votedId, votedDirectoryId: voted?.directoryId ?? ZERO_UUID, data_version: 1 });
  }
  const currentVoters = voterIds.map((voterId) => ({ voterId }));
  return JSON.stringify({ clusterId: '', leaderId, leaderEpoch, votedId, appliedOffset: 0, currentVoters, data_version: 0 });
}

/** Reads both versions. @throws QuorumStateError */
export function readQuorumState(text: string): QuorumState {
  const fields = objectOf(text);
  const version = integer(fields, 'data_version');
  if (version !== 0 && version !== 1) throw new QuorumStateError(`data_version ${version}: expected 0 or 1`);
  const votedId = integer(fields, 'votedId');
  const directoryId = fields['votedDirectoryId'] ?? ZERO_UUID;
  if (typeof directoryId !== 'string' || directoryId.length !== 22)
    throw new QuorumStateError('votedDirectoryId: expected a UUID of 22 characters');
  return {
    leaderEpoch: integer(fields, 'leaderEpoch'),
    leaderId: integer(fields, 'leaderId'),
    voted: votedId < 0 ? null : { id: votedId, directoryId },
  };
}

function objectOf(text: string): Record<string, unknown> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new QuorumStateError(error instanceof Error ? error.message : 'not JSON');
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw new QuorumStateError('expected a JSON object');
  // The keys of a JSON object are strings.
  return value as Record<string, unknown>;
}

function integer(fields: Record<string, unknown>, name: string): number {
  const value = fields[name];
  if (typeof value !== 'number' || !Number.isSafeInteger(value)) throw new QuorumStateError(`${name}: expected a whole number`);
  return value;
}
