import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { nodePlatform } from '@millrace/platform';
import { startRegistry } from '@millrace/schema-registry';
import { avroDeserializer, avroSerializer, defineTopic, SchemaRegistryClient } from '@millrace/serde';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { Controller, Get, Inject, Injectable, Module, Param, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ClientKafka, ClientsModule, Ctx, EventPattern, MessagePattern, Payload, Transport } from '@nestjs/microservices';
import { lastValueFrom, map, timer } from 'rxjs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { assignors, MILLRACE_TRANSPORT, MillraceClient, MillraceServer, Producer, type MillraceContext } from '../src/index.js';
import { failureOf, hybrid, logged, microservice, rootModule, settings } from './application.js';

let broker;
let admin;
let producer;
let opened: { close(): unknown }[];
beforeEach(async () => {
  broker = await startBroker({ logLevel: 'silent' });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, logLevel: 'silent' });
  admin = kafka.admin();
  producer = kafka.producer();
  opened = [admin, producer];
  logged.length = 0;
});
afterEach(async () => {
  for (const one of opened.toReversed()) await one.close();
  await broker.stop();
});

function closedLater<T extends { close(): unknown }>(one: T): T {
  opened.push(one);
  return one;
}
const valuesOf = async (topic: string) => (await broker.readRecords({ topic })).map(({ valueText }) => valueText);
const membersOf = async (groupId: string) => (await admin.describeConsumerGroups([groupId]))[0].members;
const kafkajsOptions = (groupId: string) => ({
  client: { brokers: [broker.bootstrapServers], connectionTimeout: 30_000 },
  consumer: { groupId, maxWaitTimeInMs: 100 },
  subscribe: { fromBeginning: true },
});

test.each(seeds({ first: 1, short: 2, full: 20 }))('a hybrid application loses no event under chaos, with seed %i', async (seed) => {
  const billed = new Set<number>();
  @Controller()
  class Orders {
    constructor(
      @Inject('events') readonly events: MillraceClient,
      @Inject(MillraceServer) readonly server: MillraceServer,
    ) {}
    @Post('orders/:id')
    place(@Param('id') id: string) {
      return this.events.emit('orders', { key: id, value: { id: Number(id) } });
    }
    @Get('health')
    health() {
      return this.server.health();
    }
    @EventPattern('orders')
    bill(@Payload() { id }, @Ctx() context: MillraceContext) {
      return timer(1).pipe(
        map(() => {
          if (id % 10 === 0) throw Object.assign(new Error(`order ${id} is invalid`), { retriable: false });
          if (id % 3 === 0 && context.getAttempt() === 1) throw new Error('busy');
          billed.add(id);
        }),
      );
    }
  }
  await admin.ensureTopics(['orders', 'retry', 'dead'].map((topic) => ({ topic, partitions: 3 })));
  const options = { client: { bootstrapServers: broker.bootstrapServers } };
  const imports = [ClientsModule.register([{ name: 'events', customClass: MillraceClient, options }])];
  const run = { recordsConcurrentlyProcessed: 4, retryTopics: [{ topic: 'retry', delayMs: 10 }], deadLetter: { topic: 'dead' } };
  const app = closedLater(await hybrid(rootModule(broker, 'billing', { imports, controllers: [Orders] }, { run })));
  const chaos = broker.faults.chaos({ seed, rate: 0.2 });
  await app.startAllMicroservices();
  await app.listen(0, '127.0.0.1');
  const url = await app.getUrl();
  const ids = Array.from({ length: 40 }, (_, id) => id);
  for (const id of ids) expect((await fetch(`${url}/orders/${id}`, { method: 'POST' })).status).toBe(201);
  for (const topic of ['orders', 'retry']) await broker.waitForConsumed({ groupId: 'billing', topic, timeoutMs: 200_000 });
  chaos.stop();

  expect(chaos.events.length).toBeGreaterThan(2);
  expect(await valuesOf('orders')).toHaveLength(40);
  expect(billed).toEqual(new Set(ids.filter((id) => id % 10 !== 0)));
  const causes = (await broker.readRecords({ topic: 'dead' })).map((letter) => failureOf(letter).message);
  expect(new Set(causes)).toEqual(new Set([0, 10, 20, 30].map((id) => `order ${id} is invalid`)));
  await expect.poll(async () => (await fetch(`${url}/health`)).json()).toMatchObject({ isHealthy: true });
});

