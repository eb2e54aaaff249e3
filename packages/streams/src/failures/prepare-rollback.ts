/** Prepares the processors of an application for a task that rolls records back. */
import { warnOfMistake } from '../task/mistakes.js';
import type { NodeRunner } from '../task/node-runner.js';
import { limitsConcurrency, type RunningNode } from '../task/running-node.js';
import type { TaskOptions } from '../task/task-options.js';
import { SharedEntries } from './shared-entries.js';
import { guessBuffers } from './undeclared-buffers.js';

const SERIAL =
  'a processor with a store takes one record at a time, because a later async function can still fail: give it `concurrency` too if its keys are independent';

const KEPT =
  'a processor has scanned its store, or used an entry for several keys, so the records in progress cannot be rolled back: do not replay dead letters whose header `__streams.errors.replayable` is false';

export function prepareRollback(nodes: readonly RunningNode[], runner: NodeRunner, options: TaskOptions): void {
  for (const node of nodes) {
    const { definition, name, stores } = node;
    if (!node.isCustom || definition?.kind !== 'processor' || node.children.length === 0) continue;
    if (definition.buffers === undefined) node.aroundCall = guessBuffers(node, runner, options);
    if (!limitsConcurrency(node)) continue;
    const warn = (): void => warnOfMistake(options, name, 'MLR_SERIAL_PROCESSOR', SERIAL);
    const onShared = (): void => {
      warn();
      const kept = [...stores].map((store) => runner.rollback!.keepWriters(store));
      if (kept.some((count) => count > 0)) warnOfMistake(options, name, 'MLR_NO_ROLLBACK', KEPT);
    };
    const isOwnKeyValueStore = (store: string): boolean => {
      // Windows and versions have a time that all keys share.
      const { retentionMs, historyRetentionMs } = options.topology.stores.get(store)!;
      return retentionMs === null && historyRetentionMs === undefined && nodes.every((other) => other === node || !other.stores.has(store));
    };
    if ([...stores].every(isOwnKeyValueStore)) node.sharedEntries = new SharedEntries(onShared);
    else warn();
  }
}
