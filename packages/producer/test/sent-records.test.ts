/** The records of one `sendBatch` can be in batches, wait for metadata or memory, or be refused. It has one outcome for all of them. */
import { ErrorCode } from '@millrace/protocol';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { ProducerWorld } from './producer-world.js';

test.each(seeds({ short: 30, full: 2000 }))(
  'sendBatch returns the place of each record, or rejects if one is missing, seed %d',
  async (seed) => {
    const world = new ProducerWorld(seed, 3);
    const { random } = world.simulation;
    const reported: number[] = [];
    const producer = world.producer({
      batchSize: 200,
      bufferMemory: [400, 100_000][random.below(2)],
      maxRequestSize: 1_000,
      onError: (_error, { records }) => void reported.push(...records.map(({ timestamp }) => timestamp)),
    });
    world.fault = (bytes) => {
      if (bytes.length > 150 && random.below(3) === 0) return ErrorCode.MESSAGE_TOO_LARGE;
      return random.below(20) === 0 ? ErrorCode.INVALID_RECORD : undefined;
    };
    const recordOf = (id: number) => ({ partition: id % 3, timestamp: id, value: random.below(150) === 0 ? 'x'.repeat(2_000) : `${id}` });
    const offsetOf = (id: number): number => world.logs[id % 3]!.values.indexOf(`${id}`);
    const unawaited: number[] = [];
    await world.run(async () => {
      for (let call = 0; call < 5; call++) {
        const ids = Array.from({ length: random.below(50) }, (_, index) => call * 100 + index);
        const sent = producer.sendBatch('t', ids.map(recordOf));
        if (random.below(3) === 0) {
          await producer.flush();
          unawaited.push(...ids);
        }
        const results = await sent.catch(() => null);
        if (results === null) await producer.flush();
        const places = ids.map((id) => ({ topic: 't', partition: id % 3, offset: offsetOf(id), timestamp: id }));
        expect(results).toEqual(places.some(({ offset }) => offset < 0) ? null : places);
      }
      await producer.close();
    });
    expect(reported.toSorted((a, b) => a - b)).toEqual(unawaited.filter((id) => offsetOf(id) < 0));
  },
);
