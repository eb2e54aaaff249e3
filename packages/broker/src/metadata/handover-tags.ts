/**
 * How the controller and a leader agree on a planned election: in a tagged field of BrokerHeartbeat, which Apache Kafka ignores. The response
 * names the partitions and a ticket. A request has the ticket for which the broker is ready, or 0.
 */
import { type Tagged, tagOfText, textOfTag } from '@millrace/protocol/internal';

export interface Leadership {
  readonly topicId: string;
  readonly partition: number;
  readonly leaderEpoch: number;
}

export interface Handover {
  /** The metadata offset at which the controller asked. */
  readonly ticket: number;
  readonly leaderships: readonly Leadership[];
  /** All leaders of the election are ready, so they refuse new writes, and respond to the others before they report this ticket. */
  readonly isFinal?: boolean;
}

export function handoverTag(value: number | Handover): Tagged {
  return { unknownTags: [tagOfText('handover', JSON.stringify(value))] };
}

/** Infinity for a broker that does not prepare handovers, so that nobody waits for it. */
export function readyTicketOf(request: Tagged): number {
  return Number(textOfTag(request, 'handover') ?? Infinity);
}

export function handoverOf(response: Tagged): Handover | null {
  // Only `handoverTag` on the controller writes this field.
  return JSON.parse(textOfTag(response, 'handover') ?? 'null') as Handover | null;
}
