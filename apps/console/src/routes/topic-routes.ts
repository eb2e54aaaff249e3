/** Topics: list, details, create, change and delete. */
import type { FastifyInstance } from 'fastify';
import type { ListedTopic, TopicDetails } from '../api.js';
import { ConsoleError } from '../errors.js';
import type { WatchedGroup } from '../group-watch.js';
import { setAge } from '../outage.js';
import type { Services } from '../services.js';
import { configRows } from './config-routes.js';

const noHistory = { times: [], values: [] };

interface ToCreate {
  readonly name: string;
  readonly partitions?: number;
  readonly replicationFactor?: number;
  readonly configs?: Readonly<Record<string, string>>;
}

interface Named {
  Params: { topic: string };
}

export function addTopicRoutes(server: FastifyInstance, { admin, changes, cluster, retention, groups }: Services): void {
  server.get('/api/topics', async (_, reply): Promise<ListedTopic[]> => {
    const { topics } = await cluster.read();
    const found = await retention.read([...topics.keys()]);
    setAge(reply, cluster);
    return [...topics.values()].map(({ row }) => ({ ...row, retention: found.get(row.name) ?? null }));
  });

  server.get<Named>('/api/topics/:topic', async ({ params }, reply): Promise<TopicDetails> => {
    const name = params.topic;
    const [{ topics }, configs, allGroups] = await Promise.all([cluster.read(), configRows(admin, { type: 'topic', name }), groups.read()]);
    const topic = topics.get(name);
    if (topic === undefined) throw new ConsoleError(404, 'UNKNOWN_TOPIC_OR_PARTITION', `There is no topic '${name}'.`);
    setAge(reply, cluster, groups);
    const measured = cluster.measurementsOf(name);
    const readers = [...allGroups.values()].filter(({ row }) => row.topics.includes(name));
    return {
      ...topic.row,
      topicId: topic.description.topicId,
      partitionRows: topic.partitionRows,
      configs,
      rateHistory: measured?.appended.rateHistory ?? noHistory,
      bytesHistory: measured?.bytes.history ?? noHistory,
      groups: readers.map(({ row }) => row),
      lags: highestLags(name, readers),
    };
  });

  server.post<{ Body: ToCreate }>('/api/topics', async ({ body }) => {
    const { name: topic, partitions, replicationFactor, configs } = body;
    const [created] = await changes.createTopics([{ topic, partitions, replicationFactor, configs }]);
    if (created !== undefined && created.error !== null) throw created.error;
    retention.refresh();
    cluster.refresh();
    return { name: topic };
  });

  server.delete<Named>('/api/topics/:topic', async ({ params }) => {
    const [deleted] = await changes.deleteTopics([params.topic]);
    cluster.refresh(deleted?.topicId);
    return {};
  });

  /** Adds partitions until there are `count`. */
  server.post<Named & { Body: { count: number } }>('/api/topics/:topic/partitions', async ({ params, body }) => {
    await changes.createPartitions([{ topic: params.topic, totalCount: body.count }]);
    cluster.refresh();
    return {};
  });
}

function highestLags(name: string, groups: readonly WatchedGroup[]): TopicDetails['lags'] {
  const lags: Record<number, { groupId: string; lag: number }> = {};
  for (const { row, partitions } of groups)
    for (const { topic, partition, lag } of partitions)
      if (topic === name && lag !== null && lag > (lags[partition]?.lag ?? -1)) lags[partition] = { groupId: row.groupId, lag };
  return lags;
}
