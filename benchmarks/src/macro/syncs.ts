/**
 * Whether a broker syncs a record to disk before it acknowledges it with acks=all. Millrace does so by default if no other machine has a
 * copy, and Apache Kafka does not. A comparison is fair only if both brokers give the same guarantee.
 */
import { Admin } from '@millrace/admin';
import { addressText } from '@millrace/text/address';
import type { Address } from '../arguments.js';

const SYNC_SETTING = 'millrace.sync.unreplicated.enable';
const FLUSH_SETTING = 'log.flush.interval.messages';

/** Apache Kafka ignores it, so both brokers can get it. */
export const WITHOUT_SYNCS: string = `${SYNC_SETTING}=false`;
export const WITH_SYNCS: string = `${SYNC_SETTING}=true`;
export const APACHE_WITH_SYNCS: string = `${FLUSH_SETTING}=1`;

export const WITHOUT_SYNCS_NOTE: string = `Without syncs: Apache Kafka's default, and Millrace with ${WITHOUT_SYNCS}.`;
export const WITH_SYNCS_NOTE: string = `With syncs: Millrace's default on one node, and Apache Kafka with ${APACHE_WITH_SYNCS}.`;
export const CLUSTER_NOTE = 'Without syncs: the default of both brokers for partitions with replicas on several machines.';

/** Whether a running broker syncs the records of a topic with one replica. Null if its settings do not say so. */
export async function syncsAt(address: Address): Promise<boolean | null> {
  const admin = new Admin({ bootstrapServers: addressText(address), logLevel: 'error' });
  try {
    const { brokers } = await admin.describeCluster();
    const [described] = await admin.describeConfigs([{ type: 'broker', name: String(brokers[0]!.nodeId) }]);
    const valueOf = (setting: string): string | null => described!.configs.find(({ name }) => name === setting)?.value ?? null;
    if (valueOf(SYNC_SETTING) === 'true' || valueOf(FLUSH_SETTING) === '1') return true;
    // Other brokers, such as Redpanda, have rules of their own.
    return valueOf(FLUSH_SETTING) === null ? null : false;
  } finally {
    await admin.close();
  }
}

/** Says what the brokers of a table guarantee, and warns unless that is the same. */
export function syncsNote(brokers: readonly { readonly name: string; readonly syncs: boolean | null }[]): string {
  const texts = brokers.map(({ name, syncs }) => `${name} ${syncs === null ? 'with unknown' : syncs ? 'with' : 'without'} syncs`);
  const isEqual = brokers.length === 1 || brokers.every(({ syncs }) => syncs !== null && syncs === brokers[0]!.syncs);
  return [
    `${texts.join(', ')}. By default, one node of Millrace syncs before it acknowledges, and Apache Kafka does not.`,
    ...(isEqual ? [] : ['WARNING: the brokers may give different guarantees, so their results are not comparable.']),
  ].join('\n');
}
