/** Sends the requests of the admin calls to the right broker, with retries, and makes errors of their error codes. */
import { addressText, type Api, type ChannelOptions, type NetworkClient, type Versioned } from '@millrace/network-client';
import { withTimeout } from '@millrace/network-client';
import { NetworkError } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { ErrorCode, errorMessage, KafkaError, type Decoded } from '@millrace/protocol/internal';

const NO_CONTROLLER = 'no controller is active. Do most of the controllers run, and can they reach each other?';

export interface AdminContext {
  readonly client: NetworkClient;
  /** `default.api.timeout.ms`: how long a call keeps trying. */
  readonly timeoutMs: number;
  /** How long the broker may wait for a change to complete. Default: `requestTimeoutMs`. */
  readonly brokerTimeoutMs?: number;
}

/** The outcome of one item of a call: `error` is null if it succeeded. */
export interface ItemResult {
  readonly error: KafkaError | null;
}

/** Returns null for NONE. Otherwise the message begins with `what`, and the cause has the broker's message alone. */
export function itemError(errorCode: number, what: string, detail?: string | null): KafkaError | null {
  if (errorCode === ErrorCode.NONE) return null;
  const words = detail ?? errorMessage(errorCode);
  return new KafkaError(errorCode, `${what}: ${words}`, { cause: new KafkaError(errorCode, words) });
}

/** @throws KafkaError unless the code is NONE */
export function throwIfError(errorCode: number, what: string, detail?: string | null): void {
  const error = itemError(errorCode, what, detail);
  if (error !== null) throw error;
}

/**
 * Retries until `timeoutMs` is over, and then rejects even if a request is still in flight. The cluster may or may not have carried it out.
 * @throws the last failure
 */
export function retry<T>(
  { client, timeoutMs }: AdminContext,
  what: string,
  attempt: () => Promise<T>,
  beforeRetry?: (error: Error) => void | Promise<void>,
): Promise<T> {
  let last: unknown = new NetworkError('ETIMEDOUT', 'no response yet');
  const inTime = (remainingMs: number): Promise<T> => {
    const attempted = attempt().catch((error: unknown) => Promise.reject((last = error)));
    return withTimeout(client.platform.timers, remainingMs, attempted, () => Promise.reject(last));
  };
  return client.retry(what, timeoutMs, inTime, beforeRetry);
}

/** Sends to the controller, and again if another broker has become the controller. `codes` returns the error codes of a response. */
export function sendToController<Request, Response>(
  context: AdminContext,
  api: Api<Request, Response>,
  message: Versioned<Request>,
  codes: (response: Decoded<Response>) => readonly number[],
): Promise<Decoded<Response>> {
  let withoutController: KafkaError | null = null;
  return retry(
    context,
    api.name,
    async () => {
      const response = await context.client.sendToController(api, message).catch((error: unknown) => {
        // Without a controller, brokers that died stay in the metadata. An attempt to reach one would hide the cause.
        throw error instanceof NetworkError && withoutController !== null ? withoutController : error;
      });
      if (codes(response).includes(ErrorCode.NOT_CONTROLLER))
        throw (withoutController = new KafkaError(ErrorCode.NOT_CONTROLLER, NO_CONTROLLER));
      return response;
    },
    () => refresh(context),
  );
}

export interface QuotaOptions {
  /** Waits and tries again if `controller_mutation_rate` of this client is used up. Default: true. */
  readonly retryOnQuotaViolation?: boolean;
}

/**
 * Sends the items that the quota for changes refuses again, after the time that the controller names (KIP-599). A new topic that waits for
 * a broker to register is sent again too, because Apache Kafka's brokers forward that refusal at once.
 * @param isOf whether a result is that of an item
 */
export async function sendWithinQuota<Item, Result extends ItemResult>(
  { client, timeoutMs }: AdminContext,
  items: readonly Item[],
  isOf: (item: Item, result: Result) => boolean,
  { retryOnQuotaViolation = true }: QuotaOptions,
  send: (items: readonly Item[]) => Promise<{ throttleTimeMs: number; results: Result[] }>,
): Promise<Result[]> {
  const { clock, timers } = client.platform;
  const deadlineMs = clock.monotonic() + timeoutMs;
  let { throttleTimeMs, results } = await send(items);
  for (;;) {
    const isRefused = ({ error }: Result): boolean =>
      error?.code === ErrorCode.THROTTLING_QUOTA_EXCEEDED || error?.code === ErrorCode.LEADER_NOT_AVAILABLE;
    const refused = items.filter((item) => results.some((result) => isRefused(result) && isOf(item, result)));
    const delayMs = Math.max(throttleTimeMs, client.settings.retryBackoffMs);
    if (!retryOnQuotaViolation || refused.length === 0 || clock.monotonic() + delayMs >= deadlineMs) return results;
    await sleep(timers, delayMs);
    const later = await send(refused);
    throttleTimeMs = later.throttleTimeMs;
    results = results.map((result) => {
      const item = isRefused(result) ? refused.find((one) => isOf(one, result)) : undefined;
      return later.results.find((newer) => item !== undefined && isOf(item, newer)) ?? result;
    });
  }
}

