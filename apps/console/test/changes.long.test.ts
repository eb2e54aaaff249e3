/** In a real browser: the pages ask before a loss, replace nothing, keep secrets, report failures, and need no mouse. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RunningBroker, startBroker } from '@millrace/broker';
import { Admin, Kafka, Producer } from '@millrace/client';
import { type RunningWorker, startWorker } from '@millrace/connect';
import { serveHttp } from '@millrace/platform';
import { startRegistry } from '@millrace/schema-registry';
import { type Browser, chromium, type Locator, type Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type RunningConsole, startConsole } from '../src/index.js';
import { clusterProperties } from './demo.js';

const DAY_MS = 86_400_000;
const directory = mkdtempSync(join(tmpdir(), 'millrace-console-'));
let broker: RunningBroker;
let kafka: Kafka;
let admin: Admin;
let registry: Awaited<ReturnType<typeof startRegistry>>;
let worker: RunningWorker;
let console: RunningConsole;
let browser: Browser;
let page: Page;

beforeAll(async () => {
  execFileSync(process.execPath, [
    join(import.meta.dirname, '../../../scripts/bundle-pages.mjs'),
    join(import.meta.dirname, '../dist/pages'),
  ]);
  broker = await startBroker({ logLevel: 'silent', properties: clusterProperties });
  const { bootstrapServers } = broker;
  kafka = new Kafka({ bootstrapServers, logLevel: 'silent' });
  admin = kafka.admin();
  registry = await startRegistry({ bootstrapServers, properties: { 'kafkastore.timeout.ms': '30000' } });
  const converter = 'org.apache.kafka.connect.storage.StringConverter';
  worker = await startWorker({
    properties: {
      ...Object.fromEntries(['config', 'offset', 'status'].map((name) => [`${name}.storage.topic`, `connect-${name}`])),
      'bootstrap.servers': bootstrapServers,
      'group.id': 'connect',
      'key.converter': converter,
      'value.converter': converter,
      listeners: 'http://127.0.0.1:0',
    },
  });
  console = await startConsole({ bootstrapServers, schemaRegistryUrl: registry.url, connectUrl: worker.url, port: 0 });
  browser = await chromium.launch({
    executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
    args: ['--disable-background-networking', '--disable-component-update', '--disable-sync', '--disable-quic', '--no-first-run'],
  });
  page = await browser.newPage({ baseURL: console.url, viewport: { width: 1280, height: 800 }, timezoneId: 'Europe/Oslo' });
  page.setDefaultTimeout(300_000);
});
afterAll(async () => {
  await browser?.close();
  await Promise.all([console?.stop(), worker?.stop(), registry?.stop(), admin?.close()]);
  await broker?.stop();
  rmSync(directory, { recursive: true });
});

const button = (name: string): Locator => page.getByRole('button', { name, exact: true });
const see = (text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor();
const dialog = (): Locator => page.locator('.dialog');
const closed = (): Promise<void> => dialog().waitFor({ state: 'detached' });

async function submit(fields: Readonly<Record<string, string>> = {}): Promise<void> {
  for (const [label, value] of Object.entries(fields)) await dialog().getByLabel(label, { exact: true }).fill(value);
  await dialog().locator('[type=submit]').click();
}

async function fill(topic: string, configs: Record<string, string>, ageMs: number): Promise<void> {
  await admin.createTopics([{ topic, partitions: 3, configs }]);
  await using producer = kafka.producer();
  await producer.sendBatch(
    topic,
    Array.from({ length: 300 }, (_, index) => ({ key: String(index), value: 'v', timestamp: Date.now() - ageMs })),
  );
  await expect.poll(async () => (await fetch(`${console.url}/api/topics/${topic}`)).status).toBe(200);
}

async function retentionOf(name: string): Promise<number> {
  const [described] = await admin.describeConfigs([{ type: 'topic', name, names: ['retention.ms'] }]);
  return Number(described!.configs[0]!.value);
}

async function json(url: string, method = 'GET', body?: unknown) {
  const init = body === undefined ? {} : { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
  return (await fetch(url, { method, ...init })).json();
}

test('a setting that deletes records is saved only after their number is accepted', async () => {
  await fill('month', { 'retention.ms': String(30 * DAY_MS) }, 10 * DAY_MS);
  await page.goto('/topics/month/settings');
  await button('Edit retention.ms').click();
  await submit({ Value: '7' });
  await see('This is 7 milliseconds.');
  await see('This change deletes up to 300 records.');
  await submit();
  await submit({ Value: '20d' });
  await see('older records are deleted, but the topic has no such records now');
  await page.getByLabel('Reset to default: 7 days').check();
  await submit();
  await see('This change deletes up to 300 records.');
  expect(await retentionOf('month')).toBe(30 * DAY_MS);
  await page.getByLabel('Reset to default').uncheck();
  await submit({ Value: '12H' });
  await page.getByLabel('I accept this loss').check();
  await submit();
  await closed();
  expect(await retentionOf('month')).toBe(DAY_MS / 2);
});

/** Presses only Tab, or only Shift+Tab, until the element has the focus. */
async function tabTo(target: Locator, key = 'Tab'): Promise<void> {
  await target.waitFor();
  for (let presses = 0; presses < 60; presses++) {
    if (await target.evaluate((element) => element.matches(':focus'))) return;
    await page.keyboard.press(key);
  }
  throw new Error(`${key} does not reach ${String(target)}`);
}

