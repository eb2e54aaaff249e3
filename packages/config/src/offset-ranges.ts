/** Ranges of offsets in settings, such as `orders-0:120-139`. Brokers report damage in this form, and operators give records up with it. */
export const SKIP_DAMAGED_SETTING = 'millrace.log.skip.damaged.offsets';
/** The intact records of transactions whose markers are among the skipped offsets, by the outcome that the operator has chosen. */
export const SKIP_COMMIT_SETTING = 'millrace.log.skip.commit.offsets';
export const SKIP_ABORT_SETTING = 'millrace.log.skip.abort.offsets';
/** The transactions that a skip waits for. Like the next entries, it is read-only. */
export const UNDECIDED_TRANSACTIONS_ENTRY = 'millrace.log.undecided.transactions';
/** Read-only entries that DescribeConfigs has for a broker while it has such offsets. */
export const DAMAGED_OFFSETS_ENTRY = 'millrace.log.damaged.offsets';
export const UNREPAIRABLE_OFFSETS_ENTRY = 'millrace.log.unrepairable.offsets';
/** The same for replicas that cannot append because their disk is full, such as `orders-0`. */
export const UNWRITABLE_PARTITIONS_ENTRY = 'millrace.log.unwritable.partitions';
/** On request: the paths of the partitions that the broker has set aside, as JSON. */
export const STRAY_DIRECTORIES_ENTRY = 'millrace.log.stray.directories';
/** On request: what slows the node down, such as its disk, as a JSON list of clauses. */
export const SLOWNESS_ENTRY = 'millrace.slowness';
/** A broker lists at most this many ranges, replicas or paths in an entry, because old versions of the response limit a value to 32 KiB. */
export const MAX_LISTED = 100;

export interface PartitionOffsets {
  readonly topic: string;
  readonly partition: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
}

export function formatOffsetRange({ topic, partition, firstOffset, lastOffset }: PartitionOffsets): string {
  return `${topic}-${partition}:${firstOffset}-${lastOffset}`;
}

/** Null if the text is invalid. */
export function parseOffsetRange(text: string): PartitionOffsets | null {
  const found = /^([\w.-]{1,249})-(\d{1,10}):(\d{1,16})-(\d{1,16})$/.exec(text);
  if (found === null || Number(found[3]) > Number(found[4])) return null;
  return { topic: found[1]!, partition: Number(found[2]), firstOffset: Number(found[3]), lastOffset: Number(found[4]) };
}

/** The damage in the settings that a broker has described, the unrepairable ranges first. */
export function reportedDamage(
  entries: readonly { readonly name: string; readonly value: string | null }[],
): (PartitionOffsets & { readonly isUnrepairable: boolean })[] {
  return [UNREPAIRABLE_OFFSETS_ENTRY, DAMAGED_OFFSETS_ENTRY].flatMap((key) =>
    (entries.find(({ name }) => name === key)?.value ?? '')
      .split(',')
      .flatMap((text) => parseOffsetRange(text) ?? [])
      .map((range) => ({ ...range, isUnrepairable: key === UNREPAIRABLE_OFFSETS_ENTRY })),
  );
}

/** The names of the partitions that a broker has described as unwritable. */
export function reportedUnwritable(entries: readonly { readonly name: string; readonly value: string | null }[]): string[] {
  return entries.find(({ name }) => name === UNWRITABLE_PARTITIONS_ENTRY)?.value?.split(',') ?? [];
}

/** Whether the broker may have more damaged ranges or unwritable replicas than it has described. */
export function hasFullList(entries: readonly { readonly name: string; readonly value: string | null }[]): boolean {
  const lists = [DAMAGED_OFFSETS_ENTRY, UNREPAIRABLE_OFFSETS_ENTRY, UNWRITABLE_PARTITIONS_ENTRY];
  return entries.some(({ name, value }) => lists.includes(name) && value !== null && value.split(',').length >= MAX_LISTED);
}
