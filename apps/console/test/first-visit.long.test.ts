/** A new user's first steps in a real browser. It needs one idle broker, so CI can afford it; pages.long.test.ts has all pages. */
import { existsSync } from 'node:fs';
import { startBroker } from '@millrace/broker';
import { chromium } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { startConsole } from '../src/index.js';

const executablePath = process.env['CHROMIUM'] ?? '/usr/bin/chromium';
const args = ['--disable-background-networking', '--disable-component-update', '--disable-sync', '--disable-quic', '--no-first-run'];

test('a topic is created, and lists the record that was just produced', async ({ skip }) => {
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
  await page.getByRole('dialog').getByRole('button', { name: 'Produce' }).click();
  expect(await page.getByRole('row').getByText('hello').textContent()).toBe('<b>hello</b>');
  expect(problems).toEqual([]);
});
