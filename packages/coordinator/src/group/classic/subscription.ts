/** Reads the subscribed topics from the members' metadata, so that offsets in use do not expire and are not deleted. */
import { MAX_REQUEST_ELEMENTS, ProtocolError, Reader } from '@millrace/protocol/internal';
import { consumerProtocolSubscription } from '@millrace/protocol/messages/consumer-protocol-subscription';
import type { ClassicGroup } from './classic-group.js';
import { metadataOf } from './protocol-selection.js';

const CONSUMER_PROTOCOL_TYPE = 'consumer';

/** Whether the members are consumers, whose metadata the coordinator can read. */
export function usesConsumerProtocol(group: ClassicGroup): boolean {
  return group.protocolType === CONSUMER_PROTOCOL_TYPE;
}

/**
 * The topics of all members for the selected protocol; null if the group has another protocol type or a member's metadata cannot be
 * read.
 */
export function subscribedTopics(group: ClassicGroup): ReadonlySet<string> | null {
  if (!usesConsumerProtocol(group)) return null;
  const topics = new Set<string>();
  if (group.members.size === 0) return topics;
  if (group.protocolName === null) return null;
  for (const member of group.members.values()) {
    const subscription = topicsOf(metadataOf(member.protocols, group.protocolName));
    if (subscription === null) return null;
    for (const topic of subscription) topics.add(topic);
  }
  return topics;
}

/** If the subscription is unknown, every topic counts as subscribed. */
export function isSubscribed(group: ClassicGroup, topic: string): boolean {
  return group.subscribedTopics === null ? usesConsumerProtocol(group) : group.subscribedTopics.has(topic);
}

/** Every version begins with the fields of version 0. */
function topicsOf(metadata: Uint8Array): readonly string[] | null {
  try {
    const reader = new Reader(metadata, 0, metadata.length, MAX_REQUEST_ELEMENTS);
    reader.readInt16();
    return consumerProtocolSubscription.decode(reader, 0).topics;
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}
