/** One request as its handler sees it: parameters, body, permissions, the registry, and a way to write. */
import type { FastifyRequest } from 'fastify';
import { resolveAlias } from '../core/change-config.js';
import type { DeletedFilter } from '../core/list-schemas.js';
import { GLOBAL_SCOPE } from '../core/mode.js';
import { contextOf, contextPrefix, normalizedSubject, parseSubject, DEFAULT_CONTEXT } from '../core/qualified-subject.js';
import type { Registry } from '../core/registry.js';
import { leaderUnknown } from '../core/registry-error.js';
import type { Decision } from '../core/registry-record.js';
import { parseVersion } from '../core/schema-request.js';
import { JsonMembers } from '../records/json-members.js';
import { allPermissions, type Permissions } from '../auth/permissions.js';
import type { StoredVersion } from '../core/stored-version.js';
import type { RegistryNode } from '../registry-node.js';
import { NotLeaderError, operations, type OperationName } from '../store/operation.js';
import type { ExporterSecrets } from '../exporters/secrets.js';
import type { EntityStyle } from './entities.js';
import { forwardToLeader, type ForwardOptions } from './forward.js';
import { badBody, httpError, missingBody } from './errors.js';
import type { StatusResponse } from './route.js';

/** The default and the maximum length of a list. */
export interface Paging {
  readonly default: number;
  readonly max: number;
}

export interface ServiceSettings {
  readonly style: EntityStyle;
  readonly schemaPaging: Paging;
  readonly subjectPaging: Paging;
  readonly versionPaging: Paging;
  readonly contextPaging: Paging;
  readonly groupId: string;
  readonly kafkaClusterId: string;
  readonly version: string;
  readonly forwarding: ForwardOptions;
  /** How long a write waits for the result of an election. */
  readonly leaderTimeoutMs: number;
  readonly exporterSecrets: ExporterSecrets;
}

/** The body as bytes, for forwarding, and as JSON. */
export interface RequestBody {
  readonly bytes: Buffer;
  readonly value: unknown;
}

/** Makes a decision and resolves when its records are committed. @throws NotLeaderError */
export type Write = <Response>(decide: (registry: Registry) => Decision<Response>) => Promise<Response>;

/** Marks a forwarded request. It is never forwarded again, because it could go in circles while the leader changes. */
const FORWARDED_HEADER = 'x-forward';

export class Call {
  readonly node: RegistryNode;
  readonly settings: ServiceSettings;
  /** Null for requests that need no permission. */
  readonly permissions: Permissions | null;
  readonly #request: FastifyRequest;
  #subject: string | undefined;

  constructor(node: RegistryNode, settings: ServiceSettings, request: FastifyRequest, permissions: Permissions | null) {
    this.node = node;
    this.settings = settings;
    this.permissions = permissions;
    this.#request = request;
  }

  get registry(): Registry {
    return this.#restricted(this.node.registry);
  }

