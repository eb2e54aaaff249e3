/**
 * Runs the compiled service of examples/nestjs-events through an outage of its database, and then shuts it down without a broker.
 * Only the platform of its clients is replaced, so that time is virtual. Run it in the example's directory. It prints JSON.
 */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { startBroker } from '@millrace/broker';
import { apiTable } from '@millrace/broker/internal';
import { Simulation } from '@millrace/platform/simulated';

const fromProject = createRequire(resolve('package.json'));
const { MillraceModule, Producer } = fromProject('@millrace/nestjs');
const { Logger } = fromProject('@nestjs/common');
const { ClientsModule } = fromProject('@nestjs/microservices');

// Virtual time would pass while a module loads.
for (const api of apiTable) await api.load();
const simulation = new Simulation(1);
const wait = (delayMs) => new Promise((done) => simulation.after(delayMs, done));
const properties = { 'offsets.topic.num.partitions': 1 };
const broker = await simulation.complete(startBroker({ platform: simulation.node('broker').platform, host: 'broker', properties }));
process.env.KAFKA_BROKERS = broker.bootstrapServers;

const simulated = (options) => ({ ...options, client: { ...options.client, platform: simulation.node('shop').platform } });
const forRoot = MillraceModule.forRootAsync.bind(MillraceModule);
const register = ClientsModule.registerAsync.bind(ClientsModule);
MillraceModule.forRootAsync = ({ useFactory }) => forRoot({ useFactory: () => simulated(useFactory()) });
ClientsModule.registerAsync = ([{ name, useFactory }]) =>
  register([{ name, useFactory: () => ({ ...useFactory(), options: simulated(useFactory().options) }) }]);
const errors = [];
Logger.overrideLogger({ log() {}, warn() {}, error: (message) => errors.push(String(message)) });

const app = await fromProject('./dist/shop.js').startShop(0);
// The pipe of NestJS 12 loads its libraries in the background.
await fromProject('./dist/checks.js').validation.transform({}, { type: 'body', metatype: class Empty {} });
const ledger = app.get(fromProject('./dist/ledger.js').Ledger);
const emit = (value, source = 'shop') => app.get('EVENTS').emit('order.placed', { key: 'a', value, headers: { source } });
const order = (price) => ({ customer: 'a', price });

async function story() {
  ledger.charge = () => Promise.reject(new Error('the database is down'));
  for (const value of [order(1), order(-1), order(2), 'no JSON', null, [], order(3)]) emit(value);
  emit(order(99), 'elsewhere');
  emit(order(4));
  await wait(600_000);
  const duringOutage = ledger.charges.size;
  delete ledger.charge;
  await wait(60_000);
  const letters = (await broker.readRecords({ topic: 'billing.dead' })).map(({ headers }) => {
    const text = (name) => Buffer.from(headers.find(({ key }) => key === `__consumer.errors.${name}`).value).toString();
    return [Number(text('offset')), text('exception'), Number(text('attempts'))];
  });

  ledger.charge = () => new Promise(() => {});
  emit(order(5));
  await wait(1_000);
  simulation.network.partition('shop', 'broker');
  emit(order(6));
  void app.get(Producer).send({ topic: 'audit', value: 'closing' });
  const beganMs = simulation.timeMs;
  await app.close();
  const closeSeconds = Math.round((simulation.timeMs - beganMs) / 1_000);
  const abandoned = errors.filter((line) => line.includes('closeTimeoutMs'));
  return { duringOutage, charges: [...ledger.charges.values()], letters, closeSeconds, abandoned };
}

// The HTTP server is real, and must not close in virtual time.
await new Promise((done) => app.getHttpServer().close(done));
console.log(JSON.stringify(await simulation.complete(story(), { maxTimeMs: 3_600_000 })));
