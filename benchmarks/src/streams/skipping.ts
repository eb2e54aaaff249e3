/**
 * Runs records through a processor and a count in the test driver, and prints the microseconds of processor time for each. None fails.
 * The argument is the option that skips records, or 'none'.
 */
import { keyValueStore, StreamsBuilder, text, TopologyTestDriver, type KeyValueStore } from '@millrace/streams';
import { keyOf } from './input.js';

const [option = 'none'] = process.argv.slice(2);
const RECORDS = 400_000;
const KEYS = 1_000;

const builder = new StreamsBuilder();
builder
  .addStateStore(keyValueStore({ name: 'last', key: text(), value: text(), logging: false }))
  .stream('events', { value: text() })
  .processValues<string>(
    (context) => {
      const last = context.getStateStore<KeyValueStore<string, string>>('last');
      return {
        process(record) {
          last.put(record.key, record.value);
          context.forward(record);
        },
      };
    },
    { stores: ['last'], buffers: false },
  )
  .groupByKey()
  .count({ logging: false });
const driver = new TopologyTestDriver(builder.build(), {
  commitsEachRecord: false,
  onFailedRecord: option === 'onFailedRecord' ? () => 'continue' : undefined,
  deadLetterTopic: option === 'deadLetterTopic' ? 'dead' : undefined,
});
const events = driver.createInputTopic('events', { value: text() });

// The first records fill the stores, and warm up the compilers.
for (let index = 0; index < RECORDS / 4; index++) void events.pipeInput(keyOf(index, KEYS), 'x');
const before = process.cpuUsage();
for (let index = 0; index < RECORDS; index++) void events.pipeInput(keyOf(index, KEYS), 'x');
const { user, system } = process.cpuUsage(before);
console.log((user + system) / RECORDS);
