/** Handles the requests between nodes of the metadata quorum (KIP-595), on controller listeners. */
import { ErrorCode } from '@millrace/protocol';
import { beginQuorumEpochRequest, beginQuorumEpochResponse } from '@millrace/protocol/messages/begin-quorum-epoch';
import { endQuorumEpochRequest, endQuorumEpochResponse } from '@millrace/protocol/messages/end-quorum-epoch';
import { fetchRequest, fetchResponse } from '@millrace/protocol/messages/fetch';
import { fetchSnapshotRequest, fetchSnapshotResponse } from '@millrace/protocol/messages/fetch-snapshot';
import { updateRaftVoterRequest, updateRaftVoterResponse } from '@millrace/protocol/messages/update-raft-voter';
import { voteRequest, voteResponse } from '@millrace/protocol/messages/vote';
import type { RaftRequest, RaftResponse } from '@millrace/raft';
import type { RaftReply } from '../metadata/metadata-quorum.js';
import {
  beginFromWire,
  endFromWire,
  fetchFromWire,
  fetchResponseToWire,
  fetchSnapshotFromWire,
  fetchSnapshotToWireResponse,
  NotMetadataPartition,
  type QuorumEndpoint,
  updateVoterFromWire,
  voteFromWire,
  votingToWire,
} from '../metadata/raft-wire.js';
import type { BrokerServices } from '../node/broker-services.js';
import { type AnyHandler, handler } from './handler.js';

type Typed<T extends RaftResponse['type']> = Extract<RaftResponse, { type: T }>;

export const vote: AnyHandler = handler({
  request: voteRequest,
  response: voteResponse,
  next: 'after-response',
  async handle(node, request, { apiVersion }) {
    const response = await respond(node, () => voteFromWire(request), { type: 'vote', ...refusedFetch, voteGranted: false });
    return votingToWire(response.response as Typed<'vote'>, apiVersion, leaderOf(node, response));
  },
});

export const beginQuorumEpoch: AnyHandler = handler({
  request: beginQuorumEpochRequest,
  response: beginQuorumEpochResponse,
  next: 'after-response',
  async handle(node, request, { apiVersion }) {
    const response = await respond(
      node,
      () => {
        // A request of another cluster must not change where this one finds its leader.
        if (request.clusterId === null || request.clusterId === node.clusterId) {
          node.quorum.learnLeader(request.leaderEndpoints, request.topics[0]?.partitions[0]?.leaderId ?? -1);
        }
        return beginFromWire(request);
      },
      { type: 'beginQuorumEpoch', ...refusedFetch },
    );
    return votingToWire(response.response as Typed<'beginQuorumEpoch'>, apiVersion, leaderOf(node, response));
  },
});

export const endQuorumEpoch: AnyHandler = handler({
  request: endQuorumEpochRequest,
  response: endQuorumEpochResponse,
  next: 'after-response',
  async handle(node, request, { apiVersion }) {
    const response = await respond(node, () => endFromWire(request), { type: 'endQuorumEpoch', ...refusedFetch });
    return votingToWire(response.response as Typed<'endQuorumEpoch'>, apiVersion, leaderOf(node, response));
  },
});

/** Fetch on a controller listener: voters and observers fetch the metadata log. */
export const fetchMetadata: AnyHandler = handler({
  request: fetchRequest,
  response: fetchResponse,
  next: 'after-response',
  async handle(node, request, { apiVersion }) {
    const reply = await respond(node, () => fetchFromWire(request, apiVersion), {
      type: 'fetch',
      ...refusedFetch,
      highWatermark: -1,
      divergingEpoch: null,
      snapshotId: null,
      readFrom: null,
      records: new Uint8Array(0),
    });
    return fetchResponseToWire(
      reply.response as Typed<'fetch'>,
      apiVersion,
      node.quorum.logStartOffset,
      reply.records,
      leaderOf(node, reply),
    );
  },
});

export const fetchSnapshot: AnyHandler = handler({
  request: fetchSnapshotRequest,
  response: fetchSnapshotResponse,
  next: 'after-response',
  async handle(node, request, { apiVersion }) {
    const message = request.topics.length === 1 ? fetchSnapshotFromWire(request) : null;
    const reply = await respond(node, () => fetchSnapshotFromWire(request), {
      type: 'fetchSnapshot',
      ...refusedFetch,
      snapshotId: { endOffset: -1, epoch: -1 },
      position: 0,
      size: 0,
      bytes: new Uint8Array(0),
    });
    let response = reply.response as Typed<'fetchSnapshot'>;
    if (response.errorCode === ErrorCode.NONE && message !== null) {
      const part = await node.quorum.readSnapshot(message);
      const isBeyond = message.position >= part.size;
      response = { ...response, ...part, ...(isBeyond && { errorCode: ErrorCode.POSITION_OUT_OF_RANGE }) };
    }
    return fetchSnapshotToWireResponse(response, apiVersion, leaderOf(node, reply));
  },
});

/** A voter reports its listeners and versions (KIP-853). Adding and removing voters is for administrators: see `controller-requests.ts`. */
export const updateRaftVoter: AnyHandler = handler({
  request: updateRaftVoterRequest,
  response: updateRaftVoterResponse,
  next: 'after-response',
  async handle(node, request) {
    const { errorCode, leaderId, leaderEpoch } = await node.quorum.changeVoters(updateVoterFromWire(request));
    const leader = node.quorum.endpoint(leaderId);
    return {
      throttleTimeMs: 0,
      errorCode,
      ...(leader !== null && { currentLeader: { leaderId, leaderEpoch, host: leader.host, port: leader.port } }),
    };
  },
});

const refusedFetch = { errorCode: ErrorCode.INVALID_REQUEST, leaderId: -1, leaderEpoch: -1 };

async function respond(node: BrokerServices, read: () => RaftRequest, refused: RaftResponse): Promise<RaftReply> {
  try {
    return await node.quorum.handle(read());
  } catch (error) {
    if (error instanceof NotMetadataPartition) return { response: refused, records: null };
    throw error;
  }
}

function leaderOf(node: BrokerServices, { response }: RaftReply): QuorumEndpoint | null {
  return node.quorum.endpoint(response.leaderId);
}
