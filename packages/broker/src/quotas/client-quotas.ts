/**
 * Client quotas (KIP-13, 124, 219, 546, 599) limit the produced and fetched bytes, the processor time and the topic changes of a user or client
 * ID. A client above its limit gets its response at once, with a throttle time, and the broker does not read its connection for that time.
 */
import type { ClientQuotasImage, MetadataImage } from '@millrace/metadata';
import { quotaKey } from '@millrace/metadata';
import { type Clock, Measurement, type Metrics, type Platform } from '@millrace/platform';
import { clientLabel, MAX_LABEL_LENGTH, shortened } from '../metrics/client-label.js';
import { type QuotaWindows, RateSamples } from './rate-samples.js';

export type ClientQuotaName = 'producer_byte_rate' | 'consumer_byte_rate' | 'request_percentage' | 'controller_mutation_rate';

export interface QuotaClient {
  /** The name of the principal. */
  readonly user: string;
  readonly clientId: string;
}

/** The clients that share a limit. */
interface Share {
  limit: number;
  readonly samples: RateSamples;
  /** For `controller_mutation_rate`: what may still be changed, and since when that is so. */
  tokens: number;
  filledMs: number;
  readonly throttledMs: Measurement;
  /** The name of its metrics; null for the connections of an address. */
  readonly bean: string | null;
  isForgotten: boolean;
}

/** Clients choose their IDs, so there can be any number. The oldest are forgotten. Long names are shortened, so this also limits the bytes. */
const MAX_SHARES = 10_000;
const SECOND_MS = 1000;
/** Responses have the time to wait as an int32. */
const MAX_WAIT_MS = 2 ** 31 - 1;

export interface ClientQuotaOptions {
  readonly windows: QuotaWindows;
  /** For `controller_mutation_rate`. */
  readonly mutationWindows: QuotaWindows;
}

export class ClientQuotas {
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  readonly #windows: QuotaWindows;
  readonly #mutationWindows: QuotaWindows;
  readonly #image: () => MetadataImage;
  #quotas: ClientQuotasImage | null = null;
  #names: ReadonlySet<string> = new Set();
  readonly #shares = new Map<string, Share>();
  /** By quota, user and client ID; null without a quota. */
  readonly #found = new Map<string, Share | null>();

  constructor(
    { clock, metrics }: Pick<Platform, 'clock' | 'metrics'>,
    { windows, mutationWindows }: ClientQuotaOptions,
    image: () => MetadataImage,
  ) {
    this.#clock = clock;
    this.#metrics = metrics;
    this.#windows = windows;
    this.#mutationWindows = mutationWindows;
    this.#image = image;
  }

  /** Whether any client has this quota. */
  has(name: ClientQuotaName | 'connection_creation_rate'): boolean {
    const { clientQuotas } = this.#image();
    if (clientQuotas !== this.#quotas) {
      this.#quotas = clientQuotas;
      this.#found.clear();
      this.#names = new Set(Array.from(clientQuotas.values(), ({ values }) => [...values.keys()]).flat());
    }
    return this.#names.has(name);
  }

  /** Counts bytes, or the share of a second in percent, and returns for how many ms the client must wait. */
  record(name: Exclude<ClientQuotaName, 'controller_mutation_rate'>, client: QuotaClient, value: number): number {
    const share = this.#share(name, client);
    if (share === null) return 0;
    const waitMs = this.#count(share, value);
    share.throttledMs.record(waitMs);
    return name === 'request_percentage' ? Math.min(waitMs, this.#windows.ms) : waitMs;
  }

