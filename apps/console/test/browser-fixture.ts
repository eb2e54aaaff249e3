/** A broker, a registry, a Connect worker and their console, with a new tab of Chromium for each test. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { startWorker } from '@millrace/connect';
import { startRegistry } from '@millrace/schema-registry';
import { chromium, type Locator, type Page } from 'playwright-core';
import { afterAll, afterEach, beforeEach, expect } from 'vitest';
import { startConsole } from '../src/index.js';
import { clusterProperties } from './demo.js';
import { faultyNetwork } from './faulty-network.js';

export async function startBrowser() {
  execFileSync(process.execPath, [
    join(import.meta.dirname, '../../../scripts/bundle-pages.mjs'),
    join(import.meta.dirname, '../dist/pages'),
  ]);
  const broker = await startBroker({ logLevel: 'silent', properties: clusterProperties });
  const { bootstrapServers } = broker;
  const kafka = new Kafka({ bootstrapServers, logLevel: 'silent' });
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  const registry = await startRegistry({ bootstrapServers, properties: { 'kafkastore.timeout.ms': '30000' } });
  const converter = 'org.apache.kafka.connect.storage.StringConverter';
  const worker = await startWorker({
    properties: {
      ...Object.fromEntries(['config', 'offset', 'status'].map((name) => [`${name}.storage.topic`, `connect-${name}`])),
      'bootstrap.servers': bootstrapServers,
      'group.id': 'connect',
      'key.converter': converter,
      'value.converter': converter,
      listeners: 'http://127.0.0.1:0',
    },
  });
  const network = faultyNetwork();
  const services = { schemaRegistryUrl: registry.url, connectUrl: worker.url };
  const console = await startConsole({ bootstrapServers, ...services, port: 0, client: { platform: network.platform } });
  const browser = await chromium.launch({
    executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
    args: ['--disable-background-networking', '--disable-component-update', '--disable-sync', '--disable-quic', '--no-first-run'],
  });
  let page: Page;
  const errors: string[] = [];
  beforeEach(async () => {
    await expect.poll(() => json('/api/status')).toMatchObject({ down: [], isUnreachable: false });
    page = await browser.newPage({ baseURL: console.url, viewport: { width: 1280, height: 800 }, timezoneId: 'UTC' });
    page.setDefaultTimeout(300_000);
    page.on('pageerror', ({ message }) => errors.push(message));
  });
  afterEach(async () => {
    network.thaw();
    await page.close();
    expect(errors.splice(0)).toEqual([]);
  });
  afterAll(async () => {
    await browser.close();
    await Promise.all([console.stop(), worker.stop(), registry.stop(), admin.close(), producer.close()]);
    await broker.stop();
  });

  /** @param url of any service, or a path of the console */
  async function json(url: string, method: string = 'GET', body?: unknown) {
    const init = body === undefined ? {} : { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
    return (await fetch(new URL(url, console.url), { method, ...init })).json();
  }
  const dialog = (): Locator => page.locator('.dialog');
  return {
    ...services,
    url: console.url,
    bootstrapServers,
    kafka,
    admin,
    producer,
    network,
    json,
    dialog,
    page: (): Page => page,
    press: (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click(),
    see: (text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor(),
    closed: (): Promise<void> => dialog().waitFor({ state: 'detached' }),
    async submit(fields: Readonly<Record<string, string>> = {}): Promise<void> {
      for (const [label, value] of Object.entries(fields)) await dialog().getByLabel(label, { exact: true }).fill(value);
      await dialog().locator('[type=submit]').click();
    },
    async create(topic: string, partitions: number = 1, configs: Record<string, string> = {}): Promise<void> {
      await admin.createTopics([{ topic, partitions, configs }]);
      await expect.poll(() => json(`/api/topics/${topic}`)).toMatchObject({ name: topic });
    },
  };
}
