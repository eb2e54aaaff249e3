/** Groups: lag, members, and new offsets with a preview. */
import type { OffsetSpec, StreamsGroupDescription } from '@millrace/client';
import type { FastifyInstance } from 'fastify';
import type { GroupDetails, GroupPartition, GroupRow, ResetPreview, ResetRequest } from '../api.js';
import { ConsoleError } from '../errors.js';
import type { WatchedGroup } from '../group-watch.js';
import { setAge } from '../outage.js';
import type { Services } from '../services.js';

interface OfGroup {
  Params: { group: string };
}

type Members = Pick<GroupDetails, 'assignor' | 'coordinator' | 'members'> & {
  readonly assigned: ReadonlyMap<string, string>;
};

export function addGroupRoutes(server: FastifyInstance, { admin, brokers, changes, cluster, groups }: Services): void {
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
    const group = await existing(params.group);
    await (group.row.type === 'share' ? changes.deleteShareGroups([params.group]) : changes.deleteConsumerGroups([params.group]));
    groups.refresh();
    return {};
  });

  server.post<OfGroup & { Body: ResetRequest }>('/api/groups/:group/preview', ({ params, body }) => newOffsets(params.group, body));

  server.post<OfGroup & { Body: ResetRequest }>('/api/groups/:group/offsets', async ({ params, body }) => {
    const group = await existing(params.group);
    const offsets = await newOffsets(params.group, body);
    const wanted = offsets.map(({ topic, partition, to }) => ({ topic, partition, offset: to }));
    if (group.row.state !== 'Empty' && group.row.state !== 'Dead')
      throw new ConsoleError(
        409,
        'NON_EMPTY_GROUP',
        `Group '${params.group}' has members. Stop its consumers first: they would overwrite the new offsets.`,
      );
    if (group.row.type === 'share') await changes.alterShareGroupOffsets(params.group, wanted);
    else await changes.alterConsumerGroupOffsets(params.group, wanted);
    groups.refresh();
    return offsets;
  });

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

  async function newOffsets(groupId: string, { topic, to, value }: ResetRequest): Promise<ResetPreview[]> {
    const [{ listing }, { topics }] = await Promise.all([existing(groupId), cluster.read()]);
    const rows = topics.get(topic)?.partitionRows;
    if (rows === undefined) throw new ConsoleError(404, 'UNKNOWN_TOPIC_OR_PARTITION', `There is no topic '${topic}'.`);
    const needsValue = to === 'offset' || to === 'time' || to === 'shift';
    if (needsValue && !Number.isSafeInteger(value)) throw new ConsoleError(400, 'WRONG_REQUEST', `value=${value}: expected a whole number`);
    if (to === 'time' && value! < 0) throw new ConsoleError(400, 'WRONG_REQUEST', 'Records have no time before 1970. Choose a later one.');
    const partitions = rows.map(({ partition }) => ({ topic, partition }));
    const look = async (at: OffsetSpec): Promise<Map<number, number>> =>
      new Map((await admin.listOffsets(partitions.map((one) => ({ ...one, at })))).map(({ partition, offset }) => [partition, offset]));
    const [starts, ends, atTime] = await Promise.all([
      look('earliest'),
      look('latest'),
      to === 'time' ? look({ timestamp: value ?? 0 }) : null,
    ]);
    const committed = await groups.partitionsOf(listing, (_, partition) => ends.get(partition) ?? null);
    const fromOf = new Map(committed.filter((row) => row.topic === topic).map((row) => [row.partition, row.committed]));
    // A partition without a committed offset has no position to shift.
    const moved = partitions.filter(({ partition }) => to !== 'shift' || (fromOf.get(partition) ?? null) !== null);
    if (moved.length === 0) throw new ConsoleError(400, 'WRONG_REQUEST', `Group '${groupId}' has no offset in ${topic} to shift.`);
    return moved.map(({ partition }) => {
      const from = fromOf.get(partition) ?? null;
      const [start, end] = [starts.get(partition) ?? 0, ends.get(partition) ?? 0];
      const found = atTime?.get(partition) ?? -1;
      const wanted = {
        earliest: start,
        latest: end,
        offset: value ?? 0,
        time: found < 0 ? end : found,
        shift: from! + (value ?? 0),
      }[to];
      return { topic, partition, from, to: Math.min(end, Math.max(start, wanted)) };
    });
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
