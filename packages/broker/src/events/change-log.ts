/** Logs who changed what, and who was refused: in the log of the node, and in the audit log if there is one. */
import type { LogFields, Logger } from '@millrace/platform';
import { ErrorCode, errorName } from '@millrace/protocol/internal';
import type { OffsetCommitRequest } from '@millrace/protocol/messages/offset-commit';
import { addressText } from '@millrace/text/address';
import { shortened } from './log-event.js';
import { type RepeatedLines, shows } from './repeated-lines.js';
import { type Change, claimsToCoordinate, isRoutine, OFFSET_COMMIT } from './requested-changes.js';

interface LoggedApi {
  readonly key: number;
  readonly changes?: ((request: never, response: never) => Change[]) | undefined;
}

export interface ChangingClient {
  readonly user: string;
  readonly clientId: string;
  readonly clientHost: string;
  /** Undefined for a request that a broker has forwarded. */
  readonly connection?: { readonly socket: { readonly remotePort: number } };
}

/** A request can name thousands of things that do not exist. */
const MAX_REFUSALS_PER_REQUEST = 20;
/** A consumer that assigns its partitions itself commits as an administrator does. It shows by how often it does that. */
const MAX_COMMITS_PER_MINUTE = 5;
const MINUTE_MS = 60_000;

export class ChangeLog {
  /** Changes are never counted as repetitions, because their order matters. */
  readonly #changes: readonly Logger[];
  readonly #counted: readonly Logger[];
  readonly #auditedRefusals: Logger | null;
  readonly #nowMs: () => number;
  readonly #commits = new WeakMap<object, { sinceMs: number; count: number }>();

  constructor(logger: Logger, audit: Logger | null, repeats: RepeatedLines, nowMs: () => number) {
    this.#auditedRefusals = audit === null ? null : repeats.logger(audit, 'audit');
    this.#changes = [logger, ...(audit === null ? [] : [audit])];
    this.#counted = [repeats.logger(logger), ...(this.#auditedRefusals === null ? [] : [this.#auditedRefusals])];
    this.#nowMs = nowMs;
  }

  /** Whether to pass this request to `record` with its response. Call it once for each request. */
  wants(api: LoggedApi, request: unknown, { clientId, connection }: ChangingClient): boolean {
    if (api.changes === undefined || !this.#changes.some((logger) => shows(logger, 'info'))) return false;
    if (isRoutine(api.key, request, clientId)) return false;
    if (api.key !== OFFSET_COMMIT) return (request as { validateOnly?: boolean }).validateOnly !== true;
    return (request as OffsetCommitRequest).memberId === '' && connection !== undefined && this.#commitsRarely(connection);
  }

  /** Records the response, which may be a promise, and returns it. */
  whenReady(api: LoggedApi, request: unknown, response: unknown, client: ChangingClient): unknown {
    if (response instanceof Promise) return response.then((ready) => this.whenReady(api, request, ready, client));
    if (response !== null) this.record(api, request, response, client);
    return response;
  }

  record(api: LoggedApi, request: unknown, response: unknown, client: ChangingClient, more: LogFields = {}): void {
    const { user, clientId, clientHost, connection } = client;
    const address = connection === undefined ? clientHost : addressText({ host: clientHost, port: connection.socket.remotePort });
    const who = { principal: `User:${user}`, clientId, address, ...more };
    // An application can abort many transactions in a second.
    const loggers = claimsToCoordinate(api.key, clientId) ? this.#counted : this.#changes;
    let refusals = 0;
    for (const { action, fields, errorCode, errorMessage } of api.changes!(request as never, response as never)) {
      if (errorCode === ErrorCode.NONE) write(loggers, action, { ...fields, ...who });
      else if (++refusals <= MAX_REFUSALS_PER_REQUEST) {
        // After a timeout the controller or the followers may still carry it out.
        const outcome = errorCode === ErrorCode.REQUEST_TIMED_OUT ? 'timed out' : 'refused';
        write(this.#counted, `${outcome}: ${action}`, { ...fields, ...who, errorName: errorName(errorCode), reason: errorMessage });
      }
    }
    if (refusals > MAX_REFUSALS_PER_REQUEST)
      write(this.#counted, 'refused: further changes of the request', { count: refusals - MAX_REFUSALS_PER_REQUEST, ...who });
  }

  /** For the audit log alone: the log of the node has these refusals in Kafka's words. */
  refused(what: 'access' | 'login' | 'connection', fields: LogFields): void {
    this.#auditedRefusals?.info(`refused: ${what}`, shortened(fields));
  }

  #commitsRarely(connection: object): boolean {
    const nowMs = this.#nowMs();
    let commits = this.#commits.get(connection);
    if (commits !== undefined && commits.count > MAX_COMMITS_PER_MINUTE) return false;
    if (commits === undefined || nowMs - commits.sinceMs >= MINUTE_MS)
      this.#commits.set(connection, (commits = { sinceMs: nowMs, count: 0 }));
    return ++commits.count <= MAX_COMMITS_PER_MINUTE;
  }
}

function write(loggers: readonly Logger[], message: string, fields: LogFields): void {
  const short = shortened(fields);
  for (const logger of loggers) logger.info(message, short);
}
