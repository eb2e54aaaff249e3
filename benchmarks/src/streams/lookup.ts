/**
 * Enriches records with a lookup that takes 10 ms, 100 at once, and prints the records per second of elapsed time. The limit is 10,000.
 * Arguments: the servers, the processing guarantee and the number of records.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { KafkaStreams, StreamsBuilder, text, type ProcessingGuarantee } from '@millrace/streams';

const [bootstrapServers = '', guarantee = '', countText = ''] = process.argv.slice(2);
const count = Number(countText);
/** The first records warm up the compilers. */
const first = Math.floor(count / 4);

let seen = 0;
let startMs = 0;
const builder = new StreamsBuilder();
builder
  .stream('events', { value: text() })
  .mapValues((event, user) => sleep(10, `${event} ${user}`), { concurrency: 100 })
  .peek(() => {
    if (++seen === first) startMs = performance.now();
    if (seen !== count) return;
    console.log(Math.round(((count - first) / (performance.now() - startMs)) * 1_000));
    process.exit(0);
  })
  .to('results', { value: text() });

const processingGuarantee = guarantee as ProcessingGuarantee;
await new KafkaStreams(builder.build(), { applicationId: `bench-lookup-${process.pid}`, bootstrapServers, processingGuarantee }).start();
