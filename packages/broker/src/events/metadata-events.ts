/** What a change of the metadata means for the cluster. Every node logs it, so one log is enough to follow brokers and partitions. */
import { type MetadataUpdate, NO_LEADER, type PartitionRegistration, RECOVERING, type TopicImage } from '@millrace/metadata';
import { addressText } from '@millrace/text/address';
import type { LogEvent } from './log-event.js';

export function* metadataEvents({ before, image, changes }: MetadataUpdate): Generator<LogEvent> {
  const metadataOffset = image.offset;
  for (const brokerId of changes.brokers) {
    const [old, now] = [before.brokers.get(brokerId), image.brokers.get(brokerId)];
    const event = (message: string, more = {}): LogEvent => ({ message, fields: { brokerId, ...more, metadataOffset } });
    if (now === undefined) {
      yield event('broker unregistered');
      continue;
    }
    if (old?.epoch !== now.epoch) {
      const listeners = now.listeners.map(({ name, host, port }) => `${name}://${addressText({ host, port })}`);
      yield event('broker registered', { brokerEpoch: now.epoch, listeners });
    }
    if (now.inControlledShutdown && old?.inControlledShutdown !== true) yield event('broker hands over its leaderships');
    if (now.fenced !== (old?.fenced ?? true)) yield event(now.fenced ? 'broker fenced' : 'broker unfenced');
    if (old?.epoch === now.epoch && now.directories.length < old.directories.length)
      yield event('broker lost log directories', { directoryIds: old.directories.filter((id) => !now.directories.includes(id)) });
  }
  for (const { name: topic, id: topicId, partitions } of changes.topics.deleted)
    yield { message: 'topic removed', fields: { topic, topicId, partitionCount: partitions.length } };
  for (const { name: topic, id: topicId, partitions } of changes.topics.created)
    yield { message: 'topic added', fields: { topic, topicId, partitionCount: partitions.length } };
  for (const { before: old, after } of changes.topics.changed) yield* topicEvents(old, after, metadataOffset);
}

/** Partitions with the same change share a line, because one broker can take thousands with it. */
function* topicEvents(before: TopicImage, after: TopicImage, metadataOffset: number): Generator<LogEvent> {
  const { name: topic } = after;
  const grouped = new Map<string, { readonly event: LogEvent; readonly partitions: number[] }>();
  before.partitions.forEach((old, index) => {
    const now = after.partitions[index];
    const event = now === undefined || now === old ? null : partitionEvent(old, now);
    if (event === null) return;
    const key = JSON.stringify(event);
    if (!grouped.has(key)) grouped.set(key, { event, partitions: [] });
    grouped.get(key)!.partitions.push(index);
  });
  for (const { event, partitions } of grouped.values())
    for (let at = 0; at < partitions.length; at += PARTITIONS_PER_LINE)
      yield { ...event, fields: { topic, partitions: partitions.slice(at, at + PARTITIONS_PER_LINE), ...event.fields, metadataOffset } };
  if (after.partitions.length > before.partitions.length)
    yield { message: 'partitions added', fields: { topic, partitionCount: after.partitions.length } };
}

const PARTITIONS_PER_LINE = 200;

function partitionEvent(old: PartitionRegistration, now: PartitionRegistration): LogEvent | null {
  const [isNewIsr, isNewReplicas] = [old.isr.join() !== now.isr.join(), old.replicas.join() !== now.replicas.join()];
  const isMoving = ({ addingReplicas, removingReplicas }: PartitionRegistration): boolean =>
    addingReplicas.length + removingReplicas.length > 0;
  const replicas = isNewReplicas || isMoving(old) !== isMoving(now) ? { replicas: now.replicas, formerReplicas: old.replicas } : null;
  const sets = { isr: now.isr, ...(isNewIsr && { formerIsr: old.isr }), ...replicas };
  if (old.leader !== now.leader) {
    const fields = { leader: now.leader, formerLeader: old.leader, leaderEpoch: now.leaderEpoch, ...sets };
    if (now.leader === NO_LEADER)
      return { message: 'partition has no leader', fields: { ...fields, eligible: now.eligibleLeaderReplicas } };
    // An only replica stays in that state, because only a change of the in-sync replicas ends it.
    const wasSafe = old.isr.includes(now.leader) || old.eligibleLeaderReplicas.includes(now.leader);
    const isUnclean = now.leaderRecoveryState === RECOVERING && (old.leaderRecoveryState !== RECOVERING || !wasSafe);
    return isUnclean
      ? { message: 'unclean leader elected: records may be lost', fields, level: 'warn' }
      : { message: 'leader changed', fields };
  }
  const fields = { leader: now.leader, ...sets };
  if (replicas !== null) return { message: isMoving(now) ? 'reassignment began' : 'replicas changed', fields };
  return isNewIsr ? { message: 'in-sync replicas changed', fields } : null;
}
