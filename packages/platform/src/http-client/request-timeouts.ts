/** Limits how long a request of node:http waits for its connection, and for each further part of the exchange. */
import type { ClientRequest } from 'node:http';
import { NetworkError } from '../network.js';
import type { Timer, Timers } from '../timers.js';

export interface RequestTimeouts {
  readonly timers: Timers;
  readonly connectTimeoutMs: number | undefined;
  readonly readTimeoutMs: number | undefined;
}

/** `request` must have been created in this turn of the event loop. */
export function limitWaits(request: ClientRequest, { timers, connectTimeoutMs, readTimeoutMs }: RequestTimeouts): void {
  let timer: Timer | null = null;
  let waiting: { destroy(error: Error): void } | null = request;
  const awaitNext = (what: string, timeoutMs: number | undefined): void => {
    timer?.cancel();
    if (waiting === null || timeoutMs === undefined) return;
    const giveUp = (): void => waiting?.destroy(new NetworkError('ETIMEDOUT', `no ${what} within ${timeoutMs} ms`));
    timer = timers.schedule(timeoutMs, giveUp, { keepAlive: false });
  };
  const onProgress = (): void => awaitNext('response', readTimeoutMs);
  awaitNext('connection', connectTimeoutMs);
  request.once('socket', (socket) => (socket.connecting ? socket.once('connect', onProgress) : onProgress()));
  request.once('finish', onProgress);
  request.once('response', (response) => {
    waiting = response;
    onProgress();
    // A listener for data would start the flow before the body has a reader.
    response.pause().on('data', onProgress);
  });
  request.once('close', () => {
    waiting = null;
    timer?.cancel();
  });
}
