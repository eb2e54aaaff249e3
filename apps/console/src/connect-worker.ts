/** Calls the REST API of a Kafka Connect worker. */
import { httpClient, type HttpClient, type HttpOptions } from '@millrace/platform';
import { requestLimitMs } from '@millrace/platform/request-limit';
import { ConsoleError, UnknownOutcome } from './errors.js';
import { loginHeaders, serviceUrl, shownUrl } from './service-address.js';

/** A validation may connect to the database that a connector will read. */
const TIMEOUT_MS = 20_000;

export class ConnectWorker {
  /** Without the login. */
  readonly url: string;
  readonly #http: HttpClient;
  readonly #headers: Readonly<Record<string, string>>;

  /** `url` may have a login: `https://user:password@connect.example:8083`. @throws TypeError */
  constructor(url: string, http: HttpOptions = {}) {
    this.#http = httpClient({ ...http, timeoutMs: requestLimitMs(TIMEOUT_MS, http) });
    const address = serviceUrl('the Connect worker', url);
    this.url = shownUrl(address).replace(/\/$/, '');
    this.#headers = { 'content-type': 'application/json', ...loginHeaders(address) };
  }

  /** `path` has encoded names. @throws ConsoleError with the message of the worker */
  async call<T>(method: string, path: string, body?: unknown): Promise<T> {
    let response: Response;
    let text: string;
    try {
      response = await this.#http.fetch(`${this.url}${path}`, {
        method,
        headers: this.#headers,
        ...(body !== undefined && { body: JSON.stringify(body) }),
      });
      text = await response.text();
    } catch (error) {
      throw new UnknownOutcome(
        503,
        'UNREACHABLE_CONNECT',
        `The Connect worker at ${this.url} does not respond: ${(error as Error).message}.`,
      );
    }
    if (response.ok && !/^\s*($|[[{])/.test(text))
      throw new ConsoleError(502, 'CONNECT', `${this.url} does not respond with JSON. Is this the address of a Connect worker?`);
    if (response.ok) return (text === '' ? {} : JSON.parse(text)) as T;
    const message = /"message"\s*:\s*("(?:[^"\\]|\\.)*")/.exec(text)?.[1];
    // A worker responds with 500 if its own wait times out, and goes on with the change.
    throw new (response.status >= 500 ? UnknownOutcome : ConsoleError)(
      response.status === 404 ? 404 : response.status === 409 ? 409 : 400,
      response.status === 404 ? 'CONNECTOR_NOT_FOUND' : 'CONNECT',
      message === undefined ? `The Connect worker responded with ${response.status}.` : (JSON.parse(message) as string),
    );
  }
}
