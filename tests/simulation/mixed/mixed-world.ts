/** What the parts of a mixed run share. */
import type { Platform } from '@millrace/platform';
import type { ClusterWorld } from '../cluster.js';
import { clientNode } from '../world.js';
import type { Overlaps } from './overlaps.js';
import type { Plan } from './plan.js';
import type { TopicModel } from './topic-model.js';

export interface MixedWorld extends ClusterWorld {
  readonly plan: Plan;
  readonly overlaps: Overlaps;
  /** By topic, with the internal ones. */
  readonly models: ReadonlyMap<string, TopicModel>;
  /** The acknowledged records of each committed transaction. */
  readonly transactions: (readonly { readonly topic: string; readonly offset: number }[])[];
  /** They run in the end, when the outcome of every transaction is known. */
  readonly finalChecks: (() => void)[];
  readonly counts: { acknowledged: number; reads: number; commits: number; damages: number };
}

export function clientOf(
  world: MixedWorld,
  clientId: string,
): { bootstrapServers: string; platform: Platform; clientId: string; requestTimeoutMs: number } {
  return { bootstrapServers: world.bootstrapServers, platform: clientNode(world, clientId).platform, clientId, requestTimeoutMs: 2_000 };
}
