/** Reading and writing records in a real browser. */
import { Producer } from '@millrace/client';
import { startRegistry } from '@millrace/schema-registry';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { startConsole } from '../src/index.js';
import { type Fixture, startFixture } from './record-fixture.js';

const START_MS = 1_700_000_000_000;
let fixture: Fixture;
let browser: Browser;
let page: Page;
const problems: string[] = [];

beforeAll(async () => {
  execFileSync(process.execPath, [
    join(import.meta.dirname, '../../../scripts/bundle-pages.mjs'),
    join(import.meta.dirname, '../dist/pages'),
  ]);
  fixture = await startFixture();
  browser = await chromium.launch({
    executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
    args: ['--disable-background-networking', '--disable-component-update', '--disable-sync', '--disable-quic', '--no-first-run'],
  });
});
afterAll(async () => {
  await browser?.close();
  await fixture?.stop();
});
beforeEach(async () => {
  page = await browser.newPage({ baseURL: fixture.url, viewport: { width: 1280, height: 800 } });
  page.on('pageerror', (error) => problems.push(error.message));
  page.setDefaultTimeout(300_000);
});
afterEach(async () => {
  await page.close();
  expect(problems).toEqual([]);
});

const press = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
const see = (text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor();
const submit = (): Promise<void> => page.locator('.dialog [type=submit]').click();
const closed = (): Promise<void> => page.locator('.dialog').waitFor({ state: 'detached' });
const values = async (count: number): Promise<string[]> =>
  (await page.locator('.body [role=row] [role=cell]:last-child').allTextContents()).slice(0, count);
const avro = (name: string, fields: object): object => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});
const typed = (topic: string, value: object): Promise<unknown> =>
  fixture.json(`${topic}/records`, { body: { value: { encoding: 'schema', text: JSON.stringify(value) } } });

async function fill(topic: string, partitions: number, count: number, recordOf: (index: number) => object): Promise<void> {
  await fixture.admin.createTopics([{ topic, partitions, configs: { 'retention.ms': '-1' } }]);
  await fixture.producer.sendBatch(
    topic,
    Array.from({ length: count }, (_, index) => ({ value: `n${index}`, timestamp: START_MS + index, ...recordOf(index) })),
  );
}

test('the newest records are listed and found although one partition has them all', async () => {
  await fill('uneven', 12, 1_330, (index) => ({ partition: index < 330 ? 1 + (index % 11) : 0, key: index % 2 === 0 ? 'ERROR' : 'fine' }));
  await page.goto('/topics/uneven');
  await see('200 records.');
  expect(await values(20)).toEqual(Array.from({ length: 20 }, (_, index) => `n${1_329 - index}`));
  await page.goto('/topics/uneven?text=ERROR');
  await see(/^200 matches in [\d,]+ records\. The list is full, so more records can match\./);
  expect(await values(2)).toEqual(['n1328', 'n1326']);
});

test('a list from a time has all partitions, and says when timestamps are out of order', async () => {
  await fill('even', 3, 5_000, (index) => ({ partition: index % 3 }));
  await page.goto(`/topics/even?from=time&at=${START_MS + 100}`);
  await see('200 records.');
  expect(await values(4)).toEqual(['n100', 'n101', 'n102', 'n103']);
  expect(await page.getByRole('note').count()).toBe(0);
  await fill('shuffled', 3, 5_000, (index) => ({ partition: index % 3, timestamp: START_MS + ((index * 7_919) % 5_000) }));
  await page.goto('/topics/shuffled?from=oldest');
  await see(/out of order\. This list is sorted from the [\d,]+ records that were read/);
});

test('a list from a time before 1970 has all records', async () => {
  await fill('early', 1, 3, () => ({}));
  await page.goto('/topics/early?from=time');
  await page.getByLabel('Time', { exact: true }).fill('0202-01-01T00:00');
  await page.waitForURL(/at=0/);
  await page.locator('.body [role=row]').first().getByText('n0').waitFor();
});

