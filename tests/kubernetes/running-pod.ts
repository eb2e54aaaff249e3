/** One pod from its start to its end, as a kubelet runs it: volumes, init containers, restarts, probes, the preStop hook and signals. */
import type { ChildProcess } from 'node:child_process';
import { connect } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { type ControlPlane, CORE, NODE } from './control-plane.js';
import type { Image, Mount } from './image.js';
import type { Container, Pod, Probe } from './objects.js';
import type { Volumes } from './volumes.js';
import { watchLog } from '../settings/logged-errors.js';

export interface Machine {
  readonly plane: ControlPlane;
  readonly image: Image;
  readonly volumes: Volumes;
  readonly address: string;
  /** Gets `started`, `ready`, `stopping`, `stopped`, `crashed` and `hook failed`. */
  note(event: string, pod: string): void;
}

export interface Result {
  readonly code: number | null;
  readonly output: string;
}

export class RunningPod {
  readonly name: string;
  readonly address: string;
  readonly ended: Promise<void>;
  log = '';
  isReady = false;
  isRunning = false;
  readonly #pod: Pod;
  readonly #machine: Machine;
  readonly #network: readonly [string, ...string[]];
  readonly #paths = new Map<string, string>();
  readonly #children = new Set<ChildProcess>();
  #current?: ChildProcess;
  #isDeleted = false;

  constructor(pod: Pod, machine: Machine, address: string, network: readonly [string, ...string[]]) {
    this.name = pod.metadata.name;
    this.address = address;
    this.#pod = pod;
    this.#machine = machine;
    this.#network = network;
    this.ended = this.#run();
  }

  /** As `kubectl exec`. */
  exec(command: readonly string[]): Promise<Result> {
    return this.#spawn(this.#pod.spec.containers[0], command).result;
  }

  async updateVolumes(): Promise<void> {
    for (const volume of this.#pod.spec.volumes) this.#paths.set(volume.name, await this.#machine.volumes.provide(this.#pod, volume));
  }

  async terminate(): Promise<void> {
    if (this.#isDeleted) return;
    this.#isDeleted = true;
    const { containers, terminationGracePeriodSeconds } = this.#pod.spec;
    const timer = globalThis.setTimeout(() => this.kill(), terminationGracePeriodSeconds * 1000);
    const hook = containers[0].lifecycle?.preStop.exec.command;
    this.#machine.note('stopping', this.name);
    if (hook !== undefined && this.isRunning) {
      const { code, output } = await this.exec(hook);
      this.log += output;
      if (code !== 0 && code !== null) this.#machine.note('hook failed', this.name);
    }
    this.#current?.kill('SIGTERM');
    await this.ended;
    clearTimeout(timer);
    const { uid } = this.#pod.metadata;
    await this.#machine.plane
      .send('DELETE', `${CORE}/pods/${this.name}`, { gracePeriodSeconds: 0, preconditions: { uid } })
      .catch(() => {});
  }

  kill(): void {
    this.#isDeleted = true;
    for (const child of this.#children) killGroup(child);
  }

  async #run(): Promise<void> {
    const { initContainers = [], containers, restartPolicy } = this.#pod.spec;
    await this.#machine.plane.send('POST', `${CORE}/pods/${this.name}/binding`, { metadata: { name: this.name }, target: { name: NODE } });
    await this.#repeat(() =>
      this.updateVolumes().then(
        () => true,
        (error: Error) => ((this.log += `${error.message}\n`), false),
      ),
    );
    await this.#report('Pending');
    for (const container of initContainers) await this.#repeat(async () => (await this.#runContainer(container)) === 0);
    let code: number | null = null;
    await this.#repeat(async () => {
      code = await this.#runContainer(containers[0]);
      this.isReady = false;
      if (this.#isDeleted || restartPolicy === 'Never') return true;
      this.#machine.note('crashed', this.name);
      await this.#report('Running');
      return false;
    });
    this.#machine.note(code === 0 ? 'stopped' : 'failed', this.name);
    await this.#report(code === 0 ? 'Succeeded' : 'Failed');
  }

  async #repeat(attempt: () => Promise<boolean>): Promise<void> {
    while (!this.#isDeleted && !(await attempt())) await setTimeout(1000);
  }

  async #runContainer(container: Container): Promise<number | null> {
    const { child, result } = this.#spawn(
      container,
      container.command.map((text) => expanded(text, this.#environment(container))),
    );
    this.#current = child;
    watchLog(child);
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (this.log += text));
    if (container !== this.#pod.spec.containers[0]) return (await result).code;
    this.isRunning = true;
    this.#machine.note('started', this.name);
    await this.#report('Running');
    const exited = new AbortController();
    const probing = this.#probeAll(container, exited.signal);
    const { code } = await result;
    this.isRunning = false;
    exited.abort();
    await probing;
    return code;
  }

