/** What the dialog for writing a record holds, and what it sends. */
import type { Draft, DraftPart, NewPart, NewRecord, TypedPart } from './api.js';

export interface EditedPart {
  /** Null: the record has no such part. */
  readonly now: TypedPart | null;
  /** As it came from the record that is edited. */
  readonly original: DraftPart | null;
}

export interface EditedRecord {
  readonly key: EditedPart;
  readonly value: EditedPart;
  readonly headers: readonly (readonly [string, EditedPart])[];
}

export function editedRecord({ key, value, headers }: Draft): EditedRecord {
  return { key: editedPart(key), value: editedPart(value), headers: headers.map(([name, part]) => [name, editedPart(part)]) };
}

export function newRecord({ key, value, headers }: EditedRecord): NewRecord {
  const filled = headers.filter((header) => !isUntouched(header));
  return { key: newPart(key), value: newPart(value), headers: filled.map(([name, part]) => [name, newPart(part)]) };
}

/** A row as "Add a header" makes it. A header of the edited record stays, also if it has no name. */
function isUntouched([name, { now, original }]: EditedRecord['headers'][number]): boolean {
  return name === '' && original === null && now?.text === '';
}

function editedPart(original: DraftPart | null): EditedPart {
  if (original === null) return { now: null, original };
  const { base64: _bytes, ...now } = original;
  return { now, original };
}

/** A part that nobody changed keeps its bytes. */
function newPart({ now, original }: EditedPart): NewPart {
  if (now === null || original === null) return now;
  return (['encoding', 'text', 'schemaId', 'messageName'] as const).every((name) => now[name] === original[name])
    ? { base64: original.base64 }
    : now;
}
