/** Remembers requests by the IDs that their senders gave them. A browser sends a request again by itself if its connection breaks. */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { type ExportState, ID_HEADER } from './api.js';
import { ConsoleError, UnknownOutcome } from './errors.js';
import { isChange } from './guard.js';

export interface KnownRequest extends ExportState {
  isStopped: boolean;
}

const MAX_IDS = 10_000;

export class RequestIds {
  readonly #known = new Map<string, KnownRequest>();

  /** An unknown ID gets an entry, because a stop can overtake the upload of its import. @throws ConsoleError */
  get(id: unknown): KnownRequest {
    if (typeof id !== 'string' || !/^[\w-]{1,64}$/.test(id))
      throw new ConsoleError(400, 'WRONG_REQUEST', 'The ID of a request must have up to 64 letters, digits, hyphens and underscores.');
    const known = this.#known.get(id) ?? { hasBegun: false, hasEnded: false, failure: null, isStopped: false };
    this.#known.set(id, known);
    if (this.#known.size > MAX_IDS) this.#known.delete(this.#known.keys().next().value!);
    return known;
  }

  of({ headers: { [ID_HEADER]: id } }: FastifyRequest): KnownRequest | null {
    return id === undefined ? null : this.get(id);
  }
}

export function refuseRepeatedChanges(server: FastifyInstance, ids: RequestIds): void {
  server.addHook('preHandler', async (request) => {
    // Otherwise anybody could fill the list without a password.
    const known = isChange(request) && request.user !== undefined ? ids.of(request) : null;
    if (known?.hasBegun === true)
      throw new UnknownOutcome(409, 'REPEATED_REQUEST', 'This request has arrived before, and its response was lost.');
    if (known !== null) known.hasBegun = true;
  });
}
