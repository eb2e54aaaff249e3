/** Strimzi's config providers: `${secrets:namespace/name:key}` is a value of a Secret or ConfigMap, read with the service account of the pod. */
import { httpClient } from '@millrace/platform';
import { addressText } from '@millrace/text/address';
import type { Machine } from './machine.js';

const ACCOUNT_DIRECTORY = '/var/run/secrets/kubernetes.io/serviceaccount';
const TIMEOUT_MS = 10_000;
/** Kubernetes limits an object to 1 MiB, and writes it in base64. */
const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;
const kinds: ReadonlyMap<string, string> = new Map([
  ['io.strimzi.kafka.KubernetesSecretConfigProvider', 'secrets'],
  ['io.strimzi.kafka.KubernetesConfigMapConfigProvider', 'configmaps'],
]);

type Values = ReadonlyMap<string, string>;

export class KubernetesValues {
  readonly #machine: Machine;
  /** By the path of the API. Null until the object is fetched. */
  readonly #objects = new Map<string, Values | null>();

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  providerOf(className: string): ((path: string, key: string) => string | undefined) | undefined {
    const kind = kinds.get(className);
    if (kind === undefined) return undefined;
    return (path, key) => {
      const [, namespace, name] = /^(?:([a-z\d][a-z\d-]*)\/)?([a-z\d][a-z\d.-]*)$/.exec(path) ?? [];
      if (name === undefined) throw new Error(`${path}: expected namespace/name`);
      const url = `/api/v1/namespaces/${namespace ?? this.#account('namespace')}/${kind}/${name}`;
      const values = this.#objects.get(url) ?? null;
      this.#objects.set(url, values);
      return values === null ? undefined : valueOf(values, key);
    };
  }

  /** Returns whether there were objects to fetch. @throws Error that names the object */
  async fetchWanted(): Promise<boolean> {
    const wanted = [...this.#objects].filter(([, values]) => values === null);
    for (const [url] of wanted) {
      try {
        const { data = {} } = JSON.parse(await this.#get(url)) as { data?: Record<string, string> };
        const decoded = (text: string): string => (url.split('/')[5] === 'secrets' ? Buffer.from(text, 'base64').toString() : text);
        this.#objects.set(url, new Map(Object.entries(data).map(([key, text]) => [key, decoded(text)])));
      } catch (error) {
        // The message of a SyntaxError quotes the text.
        const reason = error instanceof SyntaxError ? 'the response is not JSON' : (error as Error).message;
        throw new Error(`config.providers: cannot get ${url} from Kubernetes: ${reason}`, { cause: error });
      }
    }
    return wanted.length > 0;
  }

  #account(name: string): string {
    return this.#machine.readText(`${ACCOUNT_DIRECTORY}/${name}`).trim();
  }

  async #get(path: string): Promise<string> {
    const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = '443' } = this.#machine.environment;
    if (!host) throw new Error('KUBERNETES_SERVICE_HOST is not set, so this process does not run in a pod');
    const headers = { authorization: `Bearer ${this.#account('token')}`, accept: 'application/json', connection: 'close' };
    const tls = { ca: this.#account('ca.crt') };
    const http = httpClient({ tls, proxy: false, timeoutMs: TIMEOUT_MS, maxResponseBytes: MAX_RESPONSE_BYTES });
    const response = await http.fetch(`https://${addressText({ host, port: Number(port) })}${path}`, { headers, redirect: 'manual' });
    if (response.status !== 200) throw new Error(`status ${response.status}. The service account needs the verb get for it`);
    return response.text();
  }
}

/** A key such as `*.crt` joins all matching values. */
function valueOf(values: Values, key: string): string | undefined {
  if (!/[*?]/.test(key)) return values.get(key);
  const source = key
    .replaceAll(/[^\w*?]/g, '\\$&')
    .replaceAll('?', '.')
    .replaceAll('*', '.*');
  const pattern = new RegExp(`^${source}$`);
  const matching = [...values.keys()].filter((name) => pattern.test(name)).toSorted();
  return matching.length === 0 ? undefined : matching.map((name) => values.get(name)).join('\n');
}
