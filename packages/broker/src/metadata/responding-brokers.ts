/**
 * Which brokers serve requests now. After a crash a broker stays in sync until its session ends. Its next process fetches the metadata log
 * meanwhile, but serves no request.
 */
import type { LoginProblem } from '@millrace/config';
import type { MetadataImage } from '@millrace/metadata';
import { NetworkError, TLS_FAILED } from '@millrace/platform';
import { apiVersionsApi } from '@millrace/protocol/messages/api-versions';
import type { BrokerPeers } from './broker-peers.js';
import type { Deadline } from './deadline.js';

/** A connection of its own, so that the request waits behind no other. */
const CHANNEL = 'liveness';
const request = { clientSoftwareName: 'millrace', clientSoftwareVersion: 'liveness' };

interface AskingBroker {
  readonly nodeId: number;
  readonly image: MetadataImage;
  readonly peers: BrokerPeers;
  readonly logins: { readonly problems: readonly LoginProblem[] };
}

/** Leaves out the brokers that are fenced or shutting down. */
export async function respondingBrokers(node: AskingBroker, deadline: Deadline): Promise<number[]> {
  const isActive = (id: number): boolean => {
    const broker = node.image.brokers.get(id);
    return broker !== undefined && !broker.fenced && !broker.inControlledShutdown;
  };
  const ids = [...node.image.brokers.keys()].filter(isActive);
  const responses = await Promise.all(ids.map((id) => deadline.race(responds(node, id), false)));
  return ids.filter((id, index) => responses[index] === true && isActive(id));
}

/** A broker that refuses the login is alive. The login check reports that, and the repair can need a restart. */
async function responds({ nodeId, peers, logins }: AskingBroker, id: number): Promise<boolean> {
  if (id === nodeId) return true;
  try {
    await peers.send(id, apiVersionsApi, request, CHANNEL);
    return true;
  } catch (error) {
    if (!(error instanceof NetworkError) || error.code === TLS_FAILED) return true;
    // Node.js closes the connection without an alert if it does not trust the certificate of a client.
    return error.code !== 'ECONNREFUSED' && logins.problems.some(({ kind, peer }) => kind === 'tls' && peer?.nodeId === id);
  }
}
