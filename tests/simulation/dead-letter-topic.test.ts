/** The topics that a run creates for failed records, with two clusters in virtual time. */
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { Simulation } from '@millrace/platform/simulated';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { expect, test } from 'vitest';
import { warmUp } from './warm-up.js';

async function newWorld() {
  await warmUp();
  const simulation = new Simulation(1);
  const wait = (delayMs: number) => new Promise<void>((resolve) => simulation.after(delayMs, resolve));
  const start = (host: string, creates: boolean) =>
    startBroker({
      platform: simulation.node(host).platform,
      properties: {
        listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
        'advertised.listeners': `PLAINTEXT://${host}:9092`,
        'controller.quorum.bootstrap.servers': `${host}:9093`,
        'log.dirs': '/data',
        'offsets.topic.num.partitions': 1,
        'share.coordinator.state.topic.num.partitions': 1,
        'auto.create.topics.enable': creates,
      },
    });
  const kafka = (name: string, host: string) =>
    new Kafka({ bootstrapServers: `${host}:9092`, clientId: name, platform: simulation.node(name).platform });
  return { simulation, wait, start, kafka };
}

/** By topic, without the internal ones. */
async function retentions(admin): Promise<Record<string, string>> {
  const resources = (await admin.listTopics()).map(({ topic }) => ({ type: 'topic', name: topic, names: ['retention.ms'] }));
  return Object.fromEntries((await admin.describeConfigs(resources)).map(({ name, configs }) => [name, configs[0].value]));
}

const WEEK = '604800000';

test("a run creates a missing dead-letter topic in its producer's cluster, and warns once if it may not", async () => {
  const { simulation, wait, start, kafka } = await newWorld();
  const story = async (): Promise<void> => {
    const [strict] = await Promise.all([start('strict', false), start('creating', true)]);
    const admins = ['strict', 'creating'].map((host) => kafka('admin', host).admin());
    for (const admin of admins) await admin.createTopics(['in', 'present'].map((topic) => ({ topic, partitions: 1 })));
    for (const clientId of ['refused', 'refused-present'])
      strict.faults.inject({ api: 'CreateTopics', clientId, error: 'TOPIC_AUTHORIZATION_FAILED' });
    // The name, the clusters of the consumer and of its dead letters, and their topic.
    const cases = [
      ['consumer', 'strict', 'strict', 'consumer.dead'],
      ['share', 'strict', 'strict', 'share.dead'],
      ['remote', 'strict', 'creating', 'remote.dead'],
      ['present', 'strict', 'strict', 'present'],
      ['refused', 'strict', 'strict', 'dead'],
      ['refused-present', 'strict', 'strict', 'present'],
      ['unreachable', 'strict', 'nowhere', 'dead'],
      ['function', 'strict', 'strict', 'dead'],
    ] as const;
    const connected: string[] = [];
    const runTwice = async ([name, host, lettersHost, topic]: (typeof cases)[number]): Promise<void> => {
      const consumer = kafka(name, host)[name === 'share' ? 'shareConsumer' : 'consumer']({ groupId: name });
      const producer = kafka(name, lettersHost).producer();
      producer.on('connect', () => connected.push(name));
      consumer.subscribe('in');
      const deadLetter = { topic, producer: name === 'function' ? (letter) => producer.send(letter) : producer };
      for (let count = 0; count < 2; count++)
        await Promise.all([consumer.run({ deadLetter, eachMessage() {} }), wait(1_000).then(() => consumer.stop())]);
    };
    await Promise.all(cases.map(runTwice));
    const problems = cases.flatMap(([name]) =>
      simulation.node(name).logger.lines.flatMap((line) => (/WARN|ERROR/.test(line) ? `${name} ${line}` : [])),
    );
    expect(problems).toEqual([expect.stringMatching(/^refused .*topic=dead .*code=MLR_DEAD_LETTER_MISSING/)]);
    expect(connected, 'an unused producer has no connection that keeps its program alive').toEqual([]);
    expect(await Promise.all(admins.map(retentions))).toEqual([
      { in: WEEK, present: WEEK, 'consumer.dead': '-1', 'share.dead': '-1' },
      { in: WEEK, present: WEEK, 'remote.dead': '-1' },
    ]);
  };
  await simulation.complete(story(), { maxTimeMs: 120_000 });
});

test('failed records wait for their topic, so that the broker does not create it with a retention that is too short', async () => {
  expectLoggedErrors('writing it to the dead-letter topic');
  const { simulation, start, kafka } = await newWorld();
  const story = async (): Promise<void> => {
    const broker = await start('creating', true);
    const client = kafka('client', 'creating');
    const producer = client.producer();
    await Promise.all(['invalid', 'early', 'fine'].map((value) => producer.send({ topic: 'in', value })));
    // This also fails the attempt at the start of the run.
    broker.faults.inject({ api: 'CreateTopics', error: 'REQUEST_TIMED_OUT', times: 5 });
    const consumer = client.consumer({ groupId: 'billing' });
    consumer.subscribe('in');
    await consumer.run({
      deadLetter: { topic: 'dead', producer },
      retries: 0,
      retryTopics: [{ topic: 'next-week', delayMs: Number(WEEK) }],
      eachMessage({ message }) {
        if (message.offset === 2) return void consumer.stop();
        throw Object.assign(new Error('failed'), { retriable: message.offset === 1 });
      },
    });
    expect(await retentions(client.admin())).toEqual({ in: WEEK, dead: '-1', 'next-week': String(2 * Number(WEEK)) });
    expect(await broker.readRecords({ topic: 'dead' })).toMatchObject([{ valueText: 'invalid' }]);
  };
  await simulation.complete(story(), { maxTimeMs: 120_000 });
});
