/** Keeps what a source has decrypted out of topics, unless the program chooses their serdes. */
import type { InputDeserializer, Serde } from '@millrace/serialization';
import { defaultSerdes, innerUses, originalOf } from '../serdes.js';
import { TopologyError } from '../streams-error.js';
import type { Topology, TopologyNode } from './topology.js';

/** The nodes that can get decrypted values, each with its source. They end at a topic, whose serde decides what the next source reads. */
export function nodesWithDecryptedValues(topology: Topology): Map<TopologyNode, string> {
  const decrypts = ({ deserializer }: Serde<unknown>): boolean => (deserializer as InputDeserializer<unknown>).decrypts === true;
  const sources = topology.sources().filter(({ key, value }) => [key, value].flatMap(partsOf).some(decrypts));
  const reached = new Map<TopologyNode, string>(sources.map((source) => [source, source.topics.join(', ') || String(source.pattern)]));
  for (const [node, source] of reached) {
    for (const other of topology.nodes.values()) {
      if (other.kind === 'source') continue;
      const sharesStore =
        node.kind === 'processor' && other.kind === 'processor' && [...node.stores].some((store) => other.stores.has(store));
      if (!reached.has(other) && (sharesStore || other.parents.includes(node.name))) reached.set(other, source);
    }
  }
  return reached;
}

/** With dead letters, the rows of a store without a changelog can reach a topic too. @throws TopologyError */
export function checkDecryptedValues(topology: Topology, hasDeadLetters = false): void {
  for (const [node, source] of nodesWithDecryptedValues(topology)) {
    const check = (place: string, serde: Serde<unknown> | undefined): void => {
      if (serde === undefined || !partsOf(serde).includes(defaultSerdes.value)) return;
      throw new TopologyError(
        `${place} has no value serde, so it would hold the encrypted fields of ${source} in clear text. Drop those fields before it, and pass { value: json() }, which keeps the state`,
      );
    };
    if (node.kind === 'sink') check(typeof node.topic === 'string' ? `topic ${node.topic}` : `sink ${node.name}`, node.value);
    if (node.kind !== 'processor') continue;
    for (const name of node.stores) {
      const { logging, value } = topology.stores.get(name)!;
      if (logging || hasDeadLetters) check(`store ${name}`, value);
    }
  }
}

function partsOf(serde: Serde<unknown>): Serde<unknown>[] {
  return [serde, ...innerUses(serde, '').map((use) => use.serde)].map(originalOf);
}
