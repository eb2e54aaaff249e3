/** Where a consumer starts and goes on, on a broker in virtual time. The topic `t` has 20 records. */
import type { Consumer, ConsumerOptions } from '@millrace/client';
import { describe, expect, test } from 'vitest';
import { protocols } from './recipes/deployment.js';
import { first, inScene, numbers, twenty, type Scene } from './run-scene.js';

/** Runs the consumer, and returns the list that gets its values. */
function valuesOf(consumer: Consumer): string[] {
  const values: string[] = [];
  void consumer.run({ eachMessage: ({ message }) => void values.push(message.valueText!) });
  return values;
}

function member(scene: Scene, topics: string | string[], options: Partial<ConsumerOptions> = {}): Consumer {
  const consumer = scene.kafka.consumer({ groupId: 'g', ...options });
  consumer.subscribe(topics);
  return consumer;
}

const linesWith = (scene: Scene, text: string): string[] => scene.log.filter((line) => line.includes(text));
const codesOf = async (consumer: Consumer) => (await consumer.health()).problemCodes;
const topicsOf = async (scene: Scene) => (await scene.kafka.admin().listTopics()).map(({ topic }) => topic);

function missedOffsets(scene: Scene): unknown {
  const samples = scene.simulation.node('client').platform.metrics.snapshot();
  return samples.find(({ attribute }) => attribute === 'missed-offsets-total')?.value;
}

test('reads a partition without a committed offset from its beginning, and logs that once', () =>
  inScene({}, async (scene) => {
    await scene.kafka.admin().deleteRecords([{ ...first, beforeOffset: 5 }]);
    const consumer = member(scene, 't');
    expect(await scene.runUntil(consumer, 19)).toEqual(numbers(5, 20));
    expect(missedOffsets(scene)).toBe(0);
    await consumer.close();
    await scene.kafka.producer().send({ topic: 't', value: 'more' });
    expect(await scene.runUntil(member(scene, 't'), 20)).toEqual([20]);
    expect(linesWith(scene, 'no committed offset')).toEqual([
      expect.stringMatching(/INFO.*t-0 .*starting at offset 5, records waiting: 15/),
    ]);
  }));

describe('a position outside of the log', () => {
  async function at(scene: Scene, offset: number, autoOffsetReset: ConsumerOptions['autoOffsetReset']): Promise<Consumer> {
    await scene.kafka.admin().alterConsumerGroupOffsets('g', [{ ...first, offset }]);
    await scene.kafka.admin().deleteRecords([{ ...first, beforeOffset: 11 }]);
    return member(scene, 't', { autoOffsetReset });
  }

  test.each([undefined, 'earliest', 'latest', { byDurationMs: 0 }] as const)(
    'continues at the start with %j, and counts the gap',
    (reset) =>
      inScene({}, async (scene) => {
        expect(await scene.runUntil(await at(scene, 8, reset), 19)).toEqual(numbers(11, 20));
        expect(linesWith(scene, 'WARN')).toEqual([
          expect.stringContaining('t-0: offsets 8 to 10 were deleted before they were read (3 missed)'),
        ]);
        expect(missedOffsets(scene)).toBe(3);
      }),
  );

  test.each([8, 21])("at offset %i throws with 'none'", (offset) =>
    inScene({}, async (scene) => {
      await expect(scene.runUntil(await at(scene, offset, 'none'), 19)).rejects.toThrow(`offset ${offset} is out of range`);
    }),
  );

  test('beyond the end throws by default, until the application seeks', () =>
    inScene({}, async (scene) => {
      const consumer = await at(scene, 21, undefined);
      const expected = { name: 'OFFSET_OUT_OF_RANGE', message: expect.stringMatching(/offset 21 is out of range: .* set autoOffsetReset/) };
      for (let count = 0; count < 2; count++) await expect(consumer.poll({ timeoutMs: 30_000 })).rejects.toMatchObject(expected);
      consumer.seek(first, 18);
      expect(await scene.runUntil(consumer, 19)).toEqual([18, 19]);
    }));

  test.each([
    ['earliest', 11],
    ['latest', 20],
  ] as const)('beyond the end follows %s', (reset, expected) =>
    inScene({}, async (scene) => {
      const values = valuesOf(await at(scene, 30, reset));
      await scene.wait(10_000);
      await scene.kafka.producer().send({ topic: 't', value: '20' });
      await scene.until(() => values.includes('20'));
      expect(values).toEqual(numbers(expected, 21).map(String));
      expect(missedOffsets(scene)).toBe(0);
    }),
  );
});