test('a list and an export have only committed records, and the page says what waits for a transaction', async () => {
  const topic = await fixture.create('transfers');
  await using producer = new Producer({ bootstrapServers: fixture.bootstrapServers, logLevel: 'silent', transactionalId: topic });
  const write = async (value: string) => {
    const transaction = await producer.beginTransaction();
    await transaction.send({ topic, value });
    return transaction;
  };
  const exported = async (): Promise<string[]> =>
    (await (await fixture.request(`${topic}/export`)).text()).split('\n').flatMap((line) => (line === '' ? [] : JSON.parse(line).value));
  await (await write('committed')).commit();
  await (await write('aborted')).abort();
  const open = await write('open');
  await fixture.producer.send({ topic, value: 'plain' });
  await page.goto(`/topics/${topic}`);
  await see('Up to 2 records can be listed or exported only after');
  await see('1 record.');
  expect([await values(4), await exported()]).toEqual([['committed'], ['committed']]);

  await open.abort();
  while ((await fixture.search(topic)).progress!.waiting > 0);
  await press('Search');
  await see('2 records.');
  expect([await values(4), await exported()]).toEqual([
    ['plain', 'committed'],
    ['committed', 'plain'],
  ]);
  expect(await page.getByText('A transaction was open').count()).toBe(0);
  expect((await fixture.request(`${topic}/records/0/2/copies`, { body: { topic } })).status).toBe(404);
});

test('a live list says that it waits for a transaction, until that ends', async () => {
  const topic = await fixture.create('stalled');
  await using producer = new Producer({ bootstrapServers: fixture.bootstrapServers, logLevel: 'silent', transactionalId: topic });
  await fixture.producer.send({ topic, value: 'stored' });
  await page.goto(`/topics/${topic}?live=true`);
  await see('stored');
  const open = await producer.beginTransaction();
  await open.send({ topic, value: 'delayed' });
  await see('A transaction is open. Up to 1 record');
  await open.commit();
  await see('delayed');
  await page.getByText('A transaction is open').waitFor({ state: 'detached' });
});

test('a live search has old matches and new ones', async () => {
  await fill('long', 1, 12_000, () => ({}));
  await page.goto('/topics/long?live=true&expression=value+in+["n3","new"]');
  await see('1 match in 12,000 records so far.');
  await fixture.producer.send({ topic: 'long', value: 'new' });
  await see('2 matches');
  expect(await values(3)).toEqual(['new', 'n3']);
});

test('without the registry, a search and an export fail, and the list says what it lacks', async () => {
  await fixture.register(`${await fixture.create('cities')}-value`, 'AVRO', avro('City', { name: 'string' }));
  await typed('cities', { name: 'Oslo' });
  const { bootstrapServers } = fixture;
  const registry = await startRegistry({
    bootstrapServers,
    properties: { 'kafkastore.topic': '_other', 'schema.registry.group.id': 'other' },
  });
  const masks = JSON.stringify([{ topics: ['cities'], fields: ['value.pin'] }]);
  const options = { bootstrapServers, schemaRegistryUrl: registry.url, port: 0 };
  const consoles = [await startConsole(options), await startConsole({ ...options, masks, isReadOnly: true })];
  onTestFinished(async () => void (await Promise.all(consoles.map((one) => one.stop()))));
  await registry.stop();
  for (const { url } of consoles) {
    await page.goto(`${url}/topics/cities?text=Oslo`);
    await see('cannot be decoded without the schema registry');
    expect(await page.locator('main').textContent()).not.toMatch(/0 matches|None of/);
    await page.goto(`${url}/topics/cities`);
    await see('1 record could not be decoded');
    for (const query of ['', 'text=Oslo']) {
      const response = await fetch(`${url}/api/topics/cities/export?${query}`);
      expect([response.status, await response.text()]).toEqual([503, expect.stringContaining(registry.url)]);
    }
  }
  expect((await fetch(`${consoles[0]!.url}/api/topics/cities/export?valueAs=hex`)).status).toBe(200);

  await fill('mixed', 1, 500, () => ({}));
  await fixture.json('cities/records/0/0/copies', { body: { topic: 'mixed' } });
  await expect(fetch(`${consoles[0]!.url}/api/topics/mixed/export`).then((response) => response.text())).rejects.toThrow();
});

