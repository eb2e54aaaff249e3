/** Finds derived IDs and ports that something else has, before a process is created with them. */
import type { BrokerConfig, Endpoint } from '@millrace/config';
import type { Network } from '@millrace/platform';
import { addressText } from '@millrace/text/address';
import type { BrokerView, ClusterView } from './messages.js';
import { type Steps } from './process-settings.js';

/** A port of this machine, and what wants it. */
export interface PortUse extends Pick<Endpoint, 'host' | 'port'> {
  readonly user: string;
}

const OTHER_PORT_STEP = 'Choose another --process-port-step.';

/** @throws Error if a port of a further process is also one of `fixed` or of another process */
export function checkDistinctPorts(configs: readonly BrokerConfig[], fixed: readonly PortUse[]): void {
  const taken = [...fixed];
  for (const [index, config] of configs.entries()) {
    const own = portsOf(config);
    for (const { port, user } of index === 0 ? [] : own) {
      const other = taken.find((use) => use.port === port);
      if (other !== undefined) throw new Error(`Port ${port} is needed by ${other.user} and by ${user}. ${OTHER_PORT_STEP}`);
    }
    taken.push(...own);
  }
}

/** @throws Error if another program listens on a port of this process */
export async function checkFreePorts(network: Network, config: BrokerConfig): Promise<void> {
  for (const { host, port, user } of portsOf(config)) {
    try {
      await (await network.listen({ host, port }, (connection) => connection.destroy())).close();
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const reason = code === 'EADDRINUSE' ? `address already in use. ${OTHER_PORT_STEP}` : message;
      throw new Error(`Cannot listen on ${addressText({ host, port })} for ${user}: ${reason}`, { cause: error });
    }
  }
}

/** @throws Error if a node of another machine has the ID or an advertised address of a further process */
export function checkAgainstCluster(
  view: ClusterView,
  configs: readonly BrokerConfig[],
  directoryIdsOf: (nodeId: number) => string[],
): void {
  const [first, ...further] = configs;
  const foreign = view.brokers.filter(({ id }) => configs.every(({ nodeId }) => nodeId !== id));
  const holderOf = (endpoint: Endpoint): BrokerView | undefined =>
    foreign.find((broker) => !broker.isFenced && advertises(broker, endpoint));
  // Machines may share an address on purpose, such as that of a load balancer.
  const shared = first!.advertisedListeners.filter(holderOf).map(({ listenerName }) => listenerName);
  for (const { nodeId, advertisedListeners } of further) {
    const taken = `The node ID ${nodeId}, which is derived from node.id=${first!.nodeId}, belongs to`;
    const advice = 'Choose a --process-id-step above the highest node.id in the files of the cluster';
    if (view.controllerIds.includes(nodeId)) throw new Error(`${taken} a controller. ${advice}.`);
    const known = view.brokers.find(({ id }) => id === nodeId);
    // A process keeps its addresses when it loses its disk, and its directories when it gets other addresses.
    const isOwn = (broker: BrokerView): boolean =>
      directoryIdsOf(nodeId).some((id) => broker.directoryIds.includes(id)) ||
      (broker.directoryIds.length === 0 && directoryIdsOf(nodeId).length > 0) ||
      advertisedListeners.every((endpoint) => advertises(broker, endpoint));
    if (known !== undefined && !isOwn(known))
      throw new Error(
        `${taken} the broker at ${known.listeners.map(addressText).join(', ')}. ${advice}, ` +
          `or run 'millrace cluster unregister --id ${nodeId}' if that broker is gone for good.`,
      );
    for (const endpoint of advertisedListeners.filter(({ listenerName }) => !shared.includes(listenerName))) {
      const holder = holderOf(endpoint);
      if (holder !== undefined)
        throw new Error(
          `Broker ${nodeId} would advertise ${addressText(endpoint)}, the address of broker ${holder.id}. ${OTHER_PORT_STEP}`,
        );
    }
  }
}

/** The further processes that the cluster takes for running, as after a crash of the machine. If their ports are free, they are dead. */
export function lingeringBrokers(
  view: ClusterView,
  configs: readonly BrokerConfig[],
  directoryIdsOf: (nodeId: number) => string[],
): BrokerView[] {
  const isOwn = (broker: BrokerView, { nodeId, advertisedListeners }: BrokerConfig): boolean =>
    broker.id === nodeId &&
    directoryIdsOf(nodeId).some((id) => broker.directoryIds.includes(id)) &&
    advertisedListeners.every((endpoint) => advertises(broker, endpoint));
  return view.brokers.filter((broker) => !broker.isFenced && configs.slice(1).some((config) => isOwn(broker, config)));
}

/** The brokers with replicas that were further processes of this machine, and that have no directory here: its volume was replaced. */
export function forgottenBrokers(view: ClusterView, first: BrokerConfig, count: number, { idStep, portStep }: Steps): number[] {
  const wasOwn = (broker: BrokerView): boolean => {
    const index = (broker.id - first.nodeId) / idStep;
    if (!Number.isInteger(index) || index < count) return false;
    return first.advertisedListeners.every((endpoint) => advertises(broker, { ...endpoint, port: endpoint.port + index * portStep }));
  };
  return view.brokers.filter((broker) => broker.isFenced && broker.id in view.replicas && wasOwn(broker)).map(({ id }) => id);
}

function portsOf({ listeners, nodeId }: BrokerConfig): PortUse[] {
  return listeners.map(({ host, port, listenerName }) => ({ host, port, user: `listener ${listenerName} of broker ${nodeId}` }));
}

function advertises({ listeners }: BrokerView, endpoint: Endpoint): boolean {
  return listeners.some(({ host, port }) => host === (endpoint.host || 'localhost') && port === endpoint.port);
}
