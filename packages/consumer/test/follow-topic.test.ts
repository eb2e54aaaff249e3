import { ErrorCode } from '@millrace/protocol';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import { expect, test } from 'vitest';
import { followTopic } from '../src/internal.js';
import { GroupWorld, TOPIC_ID } from './group-world.js';

test.each<[keyof typeof ErrorCode, unknown[]]>([
  ['OFFSET_OUT_OF_RANGE', [0, 1, 'restart', 0, 1]],
  ['TOPIC_AUTHORIZATION_FAILED', [0, 1]],
])('a follower whose second fetch gets %s sees %j', async (code, expected) => {
  const world = new GroupWorld(1, 1);
  world.end = 2;
  const partitions = [{ partitionIndex: 0, errorCode: ErrorCode[code], highWatermark: -1, abortedTransactions: null, records: null }];
  const refusal = { throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses: [{ topicId: TOPIC_ID, partitions }] };
  world.broker.handle(
    fetchApi,
    (request) => (world.broker.seen.get('Fetch') === 2 ? refusal : world.handlers.get(fetchApi.key)!(request)) as never,
  );
  const seen: unknown[] = [];
  await world.run(async () => {
    const stop = followTopic(world.consumer({ groupId: undefined, autoOffsetReset: 'none' }), world.assignment, {
      platform: world.simulation.node('client').platform,
      onPoll: (records) => void seen.push(...records.map(({ offset }) => offset)),
      onRestart: () => void seen.push('restart'),
    });
    await world.wait(2_000);
    await stop();
  });
  expect(seen).toEqual(expected);
});
