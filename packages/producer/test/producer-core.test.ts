/** The interface that the kafkajs API uses: whole calls with their own acks, and transactions that recover. */
import { clientSettings, NetworkClient } from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { ProducerCore, producerSettings } from '../src/internal.js';
import type { ProducerOptions } from '../src/index.js';
import { TransactionWorld } from './transaction-world.js';

function started(given: Partial<ProducerOptions> = {}) {
  const world = new TransactionWorld(1, 2, 2);
  const { platform } = world.simulation.node('client');
  const options = { bootstrapServers: 'broker:9092', platform, lingerMs: 0, maxBlockMs: 300, ...given };
  const backlogs: number[] = [];
  const api = { recovers: true, onBacklog: (_: unknown, size: number) => backlogs.push(size) };
  const core = new ProducerCore(new NetworkClient(clientSettings(options, 'test')), producerSettings(options), api);
  const send = (value: string, { topics = ['t'], partition = 0, acks = -1, timeoutMs = 1_000 } = {}) => {
    const format = { partition, codec: 0, compressionLevel: undefined, isTransactional: false, maxBytes: 100, call: { acks, timeoutMs } };
    const encode = () =>
      topics.map((topic) => {
        const batch = core.accumulator.create({ ...format, topic }, new Uint8Array(100));
        batch.append(1, null, Buffer.from(value), []);
        return batch;
      });
    return core.addCall(topics, encode, async () => encode());
  };
  return { world, core, send, backlogs };
}

test('writes calls in order, before and after it has metadata, and nothing of a call with a missing topic', async () => {
  const { world, core, send, backlogs } = started();
  await world.run(async () => {
    expect(await send('none', { topics: [] })).toEqual([]);
    await Promise.all([send('a'), send('b'), send('c')]);
    await expect(send('refused', { topics: ['t', 'typo'] })).rejects.toThrow("topic 'typo'");
    await core.flush();
    await send('d');
    await core.flush();
  });
  expect(world.logs[0]!.values).toEqual(['a', 'b', 'c', 'd']);
  expect(backlogs[0]).toBe(2);
});

test.each([
  [{}, 1],
  [{ acks: 1 }, 2],
  [{ timeoutMs: 5 }, 2],
])('two calls that differ in %j take %i requests', async (difference, requests) => {
  const { world, core, send } = started({ enableIdempotence: false });
  await world.run(() => Promise.all([send('a'), send('b', { partition: 1, ...difference }), core.flush()]));
  expect(world.requests).toBe(requests);
  expect(world.logs.map(({ values }) => values)).toEqual([['a'], ['b']]);
});

const outage = Array<number>(20).fill(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);

test.each<[string, number[], number[], string, string[]]>([
  ['has ended the producer', [ErrorCode.PRODUCER_FENCED], [], 'begun', ['InitProducerId v5 id=7']],
  ['has timed out', outage, [], 'begun', ['EndTxn v5 abort', 'InitProducerId v5 id=7']],
  ['has timed out but succeeded', outage, [ErrorCode.INVALID_TXN_STATE], 'was committed', ['EndTxn v5 abort', 'EndTxn v5 commit']],
  ['has timed out in an outage that lasts', outage, outage, 'EndTxn', ['EndTxn v5 abort']],
])('the next transaction settles a commit that %s', async (_, atCommit, afterwards, outcome, calls) => {
  const { world, core } = started({ transactionalId: 'tx' });
  await world.run(async () => {
    const transaction = await core.begin();
    await transaction.sendOffsets({ groupId: 'g' }, [{ topic: 't', partition: 0, offset: 1 }]);
    world.trouble['EndTxn'] = [...atCommit];
    await expect(transaction.commit()).rejects.toMatchObject({ isFatal: true });
    world.trouble['EndTxn'] = [...afterwards];
    world.calls.length = 0;
    expect(await core.begin().then(() => 'begun', String)).toContain(outcome);
  });
  expect([...new Set(world.calls)]).toEqual(calls);
});
