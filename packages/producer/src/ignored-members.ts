/** Warns of members of records that are not sent, such as a misspelt `header`. They are no error, because programs pass objects with more. */
import { similarOption, valueText } from '@millrace/config/options';
import type { Logger } from '@millrace/platform';
import { hasWarned, warn } from '@millrace/platform/warnings';

/** The number of names that a stream remembers, and their length. Further ones get no warning. */
const MAX_NAMES = 32;
const MAX_NAME_LENGTH = 64;

const members = { topic: {}, partition: {}, key: {}, value: {}, headers: {}, timestamp: {} };

export class IgnoredMembers {
  readonly #logger: Logger;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  check(caller: string, topic: string, record: object): void {
    for (const name in record) {
      // Comparisons are faster than a lookup, and this runs for every record.
      if (name === 'value' || name === 'key' || name === 'headers' || name === 'partition' || name === 'timestamp') continue;
      if (name === 'topic' && (((record as { topic?: unknown }).topic ?? topic) === topic || 'offset' in record)) continue;
      // Consumed records can be sent as they are.
      if (name === 'offset' || name === 'leaderEpoch' || name === 'deliveryCount') continue;
      if (hasWarned(this, 'MLR_IGNORED_MEMBER', name)) continue;
      const message = `${caller}: the member ${valueText(name)} of a record is ignored. ${adviceFor(name)}`;
      warn(this.#logger, 'MLR_IGNORED_MEMBER', message, { oncePer: this, name, fields: { topic } });
    }
  }
}

/**
 * The chunks of a stream carry members for `onWritten`, which are left out of their records. This copies those that look misspelt, once
 * each, so that `send` warns of them.
 */
export function copyMisspelt(chunk: object, record: object, seen: Set<string>): void {
  for (const name in chunk) {
    if (name in members || !isFirst(seen, name)) continue;
    const meant = similarOption(name, members);
    if (meant !== undefined && !(meant in chunk)) Object.assign(record, { [name]: true });
  }
}

function isFirst(seen: Set<string>, name: string): boolean {
  if (seen.has(name) || seen.size >= MAX_NAMES || name.length > MAX_NAME_LENGTH) return false;
  seen.add(name);
  return true;
}

function adviceFor(name: string): string {
  if (name === 'topic') return 'Call send for a record of another topic';
  const meant = similarOption(name, members);
  return meant === undefined ? `A record has ${Object.keys(members).join(', ')}` : `Did you mean '${meant}'?`;
}
