/**
 * A record that goes to every partition, such as a truncate event, declares which records of its topic precede it. A sink reads partitions
 * in any order, so it could not tell otherwise. The header is stored data: a later release must read it.
 */
import type { ConnectHeader } from './connector.js';
import { schemaOf } from './data/schema.js';
import { textOf } from './data/text.js';
import { DataError } from './errors.js';

export interface Cutoff {
  /** The offsets mean nothing in a mirrored or recreated topic. */
  readonly topicId: string;
  /** By partition: the offset after the last record that precedes. */
  readonly offsets: readonly number[];
}

const HEADER = '__millrace.cutoff';
const format = /^topic=(\S+) offsets=(\d+(?:,\d+)*)$/;

export function cutoffHeader({ topicId, offsets }: Cutoff): ConnectHeader {
  return { key: HEADER, schema: schemaOf('string'), value: `topic=${topicId} offsets=${offsets.join()}` };
}

/** Explains why a record has no key, if it is a truncate event. Otherwise it returns the error unchanged. */
export function explainTruncation(error: Error, headers: readonly ConnectHeader[] = []): Error {
  if (!/no key|without (?:a )?key/i.test(error.message) || !headers.some(({ key }) => key === HEADER)) return error;
  const filter = `transforms=cut, transforms.cut.type=Filter, transforms.cut.predicate=cut, predicates=cut, predicates.cut.type=HasHeaderKey and predicates.cut.name=${HEADER}`;
  const remedy = `To drop such events and keep the truncated rows, give this connector ${filter}`;
  return new DataError(`${error.message}. It is the truncate event of a table. ${remedy}`, { cause: error });
}

/** Null if the record has none. @throws Error if the header is malformed */
export function cutoffOf(headers: readonly ConnectHeader[]): Cutoff | null {
  const header = headers.findLast(({ key }) => key === HEADER);
  if (header === undefined) return null;
  const text = header.value instanceof Uint8Array ? Buffer.from(header.value).toString() : textOf(header.value);
  const match = format.exec(text);
  if (match === null) throw new Error(`the header ${HEADER} is ${text}: expected topic=<ID> offsets=<numbers>. Check header.converter`);
  return { topicId: match[1]!, offsets: match[2]!.split(',').map(Number) };
}
