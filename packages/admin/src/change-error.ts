/** How a call that changes several items fails, if the cluster refuses some of them. */
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import type { ItemResult } from './admin-context.js';

/** The cluster is in the requested state after these errors. */
const harmless: ReadonlySet<number> = new Set([ErrorCode.TOPIC_ALREADY_EXISTS, ErrorCode.ELECTION_NOT_NEEDED]);

/** A call can have thousands of items. */
const MAX_REASONS = 5;

/** At least one item of a call has failed. `name`, `code` and `cause` are those of the first failure. */
export class ChangeError<Result extends ItemResult = ItemResult> extends KafkaError {
  /** The result of each item. Those whose `error` is null were changed. */
  readonly results: Result[];

  /** @internal */
  constructor(failures: readonly KafkaError[], results: Result[]) {
    const first = failures[0]!;
    const reasons = [...new Set(failures.map(({ message }) => message))];
    const more = reasons.length > MAX_REASONS ? `; and ${reasons.length - MAX_REASONS} more, which are in the property results` : '';
    super(first.code, reasons.slice(0, MAX_REASONS).join('; ') + more, { cause: first.cause instanceof KafkaError ? first.cause : first });
    this.results = results;
  }
}

/** @throws ChangeError if an item has failed */
export function ensureChanged<Result extends ItemResult>(results: Result[]): Result[] {
  const failures = results.flatMap(({ error }) => (error === null || harmless.has(error.code) ? [] : [error]));
  if (failures.length > 0) throw new ChangeError(failures, results);
  return results;
}
