/**
 * The health of a replica. It follows from the state of the log, so every reader and writer sets it. A follower reports it to its leader in a
 * tagged field of Fetch, which Apache Kafka ignores. The leader keeps a replica out of the in-sync set while min.insync.replicas healthier ones
 * are in it, itself included.
 */
import type { UnknownTag } from '@millrace/protocol';
import type { Log } from '@millrace/storage';
import { topicsWithReserve } from '@millrace/storage';
import { linesOfTag, type Tagged, tagOfLines } from '@millrace/protocol/internal';

export type ReplicaHealth = 'fit' | 'cannotRead' | 'cannotAppend';

export interface HealthReport {
  readonly topicId: string;
  readonly partition: number;
  readonly health: ReplicaHealth;
}

export function healthOf(log: Log): ReplicaHealth {
  if (log.failure !== null || log.isWaitingForRoom) return 'cannotAppend';
  const { space } = log;
  if (space !== null && space.isFull && (space.isReserveFull || !topicsWithReserve.has(log.topic))) return 'cannotAppend';
  return log.damage.needsRepair ? 'cannotRead' : 'fit';
}

/** Damage blocks only the readers of some offsets, whereas a replica that cannot append blocks every write with acks=all. */
export function isHealthier(one: ReplicaHealth, other: ReplicaHealth): boolean {
  return one !== other && (one === 'fit' || other === 'cannotAppend');
}

/** The field for a Fetch request. The partitions of the request that it does not name are fit. */
export function healthTag(unfit: readonly HealthReport[]): UnknownTag {
  const lines = unfit.map(({ topicId, partition, health }) => `${topicId}/${partition} ${health}`);
  return tagOfLines('replicaHealth', lines);
}

/** The unfit replicas of a Fetch request, by `<topic ID>/<partition>`. Null if it has none. */
export function reportedHealth(request: Tagged): ReadonlyMap<string, ReplicaHealth> | null {
  const lines = linesOfTag(request, 'replicaHealth');
  if (lines === null) return null;
  const unfit = new Map<string, ReplicaHealth>();
  for (const line of lines) {
    const [key = '', health] = line.split(' ');
    if (health === 'cannotRead' || health === 'cannotAppend') unfit.set(key, health);
  }
  return unfit;
}
