/** In a real browser: a change does what its dialog says, once or not at all, and an unknown outcome is called unknown. */
import { createServer, connect, type AddressInfo } from 'node:net';
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { startBrowser } from './browser-fixture.js';
import { apiKeys } from './faulty-network.js';
import { fileOf, queueWithFailingJobs, range, valuesOf } from './queue-states.js';

const { admin, closed, connectUrl, create, dialog, json, kafka, network, page, press, producer, schemaRegistryUrl, see, submit, url } =
  await startBrowser();

async function openGroup(name: string): Promise<void> {
  await create(name, 2);
  await producer.sendBatch(
    name,
    range(10).map((at) => ({ value: 'v', partition: at % 2 })),
  );
  await admin.alterConsumerGroupOffsets(name, [{ topic: name, partition: 0, offset: 1 }]);
  await expect.poll(() => json(`/api/groups/${name}`)).toMatchObject({ topics: [name] });
  await page().goto(`/groups/${name}`);
}

async function startImport(topic: string): Promise<void> {
  await page().goto(`/topics/${topic}`);
  await press('Import');
  const buffer = fileOf(range(3_000, 1).map((line) => ({ value: String(line) })));
  await page().getByLabel('File').setInputFiles({ name: 'records.jsonl', mimeType: 'text/plain', buffer });
  await submit();
}

const figures = (): Promise<string[]> => dialog().locator('.figures div').allTextContents();

test('the plan for a share group counts the unfinished jobs that it skips', async () => {
  const timeMs = await queueWithFailingJobs(kafka, 'mails');
  await expect.poll(() => json('/api/groups/mails')).toMatchObject({ state: 'Empty', lag: 5, partitions: [{ committed: 10 }] });
  await page().goto('/groups/mails');
  await press('Reset offsets');
  await page().getByLabel('Continue').selectOption('time');
  await page()
    .getByLabel('Time', { exact: true })
    .fill(new Date(timeMs).toISOString().replace(/(:00)?\.000Z$/, ''));
  await expect.poll(figures).toEqual(['Finished jobs that run againat most 50', 'Unfinished jobs that are skippedat most 5']);
  await page().getByLabel('Continue').selectOption('shift');
  await page().getByLabel('Records (-100').fill('-4');
  await expect.poll(figures).toEqual(['Finished jobs that run again89', 'Unfinished jobs that are skipped0']);
  expect(await page().getByLabel('Command').textContent()).toMatch(/ mails,0,6 > offsets\.csv\n.* --from-file offsets\.csv/);
  await submit();
  await closed();
  expect(await admin.listShareGroupOffsets('mails')).toMatchObject([{ startOffset: 6 }]);
});

test('an offline browser keeps no change for later, and does not blame the cluster', async () => {
  await openGroup('kept');
  await press('Delete');
  await page().context().setOffline(true);
  await submit();
  await see('This browser is offline, so nothing was sent.');
  await press('Cancel');
  await press('Delete');
  await see('Its committed offsets will be lost.');
  expect(await dialog().getByRole('alert').count()).toBe(0);
  await press('Cancel');
  const methods = new Set<string>();
  page().on('request', (request) => methods.add(request.method()));
  await page().context().setOffline(false);
  await page().getByRole('link', { name: 'Overview' }).click();
  await see('Busiest topics');
  expect([...methods]).toEqual(['GET']);
  expect(await admin.listConsumerGroupOffsets('kept')).toHaveLength(1);
  await page().context().setOffline(true);
  await see('This browser is offline. These figures were read');
  expect(await page().getByText('The cluster is slow').count()).toBe(0);
});

test('a reset that waits for a frozen broker offers no Cancel, and reports its result on another page', async () => {
  await openGroup('late');
  await press('Reset offsets');
  await page().getByLabel('Continue').selectOption('latest');
  await expect.poll(figures).toEqual(['Read again0', 'Skipped9']);
  const frozen = network.at(apiKeys.offsetCommit, 'freeze');
  await submit();
  await frozen;
  await see('If you close this, it goes on');
  expect(await page().getByRole('button', { name: 'Cancel' }).count()).toBe(0);
  await press('Close');
  await page().getByRole('link', { name: 'Topics', exact: true }).click();
  network.thaw();
  await see('Group late continues at the new offsets.');
  expect(await admin.listConsumerGroupOffsets('late')).toMatchObject([{ offset: 5 }, { offset: 5 }]);
});

test('an import is stopped, and says which lines it has written', async () => {
  await create('stopped');
  const frozen = network.at(apiKeys.produce, 'freeze', 1);
  await startImport('stopped');
  await frozen;
  await Promise.all([page().waitForResponse('**/api/imports/*'), press('Stop')]);
  network.thaw();
  await see('The import was stopped.');
  const { length } = await valuesOf(kafka, 'stopped');
  expect(length).toBeLessThan(3_000);
  await see(`${length} of 3000 records were written: all up to line ${length}.`);
  await expect.poll(() => page().locator('[type=file]').inputValue()).toBe('');
  await press('Close');
});

