/**
 * When the active controller stops, every broker needs a new connection to its successor. A dedicated controller cannot log in to a broker
 * to ask whether that would work. So its responses to heartbeats carry a ticket, for which the broker checks its logins, and each heartbeat
 * names the last ticket that is done and the controllers that refuse the broker.
 */
import type { LoginProblem } from '@millrace/config';
import type { MetadataImage } from '@millrace/metadata';
import type { UnknownTag } from '@millrace/protocol';
import { linesOfTag, type Tagged, tagOfLines } from '@millrace/protocol/internal';

const MAX_CONTROLLERS = 16;

interface Report {
  /** Null for a broker that makes no checks, such as one of Apache Kafka. */
  readonly ticket: number | null;
  readonly controllerIds: readonly number[];
}

export function refusingControllersTag(ticket: number, problems: readonly LoginProblem[], controllerListener: string): UnknownTag {
  const ids = problems.flatMap(({ listener, peer }) => (listener === controllerListener && peer !== undefined ? String(peer.nodeId) : []));
  return tagOfLines('refusingControllers', [String(ticket), ...ids]);
}

/** Null if the message has none. */
export function checkTicketOf(message: Tagged): number | null {
  const ticket = Number(linesOfTag(message, 'refusingControllers')?.[0]);
  return Number.isSafeInteger(ticket) ? ticket : null;
}

export class RefusedBrokers {
  readonly #reports = new Map<number, Report>();
  #ticket = 0;

  /** Call this for each heartbeat of a registered broker. */
  report(brokerId: number, heartbeat: Tagged): void {
    const controllerIds = (linesOfTag(heartbeat, 'refusingControllers') ?? []).slice(1, 1 + MAX_CONTROLLERS).map(Number);
    this.#reports.set(brokerId, { ticket: checkTicketOf(heartbeat), controllerIds });
  }

  /** For the response to a heartbeat. */
  tagsFor(brokerId: number): UnknownTag[] {
    return this.#ticket === 0 || this.#hasChecked(brokerId, this.#ticket) ? [] : [tagOfLines('refusingControllers', [`${this.#ticket}`])];
  }

  /** Asks the brokers for a new check. The time tells the ticket from those of other controllers. */
  newTicket(nowMs: number): number {
    this.#ticket = Math.max(this.#ticket + 1, Math.floor(nowMs));
    return this.#ticket;
  }

  /** The latest one, or 0. */
  get ticket(): number {
    return this.#ticket;
  }

  /** The unfenced brokers that have not reported this check yet. */
  awaited(ticket: number, image: MetadataImage): number[] {
    return [...image.brokers.values()].filter(({ id, fenced }) => !fenced && !this.#hasChecked(id, ticket)).map(({ id }) => id);
  }

  /** The running brokers that a successor of this controller would refuse. */
  without(controllerId: number, image: MetadataImage): number[] {
    return [...this.#reports]
      .filter(([brokerId]) => image.brokers.get(brokerId)?.fenced === false)
      .filter(([, { controllerIds }]) => controllerIds.some((id) => id !== controllerId))
      .map(([brokerId]) => brokerId)
      .toSorted((left, right) => left - right);
  }

  #hasChecked(brokerId: number, wanted: number): boolean {
    const ticket = this.#reports.get(brokerId)?.ticket;
    return ticket === null || (ticket !== undefined && ticket >= wanted && ticket <= this.#ticket);
  }
}
