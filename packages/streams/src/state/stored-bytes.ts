/** Reads what a store has written. A failure is not caused by the current record, and skipping that record would not end it. */
import type { Serde } from '@millrace/serialization';
import { now } from '../serdes.js';
import { ProgramError } from '../streams-error.js';

/** The errors keep their classes, because a processor can catch them. */
const changelogs = new WeakMap<object, string>();

export function readStored<T>({ deserializer }: Serde<T>, changelogTopic: string, bytes: Uint8Array | null): T {
  try {
    return now(deserializer.deserialize(changelogTopic, bytes)) as T;
  } catch (thrown) {
    const error = typeof thrown === 'object' && thrown !== null ? thrown : new Error(String(thrown));
    if (!(error instanceof ProgramError)) changelogs.set(error, changelogTopic);
    throw error;
  }
}

/** Returns the changelog of the store if `readStored` has thrown this error. */
export function unreadableChangelogOf(error: unknown): string | undefined {
  return changelogs.get(error as object);
}
