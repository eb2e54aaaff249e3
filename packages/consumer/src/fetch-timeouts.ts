/** A consumer retries a fetch that has timed out without an error, so one that never succeeds would look like an idle topic. */
import type { NetworkClient } from '@millrace/network-client';
import { NetworkError } from '@millrace/platform';
import { warn } from '@millrace/platform/warnings';

/** A single timeout is usual when a broker fails. */
const TIMEOUTS_UNTIL_WARNING = 2;

/** The timeouts in a row of the fetches from one broker. */
export class FetchTimeouts {
  #inARow = 0;

  /** Returns the outcome of the fetch. */
  async count<Response>(client: NetworkClient, broker: string, fetching: Promise<Response>): Promise<Response> {
    try {
      const response = await fetching;
      this.#inARow = 0;
      return response;
    } catch (error) {
      if (error instanceof NetworkError && error.code === 'ETIMEDOUT' && ++this.#inARow >= TIMEOUTS_UNTIL_WARNING) {
        const advice = 'Check that broker and the network to it. If they are only slow, raise the request timeout or fetch fewer bytes';
        warn(
          client.platform.logger,
          'MLR_FETCH_TIMEOUTS',
          `fetches from ${broker} keep timing out, so its records do not arrive. ${advice}`,
          {
            oncePer: client,
            fields: { requestTimeoutMs: client.settings.requestTimeoutMs },
          },
        );
      }
      throw error;
    }
  }
}
