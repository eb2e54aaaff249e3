/** The stop of one task. Its end may never come, so only its successor and the worker's shutdown wait for that. */
import type { Timers } from '@millrace/platform';
import { withTimeout } from '@millrace/platform/waiting';
import { STOP_MARGIN_MS } from '../stop-deadline.js';
import type { Task } from './task.js';

/** A source gets the timeout for its last records, again for its offsets, and again for its `onEnd`. */
const TIMEOUTS_OF_SOURCE = 3;

type StopState = 'stopping' | 'released' | 'ended';

interface Given {
  readonly timers: Timers;
  /** `task.shutdown.graceful.timeout.ms` */
  readonly stopTimeoutMs: number;
  readonly isSource: boolean;
  onOverdue(): void;
  /** Called when `state` has changed. */
  onChange(): void;
}

export class TaskStop {
  readonly ended: Promise<void>;
  /** Resolves when the task has ended, or has used up its time. Then another worker may start it. */
  readonly released: Promise<void>;
  #state: StopState = 'stopping';

  constructor(task: Task, given: Given) {
    const { timers, stopTimeoutMs, isSource } = given;
    const enter = (state: StopState): void => {
      this.#state = state;
      given.onChange();
    };
    const allowedMs = stopTimeoutMs * (isSource ? TIMEOUTS_OF_SOURCE : 1);
    this.ended = task.stop().then(() => enter('ended'));
    void withTimeout(timers, allowedMs, this.ended, () => given.onOverdue(), { keepAlive: false });
    // In the margin, a sink that has given up its last `put` commits the earlier ones.
    this.released = withTimeout(timers, allowedMs + STOP_MARGIN_MS, this.ended, () => enter('released'), { keepAlive: false });
  }

  get state(): StopState {
    return this.#state;
  }
}
