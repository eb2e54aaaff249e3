/** In a real browser: the pages show right results and no secrets, and keep what the user has typed. */
import { expect, test } from 'vitest';
import { startBrowser } from './browser-fixture.js';

const { admin, closed, create, dialog, json, page, press, producer, schemaRegistryUrl, see, submit } = await startBrowser();

test('a live list gets the records of a new partition, and a search finds escaped JSON', async () => {
  await create('cities');
  await page().goto('/topics/cities?live=true');
  await see('Waiting for new records');
  await admin.createPartitions([{ topic: 'cities', totalCount: 2 }]);
  await expect
    .poll(() => json('/api/topics/cities/records', 'POST', { value: '{"city": "Z\\u00fcrich"}', partition: 1 }))
    .toMatchObject({ offset: 0 });
  await see('"city"');
  await page().goto('/topics/cities?text=Zürich');
  await see('1 match in');
  expect(await page().locator('mark').textContent()).toBe('Zürich');
  await page().getByRole('link', { name: 'Settings' }).click();
  await see('retention.ms');
  await page().getByRole('link', { name: 'Messages' }).click();
  await see('1 match in');
});

test('the hex view shows the bytes of a topic that was created again', async () => {
  const write = async (text: string): Promise<void> => {
    await create('reborn');
    await expect
      .poll(() => json('/api/topics/reborn/records', 'POST', { value: { encoding: 'int32', text } }))
      .toMatchObject({ offset: 0 });
  };
  await write('1');
  await page().goto('/topics/reborn?valueAs=int32&record=0-0');
  await press('hex');
  await see('00 00 00 01');
  await admin.deleteTopics(['reborn']);
  await see('This topic was deleted.');
  await write('2');
  await press('hex');
  await see('00 00 00 02');
});

test('a schema shows its references, and a syntax error is not called incompatible', async () => {
  const register = (subject: string, body: object) => json(`${schemaRegistryUrl}/subjects/${subject}/versions`, 'POST', body);
  for (const symbols of [['S'], ['S', 'M']]) await register('size', { schema: JSON.stringify({ type: 'enum', name: 'Size', symbols }) });
  const schema = JSON.stringify({ type: 'record', name: 'Shirt', fields: [{ name: 'size', type: 'Size' }] });
  for (const version of [1, 2]) await register('shirt', { schema, references: [{ name: 'Size', subject: 'size', version }] });
  await page().goto('/schemas/shirt');
  expect(await page().locator('.difference .added').textContent()).toBe('Reference Size: subject size, version 2');
  await press('New version');
  await submit({ Schema: '{"type":' });
  await see('Not a valid schema: ');
  await see('The schema is not valid, and was not registered');
  expect(await dialog().textContent()).not.toMatch(/Not compatible|with refs/);
});

test('an offset beyond the end has a negative lag, and a warning', async () => {
  await create('short');
  await admin.alterConsumerGroupOffsets('ahead', [{ topic: 'short', partition: 0, offset: 400 }]);
  await page().goto('/groups');
  await see('past end');
  await page().getByRole('link', { name: 'ahead' }).click();
  await see('-400');
  await see('this group can miss new records');
});

test('the command for a connector has none of the secrets that are being typed', async () => {
  await page().goto('/new-connector?class=org.apache.kafka.connect.file.FileStreamSinkConnector');
  await page().getByLabel('Name', { exact: true }).fill('typed');
  await page()
    .getByRole('button', { name: /more settings/ })
    .click();
  await page().getByLabel('Other settings').fill('redis.uri=redis://:hush@cache\nbasic.auth.user.info=ann:hush');
  await expect
    .poll(() => page().getByLabel('Command', { exact: true }).textContent())
    .toContain('"redis.uri":"redis://••••••@cache","basic.auth.user.info":"••••••"');
});

test('a failed export says why', async () => {
  await create('exported');
  await producer.send({ topic: 'exported', value: '{"total":"text"}' });
  await page().goto(`/topics/exported?${new URLSearchParams({ expression: 'value.total > 1' })}`);
  await page().getByRole('link', { name: 'Export' }).click();
  expect(await page().locator('.toast.error').textContent()).toContain('The export of exported is not complete.No record matches');
});

test('a setting asks only for a loss that can happen', async () => {
  await create('daily', 1, { 'retention.ms': '86400000' });
  await page().goto('/topics/daily/settings');
  await press('Edit cleanup.policy');
  await submit({ Value: 'compcat' });
  await dialog().getByRole('alert').getByText('compcat').waitFor();
  expect(await page().getByLabel('I accept this loss').count()).toBe(0);
  await dialog().getByLabel('Value', { exact: true }).fill('');
  await see('Enter delete, compact or both.');
  expect(await dialog().locator('[type=submit]').isDisabled()).toBe(true);
  await press('Cancel');
  await press('Edit retention.ms');
  await page().getByLabel('Reset to default').check();
  await submit();
  await see('retention.ms is reset to its default.');
});

test('typed text survives the format None, and the Back of the browser', async () => {
  await create('drafts');
  await page().goto('/topics');
  await page().getByRole('link', { name: 'drafts' }).click();
  await press('Produce');
  const value = dialog().getByLabel('Value', { exact: true });
  await value.fill('a long text');
  for (const format of ['none', 'text']) await page().getByLabel('Format of the value').selectOption(format);
  const goBack = async (answer: 'accept' | 'dismiss'): Promise<void> => {
    const asked = page().waitForEvent('dialog');
    await page().evaluate('void setTimeout(() => history.back())');
    await (await asked)[answer]();
  };
  await goBack('dismiss');
  await page().waitForURL('**/topics/drafts');
  expect(await value.inputValue()).toBe('a long text');
  await goBack('accept');
  await see('Create topic');
});

test('an ACL that hardly matches gets a warning, and its removal keeps the focus on the page', async () => {
  await page().goto('/access');
  await press('Add ACLs');
  await dialog().getByLabel('Name', { exact: true }).fill('orders-*');
  await dialog().getByLabel('Principal').fill('user:bob');
  await see('Choose “all that begin with” and enter orders-.');
  await see('The letter case counts');
  await submit({ Name: 'orders', Principal: 'User:bob' });
  await closed();
  await press('Remove: User:bob may read topic orders');
  await submit();
  await closed();
  await page().locator('#page :focus').waitFor();
});

test('on a phone, Back closes the record, and the field for an expression fits the screen', async () => {
  await create('small');
  await producer.send({ topic: 'small', value: 'v' });
  await page().setViewportSize({ width: 360, height: 740 });
  await page().goto('/topics/small?expression=true');
  await page().getByTitle('Open partition 0, offset 0').click();
  await page().locator('aside').waitFor();
  await page().goBack();
  await page().locator('aside').waitFor({ state: 'detached' });
  const { x, width } = (await page().getByLabel('Filter records').boundingBox())!;
  expect(x + width).toBeLessThanOrEqual(360);
});