test('the search field, the address and the export have the same filter and decoder', async () => {
  await fill('same', 1, 3, () => ({}));
  const [field, exported] = [page.getByLabel('Filter records'), () => page.getByRole('link', { name: 'Export' }).getAttribute('href')];
  await page.goto('/topics/same?text=n1');
  await see('1 match in');
  await page.getByRole('link', { name: 'Messages' }).click();
  await see(/^3 records\./);
  expect(await field.inputValue()).toBe('');
  await field.fill('n2');
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Export' }).click()]);
  expect([file.url(), page.url()]).toEqual([expect.stringContaining('text=n2'), expect.stringContaining('text=n2')]);
  await page.getByLabel('Decoder of values').selectOption('hex');
  await page.goto('/topics/same');
  await page.waitForURL('**/topics/same?valueAs=hex');
  expect(await exported()).toContain('valueAs=hex');
  await page.goto('/topics/same?text=n1');
  await see('1 match in');
  expect(await exported()).toContain('valueAs=auto');
});

test('a record is opened and closed with the keyboard, and its time is whole', async () => {
  await fill('keys', 1, 2, (index) => ({ timestamp: index === 0 ? START_MS : Date.now() }));
  const isCut = (): Promise<unknown> =>
    page.evaluate(`[...document.querySelectorAll('.body [role=cell]:first-child')].some((cell) => cell.scrollWidth > cell.clientWidth)`);
  await page.goto('/topics/keys?limit=1');
  await see('1 record.');
  expect(await isCut()).toBe(false);
  await page.goto('/topics/keys');
  await see('2 records.');
  expect(await isCut()).toBe(false);
  await page.getByRole('link', { name: 'Export' }).focus();
  for (const key of ['Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
  await page.locator('aside:focus').getByText('Partition 0, offset 0').waitFor();
  await page.keyboard.press('Escape');
  await page.locator('[title="Open partition 0, offset 0"]:focus').waitFor();
});

test('a dialog keeps what was typed, forgets a corrected error, and writes once for a double click', async () => {
  await fixture.register(`${await fixture.create('ids')}-value`, 'AVRO', avro('Id', { id: { type: 'string', logicalType: 'uuid' } }));
  await page.goto('/topics/ids');
  await press('Produce');
  const value = page.getByLabel('Value', { exact: true });
  await value.waitFor();
  await page.keyboard.press('Escape');
  await closed();
  await press('Produce');
  await value.fill('{"id":"seven"}');
  await page.mouse.click(5, 5);
  await value.press('Escape');
  expect(await value.inputValue()).toBe('{"id":"seven"}');
  await submit();
  await see(/expected a UUID .* at \$\.id/);
  await value.fill('{"id":"f81d4fae-7dec-11d0-a765-00a0c91e6bf6"}');
  expect(await page.locator('.dialog [role=alert]').count()).toBe(0);
  let requests = 0;
  page.on('request', (request) => void (requests += Number(request.method() === 'POST')));
  await page.locator('.dialog [type=submit]').evaluate((button) => [button.click(), button.click()]);
  await closed();
  expect([requests, (await fixture.stored('ids')).length]).toEqual([1, 1]);
});

test('every way of writing asks before it writes a record of another schema', async () => {
  await fixture.register(`${await fixture.create('cats')}-value`, 'AVRO', avro('Cat', { lives: 'int' }));
  await fixture.register(`${await fixture.create('dogs')}-value`, 'AVRO', avro('Dog', { name: 'string' }));
  await typed('cats', { lives: 9 });
  const refusal = /has schema \d+, but consumers of dogs expect that of dogs-value/;
  const confirm = async (label: string, count: number): Promise<void> => {
    await submit();
    await see(refusal);
    expect(await fixture.stored('dogs')).toHaveLength(count);
    await page.getByLabel(label).check();
    await submit();
    await closed();
    expect(await fixture.stored('dogs')).toHaveLength(count + 1);
  };
  await page.goto('/topics/cats?record=0-0');
  await press('Send again');
  await page.getByLabel('To the topic').fill('dogs');
  await confirm('Send it without the schema', 0);
  await page.goto('/topics/dogs?record=0-0');
  await press('Edit and send');
  await confirm('Send it without the schema', 1);
  await press('Import');
  const buffer = Buffer.from(await (await fixture.request('cats/export')).arrayBuffer());
  await page.getByLabel('File').setInputFiles({ name: 'cats.jsonl', mimeType: 'text/plain', buffer });
  await confirm('Also write records without the schema', 2);

  const newer = { type: 'record', name: 'Cat', fields: [{ name: 'lives', type: 'long' }] };
  await fixture.register('cats-value', 'AVRO', newer);
  await expect.poll(() => fixture.json('cats/schemas')).toMatchObject({ value: { version: 2 } });
  expect(await fixture.json('cats/import', { body: buffer })).toEqual({ records: 1 });
});

test('Produce uses the partitions that a topic has, and brings no deleted topic back', async () => {
  const produce = (topic: string, more: object): Promise<unknown> => fixture.json(`${topic}/records`, { body: { value: 'a', ...more } });
  await produce(await fixture.create('changing', 1), {});
  await fixture.admin.createPartitions([{ topic: 'changing', totalCount: 50 }]);
  const { partition } = await fixture.producer.send({ topic: 'changing', key: 'k', value: 'a' });
  expect(partition).not.toBe(0);
  await page.goto('/topics/changing');
  await press('Produce');
  await page.getByLabel('Key', { exact: true }).fill('k');
  await submit();
  await see(`Written to partition ${partition}, offset 1.`);
  await fixture.admin.deleteTopics(['changing']);
  expect(await produce(await fixture.create('changing', 1), { key: 'k' })).toEqual({ partition: 0, offset: 0 });
  await fixture.admin.deleteTopics(['changing']);
  await produce(await fixture.create('next'), {});
  expect((await fixture.request('changing/export')).status).toBe(404);
});

test('floats and times are shown and found as they were written', async () => {
  const at = { type: 'long', logicalType: 'timestamp-micros' };
  const fields = { price: 'float', list: { type: 'array', items: ['null', 'float'] }, either: ['float', 'double'], at };
  await fixture.register(`${await fixture.create('prices')}-value`, 'AVRO', avro('Price', fields));
  await fixture.register(`${await fixture.create('costs')}-value`, 'PROTOBUF', 'syntax = "proto3"; message Cost { float price = 1; }');
  const price = { price: 19.99, list: [0.1], either: { float: 0.3 }, at: '2026-03-01T11:00:00.000001Z' };
  for (const [topic, value] of [
    ['prices', price],
    ['costs', { price: 19.99 }],
  ] as const) {
    await typed(topic, value);
    await page.goto(`/topics/${topic}?expression=value.price==19.99`);
    await see('1 match in');
    expect(await values(1)).toEqual([JSON.stringify(value)]);
  }
  const line = JSON.parse(await (await fixture.request('prices/export')).text());
  const stored = { price: Math.fround(19.99), list: [Math.fround(0.1)], either: { float: Math.fround(0.3) }, at: '1772362800000001' };
  const body = Buffer.from(JSON.stringify({ ...line, value: JSON.stringify(stored) }));
  expect(await fixture.json('prices/import', { body })).toEqual({ records: 1 });
});

test('an import names a line that is too large, and says what to do with a large file', async () => {
  await fixture.admin.createTopics([{ topic: 'small', partitions: 1, configs: { 'max.message.bytes': '100000' } }]);
  const importing = async (text: string): Promise<void> => {
    await page.getByLabel('File').setInputFiles({ name: 'records.jsonl', mimeType: 'text/plain', buffer: Buffer.from(text) });
    await submit();
  };
  await page.goto('/topics/small');
  await press('Import');
  await importing(['first', 'x'.repeat(200_000), 'third'].map((value) => JSON.stringify({ value })).join('\n'));
  await see('Nothing was written. Line 2: the record has 200072 bytes, and max.message.bytes of small is 100000');
  expect((await fixture.stored('small')).map(({ valueText }) => valueText)).toEqual([]);
  await importing(' '.repeat(32 * 2 ** 20 + 1));
  await see('larger than 32 MiB. Split it');
});
