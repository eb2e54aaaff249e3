/** A record can hold the string from which its schema makes a Date. Without an offset, each reader parses it in its own time zone. */
import { hasWarned } from '@millrace/platform/warnings';
import { pathText } from '@millrace/serialization';
import { isPlainObject, type Path } from './output-differences.js';
import type { RecordRules } from './read-back.js';

/** `Date` takes an ISO date without a time for UTC. */
const fixedInstant = /\dZ$|:\d\d(?:\.\d+)? ?[+-]\d\d|^\d{4}(?:-\d\d){0,2}$|\b(?:GMT|UTC?|[ECMP][SD]T)\b/i;

/** Returns the record, which must have no cycle. */
export function warnOfLocalTime(record: unknown, output: unknown, rules: RecordRules): unknown {
  const path = hasWarned(rules, 'MLR_LOCAL_TIME') ? undefined : localTimeIn(record, output);
  if (path === undefined) return record;
  rules.warn(
    'MLR_LOCAL_TIME',
    `records hold a time without an offset at ${pathText(path)}, so a reader in another time zone can get another Date. ` +
      "Give the time with an offset, or set writes: 'output' to write it in UTC",
    { oncePer: rules },
  );
  return record;
}

function localTimeIn(record: unknown, output: unknown): Path | undefined {
  if (record === output || typeof output !== 'object' || output === null) return undefined;
  if (typeof record === 'string')
    return output instanceof Date && !fixedInstant.test(record) && Date.parse(record) === output.getTime() ? [] : undefined;
  if (!Array.isArray(record) && !isPlainObject(record)) return undefined;
  for (const step of Array.isArray(record) ? record.keys() : Object.keys(record)) {
    const path = localTimeIn(Reflect.get(record, step), Reflect.get(output, step));
    if (path !== undefined) return [step, ...path];
  }
  return undefined;
}
