import type { BrokerNode } from '@millrace/network-client';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { describeClusterApi } from '@millrace/protocol/messages/describe-cluster';
import { retry, sendToAny, sendToAnyEvenFenced, throwIfError, type AdminContext } from './admin-context.js';

const CONTROLLERS = 2;

export interface ClusterDescription {
  readonly clusterId: string;
  /** The broker that takes changes: with KRaft any broker, which forwards them; from controllers the active one. -1 if there is none. */
  readonly controllerId: number;
  /** The controllers, if the client uses `bootstrapControllers`. */
  readonly brokers: readonly (BrokerNode & { readonly isFenced: boolean })[];
}

export async function describeCluster(
  context: AdminContext,
  options: { includeFencedBrokers?: boolean } = {},
): Promise<ClusterDescription> {
  const send = options.includeFencedBrokers === true ? sendToAnyEvenFenced : sendToAny;
  const response = await send(context, describeClusterApi, (version) => ({
    includeClusterAuthorizedOperations: false,
    ...(context.client.settings.usesControllers ? { endpointType: CONTROLLERS } : {}),
    ...(version >= 2 ? { includeFencedBrokers: options.includeFencedBrokers === true } : {}),
  })).catch((error: unknown) => {
    if (error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION && !context.client.settings.usesControllers)
      return null;
    throw error;
  });
  if (response === null) return fromMetadata(context);
  throwIfError(response.errorCode, 'DescribeCluster', response.errorMessage);
  const brokers = response.brokers.map(({ brokerId: nodeId, host, port, rack, isFenced }) => ({ nodeId, host, port, rack, isFenced }));
  return { clusterId: response.clusterId, controllerId: response.controllerId, brokers };
}

/** For servers without DescribeCluster, such as Azure Event Hubs. Metadata lists no fenced brokers. */
async function fromMetadata(context: AdminContext): Promise<ClusterDescription> {
  const response = await retry(context, 'Metadata', () => context.client.metadata.ask({ topics: [], allowAutoTopicCreation: false }));
  const brokers = response.brokers.map(({ nodeId, host, port, rack }) => ({ nodeId, host, port, rack, isFenced: false }));
  return { clusterId: response.clusterId ?? '', controllerId: response.controllerId, brokers };
}
