/** The headers that consumers, brokers, Connect and Streams add to a failed record. */
import type { ConsumerRecord } from '@millrace/client';
import { ORIGIN_HEADER } from '@millrace/client/internal';

const failureHeader = /^__(?:consumer|dlq|connect|streams)\.errors\.(.*)$/s;
const placeNames: ReadonlySet<string> = new Set(['topic', 'partition', 'offset', 'timestamp', 'group', 'attempts', 'delivery.count']);
const utf8 = new TextDecoder();

/** The topics that a record came from. It has several if it has failed again in another topic. */
export function originTopics(headers: ConsumerRecord['headers']): string[] {
  const namesTopic = (key: string): boolean => key === ORIGIN_HEADER || failureHeader.exec(key)?.[1] === 'topic';
  return headers.flatMap(({ key, value }) => (value !== null && namesTopic(key) ? [utf8.decode(value)] : []));
}

/** The message of an error can quote any field, without its name. */
export function mayQuoteRecord(header: string): boolean {
  return !placeNames.has(failureHeader.exec(header)?.[1] ?? 'topic');
}
