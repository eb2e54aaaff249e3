/** The one rule that says up to which offset a leader may acknowledge writes. `LeaderWrites` supplies the facts, and acts on the result. */
import type { GateState } from './handover-gate.js';

/** A write with acks=all, or one with acks=1 that found the handover gate open (`passed`) or closed (`held`). */
export type WriteKind = 'all' | 'passed' | 'held';

/** What the rule reads of a log. */
export interface LogEnds {
  readonly writtenOffset: number;
  readonly durableOffset: number;
  readonly config: { readonly flushMessages: number };
}

export interface WriteFacts {
  readonly log: LogEnds;
  /** See `UnreplicatedSync`. */
  readonly isSyncRequired: boolean;
  /** The lowest end of the followers that are in sync or about to be; Infinity without any. */
  readonly followersOffset: number;
  readonly isUnderMinIsr: boolean;
  readonly gate: GateState;
}

/** Returns the offset up to which writes of this kind may be acknowledged, or null if none may. For acks=all it is the high watermark. */
export function acknowledgeableOffset(kind: WriteKind, facts: WriteFacts): number | null {
  const { log, followersOffset, gate } = facts;
  if (kind === 'all') return facts.isUnderMinIsr ? null : Math.min(storedOffset(log, facts.isSyncRequired), followersOffset);
  const ownOffset = storedOffset(log, false);
  // A planned handover waits until the followers have the writes that passed the gate. A fence does not wait for anything.
  const needsFollowers = kind === 'held' ? gate !== 'open' : gate === 'mayBeFenced';
  return needsFollowers ? Math.min(ownOffset, followersOffset) : ownOffset;
}

/** The end of the records that count as stored on this node: the synced ones if a sync is required, and otherwise the written ones. */
export function storedOffset(log: LogEnds, isSyncRequired: boolean): number {
  return isSyncRequired || log.config.flushMessages === 1 ? log.durableOffset : log.writtenOffset;
}
