/** Moving replicas to other brokers, and electing leaders. */
import type { FastifyInstance } from 'fastify';
import type { MoveRow, NewReplicas, TopicReplicas } from '../api.js';
import type { Services } from '../services.js';

interface ElectionRequest {
  readonly type: 'preferred' | 'unclean';
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
}

export function addReplicaRoutes(server: FastifyInstance, { admin, reassignments, changes, cluster }: Services): void {
  server.get('/api/reassignments', async (): Promise<MoveRow[]> => {
    const moves = await reassignments.listPartitionReassignments();
    if (moves.length === 0) return [];
    const { topics } = await cluster.read();
    // The sizes must be as new as the list: a shared reading could be from before the move.
    const directories = await admin
      .describeLogDirs([...new Set(moves.flatMap(({ addingReplicas }) => addingReplicas))], moves)
      .catch(() => []);
    const sizes = new Map(
      directories.flatMap(({ nodeId, replicas }) =>
        replicas.map(({ topic, partition, sizeInBytes }) => [`${topic}-${partition} ${nodeId}`, sizeInBytes] as const),
      ),
    );
    return moves.map(({ topic, partition, replicas, addingReplicas: adding, removingReplicas: removing }) => {
      const ofLeader = topics.get(topic)?.partitionRows[partition]?.bytes ?? null;
      return {
        topic,
        partition,
        replicas,
        adding,
        removing,
        copiedBytes: adding.reduce((total, nodeId) => total + (sizes.get(`${topic}-${partition} ${nodeId}`) ?? 0), 0),
        totalBytes: ofLeader === null ? null : ofLeader * adding.length,
      };
    });
  });

  /** All topics with a replica on the broker. */
  server.get<{ Params: { broker: string } }>('/api/brokers/:broker/topics', async ({ params }): Promise<TopicReplicas[]> => {
    const { topics } = await cluster.read();
    return [...topics.values()]
      .filter(({ partitionRows }) => partitionRows.some(({ replicas }) => replicas.includes(Number(params.broker))))
      .map(({ row: { name, replicationFactor }, partitionRows }) => ({ name, replicationFactor, partitionRows }));
  });

  server.post<{ Body: readonly NewReplicas[] }>('/api/reassignments', async ({ body }) => {
    await changes.alterPartitionReassignments(body);
    cluster.refresh();
    return {};
  });

  server.post<{ Body: ElectionRequest }>('/api/elections', async ({ body: { type, partitions } }) => {
    await changes.electLeaders(type, partitions);
    cluster.refresh();
    return {};
  });
}
