/** Frees the disk at startup, and sets damaged files aside. A rollback can need any store, so only what a changelog can restore is deleted. */
import { warn } from '@millrace/platform/warnings';
import type { StateDirectory } from '../state/disk-state.js';
import type { StoredStore } from '../state/stored-stores.js';
import { changelogTopics } from './internal-topics.js';
import { parseTaskId } from './task-assignor.js';
import { storesOf } from '../topology/topology.js';
import { describeSettings, maxAgeMsOf } from './topic-settings.js';
import type { TopicCheck } from './topic-records.js';

export async function deleteOldState(check: TopicCheck, directory: StateDirectory): Promise<void> {
  const { admin, topology, applicationId, logger } = check;
  const tasks = directory.taskIds();
  if (tasks.length === 0) return;
  const subtopologies = topology.subtopologies();
  const changelogs = subtopologies.map((subtopology) => changelogTopics(topology, applicationId, subtopology));
  const described = await describeSettings(
    admin,
    changelogs.flat().map(({ topic }) => topic),
  );
  for (const taskId of tasks) {
    const { subtopology: id } = parseTaskId(taskId);
    const subtopology = subtopologies[id];
    const used = subtopology === undefined || subtopology.isGlobal ? [] : storesOf(subtopology.nodes);
    const unlogged = used.filter((name) => !topology.stores.get(name)!.logging && !topology.sourceChangelogs.has(name));
    const ageMs = directory.ageMs(taskId);
    const damage = await directory.damage(taskId);
    if (damage !== null && unlogged.length === 0) {
      const movedTo = await directory.setAside(taskId);
      logger.warn('the state of a task is damaged, and will be restored from its changelogs. You can delete the damaged copy', {
        damage,
        movedTo,
      });
      continue;
    }
    // LMDB may leave free pages at the end unwritten, so a short file can still be whole. The only copy of a store gets that chance.
    if (damage !== null)
      logger.warn(
        'the state of a task seems damaged, and has stores without a changelog. If the start fails, restore the directory from a backup, or delete it to begin with empty stores',
        { damage, directory: `${directory.path}/${taskId}`, stores: unlogged.join() },
      );
    const unused = (await directory.stores(taskId)).filter(({ name }) => !used.includes(name));
    const kept = await withoutChangelog(check, unused);
    for (const { name: store } of kept)
      warn(
        logger,
        'MLR_UNUSED_STORE',
        'a store on disk was removed, renamed or moved to another subtopology, and has no changelog of its own. Its entries are not used, and stay for a rollback until cleanUp()',
        { fields: { store, directory: `${directory.path}/${taskId}` } },
      );
    // A store that has missed no record is usable at any age, so a short retention is no reason to delete it here.
    const agesMs = (changelogs[id] ?? []).map(({ topic, configs }) => maxAgeMsOf(described.get(topic) ?? configs));
    const isOld = ageMs > Math.max(maxAgeMsOf(undefined), ...agesMs);
    const isRestorable = kept.length === 0 && unlogged.length === 0;
    const dropped = unused.filter((store) => !kept.includes(store)).map(({ name }) => name);
    if (isRestorable && (isOld || used.length === 0)) await directory.delete(taskId);
    else if (dropped.length > 0) await directory.dropStores(taskId, dropped);
  }
}

/** The stores with entries whose changelog does not exist, or is another topic of the same name. */
async function withoutChangelog({ admin, applicationId }: TopicCheck, stores: readonly StoredStore[]): Promise<StoredStore[]> {
  const filled = stores.filter(({ isEmpty }) => !isEmpty);
  if (filled.length === 0) return [];
  const topics = await admin.describeTopics(filled.map(({ name }) => `${applicationId}-${name}-changelog`));
  return filled.filter((store) => !topics.some(({ topicId, error }) => error === null && topicId === store.topicId));
}
