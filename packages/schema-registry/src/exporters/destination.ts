/** The registry that an exporter copies to, over Confluent's REST API. */
import { readFileSync } from 'node:fs';
import { KeyStoreError } from '@millrace/key-stores';
import { httpSettings, readHttpSettings, type HttpSettings } from '@millrace/key-stores/http-settings';
import { httpClient, nodeClock, type HttpClient, type Timers } from '@millrace/platform';
import { URL_PROPERTY } from '../core/exporter.js';
import { contextOf, contextPrefix, DEFAULT_CONTEXT, normalizedSubject } from '../core/qualified-subject.js';
import { invalidExporterConfig } from '../core/registry-error.js';
import { JsonMembers } from '../records/json-members.js';
import { copyKey, type CopiedVersion, type CopyBody } from './export-steps.js';

export interface Destination {
  /** Returns all versions of a context by `copyKey`, soft-deleted ones included. */
  list(context: string): Promise<Map<string, CopiedVersion>>;
  /** Switches a scope to IMPORT mode, so that copies keep their IDs. The destination refuses if the scope has schemas already. */
  importInto(scope: string): Promise<void>;
  register(subject: string, body: CopyBody): Promise<void>;
  /** Succeeds if the version is already deleted or does not exist. */
  delete(copy: CopiedVersion, permanent: boolean): Promise<void>;
  close(): void;
}

export class DestinationError extends Error {
  override readonly name = 'DestinationError';
  /** Null if there was no response. */
  readonly status: number | null;
  readonly code: number | null;

  constructor(status: number | null, code: number | null, message: string, options?: ErrorOptions) {
    super(message, options);
    this.status = status;
    this.code = code;
  }

  /** Whether a retry may succeed. */
  get isPassing(): boolean {
    return this.status === null || this.status >= 500 || this.status === 408 || this.status === 429;
  }
}

interface DestinationResponse {
  readonly status: number;
  readonly value: unknown;
}

const REQUEST_TIMEOUT_MS = 60_000;
const PAGE_SIZE = 500;
const SUBJECT_NOT_FOUND = 40401;
const VERSION_NOT_FOUND = 40402;
const softDeleted: ReadonlySet<number> = new Set([40404, 40406]);
const CONTENT_TYPE = 'application/vnd.schemaregistry.v1+json';
const PREFIX = 'schema.registry.';

/** @throws RegistryError 40951 if the config is not valid */
export function openDestination(config: Readonly<Record<string, string>>, timers: Timers): Destination {
  return new HttpDestination(config, timers);
}

/** @throws RegistryError 40951 if the config is not valid */
export function checkDestination(config: Readonly<Record<string, string>>, timers: Timers): void {
  openDestination(config, timers).close();
}

class HttpDestination implements Destination {
  readonly #urls: readonly URL[];
  readonly #headers: Readonly<Record<string, string>>;
  readonly #http: HttpClient;
  readonly #closing = new AbortController();

  constructor(config: Readonly<Record<string, string>>, timers: Timers) {
    this.#urls = (config[URL_PROPERTY] ?? '').split(',').map((url) => urlOf(url.trim()));
    const authorization = authorizationOf(config);
    this.#headers = { accept: CONTENT_TYPE, ...(authorization === undefined ? {} : { authorization }) };
    const defaults = { timers, timeoutMs: Infinity, connectTimeoutMs: REQUEST_TIMEOUT_MS, readTimeoutMs: REQUEST_TIMEOUT_MS };
    this.#http = httpClient({ ...defaults, ...httpSettingsOf(config) });
  }

  async list(context: string): Promise<Map<string, CopiedVersion>> {
    const copies = new Map<string, CopiedVersion>();
    const seen = new Set<string>();
    for (let offset = 0; ;) {
      const prefix = encodeURIComponent(context === DEFAULT_CONTEXT ? ':.:' : contextPrefix(context));
      const page = (await this.#request('GET', `/schemas?subjectPrefix=${prefix}&deleted=true&offset=${offset}&limit=${PAGE_SIZE}`)).value;
      const before = seen.size;
      if (!Array.isArray(page)) throw new DestinationError(502, null, 'the list of schemas is not a JSON array');
      for (const item of page) {
        const copy = readResponse('/schemas', () => copyOf(item));
        seen.add(copyKey(copy));
        // Older registries ignore the prefix.
        if (contextOf(copy.subject) === context) copies.set(copyKey(copy), copy);
      }
      // Stop when a page brings nothing new. Pages may be shorter than requested, and some registries ignore the offset.
      if (seen.size === before) return copies;
      offset += page.length;
    }
  }

  async importInto(scope: string): Promise<void> {
    const path = `/mode/${encodeURIComponent(scope)}`;
    const { value } = await this.#request('GET', `${path}?defaultToGlobal=true`);
    const mode = readResponse(path, () => new JsonMembers(value, 'mode').optionalString('mode'));
    if (mode === 'IMPORT') return;
    await this.#request('PUT', path, { mode: 'IMPORT' });
  }

  async register(subject: string, body: CopyBody): Promise<void> {
    await this.#request('POST', `/subjects/${encodeURIComponent(subject)}/versions`, body);
  }

  async delete({ subject, version }: CopiedVersion, permanent: boolean): Promise<void> {
    try {
      await this.#request('DELETE', `/subjects/${encodeURIComponent(subject)}/versions/${version}${permanent ? '?permanent=true' : ''}`);
    } catch (error) {
      const code = error instanceof DestinationError ? (error.code ?? 0) : 0;
      if (code === SUBJECT_NOT_FOUND || code === VERSION_NOT_FOUND || (!permanent && softDeleted.has(code))) return;
      throw error;
    }
  }

  close(): void {
    this.#closing.abort();
  }

  /** Tries the URLs in order until one responds. @throws DestinationError, also if the response is an error */
  async #request(method: string, path: string, body?: object): Promise<DestinationResponse> {
    let failure: DestinationError | null = null;
    for (const url of this.#urls) {
      try {
        return await this.#requestFrom(url, method, path, body);
      } catch (error) {
        if (!(error instanceof DestinationError) || !error.isPassing) throw error;
        failure = error;
      }
    }
    throw failure ?? new DestinationError(null, null, `${URL_PROPERTY} is empty`);
  }

