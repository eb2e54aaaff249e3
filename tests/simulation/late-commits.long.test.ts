/** Commits that come seconds or minutes after the end of a run, in virtual time. */
import { describe, expect, test } from 'vitest';
import { expectLoggedErrors } from '../settings/logged-errors.js';
import { BROKER_HOST } from './broker-host.js';
import { first, inScene } from './run-scene.js';

expectLoggedErrors(/^a record could not be processed \(topic=t .*error="(bad record|a bad record|an outage)"/);

const send = (scene, offset, beforeCommit = async () => {}) =>
  scene.kafka.producer({ transactionalId: 'p' }).transaction(async (transaction) => {
    await transaction.sendOffsets({ groupId: 'g' }, [{ ...first, offset }]);
    await beforeCommit();
  });

async function failAtThree(consumer) {
  const eachMessage = ({ message }) => (message.offset === 3 ? Promise.reject(new Error('a bad record')) : undefined);
  await expect(consumer.run({ retries: 0, eachMessage })).rejects.toThrow('a bad record');
}

test('a consumer commits in a group with other members long after its run has ended', () =>
  inScene({}, async (scene) => {
    const consumer = scene.consumer({ enableAutoCommit: false });
    await scene.runUntil(consumer, 9);
    void scene.consumer({ enableAutoCommit: false }).run({ eachMessage: () => {} });
    await scene.wait(12_000);
    await consumer.commit();
    expect(await scene.committed()).toBe(10);
  }));

test.each([0, 10_000])('a consumer commits past a failed record in a group with other members, after %i ms', (delayMs) =>
  inScene({}, async (scene) => {
    const consumer = scene.consumer();
    const other = scene.consumer({}, 'out');
    void other.run({ eachMessage: () => {} });
    await scene.wait(5_000);
    await consumer.run({ retries: 0, eachMessage: () => Promise.reject(new Error('bad record')) }).catch(() => {});
    await scene.wait(delayMs);
    consumer.seek(first, 1);
    await consumer.commit();
    expect(await scene.committed()).toBe(1);
  }),
);

test('a transaction commits the offsets of a run that ended long before', () =>
  inScene({}, async (scene) => {
    const consumer = scene.consumer({ enableAutoCommit: false });
    await scene.runUntil(consumer, 9);
    await scene.wait(7_000);
    await scene.kafka.producer({ transactionalId: 'p' }).transaction((txn) => txn.sendOffsets(consumer));
    expect(await scene.committed()).toBe(10);
  }));

describe.each(['classic', 'consumer'] as const)('a late commit past a failed record, with the protocol %s', (groupProtocol) => {
  const cases = [true, false].flatMap((enableAutoCommit) => ['close', 'wait', 'run'].map((next) => ({ enableAutoCommit, next })));
  test.each(cases)('skips that record: %j', ({ enableAutoCommit, next }) =>
    inScene({ groupProtocol, enableAutoCommit }, async (scene) => {
      const consumer = scene.consumer();
      await failAtThree(consumer);
      await scene.wait(8_000);
      await consumer.commit([{ ...first, offset: 4 }]);
      if (next === 'run') return expect(await scene.runUntil(consumer, 5)).toEqual([4, 5]);
      await (next === 'close' ? consumer.close() : scene.wait(60_000));
      expect(await scene.committed()).toBe(4);
    }),
  );
});

describe.each(['classic', 'consumer'] as const)('a commit of another offset after a run, with the protocol %s', (groupProtocol) => {
  test.each([
    { end: 'stop', enableAutoCommit: false, pauseMs: 8_000, offset: 6, next: 6 },
    { end: 'stop', enableAutoCommit: false, pauseMs: 8_000, offset: 1, next: 4 },
    { end: 'stop', enableAutoCommit: false, pauseMs: 400_000, offset: 1, next: 4 },
    { end: 'stop', enableAutoCommit: false, pauseMs: 400_000, offset: 6, next: 6 },
    { end: 'stop', enableAutoCommit: false, pauseMs: 0, offset: 6, next: 6 },
    { end: 'stop', enableAutoCommit: true, pauseMs: 8_000, offset: 1, next: 1 },
    { end: 'failure', enableAutoCommit: true, pauseMs: 8_000, offset: 1, next: 1 },
    { end: 'failure', enableAutoCommit: false, pauseMs: 8_000, offset: 1, next: 3 },
    ...[true, false].flatMap((enableAutoCommit) =>
      [0, 8_000, 400_000].map((pauseMs) => ({ end: 'failure', enableAutoCommit, pauseMs, seeks: true, offset: 4, next: 4 })),
    ),
  ])('says where the next run begins: %j', ({ end, enableAutoCommit, pauseMs, seeks, offset, next }) =>
    inScene({ groupProtocol, enableAutoCommit }, async (scene) => {
      const consumer = scene.consumer();
      if (end === 'stop') await scene.runUntil(consumer, 3);
      else await failAtThree(consumer);
      await scene.wait(pauseMs);
      if (seeks) consumer.seek(first, offset);
      await consumer.commit([{ ...first, offset }]);
      expect(await scene.committed()).toBe(offset);
      expect((await scene.runUntil(consumer, 7))[0]).toBe(next);
    }),
  );
});

describe.each(['classic', 'consumer'] as const)('a late transaction, with the protocol %s', (groupProtocol) => {
  /** The other member makes a consumer with automatic commits stay too. */
  const duringStay = (enableAutoCommit, story) =>
    inScene({ groupProtocol, enableAutoCommit }, async (scene) => {
      const other = scene.consumer({}, 'out');
      void other.run({ eachMessage() {} });
      const consumer = scene.consumer();
      await failAtThree(consumer);
      await scene.wait(8_000);
      await story(scene, consumer);
    });

  test('gives way to the automatic commit if it comes in the second after the stop', () =>
    inScene({ groupProtocol, enableAutoCommit: true }, async (scene) => {
      const consumer = scene.consumer();
      await scene.runUntil(consumer, 3);
      await send(scene, 1);
      expect(await scene.committed()).toBe(1);
      await consumer.close();
      expect(await scene.committed()).toBe(4);
    }));

  describe.each([true, false])('and enableAutoCommit %s', (enableAutoCommit) => {
    test.each([0, 3_000, 60_000])('says where a run begins after %i ms', (pauseMs) =>
      duringStay(enableAutoCommit, async (scene, consumer) => {
        await send(scene, 6);
        await scene.wait(pauseMs);
        expect(await scene.runUntil(consumer, 7)).toEqual([6, 7]);
      }),
    );

    test.each(['close', 'unsubscribe'])('is not undone by %s', (method) =>
      duringStay(enableAutoCommit, async (scene, consumer) => {
        await send(scene, 6);
        await consumer[method]();
        expect(await scene.committed()).toBe(6);
      }),
    );

    test('is not undone by a run that is aborted at once', () =>
      duringStay(enableAutoCommit, async (scene, consumer) => {
        await send(scene, 6);
        const controller = new AbortController();
        const running = consumer.run({ signal: controller.signal, eachMessage() {} });
        controller.abort();
        await running;
        expect(await scene.committed()).toBe(6);
        expect(await scene.runUntil(consumer, 7)).toEqual([6, 7]);
      }));

    test.each(['before', 'after'])('gives way to a seek right %s the call of run', (when) =>
      duringStay(enableAutoCommit, async (scene, consumer) => {
        await send(scene, 6);
        if (when === 'before') consumer.seek(first, 3);
        const running = scene.runUntil(consumer, 7);
        if (when === 'after') consumer.seek(first, 3);
        expect(await running).toEqual([3, 4, 5, 6, 7]);
      }),
    );

    test('neither moves nor blocks a run while it is open', () =>
      duringStay(enableAutoCommit, (scene, consumer) =>
        send(scene, 6, async () => expect(await scene.runUntil(consumer, 5)).toEqual([3, 4, 5])),
      ));
  });

  test('repeats no record if it lags behind a run with manual commits', () =>
    duringStay(false, async (scene, consumer) => {
      await send(scene, 1);
      expect(await scene.runUntil(consumer, 4)).toEqual([3, 4]);
    }));
});

test('a replay that has failed does not jump to an offset that was committed before it', () =>
  inScene({ groupProtocol: 'consumer', enableAutoCommit: false }, async (scene) => {
    const consumer = scene.consumer();
    await scene.runUntil(consumer, 9);
    await consumer.commit();
    consumer.seek(first, 0);
    await failAtThree(consumer);
    await scene.wait(8_000);
    expect(await scene.runUntil(consumer, 10)).toEqual([3, 4, 5, 6, 7, 8, 9, 10]);
  }));

test.each([true, false])('an outage at the end of a run does not move its position: enableAutoCommit %s', (enableAutoCommit) =>
  inScene({ groupProtocol: 'consumer', enableAutoCommit, requestTimeoutMs: 2_000 }, async (scene) => {
    const { network } = scene.simulation;
    const consumer = scene.consumer();
    // The group's offset is behind the run with automatic commits, and ahead of a replay with manual ones.
    await scene.runUntil(consumer, enableAutoCommit ? 0 : 9);
    await consumer.commit();
    consumer.seek(first, 1);
    const eachMessage = ({ message }) => {
      if (message.offset < 3) return;
      network.refuse(BROKER_HOST, true);
      network.reset(BROKER_HOST, 'client');
      throw new Error('an outage');
    };
    await expect(consumer.run({ retries: 0, eachMessage })).rejects.toThrow('an outage');
    await scene.wait(8_000);
    network.refuse(BROKER_HOST, false);
    await scene.wait(enableAutoCommit ? 3_000 : 0);
    expect((await scene.runUntil(consumer, 10))[0]).toBe(3);
  }),
);

test('a transaction right after a failed run says where a run begins after a backoff', () =>
  inScene({ groupProtocol: 'consumer', enableAutoCommit: false }, async (scene) => {
    const consumer = scene.consumer();
    await failAtThree(consumer);
    await send(scene, 4);
    await scene.wait(8_000);
    expect(await scene.runUntil(consumer, 5)).toEqual([4, 5]);
  }));
