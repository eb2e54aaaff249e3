/** Every failure becomes an `ApiError` that a page can show as it is. */
import { KafkaError, NetworkError } from '@millrace/client';
import { TLS_FAILED } from '@millrace/platform';
import { RegistryError } from '@millrace/serde/registry';
import { TextFileError } from '@millrace/text';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { type ApiError, UNKNOWN_OUTCOME } from './api.js';
import { FilterError } from './search/filter-messages.js';

export class ConsoleError extends Error {
  readonly status: number;
  readonly code: string;

  constructor(status: number, code: string, message: string) {
    super(message);
    this.status = status;
    this.code = code;
  }
}

const statuses: Readonly<Record<string, number>> = {
  UNKNOWN_TOPIC_OR_PARTITION: 404,
  UNKNOWN_TOPIC_ID: 404,
  GROUP_ID_NOT_FOUND: 404,
  TOPIC_ALREADY_EXISTS: 409,
  NON_EMPTY_GROUP: 409,
  UNKNOWN_MEMBER_ID: 409,
  REQUEST_TIMED_OUT: 504,
};

/** A failure after which a change may have been made. */
export class UnknownOutcome extends ConsoleError {}

/** These say that a broker has refused a request, although a later attempt could succeed. */
const retriableRefusals: ReadonlySet<string> = new Set([
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
  'THROTTLING_QUOTA_EXCEEDED',
  'ELECTION_NOT_NEEDED',
  'PREFERRED_LEADER_NOT_AVAILABLE',
  'ELIGIBLE_LEADERS_NOT_AVAILABLE',
]);

/** @param changesCluster whether a request can have an effect that outlasts its failure */
export function addErrors(server: FastifyInstance, bootstrapServers: string, changesCluster: (request: FastifyRequest) => boolean): void {
  server.setErrorHandler((error, request, reply) => {
    const { status, ...body } = apiError(error, bootstrapServers);
    if (!changesCluster(request) || !mayHaveChanged(error)) return reply.code(status).send(body);
    return reply
      .code(status)
      .send({ ...body, message: `${body.message.replace(/[^.]$/, '$&.')} ${UNKNOWN_OUTCOME}`, isOutcomeUnknown: true });
  });
}

/** A request without a response can still be carried out, also after its sender has given up. */
export function mayHaveChanged(error: unknown): boolean {
  if (error instanceof NetworkError) return error.code !== TLS_FAILED;
  if (error instanceof KafkaError) return error.name === 'UNKNOWN_SERVER_ERROR' || (error.retriable && !retriableRefusals.has(error.name));
  return error instanceof RegistryError ? error.isUnavailable : error instanceof UnknownOutcome;
}

/** For the reads that precede a change. If they fail, its outcome is known. */
export async function beforeChange<T>(reading: Promise<T>, bootstrapServers: string): Promise<T> {
  try {
    return await reading;
  } catch (error) {
    if (!mayHaveChanged(error)) throw error;
    const { status, code, message } = apiError(error, bootstrapServers);
    throw new ConsoleError(status, code, `Nothing was changed. ${message}`);
  }
}

export function apiError(error: unknown, bootstrapServers: string): ApiError & { readonly status: number } {
  const message = error instanceof Error ? error.message : String(error);
  if (error instanceof ConsoleError) return { status: error.status, code: error.code, message };
  if (error instanceof FilterError) return { status: 400, code: 'WRONG_FILTER', message };
  if (error instanceof NetworkError) {
    // Of all attempts, the last failure says the most.
    const detail = message.replace(/^.*Last error: /s, '');
    const problem = error.code === TLS_FAILED ? 'fails the TLS handshake' : 'does not respond';
    return { status: 503, code: 'UNREACHABLE', message: `The cluster at ${bootstrapServers} ${problem}.`, detail };
  }
  if (error instanceof KafkaError) {
    // Only the message of the broker, without the prefix that the admin client adds.
    const text = error.cause instanceof KafkaError ? error.cause.message : message;
    return { status: statuses[error.name] ?? 400, code: error.name, message: text };
  }
  if (error instanceof RegistryError) {
    if (error.status === 0) return { status: 503, code: 'UNREACHABLE_REGISTRY', message };
    return error.isNotFound ? { status: 404, code: 'SUBJECT_NOT_FOUND', message } : { status: 502, code: 'REGISTRY', message };
  }
  // Wrong arguments: our clients and Fastify check them.
  if (error instanceof TypeError || error instanceof TextFileError || error instanceof RangeError)
    return { status: 400, code: 'WRONG_REQUEST', message };
  const status = typeof error === 'object' && error !== null && 'statusCode' in error ? Number(error.statusCode) : 500;
  return { status, code: status < 500 ? 'WRONG_REQUEST' : 'FAILED', message };
}

/** A name with such a space looks like the name without it, but no client would use it. @throws ConsoleError */
export function refuseStraySpaces(what: string, name: unknown): void {
  if (typeof name === 'string' && name !== name.trim())
    throw new ConsoleError(400, 'WRONG_REQUEST', `The ${what} '${name}' begins or ends with a space. Remove it.`);
}
