/** A schema registry in this process, as a `fetch` for the client. It records the requests. */
import { checkCompatibility, md5, parseSchema, schemaGuid, type CompatibilityLevel, type SchemaReference } from '@millrace/schema';
import { SchemaRegistryClient, type Fetch, type FetchInit, type SchemaRegistryOptions, type SchemaToRegister } from '@millrace/serde';

interface Stored extends SchemaToRegister {
  subject: string;
  version: number;
  id: number;
  guid: string;
}

export class FakeRegistry {
  readonly requests: string[] = [];
  readonly stored: Stored[] = [];
  readonly #keks = new Map<string, Record<string, unknown>>();
  readonly #deks: Record<string, unknown>[] = [];
  /** Checked for schemas without references that a client registers. */
  level: CompatibilityLevel = 'NONE';
  nowMs = 1_700_000_000_000;
  /** Responses that are returned before all others, to test failures. */
  readonly failures: { status: number; body: string }[] = [];

  readonly fetch: Fetch = async (url, init) => {
    const { pathname, searchParams } = new URL(url);
    this.requests.push(`${init.method} ${pathname}`);
    const failure = this.failures.shift();
    const { status, body } = failure ?? this.#respond(pathname.split('/').slice(1).map(decodeURIComponent), searchParams, init);
    return { status, headers: { get: () => null }, text: async () => (typeof body === 'string' ? body : JSON.stringify(body)) };
  };

  client(options: Partial<SchemaRegistryOptions> = {}): SchemaRegistryClient {
    return new SchemaRegistryClient({ urls: 'http://registry', fetch: this.fetch, retryWaitMs: 0, ...options });
  }

  register(subject: string, sent: SchemaToRegister): Stored {
    const content = this.#content(sent);
    const ofSubject = this.stored.filter((stored) => stored.subject === subject);
    const known = ofSubject.find(({ guid }) => guid === content.guid);
    if (known !== undefined) return known;
    const id = this.stored.find(({ guid }) => guid === content.guid)?.id ?? Math.max(0, ...this.stored.map((stored) => stored.id)) + 1;
    const stored = { ...sent, ...content, subject, version: ofSubject.length + 1, id };
    this.stored.push(stored);
    return stored;
  }

  /** Stores a schema without the checks for new ones, as a registry may have done years ago. */
  store(subject: string, sent: SchemaToRegister): void {
    this.stored.push({ ...sent, ...this.#content(sent, false), subject, version: 1, id: this.stored.length + 1 });
  }

  #content(sent: SchemaToRegister, isNew = true): { schemaType: 'AVRO' | 'JSON' | 'PROTOBUF'; schema: string; guid: string } {
    const resolve = ({ subject, version }: SchemaReference) =>
      this.stored.find((stored) => stored.subject === subject && stored.version === version);
    const { schemaType = 'AVRO', references = [], metadata, ruleSet } = sent;
    const schema = parseSchema(schemaType, { schema: sent.schema, references, resolve, isNew }).canonicalString;
    return {
      schemaType,
      schema,
      guid: schemaGuid({ schema, references, ...(metadata && { metadata }), ...(ruleSet && { ruleSet }) }, md5),
    };
  }

  #respond(path: string[], query: URLSearchParams, init: FetchInit): { status: number; body: unknown } {
    const sent = init.body === undefined ? {} : (JSON.parse(init.body) as Record<string, unknown>);
    const [root, name, part, last] = path;
    if (root === 'schemas')
      return found(
        this.stored.find(({ id, guid }) => (name === 'ids' ? id === Number(part) : guid === part)),
        40403,
        `Schema ${part} not found`,
      );
    if (root === 'dek-registry') return this.#keys(path.slice(3), query, init.method, sent);
    if (root === 'config') return { status: 200, body: { compatibilityLevel: this.level } };
    if (root !== 'subjects' || name === undefined) return { status: 404, body: { error_code: 404, message: 'HTTP 404 Not Found' } };
    const versions = this.stored.filter(({ subject }) => subject === name);
    if (part === 'versions' && init.method === 'POST' && !this.#accepts(versions, sent as unknown as SchemaToRegister))
      return { status: 409, body: { error_code: 409, message: 'Schema being registered is incompatible with an earlier schema' } };
    if (part === 'versions' && init.method === 'POST')
      return { status: 200, body: this.register(name, sent as unknown as SchemaToRegister) };
    if (part === 'versions' && last === undefined)
      return found(versions.length === 0 ? undefined : versions.map(({ version }) => version), 40401, `Subject '${name}' not found.`);
    if (part === 'versions')
      return found(
        last === 'latest' ? versions.at(-1) : versions.find(({ version }) => version === Number(last)),
        40402,
        `Version ${last} not found.`,
      );
    if (part === 'metadata') {
      const pairs = query.getAll('key').map((key, index) => [key, query.getAll('value')[index]]);
      return found(
        versions.findLast(({ metadata }) => pairs.every(([key, value]) => metadata?.properties?.[key ?? ''] === value)),
        40403,
        'Schema not found',
      );
    }
    const { guid } = this.#content(sent as unknown as SchemaToRegister);
    return found(
      versions.find((stored) => stored.guid === guid),
      versions.length === 0 ? 40401 : 40403,
      versions.length === 0 ? `Subject '${name}' not found.` : 'Schema not found',
    );
  }

  #accepts(versions: readonly Stored[], sent: SchemaToRegister): boolean {
    if (this.level === 'NONE' || versions.some(({ guid }) => guid === this.#content(sent).guid)) return true;
    const parsed = ({ schemaType = 'AVRO', schema }: SchemaToRegister) => parseSchema(schemaType, { schema });
    const earlier = versions.map((one) => ({ schema: parsed(one), version: one.version }));
    return checkCompatibility(parsed(sent), this.level.endsWith('_TRANSITIVE') ? earlier : earlier.slice(-1), this.level).isCompatible;
  }

  #keys(path: string[], query: URLSearchParams, method: string, sent: Record<string, unknown>): { status: number; body: unknown } {
    const [kek, , subject, , version] = path;
    if (kek === undefined) {
      this.#keks.set(String(sent['name']), sent);
      return { status: 200, body: sent };
    }
    if (path.length === 1) return found(this.#keks.get(kek), 40470, 'Key not found');
    if (method === 'POST') {
      const dek = { ...sent, kekName: kek, ts: this.nowMs };
      this.#deks.push(dek);
      return { status: 200, body: dek };
    }
    const deks = this.#deks.filter(
      (dek) => dek['kekName'] === kek && dek['subject'] === subject && dek['algorithm'] === query.get('algorithm'),
    );
    return found(
      version === 'latest' || version === '-1' ? deks.at(-1) : deks.find((dek) => dek['version'] === Number(version)),
      40470,
      'Key not found',
    );
  }
}

function found(body: unknown, code: number, message: string): { status: number; body: unknown } {
  return body === undefined ? { status: 404, body: { error_code: code, message } } : { status: 200, body };
}
