/** Reads `GET /topology` from instances of `@millrace/streams`, and makes rates of their counters. */
import { httpClient, type Clock, type HttpClient, type HttpOptions } from '@millrace/platform';
import { requestLimitMs } from '@millrace/platform/request-limit';
import type { TopologyStatus } from '@millrace/streams';
import { Measurements } from './measurements.js';
import { serviceUrl } from './service-address.js';
import { SharedRead } from './shared-read.js';

const TIMEOUT_MS = 10_000;

export interface WatchedInstance {
  readonly address: string;
  readonly status: TopologyStatus;
  /** Records per second by the name of the node; null until it is measured. */
  readonly rates: ReadonlyMap<string, number | null>;
}

export interface WatchedInstances {
  readonly instances: readonly WatchedInstance[];
  readonly problems: readonly string[];
}

export class StreamsWatch {
  readonly #http: HttpClient;
  readonly #clock: Clock;
  readonly #urls: readonly URL[];
  readonly #shared: SharedRead<WatchedInstances>;
  /** By process and node: after a restart, the counters of an instance begin again. */
  #counters = new Map<string, Measurements>();

  /** A URL has the token of its instance as the password: `http://:token@host:7070`. @throws TypeError */
  constructor(urls: readonly string[], clock: Clock, http: HttpOptions = {}) {
    this.#http = httpClient({ ...http, timeoutMs: requestLimitMs(TIMEOUT_MS, http) });
    this.#clock = clock;
    this.#urls = urls.map((url) => serviceUrl('a Streams instance', url));
    this.#shared = new SharedRead(clock, () => this.#take());
  }

  read(): Promise<WatchedInstances> {
    return this.#shared.get();
  }

  async #take(): Promise<WatchedInstances> {
    const counters = new Map<string, Measurements>();
    const results = await Promise.all(
      this.#urls.map((url) =>
        this.#measure(url, counters).catch(
          (error: unknown) => `The Streams instance at ${url.host} cannot be read: ${(error as Error).message}.`,
        ),
      ),
    );
    this.#counters = counters;
    // Two addresses can lead to the same instance, whose records must count once.
    const instances = new Map(results.flatMap((one) => (typeof one === 'string' ? [] : [[one.status.processId, one] as const])));
    return { instances: [...instances.values()], problems: results.filter((one) => typeof one === 'string') };
  }

  async #measure(url: URL, counters: Map<string, Measurements>): Promise<WatchedInstance> {
    const status = await fetchStatus(this.#http, url);
    const rates = status.nodes.map(({ name, records }) => {
      const key = `${status.processId} ${name}`;
      const counter = this.#counters.get(key) ?? new Measurements();
      counters.set(key, counter);
      if (records !== null) counter.add(this.#clock.now(), records);
      return [name, counter.rate] as const;
    });
    return { address: url.host, status, rates: new Map(rates) };
  }
}

async function fetchStatus(http: HttpClient, { origin, pathname, protocol, host, password }: URL): Promise<TopologyStatus> {
  const response = await http.fetch(`${origin}${pathname.replace(/\/$/, '')}/topology`, {
    headers: password === '' ? {} : { authorization: `Bearer ${decodeURIComponent(password)}` },
  });
  const status = (await response.json().catch(() => null)) as TopologyStatus | null;
  if (response.status === 401) throw new Error(`its token is missing or wrong. Write the address as ${protocol}//:token@${host}`);
  if (typeof status?.applicationId !== 'string' || !Array.isArray(status.nodes))
    throw new Error(`the response (status ${response.status}) is not a topology. Expected the port of serveQueries`);
  return status;
}
