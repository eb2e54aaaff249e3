/** One installation of the chart, with what an operator does to it. Its clients connect from outside, through node ports. */
import { setTimeout } from 'node:timers/promises';
import type { Admin, PartitionDescription } from '@millrace/admin';
import { Kafka } from '@millrace/client';
import { expect, onTestFailed, onTestFinished } from 'vitest';
import { type ControlPlane, CORE } from './control-plane.js';
import { chart } from './helm.js';
import type { Kubelet } from './kubelet.js';
import { Load, PARTITIONS, PATIENCE_MS, TOPIC } from './load.js';
import type { Metadata } from './objects.js';

type Values = Readonly<Record<string, unknown>>;
type Login = Omit<ConstructorParameters<typeof Kafka>[0] & object, 'bootstrapServers'>;

export const NODE_PORT = 31090;
export const waiting: readonly string[] = ['--wait', '--timeout=10m'];
const defaults = {
  image: 'millrace:1',
  external: { type: 'NodePort', nodePort: NODE_PORT },
  config: { 'broker.heartbeat.interval.ms': 500 },
};

export function merged(values: Values, changes: Values): Values {
  const isMap = (value: unknown): value is Values => typeof value === 'object' && value !== null && !Array.isArray(value);
  const entries = Object.entries(changes).map(([name, value]) => {
    const old = values[name];
    return [name, isMap(value) && isMap(old) ? merged(old, value) : value];
  });
  return { ...values, ...Object.fromEntries(entries) };
}

export class Release {
  values: Values;
  readonly admin: Admin;
  readonly #plane: ControlPlane;
  readonly #kubelet: Kubelet;
  readonly #name: string;
  readonly #kafka: Kafka;
  readonly #firstEvent: number;

  constructor(plane: ControlPlane, kubelet: Kubelet, name: string, values: Values, login: Login = {}) {
    this.#plane = plane;
    this.#kubelet = kubelet;
    this.#name = name;
    this.values = merged(defaults, values);
    this.#kafka = this.client(login);
    this.admin = this.#kafka.admin({ defaultApiTimeoutMs: PATIENCE_MS });
    this.#firstEvent = kubelet.events.length;
    onTestFailed(() => console.log(kubelet.events.join('\n'), kubelet.logs()));
    onTestFinished(async () => {
      await this.admin.close();
      await plane.clients.helm(['uninstall', name, '--ignore-not-found']);
    });
  }

  client(login: Login): Kafka {
    return new Kafka({ bootstrapServers: `${this.#kubelet.address}:${NODE_PORT}`, logLevel: 'silent', ...login });
  }

  async install(): Promise<void> {
    await this.#plane.clients.helm(['install', this.#name, chart, ...waiting], this.values);
  }

  async upgrade(changes: Values, flags: readonly string[] = waiting): Promise<void> {
    const values = merged(this.values, changes);
    await this.#plane.clients.helm(['upgrade', this.#name, chart, ...flags], values);
    this.values = values;
  }

