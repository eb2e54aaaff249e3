import { startBroker } from '@millrace/broker';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { readQuorumState } from '@millrace/raft';
import { expect, test } from 'vitest';

const PATH = '/data/__cluster_metadata-0/quorum-state';

test('stores the epoch and leader of each start in quorum-state', async () => {
  const files = memoryFiles();
  const platform = { ...nodePlatform({ log: { level: 'silent' } }), files };
  for (let epoch = 1; epoch <= 3; epoch++) {
    const broker = await startBroker({ platform, directory: '/data' });
    const state = readQuorumState(new TextDecoder().decode(files.readAll(PATH)));
    expect(state).toEqual({ leaderEpoch: epoch, leaderId: 1, voted: null });
    await broker.stop();
  }
});
