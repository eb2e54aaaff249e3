import { buildEndTransactionMarker } from '@millrace/protocol/internal';
import { expect, test } from 'vitest';
import { fetchedBatches } from '../../src/share-groups/fetched-batches.js';
import { batch, joined } from '../story.js';

test('an aborted transaction ends at its marker, and does not include the batches of other producers', () => {
  const data = (producerId: number) => batch(['a'], { producerId, producerEpoch: 0, baseSequence: 0, transactional: true });
  const marker = (type: 'COMMIT' | 'ABORT') =>
    buildEndTransactionMarker({ type, producerId: 7, producerEpoch: 0, coordinatorEpoch: 0, timestamp: 0 });
  const batches = [data(7), marker('COMMIT'), data(7), data(8), data(7), marker('ABORT'), data(7)];
  for (const [offset, bytes] of batches.entries()) new DataView(bytes.buffer, bytes.byteOffset).setBigInt64(0, BigInt(offset));
  const fetched = fetchedBatches(joined(...batches), [{ producerId: 7, firstOffset: 2 }]);
  expect(fetched.filter(({ isAborted }) => isAborted).map(({ firstOffset }) => firstOffset)).toEqual([2, 4]);
});
