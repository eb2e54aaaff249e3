/**
 * Decides how much extra time a request gets to leave the buffers of the system or a proxy. A dead connection looks just like such an
 * upload, so the wait must not use up the time in which a retry would succeed.
 */
import type { ProducerSettings } from './producer-options.js';

/** With the request timeout, this stays below `maxBlockMs`, and leaves time for two retries. */
const BEFORE_RETRY_MS = 20_000;

/** @param leftMs the time until the delivery timeout */
export function maxBufferedMs({ waitsForBuffers, requestTimeoutMs }: ProducerSettings, leftMs: number): number {
  if (!waitsForBuffers) return 0;
  // No retry could follow the last attempt, so it gets all the time that its size suggests.
  return leftMs > requestTimeoutMs + BEFORE_RETRY_MS ? BEFORE_RETRY_MS : Infinity;
}
