/**
 * Web servers record what visitors do. One service counts views as they happen; another reads everything later and follows
 * each visitor through the shop.
 */
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { defineTopic, json } from '@millrace/serde';

interface Activity {
  page: string;
  action: 'view' | 'buy';
}
const activities = defineTopic('activities', { value: json<Activity>() }); // the key is the visitor

const broker = await startBroker({ properties: { 'num.partitions': 3 } });
const kafka = new Kafka({ clientId: 'activity-tracking', bootstrapServers: broker.bootstrapServers });

const visits: [visitor: string, page: string, action: Activity['action']][] = [
  ['ada', '/', 'view'],
  ['bob', '/lamps', 'view'],
  ['ada', '/books', 'view'],
  ['cem', '/', 'view'],
  ['ada', '/books/7', 'buy'],
  ['bob', '/', 'view'],
  ['cem', '/lamps', 'view'],
  ['cem', '/lamps/2', 'buy'],
];

// Losing a view is better than delaying a page, so the web server does not wait: failures go to `onError`.
const producer = kafka.producer({ compression: 'gzip', onError: (error) => console.error(`activity lost: ${error.message}`) });
for (const [visitor, page, action] of visits) {
  void producer.send(await activities.encode({ key: visitor, value: { page, action } }));
}
await producer.close(); // sends what is waiting

/** Reads the activities of all visitors. Each group reads everything, when and as fast as it likes. */
async function read(groupId: string, handle: (visitor: string, activity: Activity) => void): Promise<void> {
  const consumer = kafka.consumer({ groupId });
  consumer.subscribe(activities.name);
  let count = 0;
  for await (const record of consumer) {
    const { key, value } = await activities.decode(record);
    if (key !== null && value !== null) handle(key, value);
    if (++count === visits.length) break; // a service would go on
  }
  await consumer.commit(); // includes the record at which the loop ended
  await consumer.close();
}

const views = new Map<string, number>();
await read('counter', (_, { page, action }) => {
  if (action === 'view') views.set(page, (views.get(page) ?? 0) + 1);
});
for (const [page, count] of [...views].toSorted(([a], [b]) => a.localeCompare(b))) console.log(`${page} was viewed ${count} times`);

const paths = new Map<string, string[]>();
await read('paths', (visitor, { page }) => paths.set(visitor, [...(paths.get(visitor) ?? []), page]));
for (const [visitor, pages] of [...paths].toSorted(([a], [b]) => a.localeCompare(b))) console.log(`${visitor}: ${pages.join(' → ')}`);

await broker.stop();
