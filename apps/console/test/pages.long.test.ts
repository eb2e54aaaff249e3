/** Every page in a real browser, on a cluster of three with live load. */
import { startCluster } from '@millrace/broker';
import { Admin, Producer } from '@millrace/client';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { TopicDetails } from '../src/api.js';
import { type RunningConsole, startConsole } from '../src/index.js';
import { clusterProperties, type Demo, startDemo } from './demo.js';
import { startProvider } from './open-id-provider.js';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

let demo: Demo;
let console: RunningConsole;
let browser: Browser;
let page: Page;
const problems: string[] = [];

beforeAll(async () => {
  execFileSync(process.execPath, [
    join(import.meta.dirname, '../../../scripts/bundle-pages.mjs'),
    join(import.meta.dirname, '../dist/pages'),
  ]);
  demo = await startDemo();
  const { bootstrapServers } = demo.cluster;
  const admin = new Admin({ bootstrapServers, logLevel: 'silent', defaultApiTimeoutMs: 600_000, requestTimeoutMs: 600_000 });
  await admin.createTopics(Array.from({ length: 100 }, (_, index) => ({ topic: `other-${index}`, partitions: 1, replicationFactor: 1 })));
  await admin.createTopics([
    {
      topic: 'odd',
      partitions: 1,
      replicationFactor: 1,
      configs: { 'max.message.bytes': '30000000', 'message.timestamp.after.max.ms': '9223372036854775807' },
    },
  ]);
  await admin.close();
  console = await startConsole({
    bootstrapServers,
    schemaRegistryUrl: demo.registryUrl,
    connectUrl: demo.connectUrl,
    streamsUrls: demo.streamsUrls,
    port: 0,
  });
  browser = await chromium.launch({
    executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
    args: ['--disable-background-networking', '--disable-component-update', '--disable-sync', '--disable-quic', '--no-first-run'],
  });
  page = await browser.newPage({ baseURL: console.url, viewport: { width: 1280, height: 800 } });
  page.on('pageerror', (error) => problems.push(error.message));
  page.setDefaultTimeout(300_000);
});
afterAll(async () => {
  await browser?.close();
  await console?.stop();
  await demo?.stop();
});

async function seriousFindings(): Promise<string[]> {
  // The policy of the pages allows no other scripts, so this one comes through the debugger.
  await page.evaluate(axe);
  // A dialog fades in, and its text has too little contrast until it is opaque.
  await page.evaluate('Promise.allSettled(document.getAnimations().map(({ finished }) => finished))');
  return page.evaluate(async () => {
    const { violations } = await (
      globalThis as unknown as { axe: { run(): Promise<{ violations: { id: string; impact: string; nodes: { html: string }[] }[] }> } }
    ).axe.run();
    return violations
      .filter(({ impact }) => impact === 'serious' || impact === 'critical')
      .map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
  });
}

/** The elements that invite a click, but are not in the order of Tab and have nothing inside that is. */
function onlyForTheMouse(): Promise<string[]> {
  const focusable = 'a[href], button, input, select, textarea, summary, label, [tabindex]';
  return page.evaluate(`[...document.querySelectorAll('main *')]
    .filter((one) => getComputedStyle(one).cursor === 'pointer' && !one.closest('.clickable:has(${focusable}), ${focusable}'))
    .map((one) => one.outerHTML.slice(0, 100))`);
}

