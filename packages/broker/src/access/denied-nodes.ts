/** The nodes whose fetches the ACLs deny. Such a node may never start, so only the nodes that deny it can report it. */
import type { DeniedNode } from '@millrace/config';
import type { Clock } from '@millrace/platform';

/** A denied node tries again at least once a second. */
const MAX_AGE_MS = 10_000;
const MAX_NODES = 20;
const MAX_USER_LENGTH = 500;

export class DeniedNodes {
  readonly #clock: Clock;
  /** The latest denial comes last. */
  readonly #denials = new Map<string, { readonly node: DeniedNode; readonly atMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get recent(): DeniedNode[] {
    const oldestMs = this.#clock.monotonic() - MAX_AGE_MS;
    return [...this.#denials.values()].filter(({ atMs }) => atMs > oldestMs).map(({ node }) => node);
  }

  add(node: DeniedNode): void {
    if (node.user.length > MAX_USER_LENGTH) return;
    const key = JSON.stringify(node);
    this.#denials.delete(key);
    this.#denials.set(key, { node, atMs: this.#clock.monotonic() });
    if (this.#denials.size > MAX_NODES) this.#denials.delete(this.#denials.keys().next().value!);
  }
}
