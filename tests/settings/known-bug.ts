/** The test of a bug that is not fixed yet. It needs an entry under "Known bugs" in docs/limitations.md, and a line in tests/known-bugs.md. */
import { test } from 'vitest';

/**
 * `body` asserts the right value, and must fail with a message that contains or matches `failure`. Vitest's own way to expect a failure
 * would also accept a broken setup.
 */
export function knownBug(title: string, failure: string | RegExp, body: () => unknown): void {
  test(title, () => expectFailure(failure, body));
}

export async function expectFailure(failure: string | RegExp, body: () => unknown): Promise<void> {
  const matches = (message: string): boolean => (typeof failure === 'string' ? message.includes(failure) : message.search(failure) >= 0);
  if (matches('')) throw new Error('a known bug must state a part of the message of its failure');
  try {
    await body();
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    if (matches(message)) return;
    throw new Error(`expected the known failure "${String(failure)}", but got: ${message}`, { cause: error });
  }
  throw new Error(
    'the known bug is fixed: make this an ordinary test, and delete its entries in docs/limitations.md and tests/known-bugs.md',
  );
}
