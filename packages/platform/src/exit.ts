/** The end of the process, for work that is lost with it. */
export interface Exit {
  /**
   * Calls `hasFailed` when the process exits by itself or through `process.exit`, but not when a signal kills it. If it returns true, an
   * exit code of 0 becomes 1. Returns a function that removes the check.
   */
  check(hasFailed: () => boolean): () => void;
}