export function sendToAny<Request, Response>(
  context: AdminContext,
  api: Api<Request, Response>,
  message: Versioned<Request>,
  options?: ChannelOptions,
): Promise<Decoded<Response>> {
  return retry(context, api.name, () => context.client.sendToAny(api, message, options));
}

/** For reads that help to explain an outage. If all brokers are fenced, the metadata lists none, but the bootstrap servers still respond. */
export function sendToAnyEvenFenced<Request, Response>(
  context: AdminContext,
  api: Api<Request, Response>,
  message: Versioned<Request>,
): Promise<Decoded<Response>> {
  const { client } = context;
  let attempts = 0;
  return retry(context, api.name, async () => {
    if (client.metadata.view.brokers.size > 0) return client.sendToAny(api, message);
    const { brokers } = await client.metadata.refresh();
    const servers = client.settings.bootstrap.map((address, index) => ({ ...address, nodeId: -1 - index, rack: null }));
    if (brokers.size === 0) return client.send(servers[attempts++ % servers.length]!, api, message);
    // One server has just responded, while any other broker of its list can be frozen. If it is not listed, it can be fenced and behind.
    const listed = [...brokers.values()].map(addressText);
    const responding = servers.find((server) => listed.includes(addressText(server)) && client.pool.openedConnection(server) !== null);
    if (responding === undefined || client.settings.usesControllers) return client.sendToAny(api, message);
    return client.send(responding, api, message);
  });
}

export function sendToBroker<Request, Response>(
  context: AdminContext,
  nodeId: number,
  api: Api<Request, Response>,
  message: Versioned<Request>,
): Promise<Decoded<Response>> {
  return retry(context, `${api.name} to broker ${nodeId}`, async () => {
    if (!context.client.metadata.view.brokers.has(nodeId)) await context.client.metadata.refresh();
    return context.client.send(nodeId, api, message);
  });
}

/** Sends to the group's coordinator, and again while it is loading or has moved. `code` returns the error code of a response. */
export function sendToCoordinator<Request, Response>(
  context: AdminContext,
  groupId: string,
  api: Api<Request, Response>,
  message: Versioned<Request>,
  code: (response: Decoded<Response>) => number,
  options?: ChannelOptions,
): Promise<Decoded<Response>> {
  return retry(context, `${api.name} for group '${groupId}'`, async () => {
    const response = await context.client.sendToCoordinator('group', groupId, api, message, options);
    const errorCode = code(response);
    switch (errorCode) {
      case ErrorCode.NOT_COORDINATOR:
      case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
        context.client.coordinators.forget('group', groupId);
        throw new KafkaError(errorCode);
      default:
        return response;
    }
  });
}

/** For a request that takes a list of groups: sends it for one, and returns that group's part of the response. */
export async function sendForGroup<Request, Response>(
  context: AdminContext,
  groupId: string,
  api: Api<Request, Response>,
  message: Versioned<Request>,
  options?: ChannelOptions,
): Promise<GroupOf<Decoded<Response>>> {
  const groupOf = (response: unknown): { errorCode: number } | undefined => (response as { groups: { errorCode: number }[] }).groups[0];
  const codeOf = (response: unknown): number => groupOf(response)?.errorCode ?? ErrorCode.NONE;
  const group = groupOf(await sendToCoordinator(context, groupId, api, message, codeOf, options));
  if (group === undefined)
    throw new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, `${api.name} of '${groupId}': the response contains no group`);
  return group as GroupOf<Decoded<Response>>;
}

type GroupOf<Response> = Response extends { readonly groups: readonly (infer Group)[] } ? Group : never;

/** Sends to these brokers, or to all, at the same time. @throws the first failure */
export async function sendToBrokers<Request, Response>(
  context: AdminContext,
  nodeIds: readonly number[] | undefined,
  api: Api<Request, Response>,
  message: Versioned<Request>,
): Promise<{ nodeId: number; response: Decoded<Response> }[]> {
  const view = await retry(context, api.name, () => context.client.metadata.refresh());
  return Promise.all(
    [...new Set(nodeIds ?? view.brokers.keys())].map(async (nodeId) => ({
      nodeId,
      response: await sendToBroker(context, nodeId, api, message),
    })),
  );
}

/** Finds out who leads now, before a request is sent again. */
export async function refresh(context: AdminContext): Promise<void> {
  await context.client.metadata.refresh().catch(() => {}); // the next attempt fails with the reason
}
