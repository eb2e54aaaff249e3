/** Which connectors and tasks this worker runs. `ConnectGroup` shares them between workers, `alone` is for standalone workers. */
import type { Runnable } from './status-state.js';

export interface MembershipListener {
  /**
   * Stops everything that this worker does not own any more. Another worker may start it when the promise resolves, which a task can
   * delay only for a limited time.
   */
  onRevoked(): Promise<void>;
  onAssigned(): void;
}

export interface Membership {
  /** Of the group, for the log of states. */
  readonly generation: number;
  /** Only the leader writes configs. */
  readonly isLeader: boolean;
  /** Null while it is not known. */
  readonly leaderUrl: string | null;
  /**
   * Resolves when the worker has become a member for the first time. Until then it does not know the leader. Rejects with a ConfigError if
   * other members cannot reach it.
   */
  readonly joined: Promise<void>;
  owns(runnable: Runnable): boolean;
  /** Whether the group still has this worker, according to a heartbeat that is sent now. `owns` can be out of date after a pause. */
  confirm(): Promise<boolean>;
  start(listener: MembershipListener): void;
  /** Connectors or tasks were added or removed. */
  onConfigChange(): void;
  stop(): Promise<void>;
}

export const alone: Membership = {
  generation: 0,
  isLeader: true,
  leaderUrl: null,
  joined: Promise.resolve(),
  owns: () => true,
  confirm: () => Promise.resolve(true),
  start: (listener) => listener.onAssigned(),
  onConfigChange: () => {},
  stop: () => Promise.resolve(),
};
