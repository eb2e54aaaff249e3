/** Finds records that would be written without a part that their author meant them to have. Other extra members are allowed. */
import { editDistance } from '@millrace/text/edit-distance';

const members = ['key', 'value', 'headers', 'partition', 'timestamp'];

/** The member that a name is a misspelling of, or null. It is emptied when it is full. */
const meanings = new Map<string, string | null>();
const MAX_NAMES = 256;
/** A longer name is unlike every member. */
const MAX_NAME_LENGTH = 12;

/** Returns what is wrong and its remedy, or null. It runs for every record. */
export function memberProblem(record: object): string | null {
  for (const name in record) {
    // Comparisons are faster than a lookup.
    if (name === 'value' || name === 'key' || name === 'topic' || name === 'headers' || name === 'partition' || name === 'timestamp')
      continue;
    // The parts of a consumed record are getters of its class, so a spread or a clone has only members such as this one.
    if (name === 'leaderEpoch' && !('key' in record && 'value' in record && 'headers' in record)) return incompleteCopy(record);
    const meant = meaningOf(name);
    if (meant !== null && !(meant in record)) return `'${name}' is not part of a record. Did you mean '${meant}'?`;
  }
  return 'value' in record ? null : "the record has no 'value'. To delete its key in a compacted topic, pass value: null";
}

function incompleteCopy(record: object): string {
  const missing = ['key', 'value', 'headers'].filter((part) => !(part in record));
  const remedy = '{ topic, key: message.key, value: message.value, headers: message.headers }';
  return `this copy of a consumed record lacks its ${missing.join(', ')}, which a spread does not copy. Name each part: ${remedy}`;
}

function meaningOf(name: string): string | null {
  if (name.length > MAX_NAME_LENGTH) return null;
  let meant = meanings.get(name);
  if (meant === undefined) {
    if (meanings.size === MAX_NAMES) meanings.clear();
    meant = members.find((member) => isMisspelling(name.toLowerCase(), member)) ?? null;
    meanings.set(name, meant);
  }
  return meant;
}

/** With another first letter it is another word, such as `seq` or `readers`. */
function isMisspelling(name: string, member: string): boolean {
  if (name[0] !== member[0]) return name.slice(1) === member || name === member.slice(1);
  return editDistance(name, member) <= Math.max(2, name.length / 4);
}
