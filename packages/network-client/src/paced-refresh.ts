/** Requests metadata in the background, one request at a time and with a pause after each, however often it is started. */
import { logFailure } from '@millrace/platform/log-failure';
import type { NetworkClient } from './network-client.js';

interface RefreshOwner {
  /** Called after each pause, so that the owner can start again if it still lacks something. */
  onReady(): void;
  onFailure?(error: Error): void;
  /** Default: `retryBackoffMs`. */
  pauseMs?(): number;
}

/** Returns the function that starts a request. By default that refreshes the view of the cluster. */
export function pacedRefresh(client: NetworkClient, owner: RefreshOwner): (request?: () => Promise<unknown>) => void {
  const { metadata, platform, settings } = client;
  let isBusy = false;
  const allowNext = (): void => {
    isBusy = false;
    owner.onReady();
  };
  return (request = () => metadata.refresh()) => {
    if (isBusy) return;
    isBusy = true;
    request()
      .catch((error: Error) => {
        logFailure(platform.logger, 'debug', 'metadata could not be refreshed', error);
        owner.onFailure?.(error);
      })
      .finally(() => platform.timers.schedule(owner.pauseMs?.() ?? settings.retryBackoffMs, allowNext, { keepAlive: false }));
  };
}
