/** What the requests between nodes of the metadata quorum (KIP-595) share. */
import { ErrorCode } from '@millrace/protocol/internal';
import type { RaftRequest, RaftResponse } from '@millrace/raft';
import type { RaftReply } from '../../quorum/metadata-quorum.js';
import { NotMetadataPartition, type QuorumEndpoint } from '../../quorum/raft-wire.js';
import type { NodeServices } from '../services.js';

export type RaftResponseOf<T extends RaftResponse['type']> = Extract<RaftResponse, { type: T }>;

export const invalidInQuorum: Pick<RaftResponse, 'errorCode' | 'leaderId' | 'leaderEpoch'> = {
  errorCode: ErrorCode.INVALID_REQUEST,
  leaderId: -1,
  leaderEpoch: -1,
};

export async function askQuorum(node: NodeServices, read: () => RaftRequest, refused: RaftResponse): Promise<RaftReply> {
  try {
    return await node.quorum.handle(read());
  } catch (error) {
    if (error instanceof NotMetadataPartition) return { response: refused, records: null };
    throw error;
  }
}

export function leaderOfReply(node: NodeServices, { response }: RaftReply): QuorumEndpoint | null {
  return node.quorum.endpoint(response.leaderId);
}

export function refusedInQuorum(errorCode: number): { throttleTimeMs: number; errorCode: number; topics: []; responses: [] } {
  return { throttleTimeMs: 0, errorCode, topics: [], responses: [] };
}