  /** Counts a new connection (KIP-612), and returns 0 if it may stay, or after how many ms it must be closed. */
  connect(address: string): number {
    if (!this.has('connection_creation_rate')) return 0;
    const limitOf = (entityName: string | null): number | undefined =>
      this.#image()
        .clientQuotas.get(quotaKey([{ entityType: 'ip', entityName }]))
        ?.values.get('connection_creation_rate');
    const limit = limitOf(address) ?? limitOf(null);
    if (limit === undefined) return 0;
    const share = this.#shareOf(JSON.stringify(['ip', address]), limit);
    const waitMs = this.#count(share, 1);
    if (waitMs > 0) share.samples.record(-1, this.#clock.monotonic());
    return Math.min(waitMs, this.#windows.ms);
  }

  /** Returns after how many ms the rate is as low as the limit, if nothing is counted until then. */
  #count({ samples, limit }: Share, value: number): number {
    const now = this.#clock.monotonic();
    samples.record(value, now);
    const windowMs = this.#rateWindowMs(samples, now);
    const rate = (samples.total(now) * SECOND_MS) / windowMs;
    return rate <= limit ? 0 : Math.min(MAX_WAIT_MS, Math.round(((rate - limit) / limit) * windowMs));
  }

  /** Takes back what `record` counted, because the response was not sent. */
  unrecord(name: 'consumer_byte_rate', client: QuotaClient, value: number): void {
    this.#share(name, client)?.samples.record(-value, this.#clock.monotonic());
  }

  /** The most bytes that one response may have, so that a single one cannot exceed the quota for long. */
  maxBytes(client: QuotaClient): number {
    const share = this.#share('consumer_byte_rate', client);
    return share === null ? Infinity : (share.limit * (this.#windows.count - 1) * this.#windows.ms) / SECOND_MS;
  }

  /** The quota for the changes of one request (KIP-599). @param isStrict whether the client knows THROTTLING_QUOTA_EXCEEDED */
  mutations(client: QuotaClient, isStrict: boolean): MutationQuota {
    const share = this.#share('controller_mutation_rate', client);
    let waitMs = 0;
    return {
      take: (changes) => {
        if (share === null) return true;
        this.#refill(share);
        const isExceeded = share.tokens < 0;
        if (!isExceeded || !isStrict) share.tokens -= changes;
        // A strict client must wait only if it was refused something.
        if (isExceeded || (!isStrict && share.tokens < 0))
          waitMs = Math.min(MAX_WAIT_MS, Math.round((-share.tokens / share.limit) * SECOND_MS));
        return !isExceeded || !isStrict;
      },
      throttleTimeMs: () => waitMs,
    };
  }

  /** A new client may use the tokens of all windows at once. */
  #refill(share: Share): void {
    const now = this.#clock.monotonic();
    const burst = (share.limit * this.#mutationWindows.count * this.#mutationWindows.ms) / SECOND_MS;
    share.tokens = Math.min(burst, share.tokens + ((now - share.filledMs) * share.limit) / SECOND_MS);
    share.filledMs = now;
  }

  /** Kafka averages over all windows but one, even if the client has just come. So it may begin with a burst. */
  #rateWindowMs(samples: RateSamples, now: number): number {
    const elapsedMs = samples.elapsedMs(now);
    const missing = this.#windows.count - 1 - Math.floor(elapsedMs / this.#windows.ms);
    return Math.max(1, elapsedMs + Math.max(0, missing) * this.#windows.ms);
  }

  /** Null if no quota applies. */
  #share(name: ClientQuotaName, client: QuotaClient): Share | null {
    if (!this.has(name)) return null;
    if (client.user.length > MAX_LABEL_LENGTH || client.clientId.length > MAX_LABEL_LENGTH) return this.#findShare(name, client);
    const key = `${name}\n${client.user}\n${client.clientId}`;
    let share = this.#found.get(key);
    if (share === undefined || share?.isForgotten === true) {
      share = this.#findShare(name, client);
      remember(this.#found, key, share);
    }
    return share;
  }

  #findShare(name: ClientQuotaName, client: QuotaClient): Share | null {
    const found = this.#limitOf(name, client);
    if (found === null) return null;
    const key = JSON.stringify([name, found.user && shortened(found.user), found.clientId && shortened(found.clientId)]);
    return this.#shareOf(key, found.limit, beanOf(name, found));
  }

  #shareOf(key: string, limit: number, bean: string | null = null): Share {
    let share = this.#shares.get(key);
    if (share === undefined) {
      const samples = new RateSamples(this.#windows);
      const throttledMs = new Measurement(this.#clock);
      share = { limit, samples, tokens: Infinity, filledMs: this.#clock.monotonic(), throttledMs, bean, isForgotten: false };
      const forgotten = remember(this.#shares, key, share);
      if (forgotten !== undefined) forgotten.isForgotten = true;
      if (forgotten?.bean != null) this.#metrics.remove(forgotten.bean);
      if (bean !== null) {
        const rate = (): number => {
          const now = this.#clock.monotonic();
          return (samples.total(now) * SECOND_MS) / this.#rateWindowMs(samples, now);
        };
        this.#metrics.attributes(bean, {
          [bean.startsWith(REQUESTS) ? 'request-time' : 'byte-rate']: rate,
          'throttle-time': () => throttledMs.average,
        });
      }
    }
    share.limit = limit;
    return share;
  }

  /** The most specific quota applies. `user` and `clientId` say which clients share it; null for all. */
  #limitOf(name: ClientQuotaName, { user, clientId }: QuotaClient): { limit: number; user: string | null; clientId: string | null } | null {
    const userPart = { entityType: 'user', entityName: user };
    const clientPart = { entityType: 'client-id', entityName: clientId };
    const anyUser = { entityType: 'user', entityName: null };
    const anyClient = { entityType: 'client-id', entityName: null };
    const candidates = [
      [userPart, clientPart],
      [userPart, anyClient],
      [userPart],
      [anyUser, clientPart],
      [anyUser, anyClient],
      [anyUser],
      [clientPart],
      [anyClient],
    ];
    for (const entity of candidates) {
      const limit = this.#image().clientQuotas.get(quotaKey(entity))?.values.get(name);
      if (limit === undefined) continue;
      const hasType = (type: string): boolean => entity.some(({ entityType }) => entityType === type);
      return { limit, user: hasType('user') ? user : null, clientId: hasType('client-id') ? clientId : null };
    }
    return null;
  }
}

/** Returns what is forgotten for it. */
function remember<T>(shares: Map<string, T>, key: string, share: T): T | undefined {
  shares.set(key, share);
  const [oldest] = shares;
  if (shares.size <= MAX_SHARES || oldest === undefined) return undefined;
  shares.delete(oldest[0]);
  return oldest[1];
}

const REQUESTS = 'kafka.server:type=Request';
const beans = {
  producer_byte_rate: 'kafka.server:type=Produce',
  consumer_byte_rate: 'kafka.server:type=Fetch',
  request_percentage: REQUESTS,
};

function beanOf(name: ClientQuotaName, { user, clientId }: { user: string | null; clientId: string | null }): string | null {
  if (name === 'controller_mutation_rate') return null;
  return `${beans[name]}${user === null ? '' : `,user=${clientLabel(user)}`}${clientId === null ? '' : `,client-id=${clientLabel(clientId)}`}`;
}

/** The quota for the topics and partitions that one request creates or deletes. */
export interface MutationQuota {
  /** Counts the partitions of one topic. Returns false if the quota was used up before. */
  take(changes: number): boolean;
  /** How long the client must wait. */
  throttleTimeMs(): number;
}
