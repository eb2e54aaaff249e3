/** Writes to a store on disk without a pause, and calls `process.exit()` in the middle. Arguments: the servers, a directory and a delay. */
import { KafkaStreams, keyValueStore, StreamsBuilder, text, type KeyValueStore } from '@millrace/streams';

const [bootstrapServers = '', stateDir = '', delayMs = ''] = process.argv.slice(2);
const builder = new StreamsBuilder();
builder.addStateStore(keyValueStore({ name: 'entries', key: text(), value: text(), logging: false }));
builder.stream('input').process(
  (context) => {
    const store = context.getStateStore<KeyValueStore<string, string>>('entries');
    context.schedule(1, 'wall-clock-time', () => {
      for (let index = 0; index < 10_000; index++) store.put(String(index), 'x'.repeat(200));
      context.commit();
      setTimeout(() => process.exit(7), Number(delayMs));
    });
    return { process: () => {} };
  },
  { stores: ['entries'] },
);
const consumer = { groupInstanceId: 'only' };
await new KafkaStreams(builder.build(), { applicationId: 'exit', bootstrapServers, stateDir, commitIntervalMs: 1, consumer }).start();
