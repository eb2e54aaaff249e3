/** Kubernetes' own API server and controllers, with etcd, on loopback. */
import { type ChildProcess, spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { Certificates } from '../end-to-end/certificates.js';
import { freePort } from '../processes/free-port.js';
import { Clients, NAMESPACE, programs } from './helm.js';

export const CORE = `/api/v1/namespaces/${NAMESPACE}`;
export const NODE = 'machine';
const ATTEMPTS = 20;
const CONTROLLERS = 'statefulset,deployment,replicaset,job,disruption,endpointslice,garbagecollector,serviceaccount,pvc-protection';

export class ControlPlane {
  clients!: Clients;
  readonly #directory = mkdtempSync(join(tmpdir(), 'millrace-kubernetes-'));
  readonly #certificates = new Certificates();
  readonly #token = randomUUID();
  readonly #processes: { child: ChildProcess; ended: Promise<unknown> }[] = [];
  #failure: Error | null = null;
  #server = '';
  #agent = new Agent();

  async start(): Promise<void> {
    const [etcd, peer, port] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`, await freePort()];
    const authority = this.#certificates.make('authority');
    const own = this.#certificates.make('server', { issuer: authority, names: ['IP:127.0.0.1'] });
    const [tokens, key] = [join(this.#directory, 'tokens'), join(this.#directory, 'accounts.key')];
    writeFileSync(tokens, `${this.#token},test,test,system:masters\n`);
    writeFileSync(key, generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'sec1', format: 'pem' }));
    this.#server = `https://127.0.0.1:${port}`;
    this.#agent = new Agent({ ca: readFileSync(authority.certificate), keepAlive: true });
    this.clients = new Clients({ server: this.#server, authority: authority.certificate, token: this.#token });
    this.#spawn('etcd', {
      'data-dir': join(this.#directory, 'etcd'),
      'listen-client-urls': etcd,
      'advertise-client-urls': etcd,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': `default=${peer}`,
    });
    this.#spawn('kube-apiserver', {
      'etcd-servers': etcd,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'secure-port': port,
      'endpoint-reconciler-type': 'none',
      'tls-cert-file': own.certificate,
      'tls-private-key-file': own.key,
      'token-auth-file': tokens,
      'service-account-issuer': this.#server,
      'service-account-key-file': key,
      'service-account-signing-key-file': key,
      // Nothing connects to these addresses: the names of Services resolve to their pods.
      'service-cluster-ip-range': '192.0.2.0/24',
      'enable-priority-and-fairness': false,
    });
    await this.#until('/readyz');
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted', 'pod-security.kubernetes.io/warn': 'restricted' };
    await this.send('POST', '/api/v1/namespaces', { metadata: { name: NAMESPACE, labels } });
    await this.send('POST', '/api/v1/nodes', { metadata: { name: NODE } });
    this.#spawn('kube-controller-manager', {
      kubeconfig: this.clients.kubeconfig,
      controllers: CONTROLLERS,
      'leader-elect': false,
      'secure-port': 0,
    });
    await this.#until(`${CORE}/serviceaccounts/default`);
  }

  /** Returns null for an object that does not exist. @throws Error with the message of the server */
  async send<Result = unknown>(method: string, path: string, body?: object): Promise<Result | null> {
    let [status, text] = await this.#request(method, path, body);
    // On a busy machine the API server or etcd can time out, and a lost report would leave a pod unready for ever.
    for (let attempt = 1; status >= 500 && attempt < ATTEMPTS && this.#failure === null; attempt++) {
      await setTimeout(500);
      [status, text] = await this.#request(method, path, body);
    }
    if (status === 404) return null;
    if (status >= 300) throw new Error(`${method} ${path}: ${status} ${text}`);
    return (text.startsWith('{') ? JSON.parse(text) : text) as Result;
  }

  async list<Item>(path: string): Promise<Item[]> {
    return (await this.send<{ items: Item[] }>('GET', path))?.items ?? [];
  }

  async setSecret(name: string, stringData: Readonly<Record<string, string>>): Promise<void> {
    if ((await this.send('PATCH', `${CORE}/secrets/${name}`, { stringData })) === null)
      await this.send('POST', `${CORE}/secrets`, { metadata: { name }, stringData });
  }

  async stop(): Promise<void> {
    this.clients?.close();
    this.#agent.destroy();
    for (const { child } of this.#processes) child.kill('SIGKILL');
    await Promise.all(this.#processes.map(({ ended }) => ended));
    this.#certificates.remove();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  /** A broken connection gets the status 503. */
  #request(method: string, path: string, body?: object): Promise<[status: number, text: string]> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const content = body === undefined ? '' : JSON.stringify(body);
    const headers = { authorization: `Bearer ${this.#token}`, 'content-type': type, 'content-length': Buffer.byteLength(content) };
    return new Promise((resolve) => {
      const fail = (error: Error): void => resolve([503, error.message]);
      request(this.#server + path, { method, headers, agent: this.#agent }, (response) => {
        textOf(response).then((all) => resolve([response.statusCode ?? 0, all]), fail);
      })
        .once('error', fail)
        .end(content);
    });
  }

  #spawn(name: string, flags: Readonly<Record<string, string | number | boolean>>): void {
    const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    const env = process.arch === 'arm64' ? { ETCD_UNSUPPORTED_ARCH: 'arm64' } : {};
    const child = spawn(join(programs, name), args, { env, cwd: this.#directory, stdio: ['ignore', 'ignore', 'pipe'] });
    let log = '';
    child.stderr.on('data', (text) => (log = (log + text).slice(-4000)));
    const ended = new Promise((resolve) => child.once('close', () => resolve((this.#failure ??= new Error(`${name} ended: ${log}`)))));
    this.#processes.push({ child, ended });
  }

  async #until(path: string): Promise<void> {
    while ((await this.send('GET', path).catch(() => null)) === null) {
      if (this.#failure !== null) throw this.#failure;
      await setTimeout(200);
    }
  }
}
