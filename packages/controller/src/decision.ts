/** The input and the result of a decision. A decision changes nothing; replaying its records does. */
import type { MetadataRecord } from '@millrace/metadata';
import type { LogEndReport } from './unclean-recovery.js';

/** Source of randomness. The platform's `Random` fits. */
export interface ControllerRandom {
  /** An integer in [0, limit). */
  below(limit: number): number;
  /** A new UUID in its 22-character form, never a reserved one. */
  uuid(): string;
}

export interface DecisionContext {
  /** Milliseconds of the node's monotonic clock. */
  readonly now: number;
  /** Milliseconds since 1970, for times that clients see. */
  readonly wallClockMs: number;
  readonly random: ControllerRandom;
  /** The end of the metadata log: the offset of the decision's first record. */
  readonly nextOffset: number;
  /** The quota of the client for created and deleted partitions (KIP-599). Returns false if the request must be refused. */
  readonly takeMutations?: ((partitions: number) => boolean) | undefined;
}

export interface Decision<R> {
  /** To be appended as one batch and then replayed. Empty for a read or a refusal. */
  readonly records: readonly MetadataRecord[];
  /** To be applied with `advance` after the records were replayed. */
  readonly events: readonly ControllerEvent[];
  /** To be sent when the high watermark has passed the records, or without records the state that the response was made from. */
  readonly response: R;
  /** Reasons that the records do not show, for the log of the node. */
  readonly logEvents?: readonly { readonly message: string; readonly fields: Record<string, unknown> }[];
}

/** The elections that the controller holds by itself, without a request. */
export type PeriodicElection = 'preferred' | 'unclean';

export function refusal<R>(response: R): Decision<R> {
  return { records: [], events: [], response };
}

/** The node that led the quorum before this one, and when it last responded, in monotonic time. */
export interface FormerLeader {
  readonly nodeId: number;
  readonly lastContactMs: number;
}

/** Changes of the volatile state, which is never logged and starts empty when a controller becomes active. */
export type ControllerEvent =
  /** The broker sent a heartbeat: restart its session. */
  | { readonly type: 'brokerContact'; readonly brokerId: number; readonly metadataOffset: number }
  /** The broker has named the ends of its logs that have no leader, so a partition may be ready for its unclean recovery. */
  | { readonly type: 'logEndsReported'; readonly brokerId: number; readonly reports: readonly LogEndReport[] }
  /** The partitions that were ready are recovered. */
  | { readonly type: 'recoveriesHeld' }
  /** The broker wants to shut down. It may when all active brokers have read up to this offset. */
  | { readonly type: 'shutdownBegan'; readonly brokerId: number; readonly offset: number }
  /** Periodic elections were held. They are due again after the interval, or at once if more partitions may need one. */
  | { readonly type: 'electionsHeld'; readonly election: PeriodicElection; readonly isComplete: boolean }
  /** Expired delegation tokens were removed. That is due again after the interval, or at once if there may be more. */
  | { readonly type: 'tokensRemoved'; readonly isComplete: boolean }
  /** The broker was fenced or unregistered, so its session ends. */
  | { readonly type: 'sessionEnded'; readonly brokerId: number }
  /** The process with this epoch has ended, so its session expires now. See `process-signs.ts`. */
  | { readonly type: 'processEnded'; readonly brokerId: number; readonly brokerEpoch: number }
  /** A further process of a machine was unregistered. */
  | { readonly type: 'processRemoved'; readonly brokerId: number }
  /** A controller has registered for the first time. */
  | { readonly type: 'controllerJoined'; readonly controllerId: number }
  /** The quorum must write this kraft.version to its log: the level is in a control record, not in the metadata. */
  | { readonly type: 'kraftVersionChosen'; readonly level: number }
  /** This controller became active: every broker that is not fenced gets a session. */
  | { readonly type: 'activated'; readonly formerLeader: FormerLeader | null };