test('an import into a frozen broker calls the outcome of its last lines unknown, wherever the user has gone', async () => {
  await create('frozen');
  const frozen = network.at(apiKeys.produce, 'freeze', 2);
  await startImport('frozen');
  await frozen;
  await press('Close');
  await page().getByRole('link', { name: 'Brokers', exact: true }).click();
  const note = (await page().locator('.toast.error').textContent())!;
  const [first, last] = /^Import into frozenThe outcome of lines (\d+)-(\d+) is unknown/.exec(note)!.slice(1).map(Number);
  expect(note).toContain(
    `The other ${first! - 1} records up to line ${last} were written, and the remaining ${3_000 - last!} were not sent.`,
  );
  network.thaw();
  const { length } = await valuesOf(kafka, 'frozen');
  expect(length).toBeGreaterThanOrEqual(first! - 1);
  expect(length).toBeLessThanOrEqual(last!);
  await page().getByText('Dismiss').click();
  await page().locator('.toast').waitFor({ state: 'detached' });
});

test('a record whose response is lost is written once, and its outcome is called unknown', async () => {
  await create('once');
  let isLosing = true;
  const proxy = createServer((browser) => {
    const console = connect(Number(new URL(url).port), '127.0.0.1');
    let isPost = false;
    browser.on('data', (bytes) => (isPost ||= isLosing && bytes.includes('POST /api/topics/once/records'))).pipe(console);
    console.on('data', (bytes) => {
      if (!isPost) return void browser.write(bytes);
      isLosing = false;
      browser.destroy();
    });
    for (const socket of [browser, console])
      socket.on('error', () => {}).on('close', () => [browser, console].forEach((one) => one.destroy()));
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  onTestFinished(() => void proxy.close());
  await page().goto(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}/topics/once`);
  await press('Produce');
  await submit({ Value: 'one' });
  await see('It is unknown whether the change was made.');
  expect(await valuesOf(kafka, 'once')).toEqual(['one']);
  expect(await page().locator(':focus').textContent()).toBe('Produce');
});

test('a record that is sent again or edited stays in its partition, unless its key changes', async () => {
  await create('placed', 4, { 'cleanup.policy': 'compact' });
  const { partition: usual } = await producer.send({ topic: 'placed', key: 'k', value: 'v' });
  const partition = (usual + 1) % 4;
  await producer.send({ topic: 'placed', key: 'k', value: 'v', partition });
  await page().goto(`/topics/placed?record=${partition}-0`);
  await press('Send again');
  await submit();
  await see(`Written to placed, partition ${partition}, offset 1.`);
  await closed();
  await press('Edit and send');
  await dialog().getByLabel('Key', { exact: true }).fill('other');
  expect(await dialog().getByLabel('Partition').inputValue()).toBe('');
  await submit({ Key: 'k', Value: 'new' });
  await see(`Written to partition ${partition}, offset 2.`);
});

test('a connector gets no line that was deleted, and keeps what somebody else has saved meanwhile', async () => {
  const stored = `${connectUrl}/connectors/archive/config`;
  await create('archived');
  const config = {
    'connector.class': 'FileStreamSink',
    topics: 'archived',
    file: process.platform === 'win32' ? 'NUL' : '/dev/null',
    'own.note': 'a',
  };
  await json(stored, 'PUT', config);
  await page().goto('/connectors/archive/settings');
  const others = page().getByLabel('Other settings');
  await others.fill('own.note=a\nerrors.tolerance=all');
  await others.fill('own.note=b');
  await json(stored, 'PUT', { ...config, 'tasks.max': '2' });
  await see('"tasks.max":"2"');
  expect(await others.inputValue()).toBe('own.note=b');
  await press('Save');
  await page().waitForURL('**/connectors/archive');
  expect(await json(stored)).toEqual({ ...config, name: 'archive', 'own.note': 'b', 'tasks.max': '2' });
  await fetch(`${connectUrl}/connectors/archive`, { method: 'DELETE' });
  expect(await json('/api/connectors/archive?create=false', 'PUT', config)).toMatchObject({ code: 'CONNECTOR_NOT_FOUND' });
});

test('an earlier schema is not reported as a new version', async () => {
  for (const schema of ['"int"', '"long"']) await json(`${schemaRegistryUrl}/subjects/sizes/versions`, 'POST', { schema });
  await page().goto('/schemas/sizes');
  await press('New version');
  await submit({ Schema: '"int"' });
  await see('No version was added, because version 1 has this schema.');
});

test('a new password does not bring back a user who was deleted', async () => {
  const credential = { user: 'ann', mechanism: 'SCRAM-SHA-512' } as const;
  await admin.alterUserScramCredentials([{ ...credential, password: 'first' }]);
  await page().goto('/access/users');
  await press('Change the password of ann');
  await admin.alterUserScramCredentials([credential]);
  await expect.poll(() => json('/api/users')).toEqual([]);
  await submit({ Password: 'second' });
  await see('Nothing was changed: ann has been deleted');
  expect(await json('/api/users')).toEqual([]);
});
