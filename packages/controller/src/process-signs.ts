/**
 * Decides whether the process of a broker has ended. That takes three signs together: the broker has no open heartbeat connection, it sends no
 * heartbeat within a grace period, and its listener refuses a connection. Each of them alone also occurs while a broker runs.
 */
import type { FeatureRange } from '@millrace/metadata';
import { featureExtensions } from '@millrace/protocol/internal';

/** Controllers that watch for these signs register this feature. Its only level is 0, so it is never finalized. */
export const fastFailoverFeature: FeatureRange = {
  name: featureExtensions.fastFailover.name,
  minSupportedVersion: 0,
  maxSupportedVersion: 0,
};

/**
 * A broker that runs connects again in half of this time, also with TLS and SASL at a round trip of 30 ms. With a longer period, the retry
 * that Kafka's clients make after about 700 ms could still miss the new leader, and their next one comes after 1,500 ms.
 */
const GRACE_MS = 400;
export const PROBE_INTERVAL_MS = 50;

export interface ProcessSigns {
  readonly openConnections: number;
  /** How much of the grace period has passed. */
  readonly quietMs: number;
  /**
   * What the listener has done since the last heartbeat. `reopened`: it has refused a connection, and accepted a later one. Either the broker
   * has restarted, or a short outage of the network is over. `replaced`: after that, a new process has tried to register.
   */
  readonly listener: 'unknown' | 'refusing' | 'reopened' | 'replaced';
}

export type Observation =
  | { readonly type: 'heartbeat'; readonly isOnNewConnection: boolean }
  | { readonly type: 'connectionClosed' }
  | { readonly type: 'probeRefused' }
  | { readonly type: 'probeAccepted' }
  | { readonly type: 'newProcess' }
  | { readonly type: 'waited'; readonly ms: number };

/** `silent`: the signs prove nothing, so only the end of its session fences the broker. */
export type Verdict = 'running' | 'suspected' | 'ended' | 'silent';

export const noSigns: ProcessSigns = { openConnections: 0, quietMs: 0, listener: 'unknown' };

export function observe(signs: ProcessSigns, observation: Observation): ProcessSigns {
  if (observation.type === 'heartbeat')
    return { ...noSigns, openConnections: signs.openConnections + Number(observation.isOnNewConnection) };
  if (observation.type === 'connectionClosed') return { ...signs, openConnections: signs.openConnections - 1 };
  if (observation.type === 'newProcess') return signs.listener === 'reopened' ? { ...signs, listener: 'replaced' } : signs;
  if (verdictOn(signs) !== 'suspected') return signs;
  switch (observation.type) {
    case 'probeRefused':
      return signs.listener === 'unknown' ? { ...signs, listener: 'refusing' } : signs;
    case 'probeAccepted':
      return signs.listener === 'refusing' ? { ...signs, listener: 'reopened' } : signs;
    case 'waited':
      // A late timer means that the controller was paused, and could not accept the broker's new connection.
      return { ...signs, quietMs: signs.quietMs + Math.min(observation.ms, 2 * PROBE_INTERVAL_MS) };
  }
}

export function verdictOn({ openConnections, quietMs, listener }: ProcessSigns): Verdict {
  if (openConnections > 0) return 'running';
  if (quietMs < GRACE_MS) return 'suspected';
  return listener === 'refusing' || listener === 'replaced' ? 'ended' : 'silent';
}
