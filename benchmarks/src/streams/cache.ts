/** Counts records in the test driver, and prints the microseconds of processor time for each. Arguments: the keys and the bytes of the cache. */
import { StreamsBuilder, text, TopologyTestDriver } from '@millrace/streams';
import { keyOf } from './input.js';

const [keys = 1, cacheMaxBytes = 0] = process.argv.slice(2).map(Number);
const RECORDS = 1_000_000;

const builder = new StreamsBuilder();
builder
  .stream('events', { value: text() })
  .groupByKey()
  .count({ logging: false })
  .toStream()
  .foreach(() => {});
const driver = new TopologyTestDriver(builder.build(), { commitsEachRecord: false, cacheMaxBytes });
const events = driver.createInputTopic('events', { value: text() });

// The first records fill the store and the cache, and warm up the compilers.
const first = Math.max(keys, RECORDS / 4);
for (let index = 0; index < first; index++) void events.pipeInput(keyOf(index, keys), 'x');
const before = process.cpuUsage();
for (let index = first; index < first + RECORDS; index++) void events.pipeInput(keyOf(index, keys), 'x');
const { user, system } = process.cpuUsage(before);
console.log((user + system) / RECORDS);
