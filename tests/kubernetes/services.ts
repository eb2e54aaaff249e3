/** Stands in for DNS and kube-proxy. Both follow the EndpointSlices that Kubernetes' controller writes. */
import { randomInt } from 'node:crypto';
import { renameSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { type ControlPlane, CORE } from './control-plane.js';
import { NAMESPACE } from './helm.js';
import type { EndpointSlice, Service } from './objects.js';

export class Services {
  readonly #plane: ControlPlane;
  readonly #etc: string;
  readonly #machine: string;
  readonly #servers = new Map<number, Server>();
  readonly #sockets = new Set<Socket>();
  #targets = new Map<number, { host: string; port: number }[]>();

  constructor(plane: ControlPlane, etc: string, machine: string) {
    this.#plane = plane;
    this.#etc = etc;
    this.#machine = machine;
  }

  async update(): Promise<void> {
    const services = await this.#plane.list<Service>(`${CORE}/services`);
    const slices = await this.#plane.list<EndpointSlice>(`/apis/discovery.k8s.io/v1/namespaces/${NAMESPACE}/endpointslices`);
    const lines = ['127.0.0.1 localhost'];
    this.#targets = new Map();
    for (const { metadata, endpoints, ports } of slices) {
      const service = services.find(({ metadata: { name } }) => name === metadata.labels['kubernetes.io/service-name']);
      if (service === undefined) continue;
      const name = `${service.metadata.name}.${NAMESPACE}.svc.cluster.local`;
      for (const { addresses, hostname } of endpoints?.filter(({ conditions }) => conditions.ready) ?? []) {
        lines.push(`${addresses[0]} ${name}`, ...(hostname === undefined ? [] : [`${addresses[0]} ${hostname}.${name}`]));
        for (const { name: portName, nodePort } of service.spec.ports) {
          const port = ports?.find((one) => one.name === portName)?.port;
          if (nodePort !== undefined && port !== undefined) this.#forward(nodePort, { host: addresses[0], port });
        }
      }
    }
    writeFileSync(join(this.#etc, 'hosts.next'), `${lines.join('\n')}\n`);
    renameSync(join(this.#etc, 'hosts.next'), join(this.#etc, 'hosts'));
  }

  close(): void {
    for (const server of this.#servers.values()) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #forward(nodePort: number, target: { host: string; port: number }): void {
    this.#targets.set(nodePort, [...(this.#targets.get(nodePort) ?? []), target]);
    if (!this.#servers.has(nodePort))
      this.#servers.set(
        nodePort,
        createServer({ noDelay: true }, (socket) => this.#pass(socket, nodePort)).listen(nodePort, this.#machine),
      );
  }

  #pass(client: Socket, nodePort: number): void {
    const targets = this.#targets.get(nodePort);
    if (targets === undefined) return void client.destroy();
    const pod = connect({ ...targets[randomInt(targets.length)]!, noDelay: true });
    for (const [from, to] of [
      [client, pod],
      [pod, client],
    ] as const) {
      this.#sockets.add(from);
      from.on('error', () => to.destroy()).on('close', () => this.#sockets.delete(from));
      from.pipe(to);
    }
  }
}
