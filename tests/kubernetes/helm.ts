/** Runs Helm and kubectl with a kubeconfig of the test and nothing of the user's, so that they cannot reach another cluster. */
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export const chart: string = join(import.meta.dirname, '../../deploy/helm/millrace');
export const programs: string = join(import.meta.dirname, '../.cache/kubernetes/bin');
export const NAMESPACE = 'shop';

export function missingKubernetes(): string | null {
  const missing = ['helm', 'kubectl', 'etcd', 'kube-apiserver', 'kube-controller-manager'].filter(
    (name) => !existsSync(join(programs, name)),
  );
  return missing.length === 0 ? null : `missing: ${missing.join(', ')}, which .ci/install fetches`;
}

export interface Server {
  readonly server: string;
  readonly authority?: string;
  readonly token?: string;
}

export class Clients {
  readonly #home = mkdtempSync(join(tmpdir(), 'millrace-helm-'));
  readonly kubeconfig: string = join(this.#home, 'kubeconfig');
  readonly #ended = new AbortController();
  #files = 0;

  constructor({ server, authority, token }: Server) {
    const config = {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: 'test', cluster: { server, 'certificate-authority': authority } }],
      users: [{ name: 'test', user: { token } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace: NAMESPACE } }],
      'current-context': 'test',
    };
    writeFileSync(this.kubeconfig, JSON.stringify(config), { mode: 0o600 });
  }

  /** A text as `values` is YAML. @throws Error with the output */
  helm(args: readonly string[], values?: object | string): Promise<string> {
    const text = typeof values === 'object' ? JSON.stringify(values) : values;
    const program = process.env['MILLRACE_HELM'] ?? join(programs, 'helm');
    return this.#run(program, text === undefined ? args : [...args, '--values', this.#file(text)]);
  }

  kubectl(args: readonly string[], objects: string): Promise<string> {
    return this.#run(join(programs, 'kubectl'), [...args, '--filename', this.#file(objects)]);
  }

  close(): void {
    this.#ended.abort();
    rmSync(this.#home, { recursive: true, force: true });
  }

  #file(text: string): string {
    const path = join(this.#home, `${this.#files++}.yaml`);
    writeFileSync(path, text);
    return path;
  }

  #run(program: string, args: readonly string[]): Promise<string> {
    const options = { env: { HOME: this.#home, KUBECONFIG: this.kubeconfig }, maxBuffer: 2 ** 26, signal: this.#ended.signal };
    return new Promise((resolve, reject) => {
      execFile(program, ['--kubeconfig', this.kubeconfig, ...args], options, (error, stdout, stderr) =>
        error === null ? resolve(stdout) : reject(new Error(`${stderr}${stdout}` || error.message)),
      );
    });
  }
}
