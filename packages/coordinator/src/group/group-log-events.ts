/** What the log of the node says about groups of all protocols. */
import type { CoordinatorLogEvent } from '../coordinator-core.js';

export const REBALANCE_BEGAN = 'group rebalance began';
export const MEMBER_REMOVED = 'group member removed';
export const MEMBER_REPLACED = 'static group member replaced';

export const Reason = {
  JOINED: 'a member joined',
  LEFT: 'a member left',
  SESSION_TIMEOUT: 'a member sent no heartbeat within its session timeout',
  PROCESS_ENDED: 'the connection of a member closed, and it did not reconnect',
  REBALANCE_TIMEOUT: 'a member did not take part within its rebalance timeout',
  SUBSCRIPTION: 'a member changed its subscription',
  TOPICS: 'the subscribed topics changed',
} as const;

/** Why a member is removed at a deadline of this type. */
export function timeoutReason(type: string): string {
  if (type === 'process') return Reason.PROCESS_ENDED;
  return type === 'session' ? Reason.SESSION_TIMEOUT : Reason.REBALANCE_TIMEOUT;
}

export function memberFields({
  memberId,
  clientId,
  clientHost,
}: {
  memberId: string;
  clientId: string;
  clientHost: string;
}): Record<string, unknown> {
  return { memberId, clientId, address: clientHost.replace(/^\//, '') };
}

/** Most decisions have no events, and then no such member. */
export function withLogEvents(logEvents: readonly CoordinatorLogEvent[]): { logEvents?: readonly CoordinatorLogEvent[] } {
  return logEvents.length === 0 ? {} : { logEvents };
}