  /** References lead only to subjects that the caller may read. */
  #restricted(registry: Registry): Registry {
    const { permissions } = this;
    if (permissions === null || permissions === allPermissions) return registry;
    return { ...registry, parsed: registry.parsed.restrictedTo((subject) => permissions.mayRead(subject)) };
  }

  get style(): EntityStyle {
    return this.settings.style;
  }

  param(name: string): string {
    return (this.#request.params as Record<string, string>)[name] ?? '';
  }

  /** Returns the subject in the path, with its alias resolved. That happens once: the alias may change after the permission was checked. */
  subject(): string {
    return (this.#subject ??= resolveAlias(this.node.registry, normalizedSubject(this.param('subject'))));
  }

  /** Returns the scope for config and mode. The default context is the global scope. */
  scope(): string {
    const text = this.param('subject');
    const { context, name } = parseSubject(text);
    return text === '' || (text.startsWith(':') && context === DEFAULT_CONTEXT && name === '') ? GLOBAL_SCOPE : normalizedSubject(text);
  }

  /** @throws RegistryError 42202 */
  version(): number {
    return parseVersion(this.param('version'));
  }

  /** Returns the ID in the path. @throws RegistryError 404 if it is not a 32-bit integer */
  id(): number {
    return wholeNumber(this.param('id'));
  }

  text(name: string): string | undefined {
    const value = this.#query[name];
    return Array.isArray(value) ? value[0] : value;
  }

  texts(name: string): string[] {
    const value = this.#query[name];
    return value === undefined ? [] : Array.isArray(value) ? value : [value];
  }

  /** Only `true`, in upper or lower case, counts as true. */
  flag(name: string): boolean {
    return this.text(name)?.toLowerCase() === 'true';
  }

  /** `deletedOnly` wins over `deleted`. */
  deletedFilter(): DeletedFilter {
    if (this.flag('deletedOnly')) return 'only-deleted';
    return this.flag('deleted') ? 'with-deleted' : 'without-deleted';
  }

  /** @throws RegistryError 404 if the value is not a 32-bit integer */
  number(name: string, otherwise: number): number {
    const text = this.text(name);
    return text === undefined || text === '' ? otherwise : wholeNumber(text);
  }

  mayRead(subject: string): boolean {
    return this.permissions === null || this.permissions.mayRead(subject);
  }

  readable(subjects: readonly string[]): string[] {
    return subjects.filter((subject) => this.mayRead(subject));
  }

  /** A caller may read a schema if they may read any subject that uses it. @throws RegistryError 403 */
  readableVersion(stored: StoredVersion): StoredVersion {
    if (this.mayRead(stored.subject)) return stored;
    const readable = this.registry.state
      .context(contextOf(stored.subject))
      ?.versionsOf(stored.content)
      .find(({ subject }) => this.mayRead(subject));
    if (readable === undefined) throw httpError(403);
    return readable;
  }

  header(name: string): string | undefined {
    const value = this.#request.headers[name];
    return Array.isArray(value) ? value[0] : value;
  }

  /** Returns the subject in the query, which selects the context of an ID, with its alias resolved. */
  subjectOfQuery(): string {
    return resolveAlias(this.registry, normalizedSubject(this.text('subject') ?? ''));
  }

  contextOfQuery(): string {
    return contextPrefix(contextOf(this.text('context') ?? ''));
  }

  /** Returns the part of a list that `offset` and `limit` select. */
  page<Item>(items: readonly Item[], { default: defaultLimit, max }: Paging): Item[] {
    const offset = Math.max(0, this.number('offset', 0));
    const requested = this.number('limit', -1);
    const limit = requested <= 0 || requested > max ? defaultLimit : requested;
    return items.slice(offset, offset + limit);
  }

  /** Reads the body. @throws RegistryError 422 if it is missing, 400 if it is malformed */
  body<Result>(read: (members: JsonMembers) => Result): Result {
    const body = this.#request.body as RequestBody | undefined;
    if (body === undefined || body.value === null || body.value === undefined) throw missingBody();
    try {
      return read(new JsonMembers(body.value, ''));
    } catch (error) {
      if (error instanceof TypeError)
        throw badBody(error.message === ' is not an object' ? 'The request body is not an object' : error.message);
      throw error;
    }
  }

  /** Makes a decision here if this instance is the leader. Otherwise forwards the request to the leader. */
  write<Response>(
    name: OperationName,
    decide: (registry: Registry) => Decision<Response>,
    respond: (response: Response) => unknown,
  ): Promise<unknown> {
    return this.writes(name, async (write) => respond(await write(decide)));
  }

  /** Like `write` for several decisions, where each sees the results of the previous ones. */
  async writes(name: OperationName, run: (write: Write) => Promise<unknown>): Promise<unknown> {
    await this.node.leaderKnown(this.settings.leaderTimeoutMs);
    try {
      return await run((decide) => this.node.write(operations[name], (registry) => decide(this.#restricted(registry))));
    } catch (error) {
      if (!(error instanceof NotLeaderError)) throw error;
      return this.#forward(name);
    }
  }

  #forward(name: OperationName): Promise<StatusResponse> {
    const { leadership } = this.node;
    if (leadership.kind !== 'other' || this.header(FORWARDED_HEADER) !== undefined) throw leaderUnknown(operations[name].hasNoLeader);
    const { identity } = leadership;
    return this.node.whileLeads(identity, (signal) =>
      forwardToLeader(identity, this.#request, operations[name].forwards, this.settings.forwarding, signal),
    );
  }

  get #query(): Record<string, string | string[]> {
    return this.#request.query as Record<string, string | string[]>;
  }
}

function wholeNumber(text: string): number {
  if (!/^[+-]?\d{1,10}$/.test(text)) throw httpError(404);
  const value = Number(text);
  if (value > 0x7fff_ffff || value < -0x8000_0000) throw httpError(404);
  return value;
}