test('several topics get a retention from the keyboard, with the loss of those that it affects', async () => {
  await fill('bulk-a', {}, 2 * DAY_MS);
  await fill('bulk-b', { 'cleanup.policy': 'compact' }, 2 * DAY_MS);
  await admin.createTopics(Array.from({ length: 70 }, (_, index) => ({ topic: `other-${index}`, partitions: 1 })));
  await page.goto('/topics');
  await see('other-0');
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await page.keyboard.press('Tab');
  expect(await page.locator(':focus').textContent()).toContain('Create topic');
  for (const topic of ['bulk-a', 'bulk-b']) {
    await tabTo(page.getByLabel(`Select ${topic}`));
    await page.keyboard.press('Space');
  }
  await tabTo(button('Set retention'), 'Shift+Tab');
  await page.keyboard.press('Enter');
  await tabTo(page.getByLabel('Keep records for (days)'));
  await page.keyboard.type('1\n');
  await see('This change deletes up to 300 records.');
  expect(await dialog().getByRole('listitem').allTextContents()).toEqual(['bulk-a: older records are deleted, up to 300 at once.']);
  await page.keyboard.press('Space');
  await page.keyboard.press('Enter');
  await closed();
  expect(await retentionOf('bulk-a')).toBe(DAY_MS);
});

test('the error of a bulk action stays out of the next dialog', async () => {
  await page.goto('/topics?q=other-1');
  await page.getByLabel('Select other-10').check();
  await button('Set retention').click();
  await submit({ 'Keep records for (days)': '-0.5' });
  await see('Stopped at other-10');
  await button('Cancel').click();
  await button('Delete').click();
  await see('All records will be lost.');
  expect(await page.getByText('Stopped at').count()).toBe(0);
});