test('skips aborted records, and reports a partition that has waited a minute behind an open transaction', () =>
  inScene({}, async (scene) => {
    const consumer = member(scene, 't');
    const uncommitted = member(scene, 't', { groupId: 'other', isolationLevel: 'read_uncommitted' });
    const [values, all] = [valuesOf(consumer), valuesOf(uncommitted)];
    await scene.until(() => values.length === 20);
    const transaction = await scene.kafka.producer({ transactionalId: 'bank', transactionTimeoutMs: 600_000 }).beginTransaction();
    await transaction.send({ topic: 't', value: 'aborted' });
    await scene.wait(30_000);
    await scene.kafka.producer().send({ topic: 't', value: 'plain' });
    await scene.wait(28_000);
    expect(await codesOf(consumer)).toEqual([]);
    await scene.wait(4_000);
    expect(await consumer.health()).toMatchObject({
      problemCodes: ['OPEN_TRANSACTION'],
      problems: [expect.stringMatching(/^t-0 has waited for 6\d seconds behind an open transaction at offset 20$/)],
    });
    expect(await codesOf(uncommitted)).toEqual([]);
    consumer.pause([first]);
    expect(await codesOf(consumer)).toEqual([]);
    consumer.resume([first]);
    await transaction.abort();
    await scene.until(() => values.includes('plain'));
    expect(await codesOf(consumer)).toEqual([]);
    expect([values, all]).toEqual([
      [...twenty, 'plain'],
      [...twenty, 'aborted', 'plain'],
    ]);
  }));

describe.each(Object.entries(protocols))('with the %s protocol', (_name, protocol) => {
  const latest = { ...protocol, autoOffsetReset: 'latest' } as const;

  test("'latest' gets a record that onAssigned sends", () =>
    inScene({}, async (scene) => {
      const onAssigned = async (added) => void (added.length > 0 && (await scene.kafka.producer().send({ topic: 't', value: 'new' })));
      const values = valuesOf(member(scene, 't', { ...latest, rebalanceListener: { onAssigned } }));
      await scene.until(() => values.length > 0);
      expect(values).toEqual(['new']);
    }));

  test("'latest' is healthy once it has its positions, and stays so in a rebalance", () =>
    inScene({}, async (scene) => {
      scene.broker.faults.inject({ api: 'ListOffsets', error: 'LEADER_NOT_AVAILABLE', times: 5 });
      const consumer = member(scene, 't', latest);
      const values = valuesOf(consumer);
      const seen = new Set<string>();
      for (let codes = await codesOf(consumer); codes.length > 0; codes = await codesOf(consumer)) {
        seen.add(codes.join());
        await scene.wait(20);
      }
      expect(seen).toContain('NO_POSITION');
      await scene.kafka.producer().send({ topic: 't', value: 'new' });
      await scene.until(() => values.length > 0);
      expect(values).toEqual(['new']);
      valuesOf(member(scene, 't', latest));
      seen.clear();
      for (let count = 0; count < 200; count++, await scene.wait(50)) for (const code of await codesOf(consumer)) seen.add(code);
      expect(seen).not.toContain('NO_POSITION');
    }));

  test('calls onAssigned after ten seconds without a position, and calls no listener for partitions that go before', () =>
    inScene({}, async (scene) => {
      scene.broker.faults.inject({ api: 'ListOffsets', error: 'LEADER_NOT_AVAILABLE' });
      const calls: string[] = [];
      const listener = (groupId: string) => ({
        onAssigned: (added) => void (added.length > 0 && calls.push(`${groupId} assigned`)),
        onRevoked: () => void calls.push(`${groupId} revoked`),
      });
      const [staying, leaving] = ['a', 'b'].map((groupId) =>
        member(scene, 't', { ...latest, groupId, rebalanceListener: listener(groupId) }),
      );
      valuesOf(staying!);
      void leaving!.poll({ timeoutMs: 30_000 });
      await scene.until(() => leaving!.assignment().length > 0);
      await leaving!.unsubscribe();
      await scene.wait(20_000);
      expect(calls).toEqual(['a assigned']);
      expect(linesWith(scene, 'position is still unknown')).toHaveLength(1);
    }));

  test.each<Partial<ConsumerOptions>>([{}, { autoOffsetReset: 'latest' }, { autoOffsetReset: 'latest', enableAutoCommit: false }])(
    '%j creates no topic, says that it waits, and gets the first record',
    (options) =>
      inScene({}, async (scene) => {
        const consumer = member(scene, 'late', { ...protocol, ...options });
        const values = valuesOf(consumer);
        await scene.wait(30_000);
        expect(await topicsOf(scene)).not.toContain('late');
        expect(linesWith(scene, 'WARN')).toEqual([expect.stringContaining("topic 'late' does not exist, waiting until it is created")]);
        expect(await codesOf(consumer)).toEqual([]);
        await scene.kafka.producer().send({ topic: 'late', value: 'first' });
        await scene.wait(3_000);
        expect(values).toEqual(['first']);
      }),
  );

  test('picks up a new topic that only a later member of the group reads', () =>
    inScene({}, async (scene) => {
      const old = valuesOf(member(scene, 't', protocol));
      await scene.until(() => old.length === 20);
      const values = valuesOf(member(scene, 'late', protocol));
      await scene.wait(30_000);
      await scene.kafka.producer().send({ topic: 'late', value: 'first' });
      await scene.wait(8_000);
      expect(values).toEqual(['first']);
    }));
});

