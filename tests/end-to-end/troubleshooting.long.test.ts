/** Provokes the errors of docs/troubleshooting.md, so that their headings have the texts that users see. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { Kafka, type ClientLogger } from '@millrace/client';
import { defineTopic, json, avroSerializer, avroDeserializer, SchemaRegistryClient } from '@millrace/serde';
import { freePort } from '../processes/free-port.js';

const page = readFileSync(join(import.meta.dirname, '../../docs/troubleshooting.md'), 'utf8');
/** Headings in backticks are texts of the code. The others describe what users see of npm and Node.js. */
const texts = [...page.matchAll(/^### `(.+)`$/gm)].map(([, text = '']) => text);
const notOurs = [
  'npm error 404 Not Found',
  'SyntaxError: Cannot use import statement outside a module',
  "error TS2550: Property 'asyncDispose' does not exist on type 'SymbolConstructor'",
  'Millrace needs Node.js 20.19 or later',
];

let broker: RunningBroker;
beforeAll(async () => {
  broker = await startBroker({ logLevel: 'silent', properties: { 'auto.create.topics.enable': false } });
});
afterAll(() => broker.stop());

/** Resolves with the error's message. */
async function failure(run: () => unknown): Promise<string> {
  try {
    await run();
  } catch (error) {
    return (error as Error).message;
  }
  throw new Error('it did not fail');
}

/** Collects what the clients log, and resolves when a text has been logged. */
class Log implements ClientLogger {
  readonly #waiting: { text: string; resolve: (text: string) => void }[] = [];
  readonly #lines: string[] = [];
  debug(): void {}
  info(): void {}
  warn(text: string): void {
    this.#lines.push(text);
    for (const { text: wanted, resolve } of this.#waiting) if (text.includes(wanted)) resolve(text);
  }
  error(text: string): void {
    this.warn(text);
  }
  line(text: string): Promise<string> {
    const found = this.#lines.find((line) => line.includes(text));
    return found === undefined ? new Promise((resolve) => this.#waiting.push({ text, resolve })) : Promise.resolve(found);
  }
}

test('every text of the page is what the code prints', async () => {
  const log = new Log();
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, logger: log });
  const admin = kafka.admin();
  await admin.createTopics([{ topic: 'orders', partitions: 1 }]);
  const producer = kafka.producer({ maxBlockMs: 3000 });
  const nobody = `127.0.0.1:${await freePort()}`;
  const seen: string[] = [];

  const lost = new Kafka({ bootstrapServers: nobody, logger: log, bootstrapTimeoutMs: 3000 }).admin();
  seen.push(await failure(() => lost.listTopics()), await log.line('no connection to'));
  await lost.close();
  seen.push(await failure(() => new Kafka({ brokers: nobody, ssl: true } as never)));
  seen.push(await failure(() => kafka.producer({ compresion: 'gzip' } as never)));

  void producer.send({ topic: 'missing', value: 'x' });
  seen.push(await log.line('send waits for'), await log.line('nobody awaited them'));
  seen.push(await failure(() => producer.send({ topic: 'orders', value: { id: 1 } as never })));
  seen.push(await failure(() => producer.send({ topic: 'orders', messages: [] } as never)));
  seen.push(await failure(() => producer.send({ topic: 'orders', value: 'x'.repeat(2_000_000) })));

  const waiting = kafka.consumer({ groupId: 'a' });
  waiting.subscribe('ordres');
  const polled = waiting.poll({ timeoutMs: 60_000 });
  seen.push(await log.line('does not exist'));
  await waiting.close();
  await polled;

  const late = kafka.consumer({});
  const partition = { topic: 'orders', partition: 0 };
  late.assign([partition]);
  late.seek(partition, 999);
  seen.push(await failure(() => late.poll({ timeoutMs: 60_000 })));
  await late.close();

  const hasty = kafka.consumer({ groupId: 'd', sessionTimeoutMs: 1000, heartbeatIntervalMs: 300 });
  hasty.subscribe('orders');
  seen.push(await failure(() => hasty.poll({ timeoutMs: 60_000 })));
  await hasty.close();

  await producer.send({ topic: 'orders', value: 'I want a lamp' });
  const looping = kafka.consumer({ groupId: 'e' });
  looping.subscribe('orders');
  for await (const record of looping) if (record.offset === 0) break;
  seen.push(await failure(() => looping.poll()));
  await looping.close();

  const slow = kafka.consumer({ groupId: 'b', autoOffsetReset: 'earliest', maxPollIntervalMs: 500 });
  slow.subscribe('orders');
  while ((await slow.poll()).isEmpty);
  seen.push(await failure(() => slow.poll()));
  seen.push(await log.line('no poll within'));
  await slow.close();

  const registry = new SchemaRegistryClient({ urls: `http://${nobody}` });
  const schema = { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'double' }] } as const;
  const orders = defineTopic('orders', {
    value: { serializer: json<{ total: number }>().serializer, deserializer: avroDeserializer({ registry, schema }) },
  });
  const failing = kafka.consumer({ groupId: 'c', autoOffsetReset: 'earliest' });
  failing.subscribe('orders');
  let calls = 0;
  seen.push(
    await failure(() =>
      failing.run({
        retryBackoffMs: 1,
        eachMessage: async ({ message }) => {
          if (calls++ === 0) throw new Error('busy');
          await orders.decode(message);
        },
      }),
    ),
    await log.line('trying again'),
    await log.line('processing a record failed'),
  );
  await failing.close();

  const known = new SchemaRegistryClient({ urls: 'http://127.0.0.1:1' });
  known.register = async () => ({ id: 1, schemaType: 'AVRO', schema: JSON.stringify(schema) }) as never;
  known.versions = async () => [];
  seen.push(
    await failure(() =>
      avroSerializer<unknown>({ registry: known, schema: JSON.stringify(schema) }).serialize('orders', { total: 'a lot' }),
    ),
  );

  seen.push(await failure(() => startBroker({ port: broker.port })));

  const secured = await startBroker({
    logLevel: 'silent',
    properties: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required username="broker" password="b" user_broker="b" user_alice="a";',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:broker;User:ANONYMOUS',
    },
  });
  const anonymous = new Kafka({ bootstrapServers: secured.bootstrapServers, logger: log }).admin();
  const refused = failure(() => anonymous.listTopics());
  seen.push(await log.line('closes each connection'));
  await anonymous.close();
  await refused;
  const alice = new Kafka({
    bootstrapServers: secured.bootstrapServers,
    sasl: { mechanism: 'PLAIN', username: 'alice', password: 'a' },
  }).admin();
  seen.push(await failure(() => alice.listConsumerGroupOffsets('billing')));
  await alice.close();
  const mistyped = new Kafka({
    bootstrapServers: secured.bootstrapServers,
    sasl: { mechanism: 'PLAIN', username: 'alice', password: 'wrong' },
    logger: log,
  });
  for (const groupProtocol of ['classic', 'consumer'] as const)
    for (const topics of ['orders', { pattern: /orders/ }]) {
      const consumer = mistyped.consumer({ groupId: 'e', groupProtocol });
      consumer.subscribe(topics);
      await expect(consumer.poll({ timeoutMs: 20_000 })).rejects.toMatchObject({ name: 'SASL_AUTHENTICATION_FAILED' });
      await consumer.close();
    }
  seen.push(await log.line('authentication failed'));
  await secured.stop();

  const explained = (text: string): RegExp =>
    new RegExp(
      text
        .split('…')
        .map((part) => part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'))
        .join('.*'),
    );
  const elsewhere = [...notOurs, '…: another broker is using this directory', '…: belongs to node …, not to node …']; // fresh-clone.long.test.ts
  elsewhere.push('this node has not loaded the ACLs yet, and … is not in super.users'); // node-authorizer.test.ts
  elsewhere.push('the ACLs of the controller at … deny the requests of this node'); // voters.test.ts
  elsewhere.push('a partition keeps refusing records'); // delivery.test.ts
  elsewhere.push('a request to … timed out', '… throttles this client'); // wait-warnings.test.ts
  elsewhere.push('…: offsets … were deleted before they were read …'); // consumer-starts.test.ts
  elsewhere.push('… keeps failing'); // failure-streaks.test.ts
  const unseen = texts.filter((text) => !elsewhere.includes(text) && !seen.some((line) => explained(text).test(line)));
  expect({ unseen, seen: unseen.length === 0 ? [] : seen }).toEqual({ unseen: [], seen: [] });
  await expect(producer.close()).rejects.toThrow('nobody awaited it');
  await admin.close();
});
