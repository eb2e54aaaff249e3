/**
 * Rates of the brokers, from the metrics that they serve for Prometheus. They need the names of docs/monitoring/jmx-exporter.yml, which
 * Millrace has by itself and Apache Kafka with the JMX exporter.
 */
import { httpClient, type Clock, type HttpClient, type HttpOptions } from '@millrace/platform';
import { requestLimitMs } from '@millrace/platform/request-limit';
import type { BrokerCharts, History } from './api.js';
import { Measurements } from './measurements.js';
import { loginHeaders, serviceUrl, shownUrl } from './service-address.js';
import { SharedRead } from './shared-read.js';

/** As in Prometheus. A broker with many partitions needs seconds. */
const TIMEOUT_MS = 10_000;

type Chart = Exclude<keyof BrokerCharts, 'problems'>;

/** The value of a chart is the sum of all samples that match. */
const charts: Readonly<Record<Chart, { readonly sample: RegExp; readonly isCounter: boolean }>> = {
  received: { sample: /^kafka_server_brokertopicmetrics_bytesin_total(?:\{\})? /, isCounter: true },
  sent: { sample: /^kafka_server_brokertopicmetrics_bytesout_total(?:\{\})? /, isCounter: true },
  // Kafka counts each Fetch once more as that of a consumer or a follower.
  requests: { sample: /^kafka_network_requestmetrics_requests_total\{(?!.*request="Fetch(?:Consumer|Follower)")/, isCounter: true },
  produceMs: { sample: /^kafka_network_requestmetrics_totaltimems\{(?=.*request="Produce")(?=.*quantile="0.99")/, isCounter: false },
};
const names = Object.keys(charts) as Chart[];

interface Source {
  readonly url: URL;
  readonly values: Readonly<Record<Chart, Measurements>>;
  problem: string | null;
}

export class MetricsWatch {
  readonly #http: HttpClient;
  readonly #clock: Clock;
  readonly #sources: readonly Source[];
  readonly #shared: SharedRead<BrokerCharts>;

  constructor(urls: readonly string[], clock: Clock, http: HttpOptions = {}) {
    this.#http = httpClient({ ...http, timeoutMs: requestLimitMs(TIMEOUT_MS, http) });
    this.#clock = clock;
    const values = (): Record<Chart, Measurements> => ({
      received: new Measurements(),
      sent: new Measurements(),
      requests: new Measurements(),
      produceMs: new Measurements(),
    });
    this.#sources = urls.map((url) => ({ url: serviceUrl('metrics', url), values: values(), problem: null }));
    this.#shared = new SharedRead(clock, () => this.#take());
  }

  read(): Promise<BrokerCharts> {
    return this.#shared.get();
  }

  async #take(): Promise<BrokerCharts> {
    const found = await Promise.all(this.#sources.map((source) => this.#scrape(source)));
    // One time for all, so that the lines of a chart have their points above each other.
    const nowMs = this.#clock.now();
    for (const [index, { values }] of this.#sources.entries())
      for (const name of names) {
        const value = found[index]?.[name];
        if (value !== undefined && value !== null) values[name].add(nowMs, value);
      }
    const linesOf = (chart: Chart): Record<string, History> =>
      Object.fromEntries(
        this.#sources.map(({ url, values }) => [url.host, charts[chart].isCounter ? values[chart].rateHistory : values[chart].history]),
      );
    return {
      received: linesOf('received'),
      sent: linesOf('sent'),
      requests: linesOf('requests'),
      produceMs: linesOf('produceMs'),
      problems: this.#sources.flatMap(({ problem }) => (problem === null ? [] : [problem])),
    };
  }

  /** Null, with a problem, if the broker does not respond. */
  async #scrape(source: Source): Promise<Readonly<Record<Chart, number | null>> | null> {
    const shown = shownUrl(source.url);
    try {
      const response = await this.#http.fetch(`${shown}${source.url.search}`, { headers: loginHeaders(source.url) });
      if (!response.ok) throw new Error(`HTTP status ${response.status}`);
      const found = samples(await response.text());
      source.problem = found.received === null ? `${shown} has no metrics with the names of docs/monitoring/jmx-exporter.yml.` : null;
      return found;
    } catch (error) {
      source.problem = `${shown}: ${(error as Error).message}`;
      return null;
    }
  }
}

/** Null for a chart without a sample. */
export function samples(text: string): Record<Chart, number | null> {
  const sums: Record<Chart, number | null> = { received: null, sent: null, requests: null, produceMs: null };
  for (const line of text.split('\n')) {
    if (!line.startsWith('kafka_')) continue;
    const name = names.find((one) => charts[one].sample.test(line));
    const value = Number(/ (\S+)$/.exec(line)?.[1]);
    if (name !== undefined && Number.isFinite(value)) sums[name] = (sums[name] ?? 0) + value;
  }
  return sums;
}
