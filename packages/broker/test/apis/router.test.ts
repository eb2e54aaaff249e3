import { ErrorCode, ProtocolError } from '@millrace/protocol';
import { expect, test, vi } from 'vitest';
import { apiTable } from '../../src/internal.js';
import { refusalOf } from '../../src/apis/shared/request-limits.js';
import { describeCluster, fetch } from '../apis.js';
import { withBroker } from '../story.js';

test.each([new TypeError('a bug'), new ProtocolError('invalid-value', 'a bug')])(
  'logs a %s that a handler throws at once with its stack',
  (bug) =>
    withBroker({}, async (story) => {
      const handler = await apiTable.find(({ name }) => name === 'DescribeCluster')!.load();
      const errors = vi.spyOn(story.node.node.platform.logger, 'error').mockImplementation(() => {});
      const handle = vi.spyOn(handler, 'handle').mockImplementation(() => {
        throw bug;
      });
      try {
        // The first request loads the handler, and the second one finds it.
        for (let count = 0; count < 2; count++)
          await expect(story.request(describeCluster, { includeClusterAuthorizedOperations: false })).rejects.toThrow(/closed|reset/);
      } finally {
        handle.mockRestore();
      }
      const logged = ['DescribeClusterRequest failed', { error: bug.stack }];
      expect(errors.mock.calls).toEqual([logged, logged]);
    }),
);

test.each([
  ['Telegraf', '"Telegraf"'],
  [`two\nlines${'x'.repeat(1000)}`, `"two\\nlines${'x'.repeat(191)}"`],
])('logs the client ID with a refused version (%#)', (clientId, shown) =>
  withBroker({}, async (story) => {
    const id = new TextEncoder().encode(clientId);
    const frame = Buffer.alloc(14 + id.length);
    frame.writeInt32BE(frame.length - 4);
    frame.writeInt16BE(fetch.key, 4);
    frame.writeInt16BE(3, 6);
    frame.writeInt16BE(id.length, 12);
    frame.set(id, 14);
    (await story.rawConnection()).write(frame);
    await story.wait(1000);
    const lines = story.host.logger.lines.filter((line) => line.includes('Fetch v3 is not supported'));
    expect(lines).toEqual([expect.stringContaining(`(client ID ${shown})`)]);
  }),
);

test('every version of every API is refused with a response or by closing the connection', async () => {
  const withResponse: string[] = [];
  for (const api of apiTable) {
    const { response } = await api.load();
    for (let version = api.minVersion; version <= api.maxVersion; version++) {
      const refusal = refusalOf(response, version, 'too long');
      if (refusal === null) continue;
      expect(refusal).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST });
      withResponse.push(`${api.name} ${version}`);
    }
  }
  expect(withResponse).toEqual(
    expect.arrayContaining([
      'ApiVersions 0',
      'ApiVersions 4',
      'JoinGroup 5',
      'JoinGroup 9',
      'ConsumerGroupHeartbeat 1',
      'InitProducerId 4',
    ]),
  );
  expect(withResponse).not.toContain('Produce 9');
});
