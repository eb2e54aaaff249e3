/**
 * Applies rules to one request. Every API checks the permission for each of its topics and groups by name, also for topic IDs and for the
 * topics of a fetch session, and can refuse each of them alone. So rules are matched in these checks, and an injected error is a denial
 * whose error code is replaced afterwards.
 */
import type { Timers } from '@millrace/platform';
import { AclOperation, AclResourceType, ErrorCode, errorMessage } from '@millrace/protocol/internal';
import { deniedCode } from '../access/guard.js';
import { Access } from '../access/node-authorizer.js';
import type { AnyHandler, RequestContext } from '../apis/handler.js';
import type { NodeServices } from '../apis/services.js';
import { refusalOf } from '../apis/shared/request-limits.js';
import { type ClientConnection, CloseConnection } from '../network/client-connection.js';
import { type FaultRule, refusesWhole } from './fault-rule.js';

export interface ActiveRule {
  readonly rule: FaultRule;
  /** Each function ends the delay of one response. */
  readonly delays: Set<() => void>;
  isCleared(): boolean;
  /** Counts a request. Returns false if the rule has ended. */
  fire(): boolean;
}

const { TOPIC, GROUP, CLUSTER } = AclResourceType;
/** The fields with which responses name a topic or a group. */
const nameFields = ['name', 'topic', 'resourceName', 'groupId', 'key'];
const forAllTopics: readonly number[] = [AclOperation.CREATE, AclOperation.DELETE, AclOperation.CLUSTER_ACTION];
let delayCount = 0;

export class FaultyRequest extends Access {
  readonly #node: NodeServices;
  readonly #context: RequestContext;
  readonly #rules: readonly ActiveRule[];
  readonly #fired = new Set<ActiveRule>();
  readonly #groups = new Set<string>();
  /** By the error code of a denial and the name of the resource: the code that the client gets. A denial by the ACLs keeps its code. */
  readonly #errors = new Map<unknown, Map<unknown, number>>();
  /** The operation on the cluster that the ACLs allow, and that replaces the permissions for the topics of this request. */
  #clusterOperation: number | null = null;

  /** @param rules those for the API and the client of the request, oldest first */
  constructor(node: NodeServices, context: RequestContext, rules: readonly ActiveRule[]) {
    super(null, { user: '', host: '', api: '' });
    this.#node = node;
    this.#context = context;
    this.#rules = rules;
  }