test('a connector keeps its secrets from the browser, and is not replaced by a new one', async () => {
  const stored = `${worker.url}/connectors/archive/config`;
  const secrets = { 'redis.uri': 'redis://:hush@cache', 'value.converter.basic.auth.user.info': 'ann:hush', 'db.password': 'hush' };
  const config = { 'connector.class': 'FileStreamSink', file: join(directory, 'archive'), topics: 'other-1', ...secrets };
  await json(stored, 'PUT', config);
  await expect.poll(async () => (await fetch(`${console.url}/api/connectors/archive`)).status).toBe(200);
  expect(JSON.stringify(await json(`${console.url}/api/connectors/archive`))).not.toContain('hush');
  await page.goto('/connectors/archive/settings');
  const others = page.getByLabel('Other settings');
  const shown = await others.inputValue();
  expect(await page.content()).not.toContain('hush');
  await others.fill(shown.replace('@cache', '@elsewhere'));
  await button('Save').click();
  await see('To change this setting, enter its whole value.');
  await others.fill(shown);
  await page
    .getByRole('textbox', { name: /^topics\b/i })
    .first()
    .fill('other-2');
  await button('Save').click();
  await page.waitForURL('**/connectors/archive');
  expect(await json(stored)).toMatchObject({ ...secrets, topics: 'other-2' });

  await page.goto('/new-connector?class=org.apache.kafka.connect.file.FileStreamSinkConnector');
  await page.getByLabel('Name', { exact: true }).fill('archive');
  await page.getByRole('textbox', { name: /^file\b/i }).fill(join(directory, 'other'));
  await page
    .getByRole('textbox', { name: /^topics\b/i })
    .first()
    .fill('other-3');
  await page.locator('[aria-invalid=true]').first().waitFor({ state: 'detached' });
  await button('Create connector').click();
  await see('archive already exists');
  expect(await json(stored)).toMatchObject({ topics: 'other-2' });
});

test('the overview names a Connect worker that hangs or is down', async () => {
  const held: { destroy(): void }[] = [];
  const hanging = await serveHttp({ host: '127.0.0.1', port: 0 }, (_, response) => void held.push(response));
  await using other = await startConsole({
    bootstrapServers: broker.bootstrapServers,
    connectUrl: `http://127.0.0.1:${hanging.port}`,
    port: 0,
  });
  await page.goto(other.url);
  await see('has not responded yet, so the state of its connectors is unknown');
  expect(await page.locator('.notice.good').count()).toBe(0);
  for (const response of held) response.destroy();
  await hanging.close();
  await see('does not list its connectors');
  await page.goto('about:blank');
});

test('an abort says that the transaction has committed meanwhile', async () => {
  await using producer = kafka.producer({ transactionalId: 'invoices' });
  const open = await producer.beginTransaction();
  await open.send({ topic: 'other-4', value: 'one' });
  await page.goto('/transactions');
  await button('End invoices').click();
  await open.commit();
  await submit();
  await see('Nothing was aborted: this transaction of invoices has committed.');
});

const record = (...fields: object[]): string => JSON.stringify({ type: 'record', name: 'Order', fields });
const message = (type: string): string => `syntax = "proto3"; message Order { ${type} id = 1; }`;

test.each([
  ['AVRO', [record({ name: 'id', type: 'int' }), record()], record({ name: 'id', type: 'string', default: '' })],
  ['PROTOBUF', [message('int32'), 'syntax = "proto3"; message Order {}'], message('string')],
  ['JSON', ['{"type":"integer"}'], '{"type":"string"}'],
])('the check of a %s schema agrees with its registration under a transitive level', async (schemaType, versions, refused) => {
  await json(`${registry.url}/config/${schemaType}`, 'PUT', { compatibility: 'BACKWARD_TRANSITIVE' });
  for (const schema of versions) await json(`${registry.url}/subjects/${schemaType}/versions`, 'POST', { schema, schemaType });
  await page.goto(`/schemas/${schemaType}`);
  await button('New version').click();
  await see('Compatible with all versions');
  await submit({ Schema: refused });
  await see('Not compatible with version 1');
  await see('was not registered');
  expect(await dialog().textContent()).not.toMatch(/errorType|oldSchema/);
  await page.getByLabel('Schema', { exact: true }).fill(versions.at(-1)!);
  await page.getByText('was not registered').waitFor({ state: 'detached' });
  await page.goto('/schemas');
  await button('Register schema').click();
  await submit({ Subject: schemaType });
  await see('already exists');
});

