import type { Topology } from '../topology/topology.js';

/** The name of a topic on the brokers: internal ones begin with the ID of the application. */
export function topicName(topology: Topology, applicationId: string, topic: string): string {
  return topology.internalTopics.has(topic) ? `${applicationId}-${topic}` : topic;
}

export function changelogName(topology: Topology, applicationId: string, store: string): string {
  const source = topology.sourceChangelogs.get(store);
  return source === undefined ? `${applicationId}-${store}-changelog` : topicName(topology, applicationId, source);
}
