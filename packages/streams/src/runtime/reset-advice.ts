/** The commands that errors and warnings print. */
import type { ClientOptions } from '@millrace/network-client';
import { shellWord } from '@millrace/text';
import { topicName } from '../task/topic-names.js';
import type { Topology } from '../topology/topology.js';
import { sinkTopics } from './internal-topics.js';

/** The command names all inputs, because the tool deletes the state of all. It comes last, so that it can be copied. */
export function resetAdvice(topology: Topology, applicationId: string, client: ClientOptions): string {
  const subtopologies = topology.subtopologies().filter(({ isGlobal }) => !isGlobal);
  const read = subtopologies.flatMap(({ nodes }) => nodes.flatMap((node) => (node.kind === 'source' ? node.topics : [])));
  const inputs = read.filter((topic) => !topology.internalTopics.has(topic));
  const written = subtopologies.flatMap((subtopology) => sinkTopics(topology, applicationId, subtopology));
  const own = inputs.filter((topic) => written.includes(topic));
  const internal = [...topology.internalTopics.keys()].map((topic) => topicName(topology, applicationId, topic));
  const flags = ['--application-id', applicationId, '--input-topics', inputs.join()];
  const twice =
    own.length === 0 ? '' : `The application writes ${own.join(', ')} again after a reset, so first delete its own records there. `;
  // A row that is created and deleted while the application catches up gets no tombstone, so its result from before the reset would stay.
  const hasOutputs = written.some((topic) => !own.includes(topic) && !internal.includes(topic));
  const copies = hasOutputs ? 'A reset takes back no results, so also empty their copies, such as the tables of a sink. ' : '';
  return `${twice}${copies}To build the state again from the records that the inputs still have, stop all instances and run${securityOf(client)}: ${command('streams-application-reset', flags, client)}`;
}

/** A clause with the command that moves the group to the ends of these topics. */
export function skipCommand(applicationId: string, topics: readonly string[], client: ClientOptions): string {
  const flags = ['--reset-offsets', '--group', applicationId, ...topics.flatMap((topic) => ['--topic', topic]), '--to-latest', '--execute'];
  return `with \`${command('consumer-groups', flags, client)}\`${securityOf(client)}`;
}

function command(tool: string, flags: readonly string[], client: ClientOptions): string {
  const servers = client.bootstrapServers ?? client.brokers;
  const words = servers === undefined ? flags : [...flags, '--bootstrap-server', String(servers)];
  // If the tools are not installed, npx must not fetch another package with their name.
  return `npx --no-install millrace ${tool} ${words.map((word) => shellWord(word)).join(' ')}`;
}

function securityOf({ sasl, ssl }: ClientOptions): string {
  return sasl || ssl ? ', with your --profile or --command-config' : '';
}
