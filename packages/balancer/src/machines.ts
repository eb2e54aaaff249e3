/** Which brokers are the processes of one machine. The cluster knows that, and each broker of Millrace reports it as a read-only entry. */
import type { BalanceAdmin } from './admin-port.js';

export const MACHINES_ENTRY = 'millrace.machines';

export interface Machine {
  /** The `node.id` in its file, which is the ID of its first process. */
  readonly id: number;
  /** Its registered processes, also the fenced ones. */
  readonly brokerIds: readonly number[];
  /** The same text for machines that advertise the same host names. */
  readonly host: string;
}

/**
 * The machines of a cluster. In one of Apache Kafka, each broker is a machine.
 * @throws the errors of the admin client, if no broker responds
 */
export async function describeMachines(admin: Pick<BalanceAdmin, 'describeCluster' | 'describeConfigs'>): Promise<Machine[]> {
  const { brokers } = await admin.describeCluster({ includeFencedBrokers: true });
  const found = new AbortController();
  // All are asked at once, because some may be of Apache Kafka, or dead and not fenced yet.
  const ask = async ({ nodeId }: { nodeId: number }): Promise<Machine[] | null> => {
    const [own] = await admin.describeConfigs([{ type: 'broker', name: String(nodeId), names: [MACHINES_ENTRY] }], {
      signal: found.signal,
    });
    const machines = reportedMachines(own?.configs ?? []);
    if (machines !== null) found.abort();
    return machines;
  };
  const results = await Promise.allSettled(brokers.filter(({ isFenced }) => !isFenced).map(ask));
  const responses = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  if (responses.length === 0 && results[0]?.status === 'rejected') throw results[0].reason;
  return machinesOf(brokers, responses.find((machines) => machines !== null) ?? []);
}

/** A broker that is in none of the reported machines is a machine of its own. */
export function machinesOf(
  brokers: readonly { readonly nodeId: number; readonly host: string }[],
  reported: readonly Machine[],
): Machine[] {
  const others = brokers.filter(({ nodeId }) => machineOf(reported, nodeId) === undefined);
  return [...reported, ...others.map(({ nodeId: id, host }) => ({ id, brokerIds: [id], host }))].sort((a, b) => a.id - b.id);
}

/** The brokers that node IDs stand for: all processes for the ID of a machine, and otherwise that broker alone. */
export function brokersOfNodes(machines: readonly Machine[], nodeIds: readonly number[]): number[] {
  return [...new Set(nodeIds.flatMap((nodeId) => machines.find(({ id }) => id === nodeId)?.brokerIds ?? nodeId))];
}

export function machineOf(machines: readonly Machine[], brokerId: number): Machine | undefined {
  return machines.find(({ brokerIds }) => brokerIds.includes(brokerId));
}

/** Null if the broker does not report machines. */
export function reportedMachines(configs: readonly { readonly name: string; readonly value: string | null }[]): Machine[] | null {
  // The broker writes the type `Machine` of @millrace/metadata, which has the same fields.
  return JSON.parse(configs.find(({ name }) => name === MACHINES_ENTRY)?.value ?? 'null') as Machine[] | null;
}