  async #requestFrom(url: URL, method: string, path: string, body: object | undefined): Promise<DestinationResponse> {
    const where = `${method} ${url.origin}${url.pathname.replace(/\/$/, '')}${path}`;
    let response: DestinationResponse;
    try {
      response = await this.#send(url, method, path, body === undefined ? undefined : JSON.stringify(body));
    } catch (error) {
      throw new DestinationError(null, null, `${where}: ${(error as Error).message}`, { cause: error });
    }
    if (response.status < 300) return response;
    const { code, message } = refusalOf(response.value);
    throw new DestinationError(response.status, code, `${where}: ${code ?? response.status}${message === '' ? '' : `: ${message}`}`);
  }

  async #send(url: URL, method: string, path: string, body: string | undefined): Promise<DestinationResponse> {
    const response = await this.#http.fetch(url.origin + url.pathname.replace(/\/$/, '') + path, {
      method,
      headers: { ...this.#headers, ...(body !== undefined && { 'content-type': CONTENT_TYPE }) },
      ...(body !== undefined && { body }),
      redirect: 'manual',
      signal: this.#closing.signal,
    });
    return { status: response.status, value: jsonOf(await response.text()) };
  }
}

function urlOf(text: string): URL {
  try {
    return new URL(text);
  } catch (error) {
    throw invalidExporterConfig(`${URL_PROPERTY}: '${text}': ${(error as Error).message}`);
  }
}

function authorizationOf(config: Readonly<Record<string, string>>): string | undefined {
  const user = config['basic.auth.user.info'] ?? config['schema.registry.basic.auth.user.info'];
  const source = config['basic.auth.credentials.source']?.toUpperCase();
  if (source !== undefined && source !== 'USER_INFO')
    throw invalidExporterConfig(`basic.auth.credentials.source: ${source} is not supported; use USER_INFO`);
  if (source !== undefined && user === undefined)
    throw invalidExporterConfig('basic.auth.credentials.source USER_INFO needs basic.auth.user.info');
  if (user !== undefined) return `Basic ${Buffer.from(user).toString('base64')}`;
  const tokens = config['bearer.auth.credentials.source']?.toUpperCase();
  if (tokens !== undefined && tokens !== 'STATIC_TOKEN')
    throw invalidExporterConfig(`bearer.auth.credentials.source: ${tokens} is not supported; use STATIC_TOKEN`);
  const token = config['bearer.auth.token'];
  if (tokens !== undefined && token === undefined)
    throw invalidExporterConfig('bearer.auth.credentials.source STATIC_TOKEN needs bearer.auth.token');
  return token === undefined ? undefined : `Bearer ${token}`;
}

function httpSettingsOf(config: Readonly<Record<string, string>>): HttpSettings {
  const unknown = Object.keys(config).find((name) => name.startsWith(`${PREFIX}ssl.`) && !httpSettings.includes(name.slice(PREFIX.length)));
  if (unknown !== undefined) throw invalidExporterConfig(`${unknown} is not supported`);
  // Whoever may create an exporter could otherwise use the identity of this registry.
  if (config[`${PREFIX}ssl.keystore.location`])
    throw invalidExporterConfig(
      `${PREFIX}ssl.keystore.location is not supported; give ssl.keystore.key and ssl.keystore.certificate.chain with ssl.keystore.type=PEM`,
    );
  try {
    return readHttpSettings((name) => config[PREFIX + name] ?? null, readFileSync, nodeClock().now());
  } catch (error) {
    throw error instanceof KeyStoreError ? invalidExporterConfig(error.message) : error;
  }
}

/** A successful response of another shape comes from a wrong URL, which no retry corrects. */
function readResponse<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    const message = `${URL_PROPERTY} does not respond to GET ${path} as a schema registry does: ${(error as Error).message}`;
    throw new DestinationError(200, null, message, { cause: error });
  }
}

function copyOf(item: unknown): CopiedVersion {
  const members = new JsonMembers(item, 'schema');
  return {
    subject: normalizedSubject(members.string('subject')),
    version: members.integer('version'),
    id: members.integer('id'),
    deleted: members.optionalBoolean('deleted') ?? false,
  };
}

function refusalOf(value: unknown): { code: number | null; message: string } {
  const { error_code: code, message } = (typeof value === 'object' && value !== null ? value : {}) as {
    error_code?: unknown;
    message?: unknown;
  };
  return { code: typeof code === 'number' ? code : null, message: typeof message === 'string' ? message : '' };
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return null;
  }
}