test("exchanges events with NestJS's transport on kafkajs, which writes the same bytes and reads the same payloads", async () => {
  class Order {
    item = 'lamp';
  }
  const events = () => [
    { item: 'lamp', nested: { price: 40 } },
    [1, 2],
    'text',
    '{not json',
    '',
    42,
    false,
    new Order(),
    Buffer.from([0, 255, 1]),
    { value: 1, unit: 'kg' },
    { key: { id: 7 }, value: { item: 'desk' }, headers: { plain: 'a', json: '{"b":1}', twice: ['c', 'd'], bytes: Buffer.from('e') } },
    { key: 'deleted', value: null },
  ];
  const received = { ours: [], theirs: [] };
  const seen = (payload, context) => {
    const { key, value, headers, offset, timestamp } = context.getMessage();
    // For a tombstone, NestJS 11 passes the message itself.
    const data = payload === context.getMessage() ? 'the message' : payload;
    return { data, key, value, headers, offset, timestamp, topic: context.getTopic(), partition: context.getPartition() };
  };
  @Controller()
  class Both {
    @EventPattern(['by-us', 'by-them'], MILLRACE_TRANSPORT)
    async ours(@Payload() payload, @Ctx() context) {
      await context.getHeartbeat()();
      received.ours.push(seen(payload, context));
    }
    @EventPattern(['by-us', 'by-them'], Transport.KAFKA)
    theirs(@Payload() payload, @Ctx() context) {
      received.theirs.push(seen(payload, context));
    }
    @MessagePattern('double', Transport.KAFKA)
    double(@Payload() { number }) {
      return { number: number * 2 };
    }
  }
  await admin.ensureTopics(['by-us', 'by-them', 'double', 'double.reply'].map((topic) => ({ topic })));
  const ours = closedLater(new MillraceClient({ client: { bootstrapServers: broker.bootstrapServers } }));
  const app = closedLater(await hybrid(rootModule(broker, 'ours', { controllers: [Both] })));
  app.connectMicroservice({ transport: Transport.KAFKA, options: kafkajsOptions('theirs') });
  await app.startAllMicroservices();
  await app.init();
  const theirs = closedLater(new ClientKafka(kafkajsOptions('shop')));
  theirs.subscribeToResponseOf('double');
  for (const event of events()) await lastValueFrom(ours.emit('by-us', event));
  for (const event of events()) await lastValueFrom(theirs.emit('by-them', event));

  const bytesOf = async (topic) => (await broker.readRecords({ topic })).map(({ key, value, headers }) => ({ key, value, headers }));
  expect(await bytesOf('by-us')).toEqual(await bytesOf('by-them'));
  await expect.poll(() => [received.ours.length, received.theirs.length]).toEqual([24, 24]);
  const inOrder = (list) => list.toSorted((left, right) => left.topic.localeCompare(right.topic));
  expect(inOrder(received.ours)).toEqual(inOrder(received.theirs));
  expect(await lastValueFrom(theirs.send('double', { number: 21 }))).toEqual({ number: 42 });
});

test('a rolling move keeps its offsets with the group ID that ends in -server', async () => {
  const received = [];
  @Controller()
  class Orders {
    @EventPattern('orders')
    handle(@Payload() order) {
      received.push(order);
    }
  }
  @Module({ controllers: [Orders] })
  class Old {}
  await producer.send({ topic: 'orders', value: 'first' });
  const old = await NestFactory.createMicroservice(Old, { ...settings, transport: Transport.KAFKA, options: kafkajsOptions('orders') });
  await old.listen();
  await broker.waitForConsumed({ groupId: 'orders-server', topic: 'orders' });
  const partitionAssignors = [{ ...assignors.roundrobin, name: 'RoundRobinAssigner' }, 'range'];
  const consumer = { groupId: 'orders-server', autoOffsetReset: 'earliest', partitionAssignors };
  await closedLater(await microservice(rootModule(broker, 'orders-server', { controllers: [Orders] }, { consumer }))).listen();
  await expect.poll(() => membersOf('orders-server')).toHaveLength(2);
  await old.close();
  await producer.send({ topic: 'orders', value: 'second' });
  await broker.waitForConsumed({ groupId: 'orders-server', topic: 'orders' });
  expect(received).toEqual(['first', 'second']);
});

