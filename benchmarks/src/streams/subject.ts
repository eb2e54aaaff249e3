/** Runs one program of the benchmark with `@millrace/streams` and its default, exactly-once, and prints how many records it processed in a second of processor time. The same as StreamsSubject.java. */
import { KafkaStreams, StreamsBuilder, text, TimeWindows, type KStream } from '@millrace/streams';

const [bootstrapServers = '', program = '', countText = ''] = process.argv.slice(2);
const count = Number(countText);
/** The first half of the records warms up the compilers. */
const first = Math.floor(count / 2);

let seen = 0;
let startMs = 0;
const processorMs = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
};
const builder = new StreamsBuilder();
const events: KStream<string, string> = builder.stream('events', { value: text() }).peek(() => {
  seen++;
  if (seen === first) startMs = processorMs();
  if (seen !== count) return;
  console.log(Math.round(((count - first) / (processorMs() - startMs)) * 1_000));
  process.exit(0);
});
if (program === 'stateless')
  events
    .filter((_key, value) => value.length > 10)
    .mapValues((value) => value.toUpperCase())
    .to('results', { value: text() });
else if (program === 'aggregate') events.groupByKey().count().toStream().to('results');
else if (program === 'windowed') events.groupByKey().windowedBy(TimeWindows.ofSize('1m').withGrace(0)).count().toStream().to('results');
else
  events.join(builder.table('users', { value: text() }), (event, user) => event + user, { value: text() }).to('results', { value: text() });

const applicationId = `bench-${program}-${process.pid}`;
const app = new KafkaStreams(builder.build(), { applicationId, bootstrapServers });
await app.start();
