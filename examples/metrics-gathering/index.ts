/**
 * Machines report their load every ten seconds. One consumer averages it per minute; another starts in the middle, at a given time.
 */
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { defineTopic, json } from '@millrace/serde';

const load = defineTopic('load', { value: json<number>() }); // the key is the machine
const machines = ['db-1', 'web-1', 'web-2'];
const MINUTE_MS = 60_000;
const firstMinute = Date.UTC(2026, 0, 5, 12, 0);

const broker = await startBroker({ properties: { 'num.partitions': 1 } });
const kafka = new Kafka({ clientId: 'metrics', bootstrapServers: broker.bootstrapServers });

// Three minutes of measurements. The timestamp of a record is when it was measured, not when it was sent.
const producer = kafka.producer({ compression: 'zstd', lingerMs: 50 });
for (let timestamp = firstMinute; timestamp < firstMinute + 3 * MINUTE_MS; timestamp += 10_000) {
  for (const [index, machine] of machines.entries()) {
    const value = (index + 1) * 10 + (timestamp - firstMinute) / MINUTE_MS;
    void producer.send(await load.encode({ key: machine, value, timestamp }));
  }
}
await producer.close();

const timeOf = (timestamp: number): string => new Date(timestamp).toISOString().slice(11, 16);

// 1. The averages per machine and minute.
const averages = new Map<string, { sum: number; count: number }>();
const reader = kafka.consumer({ groupId: 'averages' });
reader.subscribe(load.name);
for (let total = 3 * 6 * machines.length; total > 0;) {
  const records = await reader.poll();
  for (const record of records) {
    const { key, value } = await load.decode(record);
    const name = `${timeOf(record.timestamp)} ${key}`;
    const average = averages.get(name) ?? { sum: 0, count: 0 };
    averages.set(name, { sum: average.sum + (value ?? 0), count: average.count + 1 });
  }
  reader.processed(records);
  total -= records.count;
}
await reader.close();
for (const [name, { sum, count }] of [...averages].toSorted(([a], [b]) => a.localeCompare(b)))
  console.log(`${name}: ${(sum / count).toFixed(2)}`);

// 2. What happened at 12:02? Without a group, a consumer reads from wherever it likes.
const partition = { topic: load.name, partition: 0 };
const detective = kafka.consumer();
detective.assign([partition]);
const [start] = await detective.offsetsForTimes([{ ...partition, timestamp: firstMinute + 2 * MINUTE_MS }]);
if (start !== undefined) detective.seek(partition, start.offset);
for await (const record of detective) {
  const { key, value } = await load.decode(record);
  console.log(`At ${timeOf(record.timestamp)}, ${key} had a load of ${value}`);
  break;
}
await detective.close();

await broker.stop();