test.each([undefined, 'latest'] as const)(
  'a consumer with assign and %s waits for its topic, and gets the first record',
  (autoOffsetReset) =>
    inScene({}, async (scene) => {
      const consumer = scene.kafka.consumer({ autoOffsetReset });
      consumer.assign([{ topic: 'late', partition: 0 }]);
      const values = valuesOf(consumer);
      await scene.wait(100_000);
      expect(await topicsOf(scene)).not.toContain('late');
      expect(linesWith(scene, "topic 'late' does not exist, waiting")).toHaveLength(1);
      await scene.kafka.producer().send({ topic: 'late', partition: 0, value: 'first' });
      await scene.wait(3_000);
      expect(values).toEqual(['first']);
    }),
);

test('a share consumer creates no topic, says that it waits, and gets the first record', () =>
  inScene({}, async (scene) => {
    const worker = scene.kafka.shareConsumer({ groupId: 'g' });
    worker.subscribe('late');
    const values: string[] = [];
    void worker.run({ eachMessage: ({ message }) => void values.push(message.valueText!) });
    await scene.wait(30_000);
    expect(await topicsOf(scene)).not.toContain('late');
    expect(linesWith(scene, "topic 'late' does not exist, waiting")).toHaveLength(1);
    await scene.kafka.producer().send({ topic: 'late', value: 'first' });
    await scene.wait(8_000);
    expect(values).toEqual(['first']);
  }));

test('allowAutoCreateTopics lets a subscription create its topic', () =>
  inScene({}, async (scene) => {
    await member(scene, 'late', { allowAutoCreateTopics: true }).poll({ timeoutMs: 5_000 });
    expect(await topicsOf(scene)).toContain('late');
  }));

test('partitionsFor creates a missing topic only with allowAutoCreateTopics', () =>
  inScene({}, async (scene) => {
    await expect(scene.kafka.consumer().partitionsFor('late')).rejects.toThrow("topic 'late' does not exist");
    expect(await scene.kafka.consumer({ allowAutoCreateTopics: true }).partitionsFor('late')).toContainEqual({
      topic: 'late',
      partition: 0,
    });
  }));
