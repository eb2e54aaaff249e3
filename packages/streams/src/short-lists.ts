/** Lists that are made for each record, and that mostly have no item or one. */

/** Null stands for the empty list. The first `push` to an empty array would reserve room for 17 items. */
export function appended<T>(list: T[] | null, item: T): T[] {
  if (list === null) return [item];
  list.push(item);
  return list;
}
