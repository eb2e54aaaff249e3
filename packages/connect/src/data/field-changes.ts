/** Compares the schema of a row with its previous one, so that logs and errors can name what a migration changed. */
import { jsonText } from '@millrace/text';
import { logicalNames, type Schema } from './schema.js';

export interface FieldChange {
  readonly name: string;
  /** A field that changed in several ways has the first kind of this list. */
  readonly kind: 'added' | 'dropped' | 'type' | 'optional' | 'required' | 'default';
  readonly previous: Schema | null;
  readonly next: Schema | null;
}

/** Both schemas are structs. Fields are matched by name, so a renamed field is dropped and added. */
export function fieldChanges(previous: Schema, next: Schema): FieldChange[] {
  const before = new Map(previous.fields.map(({ name, schema }) => [name, schema]));
  const after = new Map(next.fields.map(({ name, schema }) => [name, schema]));
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((name) => {
    const schemas = { previous: before.get(name) ?? null, next: after.get(name) ?? null };
    const kind = kindOf(schemas.previous, schemas.next);
    return kind === null ? [] : [{ name, kind, ...schemas }];
  });
}

/** The words that follow the name of the field, such as `changed from int32 to decimal(10,4)`. */
export function describeChange({ kind, previous, next }: FieldChange): string {
  switch (kind) {
    case 'added':
      return next!.isOptional || next!.defaultValue !== null ? 'was added' : 'was added as required, without a default';
    case 'dropped':
      return 'was dropped';
    case 'type':
      return `changed from ${typeTextOf(previous!)} to ${typeTextOf(next!)}`;
    case 'default':
      return next!.defaultValue === null ? 'lost its default' : 'has a new default';
    default:
      return `became ${kind}`;
  }
}

/** The SQL sink stores these texts and compares them after a restart, so the text of a type must never change. */
export function typeTextOf({ type, name, parameters, valueSchema }: Schema): string {
  if (name === logicalNames.decimal) return `decimal(${parameters?.['connect.decimal.precision'] ?? '*'},${parameters?.['scale'] ?? 0})`;
  return valueSchema === null ? (name ?? type) : `${type}<${typeTextOf(valueSchema)}>`;
}

function kindOf(previous: Schema | null, next: Schema | null): FieldChange['kind'] | null {
  if (previous === null) return 'added';
  if (next === null) return 'dropped';
  if (previous.type !== next.type || typeTextOf(previous) !== typeTextOf(next)) return 'type';
  if (previous.isOptional !== next.isOptional) return next.isOptional ? 'optional' : 'required';
  return jsonText(previous.defaultValue) === jsonText(next.defaultValue) ? null : 'default';
}
