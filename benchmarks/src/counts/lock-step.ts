/**
 * A load whose requests do not depend on the speed of the machine: the next Produce request is sent only when the last one is acknowledged
 * and its records are consumed. So no two requests can share a write or a fetch.
 */
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { fromBeginning } from '../consumer-options.js';
import { eventText } from '../applications/application.js';
import { onTopic } from '../cluster/cluster-topic.js';
import { NODES, type RunningCluster } from '../cluster/three-nodes.js';

const PARTITIONS_PER_NODE = 33;
const POLL_MS = 30_000;

export interface Shape {
  readonly replicas: number;
  /** In each request. Each has one record, and goes to a partition of its own. */
  readonly batches: number;
  readonly batchBytes: number;
}

/** Calls `work` with a function that sends so many requests to a new topic. The nodes get them in turn. */
export function inLockStep<T>(
  cluster: RunningCluster,
  shape: Shape,
  work: (send: (requests: number) => Promise<void>) => Promise<T>,
): Promise<T> {
  const replicasOf = (partition: number): number[] => Array.from({ length: shape.replicas }, (_, at) => ((partition + at) % NODES) + 1);
  const assignments = Array.from({ length: NODES * PARTITIONS_PER_NODE }, (_, partition) => replicasOf(partition));
  return onTopic(cluster, assignments, async (topic) => {
    const { host, port } = cluster.node(1).address;
    const common = { bootstrapServers: `${host}:${port}`, logLevel: 'error' } as const;
    const producer = new Producer({ ...common, lingerMs: 0 });
    const consumer = new Consumer({ ...common, ...fromBeginning });
    const value = Buffer.from(eventText(shape.batchBytes));
    let sent = 0;
    const sendOne = async (): Promise<void> => {
      const first = Math.floor(sent / NODES) * shape.batches;
      const partitionOf = (batch: number): number => ((first + batch) % PARTITIONS_PER_NODE) * NODES + (sent % NODES);
      const records = Array.from({ length: shape.batches }, (_, batch) => ({ partition: partitionOf(batch), value }));
      sent++;
      await producer.sendBatch(topic, records);
      for (let left = records.length; left > 0;) {
        const { count } = await consumer.poll({ timeoutMs: POLL_MS });
        if (count === 0) throw new Error(`${left} acknowledged records were not consumed within ${POLL_MS} ms`);
        left -= count;
      }
    };
    try {
      consumer.assign(assignments.map((_, partition) => ({ topic, partition })));
      return await work(async (requests) => {
        for (let request = 0; request < requests; request++) await sendOne();
      });
    } finally {
      await producer.close();
      await consumer.close();
    }
  });
}
