/** Makes added records fail at any place of a task, after they have changed state and made results like all other records. */
import type { Random } from '@millrace/platform';
import type { Topology } from '../../src/index.js';
import { isDeclaredAsync } from '../../src/promises.js';
import { isOperator } from '../../src/topology/suppliers.js';
import type { Sent } from './application.js';
import type { Style } from './random-topology.js';

// oxlint-disable-next-line no-explicit-any -- a trap gets the values of any node
type Loose = any;

const MARK = 'doomed';

export const doomed = (record: Sent): Sent => ({ ...record, headers: [{ key: MARK, value: null }] });

/** Global tables, and tables that are restored from their input topic, cannot leave a record out. */
export function trappedTopics(topology: Topology): string[] {
  return topology
    .subtopologies()
    .flatMap(({ nodes, isGlobal }) => (isGlobal ? [] : nodes))
    .flatMap((node) => (node.kind === 'source' ? node.topics : []))
    .filter((topic) => !topology.internalTopics.has(topic) && ![...topology.sourceChangelogs.values()].includes(topic));
}

/** The outputs of branches without state, which keep a record that fails elsewhere. */
export function statelessTopics({ nodes, internalTopics }: Topology): string[] {
  const isStateless = (name: string): boolean => {
    const node = nodes.get(name)!;
    if (node.kind === 'source') return true;
    return (node.kind === 'sink' || (node.stores.size === 0 && isOperator(node.supplier))) && node.parents.every(isStateless);
  };
  const readsInput = (name: string): boolean => {
    const node = nodes.get(name)!;
    return node.kind === 'source' ? node.topics.some((topic) => !internalTopics.has(topic)) : node.parents.some(readsInput);
  };
  return [...nodes.values()].flatMap((node) =>
    node.kind === 'sink' &&
    typeof node.topic === 'string' &&
    !internalTopics.has(node.topic) &&
    isStateless(node.name) &&
    readsInput(node.name)
      ? [node.topic]
      : [],
  );
}

/**
 * Random sinks refuse doomed records, and random operators get a child that does. The last branch of each source stops the rest.
 * A sink that chooses its topics always refuses them, because `statelessTopics` cannot list those.
 */
export function withTraps(topology: Topology, random: Random, { async }: Style): Topology {
  const refuse = (headers: readonly Loose[]) => {
    if (headers.some((header) => (header.key ?? header[0]) === MARK)) throw new Error('a doomed record');
  };
  const addTrap = (parent: string) => {
    const delay = random.below(2) === 0 ? async?.delay : undefined;
    const process = ({ headers }: Loose) => (delay === undefined ? refuse(headers) : delay().then(() => refuse(headers)));
    topology.addProcessor(`trap-${parent}`, () => ({ process }), parent);
    if (delay !== undefined) topology.setConcurrency(`trap-${parent}`, [1, 2, 20][random.below(3)]!);
  };
  const [nodes, topics] = [[...topology.nodes.values()], trappedTopics(topology)];
  const lastParents: string[] = [];
  topology.nodes.clear();
  for (const node of nodes) {
    topology.nodes.set(node.name, node);
    if (node.kind === 'source') {
      if (node.topics.some((topic) => topics.includes(topic))) lastParents.push(node.name);
    } else if (random.below(5) > 0 && (node.kind !== 'sink' || typeof node.topic === 'string')) continue;
    else if (node.kind === 'sink') {
      const serialize = (topic: string, value: unknown, headers: Loose = []) => {
        refuse(headers);
        return node.value.serializer.serialize(topic, value, headers);
      };
      // A serializer that reads its value after waiting must stay declared `async`.
      const isAsync = isDeclaredAsync(Reflect.get(node.value.serializer, 'serialize'));
      const serializer = { serialize: isAsync ? async (...all: Parameters<typeof serialize>) => serialize(...all) : serialize };
      topology.nodes.set(node.name, { ...node, value: { ...node.value, serializer } });
    } else if (random.below(2) === 0) addTrap(node.name);
    else lastParents.push(node.name);
  }
  lastParents.forEach(addTrap);
  return topology;
}
