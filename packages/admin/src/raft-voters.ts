/** Changes the voters of the KRaft quorum (KIP-853). The quorum must have `kraft.version` 1. */
import { addRaftVoterApi, type AddRaftVoterRequest } from '@millrace/protocol/messages/add-raft-voter';
import { removeRaftVoterApi, type RemoveRaftVoterRequest } from '@millrace/protocol/messages/remove-raft-voter';
import { sendToController, throwIfError, type AdminContext } from './admin-context.js';

export interface RaftVoterEndpoint {
  /** The name of the listener, such as 'CONTROLLER'. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

export async function addRaftVoter(
  context: AdminContext,
  voterId: number,
  voterDirectoryId: string,
  endpoints: readonly RaftVoterEndpoint[],
  options: { clusterId?: string } = {},
): Promise<void> {
  const request: AddRaftVoterRequest = {
    clusterId: options.clusterId ?? null,
    timeoutMs: context.client.settings.requestTimeoutMs,
    voterId,
    voterDirectoryId,
    listeners: endpoints.map(({ name, host, port }) => ({ name, host, port })),
  };
  const response = await sendToController(context, addRaftVoterApi, request, ({ errorCode }) => [errorCode]);
  throwIfError(response.errorCode, `adding voter ${voterId}`, response.errorMessage);
}

export async function removeRaftVoter(
  context: AdminContext,
  voterId: number,
  voterDirectoryId: string,
  options: { clusterId?: string } = {},
): Promise<void> {
  const request: RemoveRaftVoterRequest = { clusterId: options.clusterId ?? null, voterId, voterDirectoryId };
  const response = await sendToController(context, removeRaftVoterApi, request, ({ errorCode }) => [errorCode]);
  throwIfError(response.errorCode, `removing voter ${voterId}`, response.errorMessage);
}
