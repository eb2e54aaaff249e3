/** A member that joins again by itself, as registries and Connect's workers do. A consumer joins in `poll()` instead. */
import type { Timer } from '@millrace/platform';
import type { ClientSettings } from './client-options.js';
import { GroupMember, type GroupMemberOptions } from './group-member.js';
import { NetworkClient } from './network-client.js';

export interface RejoiningOptions extends Omit<GroupMemberOptions, 'groupInstanceId' | 'onRejoin'> {
  readonly retryAfterMs: number;
  /** Whether the wait for the next attempt keeps the process alive. */
  readonly keepAlive: boolean;
  /** Calls `join` once, and returns whether the member is in the group. It must not throw. */
  attempt(): Promise<boolean>;
}

/** Without a LeaveGroup the group notices by itself that a member is gone, so stopping does not wait longer for it. */
const LEAVE_TIMEOUT_MS = 2_000;

export class RejoiningMember extends GroupMember {
  readonly #client: NetworkClient;
  readonly #options: RejoiningOptions;
  #isStopped = false;
  #timer: Timer | null = null;
  #attempt: Promise<void> | null = null;

  constructor(settings: ClientSettings, options: RejoiningOptions) {
    const client = new NetworkClient(settings);
    super(client, { ...options, groupInstanceId: null, onRejoin: () => this.start() });
    this.#client = client;
    this.#options = options;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  get isAttempting(): boolean {
    return this.#attempt !== null;
  }

  start(delayMs: number = 0): void {
    if (this.#isStopped || this.#attempt !== null) return;
    const { attempt, retryAfterMs, keepAlive } = this.#options;
    const run = (): void => {
      this.#attempt = attempt().then((isJoined) => {
        this.#attempt = null;
        if (this.needsJoin) this.start(isJoined ? 0 : retryAfterMs);
      });
    };
    this.#timer?.cancel();
    this.#timer = this.#client.platform.timers.schedule(delayMs, run, { keepAlive });
  }

  async close(reason: string): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    await this.leave(reason, LEAVE_TIMEOUT_MS);
    this.#client.close();
    await this.#attempt;
  }
}