const press = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
const see = (text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor();

/** Looks at the page while it waits for the response to its next request for this address. */
async function duringNextPoll(address, look) {
  const route = await new Promise((resolve) => void page.route(address, resolve, { times: 1 }));
  await page.evaluate('new Promise((resolve) => setTimeout(() => requestAnimationFrame(resolve)))');
  return look().finally(() => route.continue());
}

/** Fills the fields of the open dialog by their labels. The dialog closes only if its change succeeds. */
async function submit(fields: Readonly<Record<string, string>> = {}): Promise<void> {
  // Toasts have the role of a dialog too.
  const dialog = page.locator('.dialog');
  for (const [label, value] of Object.entries(fields)) await dialog.getByLabel(label, { exact: true }).fill(value);
  await dialog.locator('[type=submit]').click();
  await dialog.waitFor({ state: 'detached' });
}

test.each([
  ['/', 'Busiest topics'],
  ['/topics', 'other-0'],
  ['/topics/orders', 'customer-'],
  ['/topics/orders/partitions', 'In-sync replicas'],
  ['/topics/orders/settings', 'retention.ms'],
  ['/topics/orders/groups', 'billing'],
  ['/groups', 'billing'],
  ['/groups/billing', 'Lag of each partition'],
  ['/queues', 'No queue yet'],
  ['/topics/orders/dead-letters', 'This is not a dead-letter topic'],
  ['/brokers', 'Quorum of controllers'],
  ['/brokers/1', 'server.properties'],
  ['/brokers/balance', 'Left to copy'],
  ['/schemas', 'orders-value'],
  ['/schemas/orders-value', 'note'],
  ['/connectors', 'archive'],
  ['/connectors/archive', 'connect-archive'],
  ['/connectors/archive/settings', 'The file to write to.'],
  ['/streams', 'revenue'],
  ['/streams/revenue', 'store totals'],
  ['/transactions', 'invoices-1'],
  ['/access', 'User:billing'],
  ['/access/users', 'SCRAM-SHA-512'],
  ['/access/quotas', 'user shop'],
  ['/nowhere', 'There is no such page.'],
])('%s is accessible, in light and in dark colours', async (address, text) => {
  await page.emulateMedia({ colorScheme: 'light' });
  await page.goto(address);
  await page.getByText(text).first().waitFor();
  expect(await seriousFindings()).toEqual([]);
  await page.emulateMedia({ colorScheme: 'dark' });
  expect(await seriousFindings()).toEqual([]);
  expect(await onlyForTheMouse()).toEqual([]);
  expect(problems).toEqual([]);
});

test('the check of accessibility finds a planted mistake', async () => {
  await page.evaluate(`document.querySelector('main').append(document.createElement('select'))`);
  expect(await seriousFindings()).toEqual([expect.stringContaining('select-name')]);
});

test('a series of a chart can be hidden with the keyboard', async () => {
  await page.goto('/groups/billing');
  const series = page.locator('.u-series', { hasText: 'orders-1' });
  await series.locator('th').press('Enter');
  await series.and(page.locator('.u-off')).waitFor();
  expect(await seriousFindings()).toEqual([]);
});

test('the list of topics draws only what is on the screen', async () => {
  await page.goto('/topics');
  await page.getByText(/^1\d\d topics/).waitFor();
  expect(await page.locator('.body [role=row]').count()).toBeLessThan(60);
  await page.getByLabel('Filter by name').fill('other-99');
  await page.getByText('1 topic,').waitFor();
});

test('a topic is created, written to, read and deleted', async () => {
  await page.goto('/topics');
  await page.getByRole('button', { name: 'Create topic' }).click();
  await page.getByLabel('Name', { exact: true }).fill('greetings');
  await page.getByRole('button', { name: 'Create', exact: true }).click();
  await page.waitForURL('**/topics/greetings');
  await page.getByRole('button', { name: 'Produce' }).click();
  await page.getByRole('textbox', { name: 'Value' }).fill('{"hello": {"deep": "world"}}');
  expect(await seriousFindings()).toEqual([]);
  await page.getByRole('dialog').getByRole('button', { name: 'Produce' }).click();
  await page.getByText('Written to partition').waitFor();
  await page.getByRole('row').getByText('"deep"').waitFor();
  await press('Produce');
  await page.getByRole('textbox', { name: 'Value' }).fill('the second one');
  await submit();
  await page.getByRole('row').getByText('the second one').waitFor();
  await page.getByRole('row').getByText('"deep"').click();
  await page.locator('.tree').getByText('"world"').waitFor();
  expect(await seriousFindings()).toEqual([]);
  await page.getByRole('button', { name: 'Delete' }).click();
  await page.getByRole('button', { name: 'Delete topic' }).click();
  await page.waitForURL('**/topics');
});

test('the overview counts internal topics and their partitions apart', async () => {
  const topics = await (await fetch(`${console.url}/api/topics`)).json();
  const [own, internal] = [false, true].map((kind) => topics.filter(({ isInternal }) => isInternal === kind));
  const partitionsOf = (list) => list.reduce((sum, { partitions }) => sum + partitions, 0);
  await page.goto('/');
  await see('Busiest topics');
  expect((await page.locator('.figures dd').allTextContents()).slice(1, 3)).toEqual([
    `${own.length} + ${internal.length} internal`,
    `${partitionsOf(own)} + ${partitionsOf(internal)} internal`,
  ]);
});

test('the dialog that deletes _schemas warns of the loss of all schemas', async () => {
  await page.goto('/topics/_schemas');
  await press('Delete');
  expect(await page.locator('.dialog').textContent()).toContain('stores all its schemas in _schemas');
});

test('records are searched and followed', async () => {
  await page.goto('/topics/orders');
  await page.getByLabel('What to search').selectOption('expression');
  await page.getByLabel('Filter records').fill('value.number == 7');
  await page.getByRole('button', { name: 'Search', exact: true }).click();
  await page.getByText(/^1 match in/).waitFor();
  await page.goto('/topics/orders?live=true');
  const newest = async (): Promise<string | null> => page.locator('.body [role=row]').first().textContent();
  const before = await newest();
  await expect.poll(newest).not.toBe(before);
});

test('Search reads again although the filter is the same', async () => {
  await using producer = new Producer({ bootstrapServers: demo.cluster.bootstrapServers });
  await producer.send({ topic: 'other-13', value: 'first' });
  await page.goto('/topics/other-13');
  await page.getByRole('status').getByText('1 record.').waitFor();
  await producer.send({ topic: 'other-13', value: 'second' });
  await page.getByRole('button', { name: 'Search', exact: true }).click();
  await page.getByRole('status').getByText('2 records.').waitFor();
});

test('a page says that its topic was deleted', async () => {
  await page.goto('/topics/other-7');
  await page.getByText('This topic has no records.').waitFor();
  await fetch(`${console.url}/api/topics/other-7`, { method: 'DELETE' });
  await page.getByText('This topic was deleted.').waitFor();
});

test('everything is found from the keyboard', async () => {
  await page.goto('/');
  await page.getByText('Busiest topics').waitFor();
  await page.keyboard.press('Control+k');
  await page.locator('[role=combobox]:focus').waitFor();
  await page.keyboard.press('ArrowDown');
  await page.getByRole('option', { name: 'Topics', selected: true }).waitFor();
  await page.keyboard.type('billi');
  expect(problems).toEqual([]);
  await page.getByRole('option', { name: 'billing' }).waitFor();
  expect(await seriousFindings()).toEqual([]);
  await page.keyboard.press('Enter');
  await page.waitForURL('**/groups/billing');
});

test('ACLs are added and removed', async () => {
  await page.goto('/access');
  await page.getByRole('button', { name: 'Add ACLs' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Principal').fill('User:alice');
  await dialog.getByLabel('Name', { exact: true }).fill('shipments');
  await dialog.getByText('--allow-principal User:alice --operation Read --operation Describe --topic shipments').waitFor();
  expect(await seriousFindings()).toEqual([]);
  await dialog.getByRole('button', { name: 'Add 2 ACLs' }).click();
  await page.getByRole('button', { name: 'Remove: User:alice may describe topic shipments' }).waitFor();
  await page.goto('/topics/shipments/access');
  await page.getByRole('button', { name: 'Remove: User:alice may read topic shipments' }).click();
  await dialog.getByRole('button', { name: 'Remove' }).click();
  await page.getByText('The ACL is removed.').waitFor();
});

test('a connector is created with the form that its worker describes', async () => {
  await page.goto('/connectors');
  await page.getByRole('link', { name: 'Create connector' }).click();
  await page.getByLabel('Connector', { exact: true }).selectOption({ label: 'FileStreamSourceConnector (source, 4.4.0)' });
  await page.getByRole('button', { name: 'Create connector' }).click();
  await page.getByText('The connector needs a name.').waitFor();
  expect(await seriousFindings()).toEqual([]);
  await page.getByLabel('Name', { exact: true }).fill('letters');
  await page.getByRole('textbox', { name: /^file\b/i }).fill(join(import.meta.dirname, '../turbo.json'));
  await page.getByRole('textbox', { name: /^topic\b/i }).fill('other-3');
  await page.getByRole('alert').waitFor({ state: 'detached' });
  await page.getByRole('button', { name: 'Create connector' }).click();
  await page.waitForURL('**/connectors/letters');
  await page.getByText('running').first().waitFor();
  await page.goto('/topics/other-3?live=true');
  await see('"extends"');
});

test('a topology shows live rates, and leads to its topics', async () => {
  await page.goto('/streams');
  await page.getByRole('link', { name: 'revenue' }).click();
  await page
    .getByRole('listitem')
    .filter({ hasText: 'unpaid' })
    .getByText(/^[1-9][\d.,]*\/s$/)
    .waitFor();
  await page.getByRole('link', { name: 'reminders' }).click();
  await page.getByText('"paid":false').first().waitFor();
});

test('replicas move to the chosen brokers', async () => {
  await page.goto('/topics/page-views/partitions');
  await page.getByRole('button', { name: 'Move replicas' }).click();
  await page.getByLabel('Replicas of each partition').fill('2');
  await page.getByText('4 partitions change.').waitFor();
  expect(await seriousFindings()).toEqual([]);
  await page.getByRole('button', { name: 'Move', exact: true }).click();
  await page.getByText('4 partitions are moving.').waitFor();
  await page.locator('.figures div', { hasText: /^Replicas2$/ }).waitFor();
});

test('a preferred leader is elected, a broker is emptied, and a move is cancelled', async () => {
  // A cluster of its own, in which one broker can have all replicas and the other can stop.
  const properties = { ...clusterProperties, 'auto.leader.rebalance.enable': false };
  const cluster = await startCluster({ nodes: 2, controllers: 1, properties });
  const { bootstrapServers } = cluster;
  const [stays, leaves] = cluster.nodes.map(({ id }) => id) as [number, number];
  const admin = new Admin({ bootstrapServers, logLevel: 'silent', defaultApiTimeoutMs: 600_000 });
  const small = await startConsole({ bootstrapServers, port: 0 });
  const move = (replicas: number[]): Promise<unknown> => admin.alterPartitionReassignments([{ topic: 'moved', partition: 0, replicas }]);
  const partition = async (): Promise<unknown> =>
    ((await (await fetch(`${small.url}/api/topics/moved`)).json()) as Partial<TopicDetails>).partitionRows?.[0];
  // Any broker may respond to the console, so all must know a change before a dialog is opened.
  const known = (): unknown[] => cluster.nodes.map(({ running }) => running!.node.image.topicByName('moved')?.partitions[0]?.replicas);
  try {
    await admin.createTopics([{ topic: 'moved', assignments: [[stays, leaves]] }]);
    await move([leaves, stays]);
    await expect.poll(known).toEqual([
      [leaves, stays],
      [leaves, stays],
    ]);
    await page.goto(`${small.url}/topics/moved/partitions`);
    await press('Elect preferred leaders');
    await submit();
    await expect.poll(partition).toMatchObject({ leader: leaves });

    await move([leaves]);
    await expect.poll(known).toEqual([[leaves], [leaves]]);
    await expect.poll(partition).toMatchObject({ replicas: [leaves] });
    await expect
      .poll(async () => (await fetch(`${small.url}/api/brokers/${leaves}/topics`)).json())
      .toMatchObject([{ replicationFactor: 1 }]);
    await page.goto(`${small.url}/brokers/balance`);
    await page.getByLabel('Goal of the plan').selectOption(`Drain broker ${leaves}`);
    await see(new RegExp(`millrace cluster drain .* --id ${leaves}`));
    await page.getByRole('link', { name: 'moved-0' }).waitFor();
    expect(await seriousFindings()).toEqual([]);
    await page.goto(`${small.url}/brokers/${leaves}`);
    await press('Move replicas away');
    await submit();
    await expect.poll(known).toEqual([[stays], [stays]]);

    await cluster.nodes[1]!.stop();
    await move([leaves]);
    await page.goto(`${small.url}/topics/moved/partitions`);
    await press('Cancel');
    await submit();
    await expect.poll(() => admin.listPartitionReassignments()).toEqual([]);
  } finally {
    await page.goto('/nowhere');
    await Promise.all([small.stop(), admin.close()]);
    await cluster.stop();
  }
});

test('a broker gets a setting', async () => {
  await page.goto('/brokers/1?q=max.connections');
  await press('max.connections');
  await submit({ Value: '54321' });
  await page.getByRole('row').filter({ hasText: '54321' }).getByText('this broker').waitFor();
});

test('a record is found by its time, and copied', async () => {
  const producer = new Producer({ bootstrapServers: demo.cluster.bootstrapServers, logLevel: 'silent' });
  const daysAgo = (days: number): number => Date.now() - days * 86_400_000;
  await producer.sendBatch('other-4', [{ value: 'earlier', timestamp: daysAgo(4) }, { value: 'later' }]);
  await producer.close();
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await page.goto('/topics/other-4');
  await see('2 records.');
  await page.getByLabel('Where to begin').selectOption('time');
  await page.getByLabel('Time', { exact: true }).fill(new Date(daysAgo(2)).toISOString().slice(0, 16));
  await see('1 record.');
  await page.getByRole('row').getByText('later').click();
  await page.getByRole('button', { name: 'copy' }).last().click();
  await see('Value copied.');
  expect(await page.evaluate('navigator.clipboard.readText()')).toBe('later');
});

test('a topic gets a setting and more partitions', async () => {
  await page.goto('/topics/other-1/settings?q=segment.ms');
  await press('segment.ms');
  await submit({ Value: '7200000' });
  await see('2 hours');
  await page.getByRole('link', { name: 'Partitions' }).click();
  await press('Add partitions');
  await submit({ 'Partitions afterwards': '3' });
  await page.locator('.figures div', { hasText: /^Partitions3$/ }).waitFor();
});

test('a record is found by its offset, sent again, edited and exported', async () => {
  await page.goto('/topics/orders?partition=0&from=offset&at=1&limit=1');
  await page.getByRole('row').getByText('customer-').click();
  await see('Partition 0, offset 1');
  await press('Send again');
  await submit({ 'To the topic': 'other-2' });
  await page.goto('/topics/other-2?record=0-0');
  await press('Edit and send');
  await submit({ Key: 'edited' });
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Export' }).click()]);
  expect(readFileSync(await file.path(), 'utf8')).toMatch(/^.*"key":"customer-.*\n.*"key":"edited".*\n$/);
});

test('an edit changes only what was edited, and an import brings the bytes back', async () => {
  const producer = new Producer({ bootstrapServers: demo.cluster.bootstrapServers, logLevel: 'silent' });
  const headers = [
    { key: 'partition', value: Buffer.of(0, 0, 0, 3) },
    { key: 'stack', value: 'Error: no\r\n    at bill' },
    { key: 'nothing', value: null },
  ];
  await producer.send({ topic: 'other-6', key: '', value: '{"price":10.10,"7":1.0}', headers });
  await producer.close();
  await page.goto('/topics/other-6?record=0-0');
  await press('Edit and send');
  await page.getByLabel('Content of header 2').press('End');
  await page.keyboard.type('!');
  expect(await seriousFindings()).toEqual([]);
  await submit();
  const exported = async (topic: string): Promise<string> => (await fetch(`${console.url}/api/topics/${topic}/export`)).text();
  const file = await exported('other-6');
  expect(file.split('\n')[1]).toContain(
    String.raw`"key":"","value":"{\"price\":10.10,\"7\":1.0}","headers":[["partition",{"base64":"AAAAAw=="}],["stack","Error: no\r\n    at bill!"],["nothing",null]]`,
  );
  await page.goto('/topics/other-8');
  await press('Import');
  await page.getByLabel('File').setInputFiles({ name: 'records.jsonl', mimeType: 'text/plain', buffer: Buffer.from(file) });
  await page.getByLabel('Keep the timestamps').check();
  await submit();
  expect(await exported('other-8')).toBe(file);
});

test('a record is written with the schema of its topic, and without it only after a warning', async () => {
  const schema = JSON.stringify({ type: 'record', name: 'Size', fields: [{ name: 'id', type: 'long' }] });
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ schema }) };
  await fetch(`${demo.registryUrl}/subjects/other-9-value/versions`, request);
  await page.goto('/schemas/other-9-value');
  await page.getByRole('link', { name: 'records' }).click();
  await page.getByRole('link', { name: 'version 1' }).waitFor();
  await press('Produce');
  expect(await page.getByLabel('Value', { exact: true }).inputValue()).toBe('{\n  "id": 0\n}');
  await submit({ Value: '{"id":1541815603606036481}' });
  await press('Produce');
  await page.getByLabel('Format of the value').selectOption('text');
  await see('Consumers that expect the schema will fail');
  expect(await page.locator('.dialog [type=submit]').isDisabled()).toBe(true);
  await page.getByLabel('Send it without the schema of the topic').check();
  await submit({ Value: '{"id":"text"}' });
  await page.goto(`/topics/other-9?${new URLSearchParams({ expression: 'value.id > 1541815603606036480' })}`);
  await see('1 match in 2 records.');
  await see('The expression does not fit 1 of 2 records');
});

test('a decoder is remembered for its topic', async () => {
  const producer = new Producer({ bootstrapServers: demo.cluster.bootstrapServers, logLevel: 'silent' });
  for (const topic of ['other-10', 'other-11']) await producer.send({ topic, value: Buffer.from('0000000000001267', 'hex') });
  await producer.close();
  await page.goto('/topics/other-10');
  await page.getByLabel('Decoder of values').selectOption('int64');
  await see(/^4711$/);
  await page.goto('/topics/other-11');
  await see('0x0000000000001267');
  await page.goto('/topics/other-10');
  await see(/^4711$/);
});

test('several topics get a retention, and are deleted', async () => {
  await page.goto('/topics?q=other-8');
  for (const topic of ['other-80', 'other-81']) await page.getByLabel(`Select ${topic}`).check();
  await press('Set retention');
  await page.getByLabel('Keep records for (days)').fill('3');
  await page.keyboard.press('Enter');
  await page.getByLabel('I accept this loss').check();
  await submit();
  await expect.poll(() => page.getByRole('cell', { name: '3 days' }).count()).toBe(2);
  for (const topic of ['other-80', 'other-81']) await page.getByLabel(`Select ${topic}`).check();
  await press('Delete');
  await submit();
  await see('9 topics,');
});

test('a group named .. is opened', async () => {
  const admin = new Admin({ bootstrapServers: demo.cluster.bootstrapServers, logLevel: 'silent', defaultApiTimeoutMs: 600_000 });
  await admin.alterConsumerGroupOffsets('..', [{ topic: 'other-12', partition: 0, offset: 0 }]);
  await admin.close();
  await page.goto('/groups');
  await page.getByRole('link', { name: /^\. ?\.$/ }).click();
  await page.reload();
  await page.getByRole('link', { name: 'other-12' }).waitFor();
});

test('a user logs in at a provider, returns to the page, and sees masked fields', async () => {
  const provider = await startProvider();
  const masks = JSON.stringify([{ topics: ['orders'], fields: ['value.shop'], roles: ['editor'] }]);
  const guarded = await startConsole({ bootstrapServers: demo.cluster.bootstrapServers, port: 0, openId: provider.settings, masks });
  try {
    await page.goto(`${guarded.url}/topics/orders?record=0-0`);
    await page.getByRole('link', { name: 'Log in with single sign-on' }).click();
    await page.locator('input').fill('edith');
    await press('Continue');
    await see('masked for your role');
    await see('"shop":"••••••"');
    expect(await page.getByRole('button', { name: 'Edit and send' }).count()).toBe(0);
  } finally {
    await page.goto('/nowhere');
    await Promise.all([guarded.stop(), provider.stop()]);
  }
});

test('a group gets new offsets after a preview, and is deleted', async () => {
  await page.goto('/groups/search-index');
  await press('Reset offsets');
  await page.getByLabel('Continue').selectOption('latest');
  await see(/\d skipped/);
  await submit();
  await page.locator('.figures div', { hasText: /^Partitions6$/ }).waitFor();
  await press('Delete');
  await submit();
  await page.waitForURL('**/groups');
});

test('a schema is registered, checked while it is typed, compared and deleted', async () => {
  await page.goto('/schemas');
  await press('Register schema');
  await submit({ Subject: 'sizes', Schema: '"int"' });
  await press('New version');
  await page.getByLabel('Schema', { exact: true }).fill('"string"');
  await see('Not compatible with version 1');
  await submit({ Schema: '"long"' });
  await expect.poll(() => page.locator('.difference tr:last-child td').allTextContents()).toEqual(['"int"', '"long"']);
  await page.getByLabel('Compatibility of new versions').selectOption('FULL');
  await submit();
  await press('Delete');
  await submit();
  await page.waitForURL('**/schemas');
});

test('a quota and a user are added, and the user is deleted', async () => {
  await page.goto('/access/quotas');
  await press('Add quota');
  await submit({ 'Which user': 'carol', 'Produce, bytes/s': '2048' });
  await see('Produce 2.0 KB/s');
  await page.getByRole('link', { name: 'Users' }).click();
  await press('Add user');
  await submit({ User: 'carol', Password: 'secret' });
  await page.getByRole('button', { name: /^Delete .* of carol$/ }).click();
  await submit();
  await page.getByRole('row').getByText('carol').waitFor({ state: 'detached' });
});

test('the note of a connector is shown once, and dismissed', async () => {
  await using writer = new Producer({ bootstrapServers: demo.cluster.bootstrapServers });
  const key = JSON.stringify(['millrace.notes/parcels', { subject: 'values in parcels' }]);
  await writer.send({ topic: 'connect-offsets', key, value: JSON.stringify({ version: 1, reason: 'Signal a snapshot.', timestamp: 1 }) });
  const notes = async () => (await (await fetch(`${demo.connectUrl}/connectors/parcels/notes`)).json()).notes;
  await expect.poll(notes).toHaveLength(1);
  await page.goto('/connectors/parcels');
  await page.getByRole('button', { name: 'Dismiss the note on values in parcels' }).click();
  expect(await page.getByText('Signal a snapshot.').count()).toBe(1);
  await page.getByRole('button', { name: 'Dismiss', exact: true }).click();
  await page.getByText('Signal a snapshot.').waitFor({ state: 'detached' });
  expect(await notes()).toEqual([]);
});

test('a connector is restarted, paused, resumed, stopped, changed and deleted', async () => {
  await page.goto('/connectors/parcels');
  for (const action of ['Restart task 0', 'Restart', 'Pause', 'Resume', 'Stop']) {
    await press(action);
    await submit();
  }
  await see('No task runs.');
  await page.goto('/connectors/parcels/settings');
  const topic = page.getByRole('textbox', { name: /^topic\b/i });
  await topic.fill('');
  await press('Save');
  await page.locator('[aria-invalid=true]').waitFor();
  // With slow checks, the form still shows the error when it is submitted, and must close without waiting for them.
  let endChecks = (): void => {};
  const checksEnd = new Promise<void>((resolve) => (endChecks = resolve));
  await page.route('**/validation', (route) => checksEnd.then(() => route.continue()));
  await Promise.all([page.waitForRequest('**/validation'), topic.fill('other-5')]);
  const form = await page.locator('form').elementHandle();
  await press('Save');
  await form!.waitForElementState('hidden');
  endChecks();
  await page.waitForURL('**/connectors/parcels');
  await page.unrouteAll({ behavior: 'wait' });
  expect(await (await fetch(`${demo.connectUrl}/connectors/parcels/config`)).json()).toMatchObject({ topic: 'other-5' });
  await press('Delete');
  await submit();
  await page.waitForURL('**/connectors');
});

test('an open transaction is aborted', async () => {
  await page.goto('/transactions');
  await press('End invoices-1');
  await submit();
  await see(', 0 open');
});

test('records are shown that have a schema, 20 MB, binary data, long numbers or a time in nanoseconds', async () => {
  const producer = new Producer({ bootstrapServers: demo.cluster.bootstrapServers, maxRequestSize: 30_000_000, logLevel: 'silent' });
  const shown = [
    [{ value: Buffer.from('\0\0\0\0\x01\x027\x0cBergen') }, '"Bergen"'],
    [{ value: Uint8Array.of(0, 0, 0, 0, 99, 1) }, 'Shown without its schema'],
    [{ value: '{"id":9007199254740993}', timestamp: Number.MAX_SAFE_INTEGER }, /^9007199254740993$/],
    [{ value: Uint8Array.of(0xca, 0xfe, 0xff) }, 'ca fe ff'],
    [{ value: 'lamp '.repeat(4 * 1024 * 1024) }, 'This is the beginning of 20.0 MB'],
  ] as const;
  for (const [record] of shown) await producer.send({ topic: 'odd', ...record });
  await producer.close();
  await page.goto('/topics/odd');
  await see('5 records.');
  for (const [offset, [, text]] of shown.entries()) {
    await page
      .getByRole('row')
      .locator(':nth-child(3)', { hasText: String(offset) })
      .click();
    await page.getByRole('complementary').getByText(text).waitFor();
    await press('Close the record');
  }
});

test('pages name the service that does not respond', async () => {
  const nowhere = 'http://127.0.0.1:2';
  const lost = await startConsole({ bootstrapServers: '127.0.0.1:2', schemaRegistryUrl: nowhere, connectUrl: nowhere, port: 0 });
  try {
    for (const [address, service] of [
      ['/', 'cluster'],
      ['/connectors', 'Connect worker'],
      ['/schemas/orders-value', 'schema registry'],
    ]) {
      await page.goto(`${lost.url}${address}`);
      await page.getByRole('heading', { name: `The ${service} does not respond` }).waitFor();
    }
    const heading = page.getByRole('heading', { name: 'The schema registry does not respond' });
    expect(await duringNextPoll('**/orders-value', () => heading.count())).toBe(1);
  } finally {
    await lost.stop();
  }
});

test('a viewer logs in, and gets no buttons that change something', async () => {
  const users = 'vera: secret, viewer';
  const guarded = await startConsole({ bootstrapServers: demo.cluster.bootstrapServers, port: 0, users });
  try {
    await page.goto(guarded.url);
    await page.getByLabel('Name').fill('vera');
    await page.getByLabel('Password').fill('secret');
    expect(await seriousFindings()).toEqual([]);
    expect(await duringNextPoll('**/api/settings', () => page.getByLabel('Password').count())).toBe(1);
    expect(await page.getByLabel('Password').inputValue()).toBe('secret');
    await page.getByRole('button', { name: 'Log in' }).click();
    await page.getByText('Busiest topics').waitFor();
    await page.getByRole('link', { name: 'Access' }).click();
    await page.getByText('User:billing').first().waitFor();
    expect(await page.getByRole('button', { name: /Add|Remove/ }).count()).toBe(0);
    await page.getByRole('button', { name: 'Log out' }).click();
    await page.getByLabel('Password').waitFor();
  } finally {
    await guarded.stop();
  }
});

test.each([900, 390])('a screen of %d pixels shows every page without scrolling sideways, and all cells of its tables', async (width) => {
  await page.setViewportSize({ width, height: 844 });
  for (const address of [
    '/',
    '/topics',
    '/topics/orders',
    '/topics/orders/partitions',
    '/groups',
    '/groups/billing',
    '/brokers',
    '/brokers/balance',
    '/connectors/archive',
    '/streams/revenue',
    '/schemas/orders-value',
    '/access',
    '/access/users',
    '/transactions',
  ]) {
    await page.goto(address);
    await page.locator('.table, .panel:not(.state)').first().waitFor();
    expect([address, await page.evaluate('document.documentElement.scrollWidth')]).toEqual([address, width]);
    const cut = `[...document.querySelectorAll('.table [role=row], .table .name')].filter((one) => one.scrollWidth > one.clientWidth).length`;
    expect([address, await page.evaluate(cut)]).toEqual([address, 0]);
  }
});

test('a phone reaches the pages that its bar has no room for, and wraps long names in sentences', async () => {
  await using admin = new Admin({ bootstrapServers: demo.cluster.bootstrapServers, logLevel: 'silent' });
  await admin.alterConsumerGroupOffsets('long_name_'.repeat(9), [{ topic: 'reminders', partition: 0, offset: 0 }]);
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto('/topics/reminders/groups');
  await see('long_name_');
  await press('Delete');
  expect(await page.locator('.dialog p', { hasText: 'long_name_' }).evaluate((one) => one.scrollWidth - one.clientWidth)).toBe(0);
  await press('Cancel');
  await press('More');
  await page.getByRole('option', { name: 'Transactions' }).click();
  await see('invoices-1');
});
