/**
 * Tasks are synchronous, so state stores cannot wait for a schema registry, and neither can serializers inside of other serdes. Their
 * schemas are loaded before the tasks run. So are those inside of sources, which keeps a prepared test driver synchronous.
 */
import type { KeySerializer, Serde } from '@millrace/serialization';
import type { InputDeserializer, InputSerializer } from '@millrace/serialization';
import { isPassing } from '../failures/failed-record.js';
import { innerUses, originalOf, type SerdeUse } from '../serdes.js';
import { changelogName, topicName } from '../task/stream-task.js';
import type { Topology } from '../topology/topology.js';

/** Registers the schemas that the topology writes at once, and loads those that it reads at once. @throws SerdeError */
export async function prepareSerdes(topology: Topology, applicationId: string): Promise<void> {
  announceKeys(topology, applicationId);
  const stored = storeUses(topology, applicationId, [...topology.stores.keys()]);
  const [written, read] = [[...stored], [...stored]];
  const repartitioned = repartitionUses(topology, applicationId);
  for (const node of topology.nodes.values()) {
    if (node.kind === 'processor') continue;
    const uses = (topic: string): SerdeUse[] =>
      [node.key, node.value].flatMap((serde) => innerUses(serde, topicName(topology, applicationId, topic)));
    if (node.kind === 'source') read.push(...node.topics.flatMap(uses));
    else if (typeof node.topic === 'string') written.push(...uses(node.topic));
  }
  await prepareInputs(topology, [...written, ...repartitioned]);
  // In `prepare`, a table's serde finds out whether it needs the subject of its input.
  for (const use of repartitioned) if (isOfTable(use.serde) && serializerOf(use).registersNothing === true) await prepareIfPossible(use);
  for (const { serde, topic, isOnlyRead } of written) if (isOnlyRead !== true) await serde.serializer.prepare?.(topic);
  await prepareReading(read);
}

/** Call it after a restoration: a newer program may have written the changelogs with other schemas. @throws SerdeError */
export function prepareRestored(topology: Topology, applicationId: string, stores: readonly string[]): Promise<void> {
  return prepareReading(storeUses(topology, applicationId, stores));
}

/** A serializer without the option `part` must know that it writes keys before it registers a schema. */
function announceKeys(topology: Topology, applicationId: string): void {
  const announce = (key: Serde<unknown>, topic: string): void => {
    for (const use of [{ serde: key, topic }, ...innerUses(key, topic)]) {
      const serializer: KeySerializer<unknown> = serializerOf(use);
      serializer.checkKey?.(use.topic, null);
    }
  };
  for (const [store, { key }] of topology.stores) if (key !== undefined) announce(key, changelogName(topology, applicationId, store));
  for (const node of topology.nodes.values())
    if (node.kind === 'sink' && typeof node.topic === 'string') announce(node.key, topicName(topology, applicationId, node.topic));
}

/** What a source has read must be writable to stores and internal topics, also after its producer has added a field. */
async function prepareInputs(topology: Topology, internal: readonly SerdeUse[]): Promise<void> {
  const storing = new Set(internal.map(serializerOf).filter((serializer) => serializer.prepare !== undefined));
  if (storing.size === 0) return;
  for (const { topics, value } of topology.sources()) {
    const deserializer: InputDeserializer<unknown> = value.deserializer;
    for (const topic of topics.filter((name) => !topology.internalTopics.has(name)))
      await deserializer.prepareInput?.(topic, storing.has(value.serializer) ? value.serializer : undefined);
  }
}

async function prepareIfPossible({ serde, topic }: SerdeUse): Promise<void> {
  try {
    await serde.serializer.prepare?.(topic);
  } catch (error) {
    // A subject can depend on the record. Otherwise the first record gets this error again.
    if (isPassing(error)) throw error;
  }
}

function isOfTable(serde: Serde<unknown>): boolean {
  return originalOf(serde) !== serde;
}

function serializerOf({ serde }: SerdeUse): InputSerializer<unknown> {
  return originalOf(serde).serializer;
}

function repartitionUses(topology: Topology, applicationId: string): SerdeUse[] {
  return [...topology.nodes.values()].flatMap((node) => {
    if (node.kind !== 'sink' || typeof node.topic !== 'string' || !topology.internalTopics.has(node.topic)) return [];
    const topic = topicName(topology, applicationId, node.topic);
    return [node.key, node.value].map((serde) => ({ serde, topic }));
  });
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
