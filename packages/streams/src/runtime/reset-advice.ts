/** The command that resets an application. It names all inputs, because the tool deletes the state of all. */
import type { ClientOptions } from '@millrace/network-client';
import { shellWord } from '@millrace/text';
import type { Topology } from '../topology/topology.js';
import { sinkTopics } from './internal-topics.js';

/** The command comes last, so that it can be copied. */
export function resetAdvice(topology: Topology, applicationId: string, client: ClientOptions): string {
  const subtopologies = topology.subtopologies().filter(({ isGlobal }) => !isGlobal);
  const read = subtopologies.flatMap(({ nodes }) => nodes.flatMap((node) => (node.kind === 'source' ? node.topics : [])));
  const inputs = read.filter((topic) => !topology.internalTopics.has(topic));
  const written = subtopologies.flatMap((subtopology) => sinkTopics(topology, applicationId, subtopology));
  const own = inputs.filter((topic) => written.includes(topic));
  const servers = client.bootstrapServers ?? client.brokers;
  const flags = ['--application-id', applicationId, '--input-topics', inputs.join()];
  if (servers !== undefined) flags.push('--bootstrap-server', String(servers));
  const twice =
    own.length === 0 ? '' : `The application writes ${own.join(', ')} again after a reset, so first delete its own records there. `;
  const security = client.sasl || client.ssl ? ', with your --profile or --command-config' : '';
  // If the tools are not installed, npx must not fetch another package with their name.
  const command = `npx --no-install millrace streams-application-reset ${flags.map((word) => shellWord(word)).join(' ')}`;
  return `${twice}To build the state again from the records that the inputs still have, stop all instances and run${security}: ${command}`;
}
