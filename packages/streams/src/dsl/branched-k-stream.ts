import { checkOptionNames } from '@millrace/config/options';
import { checkFunction } from '../arguments.js';
import { synchronous } from '../promises.js';
import { addProcessor, passOn } from './flow.js';
import type { KStream } from './k-stream.js';
import type { Named } from './options.js';
import type { GraphNode } from './topology-graph.js';

/** The branches of a stream; see `KStream.split`. */
export class BranchedKStream<K, V> {
  readonly #source: KStream<K, V>;
  readonly #needsRepartition: boolean;
  readonly #name: string;
  readonly #node: GraphNode;
  readonly #predicates: ((key: K, value: V) => boolean)[] = [];
  readonly #children: string[] = [];
  readonly #branches = new Map<string, KStream<K, V>>();

  constructor(source: KStream<K, V>, needsRepartition: boolean, name: string) {
    this.#source = source;
    this.#needsRepartition = needsRepartition;
    this.#name = name;
    this.#node = addProcessor<K, V, K, V>(source.flow, name, (context) => ({
      process: (record) => {
        const index = this.#predicates.findIndex((predicate) => predicate(record.key, record.value));
        const child = this.#children[index < 0 ? this.#predicates.length : index];
        if (child !== undefined) context.forward(record, child);
      },
    }));
  }

  /** `name` is added to the name of the split. `to` gets the branch, which is then not in the result. */
  branch(predicate: (key: K, value: V) => boolean, options: BranchOptions<K, V> = {}): this {
    this.#predicates.push(synchronous('branch(): the predicate', predicate));
    this.#add(options, this.#predicates.length);
    return this;
  }

  /** All other records. Returns the branches by name. */
  defaultBranch(options: BranchOptions<K, V> = {}): Map<string, KStream<K, V>> {
    this.#add(options, 0);
    return this.#branches;
  }

  /** Drops all other records. Returns the branches by name. */
  noDefaultBranch(): Map<string, KStream<K, V>> {
    return this.#branches;
  }

  #add(options: BranchOptions<K, V>, index: number): void {
    checkOptionNames<BranchOptions<K, V>>('a branch', options, { name: {}, to: {} }, "{ name: 'large' }");
    const { name, to } = options;
    if (to !== undefined) checkFunction('a branch: to', to);
    const { flow } = this.#source;
    const child = `${this.#name}${name ?? index}`;
    this.#children.push(child);
    flow.graph.processorName(child); // Kafka Streams uses up a number here
    const node = addProcessor({ ...flow, node: this.#node }, child, passOn);
    const branch = new flow.graph.classes.KStream({ ...flow, name: child, node }, this.#needsRepartition);
    if (to === undefined) this.#branches.set(child, branch);
    else to(branch);
  }
}

export interface BranchOptions<K, V> extends Named {
  to?: (branch: KStream<K, V>) => void;
}
