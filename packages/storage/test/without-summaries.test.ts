/** Damage that a directory of Apache Kafka or of release 0.4 already has when it is first opened. */
import { buildEndTransactionMarker } from '@millrace/protocol';
import { openLog } from '@millrace/storage';
import { expect, test } from 'vitest';
import { asClient, asCoordinator, batchOf, logOptions, memoryEnvironment, newLog, START_MS } from './world.js';

const DIRECTORY = '/data/orders-0';
const SECOND_SEGMENT = '00000000000000000002';

/** Three segments, each with one aborted record and its marker. */
async function openWithout(isLost) {
  const environment = memoryEnvironment();
  const first = await newLog(environment, { segmentBytes: 200 });
  for (const producerId of [1, 2, 3]) {
    const producer = { producerId, producerEpoch: 0, timestamp: START_MS };
    first.append(batchOf(['a'], { ...producer, baseSequence: 0, transactional: true }), asClient);
    first.append(buildEndTransactionMarker({ ...producer, type: 'ABORT', coordinatorEpoch: 0 }), asCoordinator);
  }
  await first.close();
  for (const name of environment.files.list(DIRECTORY)) {
    if (name.endsWith('.deleted') || isLost(name)) environment.files.removeSync(`${DIRECTORY}/${name}`);
  }
  const log = await openLog(environment, logOptions({}, { wasClosed: true, recoveryPoint: 6, highWatermark: 6 }));
  return { log, lines: environment.logger.lines };
}

const abortedIn = (log) => log.collectAborted(0, 6).map(({ producerId }) => producerId);

test('an intact log without summaries opens without a warning', async () => {
  const { log, lines } = await openWithout(() => false);
  expect(log.segments.all.map(({ baseOffset }) => baseOffset)).toEqual([0, 2, 4]);
  expect(abortedIn(log)).toEqual([1, 2, 3]);
  expect(lines.join('\n')).not.toMatch(/WARN|ERROR/);
});

test.fails('a log without summaries reports a missing segment', async () => {
  const { log, lines } = await openWithout((name) => name.startsWith(SECOND_SEGMENT));
  await log.damage.verify();
  expect(lines.join('\n')).toMatch(/WARN|ERROR/);
});

test.fails('a log without summaries knows the aborts of a missing transaction index', async () => {
  const { log } = await openWithout((name) => name === `${SECOND_SEGMENT}.txnindex`);
  expect(abortedIn(log)).toEqual([1, 2, 3]);
});