test('a typed topic carries Avro through a retry topic, and corrupt data becomes a dead letter at once', async () => {
  const server = await startRegistry({
    bootstrapServers: broker.bootstrapServers,
    properties: { 'kafkastore.timeout.ms': '100000', 'millrace.log.level': 'silent' },
  });
  closedLater({ close: () => server.stop() });
  const registry = new SchemaRegistryClient({ urls: server.url });
  const schema = { type: 'record', name: 'Bill', fields: [{ name: 'total', type: 'double' }] } as const;
  const value = { serializer: avroSerializer({ registry, schema }), deserializer: avroDeserializer({ registry, schema }) };
  const topics = [defineTopic('bills', { value })];
  const received = [];
  @Controller()
  class Bills {
    @EventPattern('bills')
    handle(@Payload() bill, @Ctx() context: MillraceContext) {
      if (context.getAttempt() === 1) throw new Error('busy');
      const { key, offset, headers } = context.getMessage();
      received.push([bill, key, offset, headers.source, context.getTopic(), context.getRecord().topic]);
    }
  }
  const client = closedLater(new MillraceClient({ client: { bootstrapServers: broker.bootstrapServers }, topics }));
  await producer.send({ topic: 'bills', value: 'not Avro' });
  await lastValueFrom(client.emit('bills', { total: 1 }));
  await lastValueFrom(client.emit('bills', { key: 'a7', value: { total: 2 }, headers: { source: 'shop' } }));
  await expect(lastValueFrom(client.emit('bills', { total: 'a lot' }))).rejects.toThrow('expected double');
  await producer.send({ topic: 'retry', value: 'of no handler' });
  const run = { retryTopics: [{ topic: 'retry', delayMs: 1 }], deadLetter: { topic: 'dead' } };
  await closedLater(await microservice(rootModule(broker, 'billing', { controllers: [Bills] }, { run, topics }))).listen();
  for (const topic of ['bills', 'retry']) await broker.waitForConsumed({ groupId: 'billing', topic });

  expect(received).toEqual([
    [{ total: 1 }, null, '1', undefined, 'bills', 'retry'],
    [{ total: 2 }, 'a7', '2', 'shop', 'bills', 'retry'],
  ]);
  const failures = (await broker.readRecords({ topic: 'dead' })).map(failureOf);
  expect(failures.toSorted((left, right) => left.topic.localeCompare(right.topic))).toMatchObject([
    { topic: 'bills', exception: 'SerdeError', attempts: 1 },
    { topic: 'retry', message: "no handler has @EventPattern('retry')", attempts: 1 },
  ]);
});

test('handlerTimeoutMs aborts the signal of a handler that hangs, and makes a dead letter', async () => {
  let signal;
  @Controller()
  class Hanging {
    @EventPattern('orders')
    handle(@Ctx() context: MillraceContext) {
      signal = context.getSignal();
      return new Promise(() => {});
    }
  }
  await producer.send({ topic: 'orders', value: 'lamp' });
  const run = { handlerTimeoutMs: 50, retries: 0, stopTimeoutMs: 100, deadLetter: { topic: 'dead' } };
  await closedLater(await microservice(rootModule(broker, 'billing', { controllers: [Hanging] }, { run }))).listen();
  const [letter] = await broker.readRecords({ topic: 'dead', count: 1 });
  expect(failureOf(letter).message).toContain('handlerTimeoutMs');
  expect(signal.aborted).toBe(true);
});

