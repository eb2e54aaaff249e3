/** Names of partition directories: `<topic>-<partition>`, or with a suffix if the log is not in use. */
export const METADATA_TOPIC = '__cluster_metadata';

export type DirectoryName =
  | { kind: 'log'; topic: string; partition: number }
  /** Waits to be removed. */
  | { kind: 'deleted' }
  /** A copy that is being made for a move between log directories. */
  | { kind: 'future'; topic: string; partition: number }
  /** A partition that is not assigned to this node. */
  | { kind: 'stray' }
  | { kind: 'other' };

const MAX_NAME_LENGTH = 255;
const futureSuffix = /\.[0-9a-f]{32}-future$/;

export function parseDirectoryName(name: string): DirectoryName {
  if (/\.[0-9a-f]{32}-delete$/.test(name)) return { kind: 'deleted' };
  if (/\.[0-9a-f]{32}-stray$/.test(name)) return { kind: 'stray' };
  const found = /^([a-zA-Z0-9._-]{1,249})-(\d{1,10})(?:\+\d+)?$/.exec(name.replace(futureSuffix, ''));
  if (found === null || Number(found[2]) > 0x7fff_ffff) return { kind: 'other' };
  return { kind: futureSuffix.test(name) ? 'future' : 'log', topic: found[1]!, partition: Number(found[2]) };
}

export function logDirectoryName(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}

/** Where a file system ignores case, `Orders` may have taken the name `orders-0`. Then `orders` gets `orders-0+1`, and so on. */
export function withVariant(name: string, variant: number): string {
  return variant === 0 ? name : `${name}+${variant}`;
}

/** A name for a directory that is set aside; 32 hexadecimal digits make it unique. */
export function outgoingName(topic: string, partition: number, unique: Uint8Array, suffix: '-delete' | '-stray'): string {
  const tail = `-${partition}.${digitsOf(unique)}${suffix}`;
  return topic.slice(0, MAX_NAME_LENGTH - tail.length) + tail;
}

/** A name for the copy of a partition. It must be complete, because the next start reads the partition from it. */
export function futureName(topic: string, partition: number, unique: Uint8Array): string {
  return `${topic}-${partition}.${digitsOf(unique)}-future`;
}

/** Whether the name of a future log would be too long for a file system. */
export function isTooLongToMove(topic: string, partition: number): boolean {
  return futureName(topic, partition, new Uint8Array(16)).length > MAX_NAME_LENGTH;
}

function digitsOf(unique: Uint8Array): string {
  return Array.from(unique, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
