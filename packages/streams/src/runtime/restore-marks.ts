/**
 * Where the live records of changelogs begin (see `StateStore.restoreMarkMs`). Only a store that has seen all records knows this, because
 * the timestamp of a record can be far from the time of its window. So the marks are committed in the metadata of the offsets.
 * So is the size of each store's windows, which its changelog does not show, and the ID of the changelog to which its times belong.
 * The numbers and roles of stores with generated names go the same way.
 */
import { createHash } from 'node:crypto';
import type { StateStore } from '../state/state-store.js';
import type { Topology } from '../topology/topology.js';
import { isNumbered, numberedStores, numberMarks } from './numbered-stores.js';
import { shortName } from './short-name.js';
import { roleMark, roleOf } from './store-roles.js';

export class RestoreMarks {
  readonly #names = new Map<StateStore, string>();
  readonly #changelogIds = new Map<string, [name: string, id: number]>();
  readonly #sizes: { readonly name: string; readonly sizeMs: number }[] = [];
  readonly #generated: [name: string, value: number][] = [];

  constructor(stores: Iterable<StateStore>, topology: Topology) {
    for (const store of stores) {
      const builder = topology.stores.get(store.name);
      if (builder?.logging === true && isNumbered(store.name)) this.#generated.push([roleMark(store.name), roleOf(topology, store.name)]);
      if (builder?.logging !== true || store.restoreMarkMs === undefined) continue;
      // A mark holds for one retention only.
      this.#names.set(store, shortName(`${store.name} ${builder.retentionMs}`));
      if (Number.isSafeInteger(builder.windowSizeMs)) this.#sizes.push({ name: shortName(store.name), sizeMs: builder.windowSizeMs! });
    }
    if (this.#generated.length > 0) this.#generated.push(...numberMarks(numberedStores(topology.stores)));
  }

  get isEmpty(): boolean {
    return this.#names.size === 0;
  }

  setChangelog(store: string, topicId: string): void {
    this.#changelogIds.set(store, [shortName(`${store} changelog`), createHash('sha256').update(topicId).digest().readUIntBE(0, 6)]);
  }

  /** Whether the store had another changelog at the last commit. Undefined if that commit does not say. */
  hasNewChangelog(store: string, committed: ReadonlyMap<string, number>): boolean | undefined {
    const [name = '', id] = this.#changelogIds.get(store) ?? [];
    return committed.has(name) ? committed.get(name) !== id : undefined;
  }

  /** What to commit. `timed` are the stores whose operators commit times. */
  current(timed: ReadonlySet<string>): [name: string, markMs: number][] {
    const marks = [...this.#names].map(([store, name]): [string, number] => [name, store.restoreMarkMs!]);
    for (const [store, entry] of this.#changelogIds) if (timed.has(store)) marks.push(entry);
    return [...marks, ...this.#sizes.map(({ name, sizeMs }): [string, number] => [name, sizeMs]), ...this.#generated];
  }

  of(store: StateStore, committed: ReadonlyMap<string, number>): number | undefined {
    return committed.get(this.#names.get(store) ?? '');
  }
}

/** The size of the store's windows at the last commit, if that commit says. */
export function storedWindowSize(store: string, committed: ReadonlyMap<string, number>): number | undefined {
  return committed.get(shortName(store));
}
