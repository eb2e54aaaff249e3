/** Clients cannot reach dedicated controllers, and without a leader nothing describes the quorum. So a broker tries them for `doctor`. */
import { NetworkError } from '@millrace/platform';
import { apiVersionsApi } from '@millrace/protocol/messages/api-versions';
import { refusedHandshakes } from '../../metadata/controller-channel.js';
import type { Deadline } from '../../metadata/deadline.js';
import type { NodeServices } from '../services.js';

/** A connection of its own, so that the request waits behind no other. */
const CHANNEL = 'liveness';
const request = { clientSoftwareName: 'millrace', clientSoftwareVersion: 'liveness' };

export async function unreachableControllers(node: NodeServices, deadline: Deadline): Promise<number[]> {
  const ids = node.quorum.voters.map(({ id }) => id).filter((id) => id !== node.nodeId && !node.image.brokers.has(id));
  const responses = await Promise.all(ids.map((id) => deadline.race(responds(node, id, deadline), false)));
  return ids.filter((_, index) => responses[index] === false);
}

/** A controller that refuses the authentication is alive, and the login check reports it. */
async function responds({ quorumPeers }: NodeServices, id: number, deadline: Deadline): Promise<boolean> {
  try {
    const connection = await quorumPeers.connection(id, [], CHANNEL);
    await connection.send(apiVersionsApi, request, { maxVersion: 4, timeoutMs: deadline.leftMs });
    return true;
  } catch (error) {
    return !(error instanceof NetworkError) || refusedHandshakes.includes(error.code);
  }
}
