/** The heartbeats of a member of a streams group (KIP-1071). */
import { ErrorCode, type Decoded } from '@millrace/protocol';
import { streamsGroupHeartbeatApi, type StreamsGroupHeartbeatRequest } from '@millrace/protocol/messages/streams-group-heartbeat';
import { expect, test } from 'vitest';
import type { StreamsGroupMember } from '../src/index.js';
import { GroupWorld, partitionsOf } from './group-world.js';

const active = (...partitions: number[]) => ({ activeTasks: [{ subtopologyId: 'a_b', partitions }] });

/** Polls while the heartbeats get these responses, and then closes. */
async function member(responses: object[], isGroupReady = true) {
  const world = new GroupWorld(1, 2);
  world.end = 0;
  const requests: Decoded<StreamsGroupHeartbeatRequest>[] = [];
  const usual = { throttleTimeMs: 0, errorCode: 0, memberEpoch: 1, heartbeatIntervalMs: 200, taskOffsetIntervalMs: 60_000, status: null };
  world.broker.handle(streamsGroupHeartbeatApi, (request) => {
    requests.push(request);
    return { ...usual, memberId: request.memberId, endpointInformationEpoch: 7, ...responses[requests.length - 1] };
  });
  const seen = { tasks: [] as string[], partitions: [] as number[], responses: 0 };
  const streamsGroup: StreamsGroupMember = {
    description: { processId: 'p' },
    isGroupReady,
    onTasks(tasks) {
      seen.tasks.push(tasks.active.join());
      return tasks.active.map((id) => ({ topic: 't', partition: Number(id.at(-1)) }));
    },
    onResponse: () => void seen.responses++,
    offsets: () => ({ taskOffsets: [], taskEndOffsets: [] }),
  };
  const consumer = world.consumer({ streamsGroup });
  consumer.subscribe('t');
  await world.run(async () => {
    await consumer.poll();
    seen.partitions = partitionsOf(consumer);
    await consumer.close();
  });
  return { ...seen, requests };
}

test.each<[string, object[], boolean, string[], number[]]>([
  ['follows each new assignment', [active(1, 0), {}, active(1)], true, ['a_b_0,a_b_1', 'a_b_1'], [1]],
  ['ignores a repeated assignment', [active(0), active(0)], true, ['a_b_0'], [0]],
  ['takes an empty assignment of a group that is ready', [active()], true, [''], []],
  ['ignores only the first empty assignment of a group that is not ready', [active(), active(0), active()], false, ['a_b_0', ''], []],
  ['loses its tasks when it is fenced', [active(0), { errorCode: ErrorCode.FENCED_MEMBER_EPOCH }], true, ['a_b_0'], []],
])('%s', async (_, responses, isGroupReady, tasks, partitions) => {
  expect(await member(responses, isGroupReady)).toMatchObject({ tasks, partitions });
});

test('describes itself when it joins, confirms its tasks with their offsets, and then sends the epoch of the endpoints', async () => {
  const { requests, responses } = await member([active(0)]);
  expect([...requests.slice(0, 3), requests.at(-1)]).toMatchObject([
    { memberEpoch: 0, processId: 'p', activeTasks: [], taskOffsets: [], endpointInformationEpoch: -2 },
    { memberEpoch: 1, processId: null, ...active(0), taskOffsets: [], endpointInformationEpoch: -2 },
    { memberEpoch: 1, ...active(0), taskOffsets: null, endpointInformationEpoch: 7 },
    { memberEpoch: -1, activeTasks: [] },
  ]);
  expect(responses).toBe(requests.length - 1);
});
