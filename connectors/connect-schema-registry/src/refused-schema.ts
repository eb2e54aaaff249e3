/** Explains why the registry refuses a schema. Its own message has only a path into the schema, which names no field of a row. */
import { TableError, type Schema } from '@millrace/connect';
import { describeChange, fieldChanges, typeTextOf, type FieldChange } from '@millrace/connect/internal';
import type { RegistryError } from '@millrace/serde';

export interface Refused {
  readonly topic: string;
  readonly schema: Schema;
  latestOf(subject: string): Promise<Schema | undefined>;
}

const INCOMPATIBLE = 409;

export async function refusalOf(response: RegistryError, { topic, schema, latestOf }: Refused): Promise<TableError> {
  const encodedSubject = /\/subjects\/([^/?]+)/.exec(response.url)?.[1];
  const place = { table: topic, isTopic: true };
  if (response.status !== INCOMPATIBLE || encodedSubject === undefined) {
    const problem = `the registry refuses its schema: ${response.message}`;
    return new TableError({ ...place, problem, remedy: remedyOf(response) }, { cause: response });
  }
  const subject = decodeURIComponent(encodedSubject);
  // The refusal must be reported even if the previous schema cannot be read.
  const latest = await latestOf(subject).catch(() => undefined);
  const changes = latest === undefined ? [] : breakingChanges(latest, schema);
  const described = new Set(changes.map((change) => `${change.name} ${describeChange(change)}`));
  const problem = `the new schema is incompatible with the subject ${subject}: ${[...described].join(', ') || response.message}`;
  const allowAll = `send \`PUT /config/${encodedSubject} {"compatibility":"NONE"}\` to the registry, if the consumers can read both schemas, and restart the task`;
  const isEvent = schema.name?.endsWith('.Envelope') === true;
  const needsOptional = isEvent && changes.length > 0 && changes.every(({ kind }) => kind === 'added' || kind === 'required');
  const remedy = needsOptional ? `set column.optional=true for the source, or ${allowAll}` : allowAll;
  return new TableError({ ...place, ...(changes[0] && { column: changes[0].name }), problem, remedy }, { cause: response });
}

function remedyOf(response: RegistryError): string {
  if (response.isNotFound) return 'register the schema, or let the converter do that with auto.register.schemas';
  const isDenied = response.status === 401 || response.status === 403;
  return isDenied ? "correct the converter's credentials or their permissions" : 'correct the schema, or the mode of its subject';
}

/** Looks into nested structs, such as the rows of a change event. A field that readers can do without breaks no compatibility level. */
function breakingChanges(previous: Schema, next: Schema): FieldChange[] {
  const own = fieldChanges(previous, next).filter((change) => {
    if (change.previous !== null && change.next !== null) return change.kind === 'required' || isRetyped(change.previous, change.next);
    const field = change.previous ?? change.next!;
    return !field.isOptional && field.defaultValue === null;
  });
  const nested = next.fields.flatMap(({ name, schema }) => {
    const before = previous.fields.find((field) => field.name === name)?.schema;
    return before?.type === 'struct' && schema.type === 'struct' ? breakingChanges(before, schema) : [];
  });
  // The default compatibility level allows a dropped field, so it is the cause only if nothing else has changed.
  const all = [...own, ...nested];
  return all.every(({ kind }) => kind === 'dropped') ? all : all.filter(({ kind }) => kind !== 'dropped');
}

/** The name of a struct is changed on its way through the registry, if the format forbids its characters. */
function isRetyped(previous: Schema, next: Schema): boolean {
  return (previous.type !== 'struct' || next.type !== 'struct') && typeTextOf(previous) !== typeTextOf(next);
}
