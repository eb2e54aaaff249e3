/** The notes of a standalone worker, from the report to the request that dismisses them. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { sqliteSink } from '@millrace/connect-sqlite';
import { nodePlatform } from '@millrace/platform';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { damagingConfigs, damagingConnectors } from './damaging-connectors.js';
import { request } from './requests.js';

const directory = mkdtempSync(join(tmpdir(), 'millrace-notes-'));
const platform = nodePlatform({ log: { level: 'silent' } });
let broker;
let worker;

async function start(): Promise<void> {
  const properties = {
    'bootstrap.servers': broker.bootstrapServers,
    'offset.storage.file.filename': join(directory, 'offsets'),
    'offset.flush.interval.ms': 1,
    'key.converter': 'StringConverter',
    'value.converter': 'StringConverter',
    listeners: 'http://127.0.0.1:0',
  };
  worker = await startWorker({ properties, connectors: [...damagingConnectors, sqliteSink], platform });
}

beforeAll(async () => {
  broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': '0' } });
  await using producer = new Producer({ bootstrapServers: broker.bootstrapServers });
  await producer.send({ topic: 'rows', value: 'x' });
  for (const value of ['{"id": 0}', '{"id": null}', 'no JSON', '{"id": null}', '{"id": 4}']) await producer.send({ topic: 'items', value });
  await start();
});

afterAll(async () => {
  await worker?.stop();
  await broker?.stop();
  rmSync(directory, { recursive: true });
});

const call = async (method, path, body?) => JSON.parse((await request(worker, method, `/connectors/${path}`, body)) || '{}');
const notesOf = async (name) => (await call('GET', `${name}/notes`)).notes;
const offsetsOf = async (name) => (await call('GET', `${name}/offsets`)).offsets;
const countOf = (connector) => platform.metrics.snapshot().find(({ name }) => name.endsWith(`note-metrics,connector=${connector}`))?.value;

async function stop(name: string): Promise<void> {
  await call('PUT', `${name}/stop`);
  await expect.poll(() => call('GET', `${name}/status`)).toMatchObject({ tasks: [] });
}

for (const [kind, config] of Object.entries(damagingConfigs)) {
  test(`a ${kind} keeps its note through a reset, a restart and a new config, until it is dismissed`, async () => {
    await call('PUT', `${kind}/config`, { ...config, damage: 'Ask hunter2.', 'producer.override.ssl.key.password': 'hunter2' });
    await expect.poll(() => offsetsOf(kind)).toHaveLength(1);
    const [note] = await notesOf(kind);
    await stop(kind);
    await call('DELETE', `${kind}/offsets`);
    expect(await offsetsOf(kind)).toEqual([]);
    expect(countOf(kind)).toBe(1);
    await worker.stop();
    await start();
    await call('PUT', `${kind}/config`, config);
    const trace = `Not delivered: rows of t: Ask [hidden]. (To dismiss this note: DELETE /connectors/${kind}/notes/${note.id})`;
    await expect.poll(() => call('GET', `${kind}/tasks/0/status`)).toMatchObject({ state: 'RUNNING', trace });
    expect(await call('DELETE', `${kind}/notes/other`)).toMatchObject({ error_code: 404 });
    expect(await call('DELETE', `${kind}/notes`)).toEqual({});
    expect((await call('GET', `${kind}/status`)).tasks[0]).not.toHaveProperty('trace');
    expect(countOf(kind)).toBe(0);
  });

  test(`a ${kind} stores no offset while it cannot store its note, and its option clears the note`, async () => {
    const name = `blocked-${kind}`;
    const write = vi.spyOn(platform.files, 'replaceAsync').mockRejectedValue(new Error('no space left on device'));
    onTestFinished(() => write.mockRestore());
    const attempts = () => write.mock.calls.map(([, bytes]) => Buffer.from(bytes).toString()).join();
    await call('PUT', `${name}/config`, { ...config, damage: 'stale' });
    await expect.poll(attempts).toContain(`notes/${name}`);
    await stop(name);
    expect(attempts()).not.toContain(`["${name}"`);
    expect(await offsetsOf(name)).toEqual([]);
    write.mockRestore();
    await call('PUT', `${name}/resume`);
    await expect.poll(() => notesOf(name)).toHaveLength(1);
    await call('PATCH', `${name}/config`, { repairs: false });
    await expect.poll(() => notesOf(name)).toEqual([]);
  });
}

test.each([
  ['tolerant', {}, [/^unreadable records .* offset 2 of items-0/, /^records for .*items.* offset 1 of items-0/]],
  ['careful', { 'errors.deadletterqueue.topic.name': 'dead', 'errors.deadletterqueue.topic.replication.factor': 1 }, []],
])('a %s SQL sink notes the first records that it loses', async (name, more, expected) => {
  await call('PUT', `${name}/config`, {
    'connector.class': 'SqliteSink',
    'connection.url': `jdbc:sqlite:${join(directory, name)}`,
    topics: 'items',
    'pk.mode': 'record_value',
    'errors.tolerance': 'all',
    'value.converter': 'JsonConverter',
    'value.converter.schemas.enable': false,
    ...more,
  });
  await expect.poll(() => offsetsOf(name)).toMatchObject([{ offset: { kafka_offset: 5 } }]);
  const notes = await notesOf(name);
  expect(notes.map(({ subject, reason }) => `${subject} ${reason}`)).toEqual(expected.map((one) => expect.stringMatching(one)));
  for (const [index, { id }] of notes.entries()) {
    await call('DELETE', `${name}/notes/${id}`);
    expect(await notesOf(name)).toEqual(notes.slice(index + 1));
  }
});
