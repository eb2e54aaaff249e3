/** A source has lost a part of its log. The operator does what the error and the notes say, and nothing else. */
import { expect, onTestFinished } from 'vitest';
import { allowLoggedErrors } from '../../settings/logged-errors.js';
import { request } from '../requests.js';
import type { Database, Server } from './databases.js';

const patiently = { timeout: 90_000, interval: 100 };

async function loseLog(database: Database, slot: string): Promise<void> {
  if (database.dialect === 'postgres') {
    const drop = `SELECT CASE WHEN NOT active THEN pg_drop_replication_slot(slot_name) END FROM pg_replication_slots WHERE slot_name = '${slot}'`;
    return expect.poll(() => database.query(drop), patiently).toEqual([]);
  }
  await database.query('FLUSH BINARY LOGS');
  const purge = async () => {
    const newest = String((await database.query('SHOW BINARY LOGS')).at(-1).Log_name);
    await database.query(`PURGE BINARY LOGS TO '${newest}'`);
    return database.query('SHOW BINARY LOGS');
  };
  await expect.poll(purge, patiently).toHaveLength(1);
}

/** @param choice which of the error's remedies to follow */
export async function followGapRemedy({ worker, producer, bootstrapServers }, from: Server, to: Server, name: string, choice: number) {
  allowLoggedErrors(/^a task has failed .*changes may have been missed/s);
  const call = async (method: string, path: string, body?: unknown) =>
    JSON.parse((await request(worker, method, `/connectors/${path}`, body)) || '{}');
  const stop = async (connector: string) => {
    await call('PUT', `${connector}/stop`);
    await expect.poll(() => call('GET', `${connector}/status`)).toMatchObject({ tasks: [] });
  };
  const [source, target] = [await from.open(), await to.open()];
  await source.use(name);
  await target.use(`${name}_copy`);
  onTestFinished(async () => {
    for (const connector of [name, `${name}-sink`]) await stop(connector).then(() => call('DELETE', connector));
    await source.drop(name);
    await target.drop(`${name}_copy`);
    await Promise.all([source.close(), target.close()]);
  });
  await source.query('CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2)');
  const config = { ...from.source(name, 0, bootstrapServers), 'topic.prefix': name };
  const configure = (more) => call('PUT', `${name}/config`, Object.assign(config, more));
  await configure({});
  const topics = { 'topics.regex': `${name}[.].+[.]t`, 'consumer.override.metadata.max.age.ms': '200' };
  await call('PUT', `${name}-sink/config`, { ...to.sink(`${name}_copy`, '${source.table}'), ...topics });
  const copied = async () => (await target.query('SELECT id FROM t ORDER BY id').catch(() => [])).map(({ id }) => Number(id));
  await expect.poll(copied, patiently).toEqual([1, 2]);

  await stop(name);
  await source.query('DELETE FROM t WHERE id = 1; INSERT INTO t VALUES (3)');
  await loseLog(source, name);
  await call('PUT', `${name}/resume`);
  const task = async () => (await call('GET', `${name}/status`)).tasks[0];
  await expect.poll(task, patiently).toMatchObject({ state: 'FAILED' });
  const remedies = /may have been missed\. (.*)/.exec((await task()).trace)[1].split(' Or ');
  expect(remedies).toEqual([expect.stringContaining('when_needed'), expect.stringContaining('delete its offsets')]);

  const steps = [
    [
      /[Ss]et ([\w.]+)=(\w+)(?: and ([\w.]+\.servers))?/g,
      ([, option, value, servers]) => configure({ [option]: value, ...(servers && { [servers]: bootstrapServers }) }),
    ],
    [/stop the connector/g, () => stop(name)],
    [/empty (?:them|the copies)/g, () => target.query('DELETE FROM t')],
    [/delete its offsets/g, () => call('DELETE', `${name}/offsets`).then(() => call('PUT', `${name}/resume`))],
    [/to the topic (\S+) with the key (\S+) and the value (\{.*\})/g, ([, topic, key, value]) => producer.send({ topic, key, value })],
  ];
  const follow = async (advice: string) => {
    const found = steps.flatMap(([pattern, run]) => Array.from(advice.matchAll(pattern), (match) => ({ match, run })));
    for (const { match, run } of found.toSorted((left, right) => left.match.index - right.match.index)) await run(match);
  };
  await follow(remedies[choice]);
  await expect.poll(copied, patiently).toContain(3);
  for (const { reason } of (await call('GET', `${name}/notes`)).notes) await follow(reason);
  await expect.poll(copied, patiently).toEqual([2, 3]);
}
