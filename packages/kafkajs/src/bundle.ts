/** The entry of the CommonJS bundle in the tarball. The files of ../commonjs, which tracers hook, are built on it. */
import type { NetworkClient } from '@millrace/network-client';
import type { Shared } from './cluster-link.js';
import { sharedOf } from './shared.js';

export * as api from './api.js';
export { createConsumer } from './consumer/consumer.js';
export { createProducer } from './producer/producer.js';

/** The place in kafkajs's `cluster` at which tracers read the cluster ID. */
interface TracedCluster {
  readonly brokerPool: { readonly metadata: { readonly clusterId: string | null } | null };
  /** A tracer awaits it if a producer has no metadata yet. */
  refreshMetadataIfNecessary(): Promise<unknown>;
}

/** For one producer or consumer. The metadata are null while it is not connected, and until a broker has sent them. */
export function clientParts(kafka: object): { shared: Shared; cluster: TracedCluster } {
  let link: { readonly client: NetworkClient | null } | undefined;
  const shared = { ...sharedOf(kafka), onLink: (created: typeof link): void => void (link = created) };
  const brokerPool = {
    get metadata(): TracedCluster['brokerPool']['metadata'] {
      const metadata = link?.client?.metadata;
      return metadata !== undefined && metadata.ageMs < Infinity ? { clusterId: metadata.view.clusterId } : null;
    },
  };
  const refreshMetadataIfNecessary = async (): Promise<unknown> => link?.client?.metadata.first();
  return { shared, cluster: { brokerPool, refreshMetadataIfNecessary } };
}
