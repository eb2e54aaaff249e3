/** Writes to a store on disk without a pause, and calls `process.exit()` in the middle. Arguments: the servers, a directory, and after how many turns of the event loop. */
import { KafkaStreams, keyValueStore, StreamsBuilder, text, type KeyValueStore } from '@millrace/streams';

const [bootstrapServers = '', stateDir = '', turns = ''] = process.argv.slice(2);

function exitAfter(left: number): void {
  if (left === 0) process.exit(7);
  setImmediate(() => exitAfter(left - 1));
}

const builder = new StreamsBuilder();
builder.addStateStore(keyValueStore({ name: 'entries', key: text(), value: text(), logging: false }));
builder.stream('input').process(
  (context) => {
    const store = context.getStateStore<KeyValueStore<string, string>>('entries');
    context.schedule(1, 'wall-clock-time', () => {
      for (let index = 0; index < 10_000; index++) store.put(String(index), 'x'.repeat(200));
      context.commit();
      // In each turn, this comes after the step of the application.
      queueMicrotask(() => exitAfter(Number(turns)));
    });
    return { process: () => {} };
  },
  { stores: ['entries'] },
);
const consumer = { groupInstanceId: 'only' };
await new KafkaStreams(builder.build(), { applicationId: 'exit', bootstrapServers, stateDir, commitIntervalMs: 1, consumer }).start();
