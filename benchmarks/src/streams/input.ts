/** The topics that the programs of the benchmark read. */
import { Admin } from '@millrace/admin';
import { Producer } from '@millrace/producer';

const MINUTE_MS = 60_000;
/** The events fill the same windows, however fast they are written. */
const MINUTES = 3;

interface InputSize {
  readonly events: number;
  readonly keys: number;
  /** Whether the table has a row for each key. */
  readonly hasUsers: boolean;
}

/** All keys come in turns, in no useful order. */
export function keyOf(index: number, keys: number): string {
  return `user-${(index * 7_919) % keys}`;
}

export async function writeInput(bootstrapServers: string, { events, keys, hasUsers }: InputSize): Promise<void> {
  const admin = new Admin({ bootstrapServers });
  await admin.createTopics(['events', 'users', 'results'].map((topic) => ({ topic, partitions: 1 })));
  await admin.close();
  const startMs = (Math.floor(Date.now() / MINUTE_MS) - MINUTES) * MINUTE_MS;
  const producer = new Producer({ bootstrapServers, lingerMs: 10 });
  for (let user = 0; user < (hasUsers ? keys : 0); user++) {
    void producer.send({ topic: 'users', key: `user-${user}`, value: `name of ${user}`, timestamp: startMs - 1 });
    if (user % 10_000 === 0) await producer.flush();
  }
  for (let event = 0; event < events; event++) {
    const timestamp = startMs + Math.floor((event * MINUTES * MINUTE_MS) / events);
    void producer.send({ topic: 'events', key: keyOf(event, keys), value: `event ${event} `.padEnd(100, 'x'), timestamp });
    if (event % 10_000 === 0) await producer.flush();
  }
  await producer.close();
}