test('a hybrid application consumes only from the end of its startup to the start of app.close()', async () => {
  const steps: string[] = [];
  let finish;
  @Injectable()
  class Pool {
    onApplicationBootstrap() {
      steps.push('open');
    }
    onModuleDestroy() {
      steps.push('closed');
    }
  }
  @Controller()
  class Orders {
    @EventPattern('orders')
    async handle() {
      await new Promise((resolve) => (finish = resolve));
      steps.push('handled');
    }
  }
  // The warning of a server that has not started is due at once.
  const platform = nodePlatform();
  const timers = Object.create(platform.timers);
  timers.schedule = (delayMs, run, options) =>
    platform.timers.schedule(steps.length === 0 && delayMs === 30_000 && !isWarned() ? 0 : delayMs, run, options);
  const isWarned = () => logged.some((line) => /call app.listen\(\) or app.init\(\).*MLR_IDLE_SERVER/.test(line));
  const client = { bootstrapServers: broker.bootstrapServers, platform: { ...platform, timers } };
  await producer.send({ topic: 'orders', value: 'lamp' });
  const consumer = { groupId: 'billing', autoOffsetReset: 'earliest' } as const;
  const app = await hybrid(rootModule(broker, 'billing', { controllers: [Orders], providers: [Pool] }, { client, consumer }));
  const server = app.get(MillraceServer);
  server.setOnProcessingStartHook((_id, _context, done) => {
    steps.push('start hook');
    void done();
  });
  server.setOnProcessingEndHook(() => steps.push('end hook'));
  await app.startAllMicroservices();
  await expect.poll(isWarned).toBe(true);
  expect(await server.health()).toMatchObject({ isHealthy: false, problems: ['the Millrace server has not started'] });
  await app.init();
  await expect.poll(() => finish).toBeDefined();
  const closing = app.close();
  await membersOf('billing');
  finish();
  await closing;

  expect(steps).toEqual(['open', 'start hook', 'handled', 'end hook', 'closed']);
  await broker.waitForConsumed({ groupId: 'billing', topic: 'orders' });
  expect(await membersOf('billing')).toEqual([]);
  await expect(app.get(Producer).send({ topic: 'orders', value: 'late' })).rejects.toThrow('closed');
});

test('a failed run calls onRunError after it has committed and left its group, and is unhealthy', async () => {
  @Controller()
  class Orders {
    @EventPattern('orders')
    handle(@Payload() order) {
      if (order === 'poison') throw new Error('cannot process poison');
    }
  }
  await producer.sendBatch('orders', [{ value: 'lamp' }, { value: 'poison' }]);
  const errors = [];
  const options = { run: { retries: 0 }, onRunError: (error) => errors.push(error.message) };
  const app = closedLater(await microservice(rootModule(broker, 'billing', { controllers: [Orders] }, options)));
  await app.listen();
  await expect.poll(() => errors).toEqual(['cannot process poison']);
  expect(logged).toContainEqual(expect.stringMatching(/^the run has failed.*cannot process poison/));
  expect(await app.get(MillraceServer).health()).toMatchObject({ isHealthy: false });
  expect(await membersOf('billing')).toEqual([]);
  await expect(broker.waitForConsumed({ groupId: 'billing', topic: 'orders', timeoutMs: 500 })).rejects.toThrow('up to offset 1 ');
});

function startService(kind: string, file = 'pool-service.ts') {
  const args = ['--conditions=@millrace/source', '--import', 'tsx', file, broker.bootstrapServers, 'orders', kind];
  const env = { ...process.env, TSX_TSCONFIG_PATH: join(import.meta.dirname, 'tsconfig.json') };
  const child = spawn(process.execPath, args, { cwd: import.meta.dirname, env });
  closedLater({ close: () => child.kill('SIGKILL') });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  return { child, output: () => output, ended: once(child, 'close') };
}

test.each(['microservice', 'hybrid'])('SIGTERM lets the handler of a %s finish before its pool closes', async (kind) => {
  await producer.sendBatch('orders', [{ value: 'lamp' }, { value: 'desk' }]);
  const { child, output, ended } = startService(kind);
  await expect.poll(output).not.toBe('');
  child.kill('SIGTERM');
  expect(await ended).toEqual([null, 'SIGTERM']);
  expect(output()).toBe('handling\n');
  expect(await valuesOf('orders.out')).toEqual(['lamp', 'farewell']);
  expect(await membersOf('orders')).toEqual([]);
  await expect(broker.waitForConsumed({ groupId: 'orders', topic: 'orders', timeoutMs: 500 })).rejects.toThrow('up to offset 1 ');
});

test('an event after close holds the process until it is acknowledged, and no longer', async () => {
  broker.faults.inject({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', times: 4 });
  const { output, ended } = startService('reachable', 'late-event.ts');
  expect(await ended).toEqual([0, null]);
  expect(output()).toBe('');
  expect(await valuesOf('orders')).toEqual(['late']);
});

test('an event after close holds the process until its failure is logged', async () => {
  const { output, ended } = startService('unreachable', 'late-event.ts');
  expect(await ended).toEqual([1, null]);
  expect(output()).toMatch(/an event could not be written topic="orders"/);
});

test('a failed run ends the process, although its HTTP server listens', async () => {
  await producer.send({ topic: 'orders', value: 'poison' });
  const { output, ended } = startService('failing');
  expect(await ended).toEqual([1, null]);
  expect(output()).toContain('cannot process poison');
});
