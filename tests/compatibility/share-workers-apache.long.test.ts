/** A share worker on Apache Kafka fails before it can skip or lose a job, and works after the remedies in its errors. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@millrace/client';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { startApacheKafka } from './apache-kafka.js';
import { javaClients, titled } from './foreign-programs.js';

// Below the range from which the system picks ports for outgoing connections.
const PORT = 22_280;
const { missing } = javaClients();
const settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
  'share.coordinator.state.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'group.share.min.heartbeat.interval.ms': '500',
  'group.share.heartbeat.interval.ms': '500',
};
const ENABLED = 'errors.deadletterqueue.group.enable';
const starting = { 'share.auto.offset.reset': 'earliest', 'share.isolation.level': 'read_committed' };

describe.skipIf(missing !== null)(titled('share workers on Apache Kafka', missing), () => {
  const kafka = new Kafka({ bootstrapServers: `127.0.0.1:${PORT}`, logLevel: 'silent' });
  let directory, broker, admin, producer;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'millrace-apache-'));
    broker = await startApacheKafka({ port: PORT, directory, settings });
    [admin, producer] = [kafka.admin(), kafka.producer()];
  });

  afterAll(async () => {
    await Promise.all([admin?.close(), producer?.close()]);
    await broker?.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  /** The broker publishes its metadata in order, so it knows all earlier changes once it accepts a record for a new topic. */
  let markers = 0;
  async function untilPublished() {
    const topic = `marker-${markers++}`;
    await admin.createTopics([{ topic, partitions: 1 }]);
    await producer.send({ topic, value: '' });
  }

  async function alter(type, name, configs) {
    const changes = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
    const [{ error }] = await admin.alterConfigs([{ type, name, changes }]);
    await untilPublished();
    return error;
  }

  /** Makes the changes of the command that ends the error. */
  async function follow({ message }) {
    const [, group, list] = /millrace configs --alter --group (\S+) --add-config (\S+?)(\. |$)/.exec(message);
    const pairs = list.replace('<name>', group).split(',');
    expect(await alter('group', group, Object.fromEntries(pairs.map((pair) => pair.split('='))))).toBeNull();
  }

  const assumedIn = ({ message }) => JSON.parse(/assumedConfigs: (\{.*?\})/.exec(message)[1].replaceAll("'", '"'));

  /** A queue with a waiting job, an aborted one, one that fails, and a last one. */
  async function fill(topic) {
    await admin.createTopics([topic, `${topic}.dead`].map((name) => ({ topic: name, partitions: 1 })));
    await producer.send({ topic, value: 'early' });
    await using transactional = kafka.producer({ transactionalId: topic });
    const transaction = await transactional.beginTransaction();
    await transaction.send({ topic, value: 'aborted' });
    await transaction.abort();
    await producer.sendBatch(topic, [{ value: 'bad' }, { value: 'last' }]);
  }

  /** Resolves with the error of a worker that has fetched nothing, or else with its jobs and their deliveries. */
  async function work(name, options, read) {
    await using worker = kafka.shareConsumer({ groupId: name, ...options });
    const jobs = [];
    let fetches = 0;
    worker.on('request', ({ api }) => void (api === 'ShareFetch' && fetches++));
    worker.subscribe(name);
    const error = await read(worker, ({ valueText, deliveryCount }) => jobs.push(`${valueText} ${deliveryCount}`)).catch(
      (thrown) => thrown,
    );
    if (error === undefined) return jobs;
    expect([error.name, fetches], error.message).toEqual(['INVALID_CONFIG', 0]);
    return error;
  }

  const running = (options) => (worker, note) =>
    worker.run({
      ...options,
      eachMessage({ message }) {
        note(message);
        if (message.valueText === 'last') void worker.stop();
        return message.valueText === 'bad' ? 'reject' : 'accept';
      },
    });

  async function looping(worker, note) {
    for await (const record of worker) {
      note(record);
      if (record.valueText === 'last') break;
    }
    await worker.commit();
  }

  const allJobs = ['early 1', 'bad 1', 'last 1'];
  const lettersIn = async (topic) => (await admin.listOffsets([{ topic, partition: 0, at: 'latest' }]))[0].offset;

  async function allowOnly(resourceType, resourceName, operation) {
    const acl = {
      resourceType,
      resourceName,
      patternType: 'literal',
      principal: 'User:ANONYMOUS',
      host: '*',
      operation,
      permission: 'allow',
    };
    expect(await admin.createAcls([acl])).toMatchObject([{ error: null }]);
    await untilPublished();
  }

  test('a worker that may read its settings names each one that is missing', async () => {
    await fill('seen');
    const attempt = () => work('seen', {}, running({}));
    const unset = await attempt();
    expect(unset.message).toMatch(/skip the records.*aborted transactions/);
    await follow(unset);
    const lossy = await attempt();
    expect(lossy.message).toContain('has not set errors.deadletterqueue.topic.name');
    await follow(lossy);
    expect((await attempt()).message).toContain('topic dlq.seen does not exist');
    await admin.createTopics([{ topic: 'dlq.seen', partitions: 1 }]);
    await untilPublished();
    expect((await attempt()).message).toContain(`topic dlq.seen has not set ${ENABLED}=true`);
    await alter('topic', 'dlq.seen', { [ENABLED]: 'true' });
    expect(await attempt()).toEqual(allJobs);
    await expect.poll(() => lettersIn('dlq.seen')).toBe(1);
  });

  test('a worker fails if its dead-letter topic lacks the prefix that the broker demands, until the broker demands none', async () => {
    await fill('named');
    await alter('topic', 'named.dead', { [ENABLED]: 'true' });
    const letters = { 'errors.deadletterqueue.topic.name': 'named.dead', 'errors.deadletterqueue.copy.record.enable': 'true' };
    expect(await alter('group', 'named', { ...starting, ...letters })).toBeNull();
    const refused = await work('named', {}, running({}));
    expect(refused.message).toContain('does not begin with dlq.');
    expect(await alter('broker', '', { 'errors.deadletterqueue.topic.name.prefix': '' })).toBeNull();
    expect(await work('named', {}, running({}))).toEqual(allJobs);
    await expect.poll(() => lettersIn('named.dead')).toBe(1);
  });

  test.each(['the permission', 'assumedConfigs'])('a worker that may only read its group works with %s', async (remedy) => {
    const name = remedy.replace(' ', '-');
    await fill(name);
    await allowOnly('group', name, 'read');
    const read = running({ deadLetter: { topic: `${name}.dead`, producer } });
    const blind = await work(name, {}, read);
    expect(blind.message).toContain('Allow the consumer DescribeConfigs on the group');
    // This stands for the administrator. Kafka lets a principal that may alter settings also read them.
    await admin.deleteAcls([{ resourceType: 'group', resourceName: name }]);
    await untilPublished();
    await follow(blind);
    await allowOnly('group', name, 'read');
    expect((await work(name, {}, read)).message).toBe(blind.message);
    if (remedy === 'the permission') await allowOnly('group', name, 'describe-configs');
    expect(await work(name, remedy === 'assumedConfigs' ? { assumedConfigs: assumedIn(blind) } : {}, read)).toEqual(allJobs);
    expect(await lettersIn(`${name}.dead`)).toBe(1);
  });

  test('a loop needs a dead-letter topic, or a program that accepts the loss', async () => {
    await fill('loop');
    await alter('group', 'loop', starting);
    const lossy = await work('loop', {}, looping);
    expect(await work('loop', { assumedConfigs: assumedIn(lossy) }, looping)).toEqual(allJobs);
  });

  test('failing jobs take no slot, and health shows when the oldest one holds up its partition', async () => {
    await admin.createTopics([{ topic: 'window', partitions: 1 }]);
    await alter('group', 'window', { ...starting, 'share.partition.max.record.locks': '100' });
    // Kafka exceeds its limit to complete a batch.
    for (let batch = 0; batch < 15; batch++) await producer.sendBatch('window', Array(20).fill({ value: 'job' }));
    const worker = kafka.shareConsumer({ groupId: 'window' });
    onTestFinished(() => worker.close());
    worker.subscribe('window');
    const done = new Set();
    let isDown = true;
    void worker.run({
      retries: 100_000,
      retryBackoffMaxMs: 600,
      deadLetter: { topic: 'window.dead', producer },
      eachMessage: ({ message: { offset } }) => (isDown && offset % 20 === 0 ? 'release' : done.add(offset)),
    });
    await expect.poll(async () => (await worker.health()).problems.join()).toContain('because offset 0 is unfinished');
    await expect.poll(() => done.size).toBeGreaterThanOrEqual(95);
    expect(done.size).toBeLessThan(200);
    isDown = false;
    await expect.poll(() => done.size).toBe(300);
  });
});
