/** A partition that is dropped or detached before its changes are read leaves no trace of its parent, except that it has the same columns. */
import { fullName } from '@millrace/connect-sql/internal';
import { findAttributes, type Table } from './catalog.js';
import type { Relation } from './pgoutput.js';
import type { Session } from './session.js';

/** The partitioned tables to which the logged table may have belonged. Their exclusions and masks must hold for it too. */
export async function possibleParentsOf({ client, selection }: Session, relation: Relation): Promise<Table[]> {
  const today = selection.tables.get(relation.oid);
  const isExplained = today !== undefined && (today.parent !== null || selection.isPublished(today));
  if (isExplained || selection.publication?.isViaRoot === true) return [];
  const logged = relation.columns.map(({ name }) => name);
  const parents: Table[] = [];
  for (const table of selection.tables.values()) {
    if (!table.isPartitioned) continue;
    const names = (await findAttributes(client, table.oid)).map(({ name }) => name);
    // The parent may have gained or lost columns since.
    const isAlike = logged.every((name) => names.includes(name)) || names.every((name) => logged.includes(name));
    if (isAlike && names.length > 0) parents.push(table);
  }
  return parents;
}

/** The table whose topic gets the changes of the logged one. Null if they are left out. */
export function targetOf({ selection, setup }: Session, relation: Relation, parents: readonly Table[]): Relation | Table | null {
  const target = selection.targetOf(relation);
  for (const parent of parents) {
    const isExcluded = setup.options['publish.via.partition.root'] && setup.filters.excludesTable(parent);
    const isMissed = target === null && selection.captured.has(parent) && !setup.filters.excludesTable(relation);
    if (!isMissed && !(isExcluded && target !== null)) continue;
    setup.warn(
      `The changes of ${fullName(relation)} are left out. It may be a dropped or detached partition of ${fullName(parent)}. Set publish_via_partition_root on the publication.`,
    );
    return null;
  }
  return target;
}
