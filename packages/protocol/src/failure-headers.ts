/** Removes the headers of an earlier failure from a record that is copied, and keeps the names of the topics that it came from. */
import type { RecordHeader } from './records/index.js';

/** Names a topic that the record was in before. Without it, the console could not apply the masks of that topic to the copy. */
export const ORIGIN_HEADER = 'millrace.origin';

const decoder = new TextDecoder();
const encoder = new TextEncoder();

/**
 * @param prefixes of the headers to remove, such as `__dlq.errors.`
 * @param named the topic that needs no header, because the copy is written to it or gets new failure headers with its name
 */
export function withoutFailureHeaders(headers: readonly RecordHeader[], prefixes: readonly string[], named: string): RecordHeader[] {
  const kept: RecordHeader[] = [];
  const origins = new Set<string>();
  for (const header of headers) {
    const { key, value } = header;
    const prefix = prefixes.find((one) => key.startsWith(one));
    const namesTopic = prefix === undefined ? key === ORIGIN_HEADER : key === `${prefix}topic`;
    if (namesTopic && value !== null) origins.add(decoder.decode(value));
    else if (prefix === undefined) kept.push(header);
  }
  origins.delete(named);
  for (const topic of origins) kept.push({ key: ORIGIN_HEADER, value: encoder.encode(topic) });
  return kept;
}
