/** A new user's first steps in a real browser. It needs one idle broker, so CI can afford it; pages.long.test.ts has all pages. */
import { existsSync } from 'node:fs';
import { startBroker } from '@millrace/broker';
import { chromium } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { startConsole } from '../src/index.js';

const executablePath = process.env['CHROMIUM'] ?? '/usr/bin/chromium';
const args = ['--disable-background-networking', '--disable-component-update', '--disable-sync', '--disable-quic', '--no-first-run'];

test('a topic is created, written to, searched and changed', async ({ skip }) => {
  skip(!existsSync(executablePath), 'missing: chromium');
  const broker = await startBroker({ logLevel: 'silent' });
  onTestFinished(() => broker.stop());
  const running = await startConsole({ bootstrapServers: broker.bootstrapServers, port: 0 });
  onTestFinished(() => running.stop());
  await using browser = await chromium.launch({ executablePath, args });
  const page = await browser.newPage({ baseURL: running.url });
  const problems: string[] = [];
  page.on('pageerror', (error) => problems.push(error.message));
  page.setDefaultTimeout(120_000);

  await page.goto('/');
  await page.getByText('Busiest topics').waitFor();
  await page.goto('/topics');
  await page.getByRole('button', { name: 'Create topic' }).first().click();
  await page.getByLabel('Name', { exact: true }).fill('greetings');
  await page.getByRole('button', { name: 'Create', exact: true }).click();
  await page.waitForURL('**/topics/greetings');
  await page.getByRole('button', { name: 'Produce' }).click();
  await page.getByRole('textbox', { name: 'Value' }).fill('<b>hello</b>');
  await page.getByRole('button', { name: 'Add a header' }).click();
  await page.keyboard.type('source');
  await page.getByLabel('Content of header 1').fill('Hello shop');
  await page.getByRole('button', { name: 'Add a header' }).click();
  expect(await page.locator(':focus').getAttribute('aria-label')).toBe('Name of header 2');
  await page.getByRole('dialog').getByRole('button', { name: 'Produce' }).click();
  expect(await page.getByRole('row').getByText('hello').textContent()).toBe('<b>hello</b>');
  expect(await (await fetch(`${running.url}/api/topics/greetings/export`)).json()).toMatchObject({ headers: [['source', 'Hello shop']] });

  const marks = (within: string) => expect.poll(() => page.locator(`${within} mark`).allTextContents());
  await page.getByLabel('Filter records').fill('<B>HEL');
  await page.keyboard.press('Enter');
  await marks('[role=row]').toEqual(['<b>hel']);
  await page.goto('/topics/greetings?text=hello&record=0-0');
  await marks('aside').toEqual(['Hello', 'hello']);
  await page.goto('/topics/greetings?header=hello&record=0-0');
  await marks('main').toEqual(['Hello']);
  await page.keyboard.press('Control+k');
  await page.getByRole('combobox', { name: 'Search topics' }).fill('gtngs');
  await marks('#found').toEqual([...'gtngs']);

  await page.goto('/topics/greetings/settings?q=delete.retention');
  await marks('[role=row]').toEqual(['delete.retention']);
  await page.getByRole('button', { name: 'Edit delete.retention.ms' }).click();
  await page.getByLabel('Value', { exact: true }).fill('1000');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('row').getByText('this topic').waitFor();
  await page.goto('/topics/greetings/settings');
  const firstNames = async () => (await page.locator('.row-button').allTextContents()).slice(0, 4);
  await expect.poll(firstNames).toEqual(['delete.retention.ms', 'retention.ms', 'retention.bytes', 'cleanup.policy']);

  const retention = page.getByRole('row').filter({ has: page.getByRole('button', { name: 'Edit retention.ms' }) });
  await retention.getByRole('button', { name: 'Edit' }).click();
  await page.getByLabel('Value', { exact: true }).fill('3d');
  const command = `millrace topics alter greetings --bootstrap-server ${broker.bootstrapServers}`;
  await expect.poll(() => page.getByLabel('Command').textContent()).toBe(`${command} --config retention.ms=259200000`);
  await page.getByRole('button', { name: 'Save', exact: true }).click();
  await page.getByLabel('I accept this loss').check();
  await page.getByRole('button', { name: 'Save', exact: true }).click();
  await retention.getByText('259200000').waitFor();
  await retention.getByRole('button', { name: 'Edit' }).click();
  await page.getByLabel('Reset to default').check();
  await expect.poll(() => page.getByLabel('Command').textContent()).toBe(`${command} --delete-config retention.ms`);
  // The default is longer, so nothing can be lost.
  await page.getByRole('button', { name: 'Reset', exact: true }).click();
  await retention.getByText('604800000').waitFor();
  expect(problems).toEqual([]);
});