  async #probeAll(container: Container, signal: AbortSignal): Promise<void> {
    const { startupProbe, readinessProbe, livenessProbe } = container;
    const setReady = async (isReady: boolean): Promise<void> => {
      if (isReady === this.isReady || signal.aborted) return;
      this.isReady = isReady;
      if (isReady) this.#machine.note('ready', this.name);
      await this.#report('Running');
    };
    const watch = async (probe: Probe | undefined, onVerdict: (passes: boolean) => unknown): Promise<void> => {
      if (probe === undefined) return void (await onVerdict(true));
      for (let failures = 0; !signal.aborted; await setTimeout(probe.periodSeconds * 1000, null, { signal }).catch(() => {})) {
        failures = (await this.#passes(container, probe)) ? 0 : failures + 1;
        if ((failures === 0 || failures >= probe.failureThreshold) && (await onVerdict(failures === 0)) === 'done') return;
      }
    };
    const restart = (): unknown => signal.aborted || this.#current?.kill('SIGKILL');
    await watch(startupProbe, (passes) => (passes ? 'done' : restart()));
    await Promise.all([watch(readinessProbe, setReady), watch(livenessProbe, (passes) => passes || restart())]);
  }

  #passes({ ports }: Container, { exec, httpGet, tcpSocket, timeoutSeconds }: Probe): Promise<boolean> {
    if (exec !== undefined) return this.exec(exec.command).then(({ code }) => code === 0);
    const port = ports!.find(({ name }) => name === (httpGet ?? tcpSocket)!.port)!.containerPort;
    const signal = AbortSignal.timeout(timeoutSeconds * 1000);
    if (httpGet !== undefined)
      return fetch(`http://${this.address}:${port}${httpGet.path}`, { signal, headers: { connection: 'close' } })
        .then(async (response) => (await response.text(), response.ok))
        .catch(() => false);
    return new Promise((resolve) => {
      const socket = connect({ host: this.address, port, signal }, () => (resolve(true), socket.destroy()));
      socket.on('error', () => resolve(false));
    });
  }

  #environment({ env }: Container): Record<string, string> {
    const { name, labels } = this.#pod.metadata;
    const fields: Record<string, string> = { 'metadata.name': name, 'status.podIP': this.address, 'status.hostIP': this.#machine.address };
    for (const [label, text] of Object.entries(labels)) fields[`metadata.labels['${label}']`] = text;
    const variables: Record<string, string> = {};
    for (const { name: variable, value = '', valueFrom } of env)
      variables[variable] = valueFrom ? (fields[valueFrom.fieldRef.fieldPath] ?? '') : expanded(value, variables);
    return variables;
  }

  #spawn(container: Container, command: readonly string[]): { child: ReturnType<Image['run']>; result: Promise<Result> } {
    const { runAsUser, runAsGroup } = this.#pod.spec.securityContext;
    const mounts = container.volumeMounts.map(({ name, mountPath, readOnly }): Mount => [
      this.#paths.get(name)!,
      mountPath,
      readOnly ? 'ro' : 'rw',
    ]);
    const env = this.#environment(container);
    const child = this.#machine.image.run({ network: this.#network, user: `${runAsUser}:${runAsGroup}`, mounts, env, command });
    this.#children.add(child);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
    child.once('exit', () => (killGroup(child), this.#children.delete(child)));
    return { child, result: new Promise((resolve) => child.once('close', (code) => resolve({ code, output }))) };
  }

  /** The UID keeps the report away from a later pod with the same name. */
  async #report(phase: string): Promise<void> {
    const conditions = [{ type: 'Ready', status: this.isReady ? 'True' : 'False', lastTransitionTime: new Date().toISOString() }];
    const status = { phase, conditions, podIP: this.address, podIPs: [{ ip: this.address }], hostIP: this.#machine.address };
    await this.#machine.plane
      .send('PATCH', `${CORE}/pods/${this.name}/status`, { metadata: { uid: this.#pod.metadata.uid }, status })
      .catch((error: Error) => (this.log += `${error.message}\n`));
  }
}

/** Kubernetes replaces `$(NAME)` in commands and variables, and `$$` by `$`. */
function expanded(text: string, variables: Readonly<Record<string, string>>): string {
  return text.replaceAll(/\$\$|\$\((\w+)\)/g, (match, name?: string) => (name === undefined ? '$' : (variables[name] ?? match)));
}

function killGroup({ pid }: ChildProcess): void {
  try {
    process.kill(-pid!, 'SIGKILL');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
