/** Logs what a client waits for. Its retries hide these failures from the program, so without a line a stall would look like an idle client. */
import { NetworkError } from '@millrace/platform';
import { WarningLimit } from '@millrace/platform/warnings';
import { ErrorCode, errorMessage } from '@millrace/protocol/internal';
import type { EventEmitter } from './client-events.js';
import type { ClientSettings } from './client-options.js';

/** A failover is over sooner, and a shorter throttle time is the usual effect of a quota. */
const WARN_AFTER_MS = 30_000;

export class WaitWarnings {
  readonly #settings: ClientSettings;
  readonly #limit: WarningLimit;

  constructor(settings: ClientSettings, events: EventEmitter) {
    this.#settings = settings;
    this.#limit = new WarningLimit(settings.platform.clock);
    events.on('disconnect', ({ broker, error }) => {
      if (error instanceof NetworkError && error.code === 'ETIMEDOUT') this.#warn(`a request to ${broker} timed out`, error.message);
    });
    events.on('throttle', ({ broker, api, throttleTimeMs }) => {
      if (throttleTimeMs >= WARN_AFTER_MS)
        this.#warn(`${broker} throttles this client`, `${api} exceeds a quota, so requests wait for ${throttleTimeMs} ms`);
    });
  }

  /** Call it for each response with a retriable error. */
  onRefused(what: string, errorCode: number, failingMs: number): void {
    // Offsets wait for an open transaction in a healthy cluster too, and the consumer has a warning for that.
    if (failingMs >= WARN_AFTER_MS && errorCode !== ErrorCode.UNSTABLE_OFFSET_COMMIT)
      this.#warn(`${what} keeps failing`, errorMessage(errorCode));
  }

  #warn(message: string, error: string): void {
    const { platform, clientId } = this.#settings;
    if (this.#limit.allows(message)) platform.logger.warn(message, { clientId, error });
  }
}
