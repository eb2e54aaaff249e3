/**
 * Which brokers are one machine: the node of a configuration file, and the further processes that its supervisor derives from it. A further
 * process names that node in a feature of its registration, because Kafka's controllers and snapshots keep features that they do not know.
 */
import { featureExtensions } from '@millrace/protocol/internal';
import type { BrokerRegistration } from './broker-registration.js';
import type { FeatureRange } from './features.js';

const FEATURE_PREFIX = featureExtensions.machine.name;

export interface Machine {
  /** The `node.id` in its file, which is the ID of its first process. */
  readonly id: number;
  /** Its registered processes, in ascending order. */
  readonly brokerIds: readonly number[];
  /** The same text for machines that advertise the same host names, and so probably fail together. */
  readonly host: string;
}

/** Level 0 means that a feature is off, so every controller accepts it. */
export function machineFeature(machineId: number): FeatureRange {
  return { name: `${FEATURE_PREFIX}${machineId}`, minSupportedVersion: 0, maxSupportedVersion: 0 };
}

export function machineIdOf({ id, features }: BrokerRegistration): number {
  const named = Number(features.find(({ name }) => name.startsWith(FEATURE_PREFIX))?.name.slice(FEATURE_PREFIX.length));
  return Number.isInteger(named) ? named : id;
}

/** The machine of each broker, by the broker's ID. */
export function machinesByBroker(brokers: Iterable<BrokerRegistration>): Map<number, Machine> {
  const hosts = new Map<string, string>();
  const machines = new Map<number, Machine & { brokerIds: number[] }>();
  const byBroker = new Map<number, Machine>();
  for (const broker of [...brokers].sort((a, b) => a.id - b.id)) {
    const id = machineIdOf(broker);
    // All listeners count, because one can be a load balancer that machines share. Clients must not learn the names of other listeners.
    const names = [...new Set(broker.listeners.map(({ host }) => host))].sort().join();
    if (!hosts.has(names)) hosts.set(names, `host of ${id}`);
    const machine = machines.get(id) ?? { id, brokerIds: [], host: hosts.get(names)! };
    machine.brokerIds.push(broker.id);
    machines.set(id, machine);
    byBroker.set(broker.id, machine);
  }
  return byBroker;
}
