/** Groups: lag, members, and new offsets with a preview. */
import type { StreamsGroupDescription } from '@millrace/client';
import type { FastifyInstance } from 'fastify';
import type { ConfirmedReset, GroupDetails, GroupPartition, GroupRow, ResetPreview, ResetRequest } from '../api.js';
import { beforeChange, ConsoleError } from '../errors.js';
import { confirmedPlan, planReset } from '../group-reset.js';
import type { WatchedGroup } from '../group-watch.js';
import { setAge } from '../outage.js';
import type { Services } from '../services.js';

interface OfGroup {
  Params: { group: string };
}

type Members = Pick<GroupDetails, 'assignor' | 'coordinator' | 'members'> & {
  readonly assigned: ReadonlyMap<string, string>;
};

export function addGroupRoutes(server: FastifyInstance, { admin, bootstrapServers, brokers, changes, cluster, groups }: Services): void {
  server.get('/api/groups', async (_, reply): Promise<GroupRow[]> => {
    const all = await groups.read();
    setAge(reply, groups, cluster);
    return [...all.values()].map(({ row }) => row);
  });

  server.get<OfGroup>('/api/groups/:group', async ({ params }, reply): Promise<GroupDetails> => {
    const group = await existing(params.group);
    const { assigned, ...described } = await brokers.unlessDown(group.coordinatorId, (signal) => membersOf(group, signal));
    const { topics } = await cluster.read();
    setAge(reply, groups, cluster);
    const committed = new Map(group.partitions.map((partition) => [`${partition.topic}-${partition.partition}`, partition]));
    // Members may have partitions for which nothing is committed yet.
    const missing = [...assigned.keys()]
      .filter((key) => !committed.has(key))
      .map((key): GroupPartition => {
        const split = key.lastIndexOf('-');
        const [topic, partition] = [key.slice(0, split), Number(key.slice(split + 1))];
        return {
          topic,
          partition,
          committed: null,
          end: topics.get(topic)?.partitionRows[partition]?.endOffset ?? null,
          lag: null,
          memberId: null,
        };
      });
    const { lagHistory, partitionHistories } = groups.historiesOf(params.group);
    return {
      ...group.row,
      ...described,
      partitions: [...group.partitions, ...missing].map((row) => ({
        ...row,
        memberId: assigned.get(`${row.topic}-${row.partition}`) ?? null,
      })),
      lagHistory,
      partitionHistories,
    };
  });

  server.delete<OfGroup>('/api/groups/:group', async ({ params }) => {
    const group = await beforeChange(existing(params.group), bootstrapServers);
    await (group.row.type === 'share' ? changes.deleteShareGroups([params.group]) : changes.deleteConsumerGroups([params.group]));
    groups.refresh();
    return {};
  });

  server.post<OfGroup & { Body: ResetRequest }>('/api/groups/:group/preview', async ({ params, body }) =>
    planReset(admin, (await existing(params.group)).row, body),
  );

  server.post<OfGroup & { Body: ResetRequest | ConfirmedReset }>('/api/groups/:group/offsets', async ({ params, body }) => {
    const { row, plan } = await beforeChange(checkedPlan(params.group, body), bootstrapServers);
    const offsets = plan.map(({ topic, partition, to }) => ({ topic, partition, offset: to }));
    if (row.type === 'share') await changes.alterShareGroupOffsets(params.group, offsets);
    else await changes.alterConsumerGroupOffsets(params.group, offsets);
    groups.refresh();
    return plan;
  });

  async function checkedPlan(groupId: string, body: ResetRequest | ConfirmedReset): Promise<{ row: GroupRow; plan: ResetPreview[] }> {
    const { row } = await existing(groupId);
    const plan = await ('plan' in body ? confirmedPlan(admin, row, body) : planReset(admin, row, body));
    if (row.state === 'Empty' || row.state === 'Dead') return { row, plan };
    throw new ConsoleError(
      409,
      'NON_EMPTY_GROUP',
      `Group '${groupId}' has members. Stop its consumers first: they would overwrite the new offsets.`,
    );
  }

  async function existing(groupId: string): Promise<WatchedGroup & { readonly coordinatorId: number }> {
    const group = (await groups.read()).get(groupId);
    if (group !== undefined && group.coordinatorId !== null) return { ...group, coordinatorId: group.coordinatorId };
    if (group === undefined && groups.isComplete) throw new ConsoleError(404, 'GROUP_ID_NOT_FOUND', `There is no group '${groupId}'.`);
    throw new ConsoleError(503, 'OUTAGE', `None of the brokers that respond coordinates group '${groupId}'.`);
  }

  async function membersOf({ row }: WatchedGroup, signal: AbortSignal): Promise<Members> {
    const [group] =
      row.type === 'streams'
        ? (await admin.describeStreamsGroups([row.groupId], { signal })).map(withPartitions)
        : row.type === 'share'
          ? await admin.describeShareGroups([row.groupId], { signal })
          : await admin.describeConsumerGroups([row.groupId], { signal });
    if (group === undefined || group.error !== null) return { assignor: '', coordinator: null, members: [], assigned: new Map() };
    // Several members of a share group read the same partition.
    const assigned = new Map(
      group.members.flatMap(({ memberId, assignment }) =>
        assignment.map(({ topic, partition }) => [`${topic}-${partition}`, memberId] as const),
      ),
    );
    return {
      assignor: 'assignor' in group ? group.assignor : '',
      coordinator: group.coordinator.nodeId,
      members: group.members.map(({ memberId, clientId, clientHost, assignment }) => ({
        memberId,
        clientId,
        host: clientHost.replace(/^\//, ''),
        partitions: assignment.length,
      })),
      assigned,
    };
  }
}

/** Members of a streams group have tasks. A task reads the partition with its number of each topic of its subtopology. */
function withPartitions({ error, coordinator, subtopologies, members }: StreamsGroupDescription) {
  const topics = new Map(subtopologies.map((one) => [one.subtopologyId, [...one.sourceTopics, ...one.repartitionSourceTopics]]));
  const reading = members.map((member) => ({
    ...member,
    assignment: member.assignment.activeTasks.flatMap(({ subtopologyId, partitions }) =>
      (topics.get(subtopologyId) ?? []).flatMap((topic) => partitions.map((partition) => ({ topic, partition }))),
    ),
  }));
  return { error, coordinator, assignor: '', members: reading };
}
