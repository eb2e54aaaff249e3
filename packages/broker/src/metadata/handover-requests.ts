/** The handovers that the active controller has requested from leaders, and the ones that they are ready for. It lives for one term. */
import { isActive } from '@millrace/controller';
import type { MetadataImage, MetadataRecord } from '@millrace/metadata';
import type { Tagged } from '@millrace/protocol/internal';
import { type Handover, handoverTag, type Leadership, readyTicketOf } from './handover-tags.js';

export interface HandoverRequest extends Handover {
  readonly brokerId: number;
}

export class HandoverRequests {
  readonly open: Set<HandoverRequest> = new Set();
  /** From the last heartbeat of each registered broker. */
  readonly #readyTickets = new Map<number, number>();

  /** Returns the field for the response. It repeats a request until the election, so that the leader stays ready. */
  onHeartbeat(request: Tagged & { readonly brokerId: number }): Tagged {
    this.#readyTickets.set(request.brokerId, readyTicketOf(request));
    const own = [...this.open].filter(({ brokerId }) => brokerId === request.brokerId);
    if (own.length === 0) return {};
    const leaderships = new Map(own.flatMap((one) => one.leaderships).map((one) => [keyOf(one), one]));
    const { ticket, isFinal = false } = own.at(-1)!;
    return handoverTag({ ticket, leaderships: [...leaderships.values()], isFinal });
  }

  isReady(image: MetadataImage, { brokerId, ticket }: Pick<HandoverRequest, 'brokerId' | 'ticket'>): boolean {
    return !isActive(image, brokerId) || (this.#readyTickets.get(brokerId) ?? 0) >= ticket;
  }

  /**
   * The requests that are needed, beyond the `made` ones, before these records take leaderships from running brokers. The final ones follow
   * when all leaders are ready, so that one slow leader does not make the others refuse writes.
   */
  needed(image: MetadataImage, records: readonly MetadataRecord[], made: readonly HandoverRequest[]): HandoverRequest[] {
    const first = this.#lacking(image, records, made);
    if (first.length > 0) return first;
    const final = made.filter(({ isFinal }) => isFinal === true);
    return this.#lacking(image, records, final).map((request) => ({ ...request, isFinal: true }));
  }

  #lacking(image: MetadataImage, records: readonly MetadataRecord[], made: readonly HandoverRequest[]): HandoverRequest[] {
    const known = new Set(made.flatMap(({ leaderships }) => leaderships.map(keyOf)));
    const ticket = image.offset + 1;
    const byBroker = new Map<number, Leadership[]>();
    for (const { type, record } of records) {
      if (type !== 'PartitionChangeRecord' || record.leader < 0) continue;
      const { topicId, partitionId: partition } = record;
      const { leader: brokerId, leaderEpoch } = image.partition(topicId, partition)!;
      const leadership = { topicId, partition, leaderEpoch };
      if (brokerId === record.leader || this.isReady(image, { brokerId, ticket }) || known.has(keyOf(leadership))) continue;
      if (byBroker.get(brokerId)?.push(leadership) === undefined) byBroker.set(brokerId, [leadership]);
    }
    return Array.from(byBroker, ([brokerId, leaderships]) => ({ brokerId, ticket, leaderships }));
  }
}

function keyOf({ topicId, partition, leaderEpoch }: Leadership): string {
  return `${topicId} ${partition} ${leaderEpoch}`;
}
