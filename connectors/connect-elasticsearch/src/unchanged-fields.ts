/** Keeps the stored value of a field for which change data capture sends its placeholder. */
import type { Data, DataObject } from '@millrace/connect';
import { isDataObject, isUnavailable, memberOf } from '@millrace/connect/internal';

export function hasPlaceholder(document: Data): document is DataObject {
  return isDataObject(document) && Object.values(document).some((member) => isUnavailable(member) || hasPlaceholder(member));
}

/** Replaces each placeholder with the field of `stored`. A field that `stored` lacks is left out and added to `missing`. */
export function withStoredFields(document: DataObject, stored: Data, missing: string[]): DataObject {
  const entries = Object.entries(document).flatMap(([name, member]): [string, Data][] => {
    const old = isDataObject(stored) ? memberOf(stored, name) : null;
    if (!isUnavailable(member)) return [[name, hasPlaceholder(member) ? withStoredFields(member, old, missing) : member]];
    if (old === null) missing.push(name);
    return old === null ? [] : [[name, old]];
  });
  return Object.fromEntries(entries);
}
