/** Compares our records with Debezium's: topics, keys, values, headers and all their schemas. */
import { jsonText, type Data, type Schema, type SourceRecord } from '@millrace/connect';
import { JsonData, parseJson } from '@millrace/connect/internal';
import type { TextRecord } from './debezium.js';

const data = new JsonData({ isNumeric: false, usesDefaults: false });

/** Returns the first difference at each path. `adjust` removes known differences from a record of either side. */
export function differences(ours: readonly SourceRecord[], theirs: readonly TextRecord[], adjust = (_record): void => {}): string[] {
  const found = new Map<string, string>();
  const compare = (path: string, left, right): void => {
    if (left === right) return;
    if (isTree(left) && isTree(right))
      for (const name of new Set([...Object.keys(left), ...Object.keys(right)]))
        compare(`${path}/${left[name]?.field ?? name}`, left[name], right[name]);
    else if (shown(left, path) !== shown(right, path) && !found.has(path))
      found.set(path, `${path}: ours ${shown(left, path).slice(0, 150)}, Debezium ${shown(right, path).slice(0, 150)}`);
  };
  for (const [index, other] of theirs.entries()) {
    const one = ours[index];
    if (one?.topic !== other.topic)
      return [...found.values(), `record ${index}: ours ${one?.topic}, Debezium ${other.topic} ${other.key.slice(-60)}`];
    const headers = (one.headers ?? [])
      .filter(({ key }) => key !== '__millrace.origin')
      .map(({ key, schema, value }) => [key, textOf(schema, value)]);
    const pair = [
      comparable(textOf(one.keySchema, one.key), textOf(one.valueSchema, one.value), headers),
      comparable(other.key, other.value, other.headers),
    ];
    pair.forEach(adjust);
    compare('', pair[0], pair[1]);
  }
  compare('records', ours.length, theirs.length);
  return [...found.values()];
}

const isTree = (value) => Array.isArray(value) || (typeof value === 'object' && value !== null && value.constructor?.name !== 'JsonNumber');

/** Java writes the members of an hstore in the order of their hashes. */
function shown(value, path: string): string {
  if (path.includes('hstore') && typeof value === 'string' && /^\{.*\}$/.test(value))
    return Object.entries(JSON.parse(value))
      .map((entry) => jsonText(entry))
      .toSorted()
      .join();
  return value === undefined ? 'nothing' : jsonText(value);
}

/** Leaves out what differs between any two runs: the time of processing, the ID of the run, and the place of the snapshot. */
function comparable(key: string, text: string, headers: string[][]) {
  const value = parseJson(text);
  const { source, op, data_collections: counts } = value?.payload ?? {};
  const blank = (object, ...names: string[]) => names.forEach((name) => (object[name] &&= 'some'));
  if (source) {
    blank(value.payload, 'ts_ms', 'ts_us', 'ts_ns');
    blank(source, 'version', ...(op === 'r' ? ['ts_ms', 'ts_us', 'ts_ns', 'txId', 'lsn', 'sequence'] : []));
    source.snapshot ??= 'false';
  }
  counts?.sort((left, right) => left.data_collection.localeCompare(right.data_collection));
  return {
    key: parseJson(key),
    value,
    headers: headers.map(([name, one]) => [name, name!.endsWith('runId') ? one!.length : parseJson(one!)]),
  };
}

function textOf(schema: Schema | null = null, value: Data = null): string {
  return jsonText(schema && { schema: schemaJson(schema), payload: data.toJson(schema, value) });
}

function schemaJson(schema: Schema): object {
  const { type, isOptional, name, version, doc, parameters, defaultValue, fields, keySchema, valueSchema } = schema;
  const members = {
    type: { float32: 'float', float64: 'double' }[type] ?? type,
    optional: isOptional,
    name,
    version,
    doc,
    parameters,
    default: defaultValue === null ? null : data.toJson(schema, defaultValue),
    fields: type === 'struct' ? fields.map((field) => ({ ...schemaJson(field.schema), field: field.name })) : null,
    keys: keySchema && schemaJson(keySchema),
    [type === 'map' ? 'values' : 'items']: valueSchema && schemaJson(valueSchema),
  };
  return Object.fromEntries(Object.entries(members).filter(([, member]) => member !== null));
}
