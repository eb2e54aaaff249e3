/** The tagged fields of fast failover in groups. */
import type { UnknownTag } from '../unknown-tag.js';
import { hasTag, int32OfTag, type Tagged, tagOfBytes, tagOfInt32 } from './tagged-fields.js';

export function reconnectsTag(): UnknownTag {
  return tagOfBytes('reconnects');
}

export function hasReconnectsTag(request: Tagged): boolean {
  return hasTag(request, 'reconnects');
}

export function nextHeartbeatTag(delayMs: number): UnknownTag {
  return tagOfInt32('nextHeartbeat', delayMs);
}

/** Infinity if the response lacks the field. */
export function nextHeartbeatMsOf(response: Tagged): number {
  return int32OfTag(response, 'nextHeartbeat') ?? Infinity;
}
