/**
 * The program of the Streams guide, as a process: it adds up the orders of each customer, and joins the totals with the customers behind a
 * repartition. Version 2 also adds them up by status. Arguments: the brokers and the version.
 */
import { json, KafkaStreams, StreamsBuilder } from '@millrace/streams';

const [bootstrapServers, version] = process.argv.slice(2);

const customerKey = json<{ customer: string }>();
const builder = new StreamsBuilder();
const orders = builder
  .table('shop.public.orders', {
    store: 'orders',
    key: json<{ id: number }>(),
    value: json<{ after: { customer: string; status: string; total: number } | null }>(),
  })
  .mapValues(({ after }) => after);
const customers = builder
  .stream('shop.public.customers', { key: customerKey, value: json<{ after: { city: string } | null }>() })
  .repartition({ name: 'customers' })
  .toTable({ store: 'customers' })
  .mapValues(({ after }) => after);

function centsBy(field: 'customer' | 'status') {
  return orders
    .groupBy((_key, order) => [{ [field]: order[field] }, Math.round(order.total * 100)], { name: `by-${field}`, key: json() })
    .reduce(
      (sum, added) => sum + added,
      (sum, removed) => sum - removed,
      { store: `cents-by-${field}` },
    );
}

const cents = centsBy('customer');
cents
  .mapValues((sum) => ({ total: sum / 100 }))
  .toStream()
  .to('totals');
cents
  .join(customers, (sum, { city }) => ({ city, total: sum / 100 }), { name: 'with-city' })
  .toStream()
  .to('city_totals');
if (version === '2')
  centsBy('status')
    .mapValues((sum) => ({ total: sum / 100 }))
    .toStream()
    .to('status_totals');

function fail(error: Error): void {
  console.error(error.message);
  process.exit(1);
}

const app = new KafkaStreams(builder.build(), { applicationId: 'report', bootstrapServers, onError: fail });
process.once('SIGTERM', () => void app.close().then(() => process.exit(0), fail));
await app.start().then(() => console.log('started'), fail);
