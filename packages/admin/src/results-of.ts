/** It has its own entry, so that a tool's help loads no client. */
import type { ItemResult } from './admin-context.js';
import type { ChangeError } from './change-error.js';

/** For a caller that handles the error of each item itself. It rejects only if the call fails as a whole. */
export function resultsOf<Result extends ItemResult>(call: Promise<Result[]>): Promise<Result[]> {
  // A plugin of Connect can have its own copy of the class.
  return call.catch((error: Partial<ChangeError<Result>> | undefined) => error?.results ?? Promise.reject(error));
}
