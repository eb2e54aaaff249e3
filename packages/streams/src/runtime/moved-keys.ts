/** The schema ID is a part of a key's bytes, so a store finds none of its rows once its keys are written with a newer version. */
import type { InputSerializer } from '@millrace/serialization';
import { originalOf, writeNow } from '../serdes.js';
import type { RowStore } from '../state/keyed-store.js';
import type { StateStore } from '../state/state-store.js';
import { readStored } from '../state/stored-bytes.js';
import { StreamsError } from '../streams-error.js';
import { changelogName } from '../task/topic-names.js';
import type { Topology } from '../topology/topology.js';

export interface RestoredStores {
  readonly topology: Topology;
  readonly applicationId: string;
  readonly stores: Iterable<StateStore>;
  readonly resetAdvice: string;
}

/** Rows are sorted by their bytes, so the first one has the oldest schema ID. @throws StreamsError */
export function refuseMovedKeys({ topology, applicationId, stores, resetAdvice }: RestoredStores): void {
  for (const store of stores) {
    const key = topology.stores.get(store.name)?.key;
    if (key === undefined || !('rows' in store)) continue;
    const serializer: InputSerializer<unknown> = originalOf(key).serializer;
    if (serializer.usesLatestVersion !== true) continue;
    const [row] = (store as RowStore).rows();
    if (row === undefined) continue;
    const topic = changelogName(topology, applicationId, store.name);
    const stored = row.keyBytes();
    if (Buffer.compare(stored, writeNow(key, topic, readStored(key, topic, stored))) === 0) continue;
    const first = topology.sourceChangelogs.has(store.name) ? 'Turn off topologyOptimization, which restores the keys of the input. ' : '';
    throw new StreamsError(
      `the store ${store.name} has keys of an older schema version than useLatestVersion writes, so an update would add a second row. ${first}${resetAdvice}`,
    );
  }
}
