/**
 * Brokers apply only `delete` and `compact` in lower case. A new policy in upper case is stored in lower case, so that it takes effect. One
 * that is stored already stays as it is: a program that sets it again at each start must not begin to delete records after an upgrade.
 */

export function isCleanupPolicy(key: string): boolean {
  return key === 'cleanup.policy' || key === 'log.cleanup.policy';
}

export function policiesToStore(given: string, stored: string | undefined): string {
  if (!/DELETE|COMPACT/.test(given)) return given;
  const kept = policiesIn(stored ?? '');
  const policies = policiesIn(given).map((policy) =>
    /^(DELETE|COMPACT)$/.test(policy) && !kept.includes(policy) ? policy.toLowerCase() : policy,
  );
  return [...new Set(policies)].join();
}

function policiesIn(text: string): string[] {
  return text.split(',').map((policy) => policy.trim());
}