  /** Executes the request before it returns, so that pipelined requests keep their order. */
  async run(handler: AnyHandler, execute: (context: RequestContext) => unknown): Promise<unknown> {
    const { connection } = this.#context;
    let response: unknown = null;
    let mustClose = false;
    try {
      const result = this.#wholeRefusal(handler) ?? execute({ ...this.#context, access: this });
      // Later requests of this connection must not overtake a lost one.
      if ([...this.#fired].some(({ rule }) => rule.dropRequest)) connection.holdUntil(new Promise(() => {}));
      response = await result;
    } catch (error) {
      // With acks=0, a closed connection is the only way to report an error.
      if (!(error instanceof CloseConnection) || ![...this.#fired].some(({ rule }) => refuses(rule))) throw error;
      connection.holdUntil(new Promise(() => {}));
      mustClose = true;
    }
    // Some requests have no permission check, such as Metadata for all topics.
    this.#match((rule) => rule.topic === undefined && rule.groupId === undefined && rule.error === undefined);
    for (const active of this.#fired) {
      await delay(this.#node.platform.timers, active, connection);
      mustClose ||= active.rule.dropRequest === true || (active.rule.dropResponse === true && !active.isCleared());
    }
    if (mustClose) {
      connection.socket.destroy();
      connection.onClose(null);
    }
    // A closed connection gets its response too, because it releases the log segments that the response refers to.
    return this.#errors.size === 0 ? response : this.#withErrors(response, []);
  }

  override get isUnlimited(): boolean {
    return false;
  }

  override allowsOnAny(operation: number, resourceType: number): boolean {
    return this.#context.access.allowsOnAny(operation, resourceType);
  }

  override operationsOn(type: number, name: string, isRequested: boolean): number {
    return this.#context.access.operationsOn(type, name, isRequested);
  }

  override operationsOnCluster(isRequested: boolean): number {
    return this.#context.access.operationsOnCluster(isRequested);
  }

  override allows(operation: number, type: number, name: string, isNamed: boolean = true, references?: () => number): boolean {
    const isAllowed = this.#isCoveredByCluster(operation, type) || this.#context.access.allows(operation, type, name, isNamed, references);
    if (type === CLUSTER && !isNamed && forAllTopics.includes(operation)) {
      // With this permission for the cluster, the API would not check its topics one by one.
      if (isAllowed) this.#clusterOperation = operation;
      return false;
    }
    if (!isNamed) return isAllowed;
    const denial = deniedCode(type);
    const errorCode = isAllowed ? this.#errorFor(type, name) : denial;
    if (errorCode !== null) this.#errors.set(denial, (this.#errors.get(denial) ?? new Map<unknown, number>()).set(name, errorCode));
    return errorCode === null;
  }

  #isCoveredByCluster(operation: number, type: number): boolean {
    if (type !== TOPIC || this.#clusterOperation === null) return false;
    // A client that may create every topic still needs the permission to describe it.
    return this.#clusterOperation !== AclOperation.CREATE || operation === AclOperation.CREATE;
  }

  #errorFor(type: number, name: string): number | null {
    if (type === GROUP) this.#groups.add(name);
    const isSelected = ({ topic, groupId }: FaultRule): boolean =>
      topic === undefined
        ? groupId === undefined || (type === GROUP && name === groupId)
        : type === TOPIC && name === topic && (groupId === undefined || this.#groups.has(groupId));
    return this.#match((rule) => !refusesWhole(rule) && isSelected(rule));
  }

  #wholeRefusal({ response: codec }: AnyHandler): object | null {
    if (!this.#rules.some(({ rule }) => refusesWhole(rule))) return null;
    const refusal = refusalOf(codec, this.#context.apiVersion, 'injected fault') as object | null;
    const errorCode = refusal === null ? null : this.#match(refusesWhole);
    return errorCode === null ? null : { ...refusal, errorCode };
  }

  /**
   * Fires the selected delays and the oldest selected failure, and returns its error code. Only errors for different resources share a
   * request, because the client would not notice any other second failure.
   */
  #match(isSelected: (rule: FaultRule) => boolean): number | null {
    let failure: FaultRule | null = null;
    for (const active of this.#rules) {
      const { rule } = active;
      if (!isSelected(rule) || (fails(rule) && failure !== null)) continue;
      if (!this.#fired.has(active)) {
        const conflicts = ({ rule: other }: ActiveRule): boolean => fails(other) && (other.error === undefined || rule.error === undefined);
        if ((fails(rule) && [...this.#fired].some(conflicts)) || !active.fire()) continue;
        this.#fired.add(active);
      }
      if (fails(rule)) failure = rule;
    }
    return failure !== null && refuses(failure) ? ErrorCode[failure.error ?? 'NETWORK_EXCEPTION'] : null;
  }

  /** Returns a copy, because responses share constant parts. @param outerNames the resources that the enclosing parts name */
  #withErrors(part: unknown, outerNames: readonly unknown[]): unknown {
    if (Array.isArray(part)) return part.map((item) => this.#withErrors(item, outerNames));
    if (typeof part !== 'object' || part === null || 'byteLength' in part) return part;
    const copy: Record<string, unknown> = { ...part };
    const byId = typeof copy['topicId'] === 'string' ? this.#node.image.topicById(copy['topicId'])?.name : undefined;
    const names = [byId, ...nameFields.map((field) => copy[field]), ...outerNames];
    for (const [field, value] of Object.entries(part)) {
      if (typeof value === 'object' && value !== null) copy[field] = this.#withErrors(value, names);
      const errors = /^(e|partitionE|acknowledgeE)rrorCode$/.test(field) ? this.#errors.get(value) : undefined;
      if (errors === undefined) continue;
      const errorCode = errors.get(names.find((name) => errors.has(name))) ?? [...errors.values()][0]!;
      copy[field] = errorCode;
      const messageField = field.replace('Code', 'Message');
      if (errorCode !== value && typeof copy[messageField] === 'string') copy[messageField] = errorMessage(errorCode);
    }
    return copy;
  }
}

function refuses({ error, dropRequest }: FaultRule): boolean {
  return error !== undefined || dropRequest === true;
}

function fails(rule: FaultRule): boolean {
  return refuses(rule) || rule.dropResponse === true;
}

/** Ends early if the rule is cleared or the connection closes, so that nothing holds the response after that. */
async function delay(timers: Timers, active: ActiveRule, connection: ClientConnection): Promise<void> {
  const { delayMs = 0 } = active.rule;
  if (delayMs === 0 || connection.isClosed || active.isCleared()) return;
  const name = `delay ${++delayCount}`;
  await new Promise<void>((resolve) => {
    const end = (): void => {
      timer.cancel();
      active.delays.delete(end);
      connection.closeListeners.delete(name);
      resolve();
    };
    const timer = timers.schedule(delayMs, end, { keepAlive: false });
    active.delays.add(end);
    connection.closeListeners.set(name, end);
  });
}
