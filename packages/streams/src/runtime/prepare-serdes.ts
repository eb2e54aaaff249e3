/**
 * Tasks are synchronous, so state stores cannot wait for a schema registry, and neither can serializers inside of other serdes. Their
 * schemas are loaded before the tasks run. So are those inside of sources, which keeps a prepared test driver synchronous.
 */
import type { Serde } from '@millrace/serialization';
import { innerUses, type SerdeUse } from '../serdes.js';
import { changelogName, topicName } from '../task/stream-task.js';
import type { Topology } from '../topology/topology.js';

/** Registers the schemas that the topology writes at once, and loads those that it reads at once. @throws SerdeError */
export async function prepareSerdes(topology: Topology, applicationId: string): Promise<void> {
  const stored = storeUses(topology, applicationId, [...topology.stores.keys()]);
  const [written, read] = [[...stored], [...stored]];
  for (const node of topology.nodes.values()) {
    if (node.kind === 'processor') continue;
    const uses = (topic: string): SerdeUse[] =>
      [node.key, node.value].flatMap((serde) => innerUses(serde, topicName(topology, applicationId, topic)));
    if (node.kind === 'source') read.push(...node.topics.flatMap(uses));
    else if (typeof node.topic === 'string') written.push(...uses(node.topic));
  }
  for (const { serde, topic, isOnlyRead } of written) if (isOnlyRead !== true) await serde.serializer.prepare?.(topic);
  await prepareReading(read);
}

/** Call it after a restoration: a newer program may have written the changelogs with other schemas. @throws SerdeError */
export function prepareRestored(topology: Topology, applicationId: string, stores: readonly string[]): Promise<void> {
  return prepareReading(storeUses(topology, applicationId, stores));
}

async function prepareReading(uses: readonly SerdeUse[]): Promise<void> {
  for (const { serde, topic } of uses) await serde.deserializer.prepare?.(topic);
}

function storeUses(topology: Topology, applicationId: string, stores: readonly string[]): SerdeUse[] {
  return stores.flatMap((store) => {
    const { key, value } = topology.stores.get(store)!;
    const topic = changelogName(topology, applicationId, store);
    return [key, value].flatMap((serde?: Serde<unknown>) => (serde === undefined ? [] : [{ serde, topic }, ...innerUses(serde, topic)]));
  });
}
