/** What a topology must declare before it runs. */
import { TopologyError } from '../streams-error.js';
import { checkDecryptedValues } from './decrypted-values.js';
import { isOperator } from './suppliers.js';
import type { Topology } from './topology.js';

/** @throws TopologyError */
export function checkTopology(topology: Topology, hasDeadLetters: boolean): void {
  checkDecryptedValues(topology, hasDeadLetters);
  if (!hasDeadLetters) return;
  const nodes = [...topology.nodes.values()];
  for (const node of nodes) {
    if (node.kind !== 'processor' || node.buffers !== undefined || isOperator(node.supplier)) continue;
    // A rollback would lose a buffer in a variable, and would put a bad value back into a buffer in a store.
    if (nodes.some((child) => child.kind !== 'source' && child.parents.includes(node.name)))
      throw new TopologyError(
        `with deadLetterTopic, processor ${node.name} must declare whether it forwards values of earlier records. Pass { buffers: false } or { buffers: true } to process(), or call setBuffers(). The state is kept`,
      );
  }
}
