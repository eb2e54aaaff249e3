/** Small programs of 0.3 whose results the comparison of behaviour has found changed. Each expects the result of 0.3. */
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { StreamsBuilder, TopologyTestDriver } from '@millrace/streams';

const valuesOf = (driver, topic) =>
  driver
    .createOutputTopic(topic)
    .readKeyValues()
    .map(([, value]) => value);

test('an async function sees the changes of earlier calls to a shared object', async () => {
  const builder = new StreamsBuilder();
  builder
    .stream('accounts')
    .flatMapValues((account) => [account, account, account].map((shared) => ({ shared })))
    .mapValues(async ({ shared }) => {
      await setImmediate();
      shared.calls++;
      return shared.calls;
    })
    .to('calls');
  const driver = new TopologyTestDriver(builder.build());
  await driver.createInputTopic('accounts').pipeInput('a', { calls: 0 });
  expect(valuesOf(driver, 'calls')).toEqual([1, 2, 3]);
});

test('without a dead letter, a failing member of a flatMap fails alone', () => {
  const builder = new StreamsBuilder();
  builder
    .stream('lists')
    .flatMapValues((list) => list)
    .mapValues((word) => word.toUpperCase())
    .to('words');
  const driver = new TopologyTestDriver(builder.build(), { onFailedRecord: () => 'continue' });
  driver.createInputTopic('lists').pipeInput('a', ['one', 2, 'three']);
  expect(valuesOf(driver, 'words')).toEqual(['ONE', 'THREE']);
});

test('a tombstone deletes its row although a reader of the table fails', () => {
  const builder = new StreamsBuilder();
  builder
    .table('rows', { store: 'rows' })
    .toStream()
    .mapValues((row) => row.n)
    .to('numbers');
  const driver = new TopologyTestDriver(builder.build(), { deadLetterTopic: 'dead', cacheMaxBytes: 0 });
  driver.createInputTopic('rows').pipeInput('a', { n: 1 });
  driver.createInputTopic('rows').pipeInput('a', null);
  expect([...driver.getKeyValueStore('rows').all()]).toEqual([]);
});
