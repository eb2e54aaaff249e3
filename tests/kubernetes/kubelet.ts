/** Stands in for the scheduler and the kubelet: runs each pod of the API server as processes in a network namespace, with a new address. */
import { setTimeout } from 'node:timers/promises';
import { IsolatedHosts } from '../processes/isolated-hosts.js';
import { type ControlPlane, CORE } from './control-plane.js';
import type { Image } from './image.js';
import type { Pod } from './objects.js';
import { type Machine, RunningPod } from './running-pod.js';
import { Services } from './services.js';
import { Volumes } from './volumes.js';

const HOSTS = 20;

export class Kubelet {
  /** What has happened, such as `ready millrace-broker-0`. */
  readonly events: string[] = [];
  /** The names of pods that do not start yet, as if no machine were free. */
  readonly held: Set<string> = new Set();
  readonly #hosts = new IsolatedHosts(HOSTS);
  /** The address of the machine, with the node ports. */
  readonly address: string = this.#hosts.address(254);
  readonly #freeHosts = Array.from({ length: HOSTS }, (_, index) => index + 1);
  readonly #pods = new Map<string, RunningPod>();
  readonly #machine: Machine;
  readonly #services: Services;
  readonly #running: Promise<void>;
  #isStopped = false;

  constructor(plane: ControlPlane, image: Image) {
    const note = (event: string, pod: string): void => void this.events.push(`${event} ${pod}`);
    this.#machine = { plane, image, volumes: new Volumes(plane), address: this.address, note };
    this.#services = new Services(plane, image.etc, this.address);
    this.#running = this.#run();
  }

  /** The latest pod whose name begins like this. */
  pod(prefix: string): RunningPod {
    const pod = [...this.#pods.values()].findLast(({ name }) => name.startsWith(prefix));
    if (pod === undefined) throw new Error(`no pod ${prefix} has started`);
    return pod;
  }

  logs(): string {
    return [...this.#pods.values()].map(({ name, log }) => `--- ${name}\n${log.slice(-5000)}`).join('\n');
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    try {
      await this.#running;
    } finally {
      for (const pod of this.#pods.values()) pod.kill();
      await Promise.allSettled([...this.#pods.values()].map(({ ended }) => ended));
      this.#services.close();
      this.#hosts.remove();
      this.#machine.volumes.remove();
    }
  }

  async #run(): Promise<void> {
    for (; !this.#isStopped; await setTimeout(250)) {
      await this.#services.update();
      const pods = await this.#machine.plane.list<Pod>(`${CORE}/pods`);
      for (const [uid, running] of this.#pods) if (!pods.some(({ metadata }) => metadata.uid === uid)) running.kill();
      for (const pod of pods) {
        const { uid, name, deletionTimestamp } = pod.metadata;
        if (deletionTimestamp !== undefined) void this.#pods.get(uid)?.terminate();
        else if (!this.#pods.has(uid) && !this.held.has(name)) this.#start(pod);
      }
    }
  }

  #start(pod: Pod): void {
    const host = this.#freeHosts.shift()!;
    const running = new RunningPod(pod, this.#machine, this.#hosts.address(host), this.#hosts.command(host));
    this.#pods.set(pod.metadata.uid, running);
    void running.ended.then(() => this.#freeHosts.push(host));
  }
}
