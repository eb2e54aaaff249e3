/** Kafka's RequestMetrics: number, size, errors and duration of requests by API. */
import type { Clock, Histogram, Meter, Metrics } from '@millrace/platform';
import { ErrorCode, errorName } from '@millrace/protocol/internal';

const NAME = 'kafka.network:type=RequestMetrics,name=';

/** The parts of a request's time, in the order in which they pass. */
const timeNames = ['RequestQueue', 'Local', 'Remote', 'Throttle', 'ResponseQueue', 'ResponseSend', 'Total'] as const;

type Times = Readonly<Record<(typeof timeNames)[number], Histogram>>;

export interface ErrorCounter {
  error(code: number): void;
}

class OfApi implements ErrorCounter {
  readonly bytes: Histogram;
  readonly times: Times;
  readonly #api: string;
  readonly #metrics: Metrics;
  readonly #byVersion: Meter[] = [];
  readonly #byError = new Map<number, Meter>();

  constructor(api: string, metrics: Metrics) {
    this.#api = api;
    this.#metrics = metrics;
    this.bytes = metrics.histogram(`${NAME}RequestBytes,request=${api}`);
    this.times = Object.fromEntries(timeNames.map((time) => [time, metrics.histogram(`${NAME}${time}TimeMs,request=${api}`)])) as Times;
  }

  request(version: number, bytes: number): void {
    const meter = (this.#byVersion[version] ??= this.#metrics.meter(`${NAME}RequestsPerSec,request=${this.#api},version=${version}`));
    meter.mark();
    this.bytes.record(bytes);
  }

  error(code: number): void {
    let meter = this.#byError.get(code);
    if (meter === undefined) {
      meter = this.#metrics.meter(`${NAME}ErrorsPerSec,request=${this.#api},error=${errorName(code)}`);
      this.#byError.set(code, meter);
    }
    meter.mark();
  }
}

/** The times of one request. Its methods are called in this order. */
export class RequestTimes {
  readonly #clock: Clock;
  readonly #api: OfApi;
  /** Kafka counts a Fetch also as that of a consumer or a follower. */
  #alsoAs: OfApi | null = null;
  readonly #queuedMs: number;
  readonly #begunMs: number;
  #localMs = 0;
  #readyMs = 0;
  #sendingMs = 0;
  #throttleMs = 0;

  constructor(clock: Clock, api: OfApi, queuedMs: number, begunMs: number) {
    this.#clock = clock;
    this.#api = api;
    this.#queuedMs = queuedMs;
    this.#begunMs = begunMs;
  }

  countAlsoAs(api: OfApi): void {
    this.#alsoAs = api;
  }

  /** The handler has done what it can without waiting for others. */
  handled(): void {
    this.#localMs = this.#clock.monotonic() - this.#begunMs;
  }

  /** The response is ready. Null if there is none to send. */
  ready(response: object | null, countErrors: (response: object, errors: ErrorCounter) => void = countAnyErrors): void {
    this.#readyMs = this.#clock.monotonic();
    if (response === null) return;
    this.#throttleMs = (response as { throttleTimeMs?: number }).throttleTimeMs ?? 0;
    countErrors(response, this.#api);
  }

  /** The write that includes this response begins. */
  sending(now: number): void {
    if (this.#sendingMs === 0) this.#sendingMs = now;
  }

  sent(now: number): void {
    this.#record(this.#api.times, now);
    if (this.#alsoAs !== null) this.#record(this.#alsoAs.times, now);
  }

  #record(times: Times, now: number): void {
    times.RequestQueue.record(this.#queuedMs);
    times.Local.record(this.#localMs);
    times.Remote.record(Math.max(0, this.#readyMs - this.#begunMs - this.#localMs));
    times.Throttle.record(this.#throttleMs);
    times.ResponseQueue.record(this.#sendingMs - this.#readyMs);
    times.ResponseSend.record(now - this.#sendingMs);
    times.Total.record(this.#queuedMs + now - this.#begunMs);
  }
}

export class RequestMetrics {
  readonly #metrics: Metrics;
  readonly #clock: Clock;
  readonly #byApi = new Map<string, OfApi>();

  constructor(metrics: Metrics, clock: Clock) {
    this.#metrics = metrics;
    this.#clock = clock;
  }

  /**
   * Counts a request.
   * @param queuedMs how long it has waited for earlier requests of its connection
   * @param begunMs the monotonic time at which it began to run
   */
  begin(api: string, version: number, bytes: number, queuedMs: number, begunMs: number): RequestTimes {
    const of = this.#of(api);
    of.request(version, bytes);
    return new RequestTimes(this.#clock, of, queuedMs, begunMs);
  }

  /** A Fetch was decoded. */
  fetch(times: RequestTimes, version: number, bytes: number, isOfBroker: boolean): void {
    const of = this.#of(isOfBroker ? 'FetchFollower' : 'FetchConsumer');
    of.request(version, bytes);
    times.countAlsoAs(of);
  }

  #of(api: string): OfApi {
    let of = this.#byApi.get(api);
    if (of === undefined) this.#byApi.set(api, (of = new OfApi(api, this.#metrics)));
    return of;
  }
}

function countAnyErrors(response: object, errors: ErrorCounter): void {
  if (!findErrors(response, errors)) errors.error(ErrorCode.NONE);
}

/** Counts the error codes in a response and in the lists in it. Returns false if there is none; codes of 0 may be left out. */
function findErrors(response: object, errors: ErrorCounter): boolean {
  let found = false;
  // Without a list of the properties: this runs for every response.
  for (const name in response) {
    const value = (response as Record<string, unknown>)[name];
    if (name === 'errorCode' || name === 'partitionErrorCode') {
      errors.error(value as number);
      found = true;
    } else if (Array.isArray(value)) {
      for (const item of value as unknown[]) {
        // Of a list of numbers or texts, the first one says enough.
        if (typeof item !== 'object' || item === null) break;
        if (findErrors(item, errors)) found = true;
      }
    }
  }
  return found;
}
