/**
 * Decides whether the process of a group member has ended. That takes three signs together: the member has announced that it reconnects at
 * once, it has no open connection, and it sends no heartbeat within a grace period while another member stays connected.
 */

/** Clients wait up to 1.2 seconds between two attempts to connect, so all members are back within this time after the first one. */
export const MEMBER_GRACE_MS = 2_000;
export const MEMBER_CHECK_INTERVAL_MS = 100;

export interface MemberSigns {
  /** As of its latest request, so a member can withdraw the announcement. */
  readonly reconnectsAtOnce: boolean;
  readonly openConnections: number;
  /** How much of the grace period has passed. */
  readonly quietMs: number;
}

export type MemberObservation =
  | { readonly type: 'heartbeat'; readonly isOnNewConnection: boolean; readonly reconnectsAtOnce: boolean }
  | { readonly type: 'connectionClosed' }
  | { readonly type: 'waited'; readonly ms: number; readonly isOtherConnected: boolean };

/** `silent`: the signs prove nothing, so only the end of its session removes the member. */
export type MemberVerdict = 'running' | 'suspected' | 'ended' | 'silent';

export const noMemberSigns: MemberSigns = { reconnectsAtOnce: false, openConnections: 0, quietMs: 0 };

export function observeMember(signs: MemberSigns, observation: MemberObservation): MemberSigns {
  switch (observation.type) {
    case 'heartbeat': {
      const openConnections = signs.openConnections + Number(observation.isOnNewConnection);
      return { reconnectsAtOnce: observation.reconnectsAtOnce, openConnections, quietMs: 0 };
    }
    case 'connectionClosed':
      return { ...signs, openConnections: signs.openConnections - 1 };
    case 'waited':
      if (verdictOnMember(signs) !== 'suspected') return signs;
      // If no member is connected, the network may be at fault, and each member needs the whole period once it is back.
      if (!observation.isOtherConnected) return { ...signs, quietMs: 0 };
      // A late timer means that the coordinator was paused, and could not accept the member's new connection.
      return { ...signs, quietMs: signs.quietMs + Math.min(observation.ms, 2 * MEMBER_CHECK_INTERVAL_MS) };
  }
}

export function verdictOnMember({ reconnectsAtOnce, openConnections, quietMs }: MemberSigns): MemberVerdict {
  if (openConnections > 0) return 'running';
  if (!reconnectsAtOnce) return 'silent';
  return quietMs < MEMBER_GRACE_MS ? 'suspected' : 'ended';
}