test('a quota shows its fraction, and is removed', async () => {
  await page.goto('/access/quotas');
  await button('Add quota').click();
  await submit({ 'Which user': 'carol', 'Request time, %': '0.4' });
  await see('Request time 0.4 %');
  await button('Remove the quotas of user carol').click();
  await submit();
  await see('No quotas yet');
});

test('a group has its exact lag, and its reset names the time zone', async () => {
  await using producer = kafka.producer();
  await producer.sendBatch(
    'other-5',
    Array.from({ length: 12_345 }, () => ({ value: 'v' })),
  );
  await admin.alterConsumerGroupOffsets('slow', [{ topic: 'other-5', partition: 0, offset: 0 }]);
  await page.goto('/groups');
  await see('12,345');
  await page.getByRole('link', { name: 'slow' }).click();
  await button('Reset offsets').click();
  await page.getByLabel('Continue').selectOption('time');
  await see('In your time zone, Europe/Oslo.');
});

test('Add partitions offers one more each time', async () => {
  await page.goto('/topics/other-6/partitions');
  for (const count of ['2', '3']) {
    await button('Add partitions').click();
    expect(await page.getByLabel('Partitions afterwards').inputValue()).toBe(count);
    await submit();
    await closed();
    await page.locator('.figures div', { hasText: new RegExp(`^Partitions${count}$`) }).waitFor();
  }
});

test('the search finds each page by its name in the navigation', async () => {
  await page.goto('/');
  await see('Busiest topics');
  for (const name of await page.getByRole('navigation', { name: 'Pages' }).getByRole('link').allTextContents()) {
    await page.keyboard.press('Control+k');
    await page.locator('[role=combobox]:focus').waitFor();
    await page.keyboard.type(`${name.trim()}\n`);
    await page.locator('.side [aria-current=page]', { hasText: name.trim() }).waitFor();
  }
});

test('a user and an ACL from the console let a client log in and write', async () => {
  const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="secret" user_admin="secret";';
  await using guarded = await startBroker({
    logLevel: 'silent',
    properties: {
      ...clusterProperties,
      'super.users': 'User:admin;User:ANONYMOUS',
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config': login,
      'listener.name.plaintext.scram-sha-512.sasl.jaas.config': 'org.apache.kafka.common.security.scram.ScramLoginModule required;',
    },
  });
  const { bootstrapServers } = guarded;
  const as = (mechanism, username: string, password: string) =>
    ({ bootstrapServers, logLevel: 'silent', securityProtocol: 'SASL_PLAINTEXT', sasl: { mechanism, username, password } }) as const;
  await using own = await startConsole({ bootstrapServers, client: as('PLAIN', 'admin', 'secret'), port: 0 });
  await json(`${own.url}/api/topics`, 'POST', { name: 'orders', partitions: 1 });
  const write = async (password: string): Promise<unknown> => {
    await using producer = new Producer(as('SCRAM-SHA-512', 'ann', password));
    return await producer.send({ topic: 'orders', value: 'one' }).then(({ offset }) => offset, String);
  };
  await page.goto(`${own.url}/access/users`);
  await button('Add user').click();
  await submit({ User: 'ann', Password: 'fïrst, =pass' });
  await button('Change the password of ann').waitFor();
  await closed();
  await button('Add user').click();
  await submit({ User: 'ann', Password: 'second' });
  await see('ann already has a password');
  expect(await write('second')).toMatch(/authentication/i);
  expect(await write('fïrst, =pass')).toMatch(/authoriz/i);
  await page.goto(`${own.url}/access`);
  await button('Add ACLs').click();
  await page.getByLabel('write', { exact: true }).check();
  await submit({ Principal: 'User:ann', Name: 'orders' });
  await button('Remove: User:ann may write topic orders').waitFor();
  expect(await write('fïrst, =pass')).toBe(0);
  await page.goto('about:blank');
});
