/** Removes segments: renames their files to `.deleted` at once, and removes them after `file.delete.delay.ms` or at the next start. */
import type { LogEnvironment } from './log-config.js';
import type { Timer } from '@millrace/platform';
import { DELETED_SUFFIX } from '../segment/file-names.js';
import type { LogSegment } from '../segment/log-segment.js';

export class RemovalQueue {
  readonly #environment: LogEnvironment;
  readonly #timers: Map<LogSegment, Timer> = new Map();

  constructor(environment: LogEnvironment) {
    this.#environment = environment;
  }

  /** The names of the files are free when this returns. */
  remove(segment: LogSegment, delayMs: number): void {
    segment.renameWithSuffix(DELETED_SUFFIX);
    segment.close();
    const timer = this.#environment.timers.schedule(delayMs, () => this.#removeFiles(segment), { keepAlive: false });
    this.#timers.set(segment, timer);
  }

  /** Removes the files without the delay. Reads that are under way keep theirs open. */
  removeNow(): void {
    for (const [segment, timer] of this.#timers) {
      timer.cancel();
      this.#removeFiles(segment);
    }
  }

  #removeFiles(segment: LogSegment): void {
    this.#timers.delete(segment);
    segment.removeFiles().catch((error: unknown) => this.#environment.logger.warn('cannot remove a deleted segment', { error }));
  }

  cancel(): void {
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
  }
}
