/** The tagged fields of fast failover in groups. Their numbers are far above Kafka's, and other brokers skip them (KIP-482). */
import type { UnknownTag } from './unknown-tag.js';

/** In JoinGroup, SyncGroup and all heartbeats of members, without data: the member reconnects at once if its connection closes. */
const RECONNECTS_TAG = 19_820;
/** In the response to Heartbeat, as an int32: after how many milliseconds the member should send the next one. */
const NEXT_HEARTBEAT_TAG = 19_821;
const INT32_BYTES = 4;

interface Tagged {
  readonly unknownTags?: UnknownTag[] | undefined;
}

export function reconnectsTag(): UnknownTag {
  return { tag: RECONNECTS_TAG, data: new Uint8Array(0) };
}

export function hasReconnectsTag({ unknownTags }: Tagged): boolean {
  return unknownTags?.some(({ tag }) => tag === RECONNECTS_TAG) === true;
}

export function nextHeartbeatTag(delayMs: number): UnknownTag {
  const data = new Uint8Array(INT32_BYTES);
  new DataView(data.buffer).setInt32(0, delayMs);
  return { tag: NEXT_HEARTBEAT_TAG, data };
}

/** Infinity if the response lacks the field. */
export function nextHeartbeatMsOf({ unknownTags }: Tagged): number {
  const data = unknownTags?.find(({ tag }) => tag === NEXT_HEARTBEAT_TAG)?.data;
  return data?.length === INT32_BYTES ? new DataView(data.buffer, data.byteOffset).getUint32(0) : Infinity;
}