  /** No pod may wait for the others here, because the limit for that is longer than the test. */
  async uninstall(): Promise<void> {
    await this.admin.close();
    await this.#plane.clients.helm(['uninstall', this.#name]);
    await expect.poll(() => this.#plane.list(`${CORE}/pods?labelSelector=millrace/node`), { interval: 500 }).toEqual([]);
    expect(this.#kubelet.events.slice(this.#firstEvent).filter((event) => event.startsWith('hook failed'))).toEqual([]);
  }

  async load(): Promise<Load> {
    expect(await this.admin.createTopics([{ topic: TOPIC, partitions: PARTITIONS }])).toMatchObject([{ error: null }]);
    const load = new Load(this.#kafka);
    onTestFinished(() => load.stop());
    await load.progress();
    return load;
  }

  async voters(): Promise<number[]> {
    return (await this.admin.describeMetadataQuorum()).voters.map(({ replicaId }) => replicaId).toSorted((a, b) => a - b);
  }

  async settings(brokerId: number): Promise<Record<string, string | null>> {
    const [described] = await this.admin.describeConfigs([{ type: 'broker', name: String(brokerId) }]);
    return Object.fromEntries(described!.configs.map(({ name, value }) => [name, value]));
  }

  async replicaCounts(): Promise<Record<number, number>> {
    const counts: Record<number, number> = {};
    for (const id of (await this.#partitions()).flatMap(({ replicas }) => replicas)) counts[id] = (counts[id] ?? 0) + 1;
    return counts;
  }

  /** Each pod stops cleanly, and only after the one before it is ready again. */
  async expectRollingUpdate(pods: readonly string[], changes: Values): Promise<void> {
    const names = pods.map((pod) => `${this.#name}-${pod}`);
    const mark = this.#kubelet.events.length;
    await this.upgrade(changes);
    expect(this.#kubelet.events.slice(mark).filter((event) => names.some((name) => event.endsWith(name)))).toEqual(
      names.flatMap((name) => ['stopping', 'stopped', 'started', 'ready'].map((event) => `${event} ${name}`)),
    );
  }

  /** The Job before the upgrade fails with this text, and no StatefulSet changes. */
  async expectRefusal(changes: Values, text: string): Promise<void> {
    const specs = async (): Promise<unknown[]> =>
      (await this.#plane.list<{ spec: unknown }>(`${CORE.replace('/api/', '/apis/apps/')}/statefulsets`)).map(({ spec }) => spec);
    const before = await specs();
    await expect(this.upgrade(changes)).rejects.toThrow('pre-upgrade hooks failed');
    expect(this.#kubelet.pod(`${this.#name}-pre-upgrade`).log).toContain(text);
    expect(await specs()).toEqual(before);
  }

  /** One controller loses its machine and its volume. Another cannot be evicted, and if it is deleted, it stays until the first is back. */
  async expectReplacement(lostPod: string, otherPod: string): Promise<void> {
    const [lost, other] = [this.#kubelet.pod(`${this.#name}-${lostPod}`), this.#kubelet.pod(`${this.#name}-${otherPod}`)];
    const directories = async (): Promise<string[]> =>
      (await this.admin.describeMetadataQuorum()).voters.map(({ replicaDirectoryId }) => replicaDirectoryId);
    const [voters, before] = [await this.voters(), await directories()];
    const claim = `${CORE}/persistentvolumeclaims/data-${lost.name}`;
    this.#kubelet.held.add(lost.name);
    await this.#plane.send('DELETE', claim);
    await this.#plane.send('DELETE', `${CORE}/pods/${lost.name}`, { gracePeriodSeconds: 0 });
    await lost.ended;

    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: other.name } };
    const evict = (): Promise<unknown> => this.#plane.send('POST', `${CORE}/pods/${other.name}/eviction?dryRun=All`, eviction);
    await expect.poll(() => evict().catch(String)).toContain('disruption budget');
    const check = async (): Promise<string> => (await fetch(`http://${other.address}:9404/can-stop`)).text();
    await expect.poll(check, { interval: 250 }).toContain('the quorum would have 1 of 3 voters');
    await this.#plane.send('DELETE', `${CORE}/pods/${other.name}`);
    // A hook that did not wait would have ended by now.
    await setTimeout(3000);
    expect(other.isRunning).toBe(true);
    expect(other.log).not.toContain('shutting down');

    // A scheduler would not place the pod while its claim is being deleted.
    await expect
      .poll(async () => (await this.#plane.send<{ metadata: Metadata }>('GET', claim))?.metadata.deletionTimestamp)
      .toBeUndefined();
    this.#kubelet.held.delete(lost.name);
    for (const old of [lost, other])
      await expect.poll(() => this.#kubelet.pod(old.name) !== old && this.#kubelet.pod(old.name).isReady).toBe(true);
    expect(this.#kubelet.pod(lost.name).log).toContain('Formatted the volume to join');
    expect(await this.voters()).toEqual(voters);
    expect((await directories()).filter((id) => before.includes(id))).toHaveLength(2);
    await expect
      .poll(async () => (await this.#partitions()).map(({ inSyncReplicas }) => inSyncReplicas.length), { interval: 250 })
      .toEqual(Array(PARTITIONS).fill(3));
  }

  async #partitions(): Promise<readonly PartitionDescription[]> {
    return (await this.admin.describeTopics([TOPIC]))[0]!.partitions;
  }
}
