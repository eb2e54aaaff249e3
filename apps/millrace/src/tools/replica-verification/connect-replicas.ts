/** Implements `ReplicaReader` with Fetch requests to each broker. */
import { adminTable } from '@millrace/config';
import { byTopic, clientSettings as networkSettings, NetworkClient } from '@millrace/network-client';
import { ErrorCode, errorMessage, KafkaError } from '@millrace/protocol/internal';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import type { AddressMap } from '../../cli/address-map.js';
import { clientOptions, clientSettings } from '../../cli/client-settings.js';
import type { ReplicaReader } from './replica-verification.js';

/** Kafka's ID for tools that read from any replica. */
const ANY_REPLICA = -2;
/** Later versions name topics by ID only. */
const LAST_VERSION_BY_NAME = 12;

export function connectReplicas(
  properties: Readonly<Record<string, string>>,
  { fetchSize, maxWaitMs }: { fetchSize: number; maxWaitMs: number },
  addressMap?: AddressMap,
): ReplicaReader {
  const options = clientOptions(clientSettings(adminTable, properties));
  const client = new NetworkClient(networkSettings({ ...options, addressMap }, 'replica-verification'));
  return {
    async fetch(nodeId, targets) {
      if (!client.metadata.view.brokers.has(nodeId)) await client.metadata.refresh();
      const topics = [...byTopic(targets)].map(([topic, list]) => ({
        topic,
        partitions: list.map(({ partition, offset: fetchOffset }) => ({ partition, fetchOffset, partitionMaxBytes: fetchSize })),
      }));
      const request = { replicaId: ANY_REPLICA, maxWaitMs, minBytes: 1, topics };
      const { errorCode, responses } = await client.send(nodeId, fetchApi, request, { maxVersion: LAST_VERSION_BY_NAME });
      if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, errorMessage(errorCode));
      return responses.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({
          topic,
          partition: partition.partitionIndex,
          nodeId,
          error: partition.errorCode === ErrorCode.NONE ? null : new KafkaError(partition.errorCode, errorMessage(partition.errorCode)),
          highWatermark: partition.highWatermark,
          records: partition.records ?? new Uint8Array(0),
        })),
      );
    },
    close: () => client.close(),
  };
}
