/** In a real browser: the page of a queue, and the dead letters of a consumer group. */
import { expect, test } from 'vitest';
import { startBrowser } from './browser-fixture.js';
import { deadLetter, range, valuesOf } from './queue-states.js';

const { admin, closed, create, dialog, kafka, page, press, producer, see, submit } = await startBrowser();
const figures = (): Promise<string[]> => page().locator('main > .figures div').allTextContents();

test('a queue shows its workers, waiting jobs and dead letters, and replays those that it has counted', async () => {
  const groupId = "mail/<b>'s";
  await create('mails');
  const send = (...jobs: number[]) =>
    producer.sendBatch(
      'mails',
      jobs.map((job) => ({ key: `user-${job}`, value: JSON.stringify({ job }) })),
    );
  await send(...range(6));
  const worker = kafka.shareConsumer({ groupId });
  worker.subscribe('mails');
  let isBroken = true;
  const done: string[] = [];
  const running = worker.run({
    retries: 0,
    eachMessage: ({ message }) => {
      if (isBroken && message.offset % 2 === 0) throw new Error(`<i>no mailbox</i> for ${message.keyText}`);
      done.push(message.keyText!);
    },
  });
  await page().goto('/queues');
  await see('running');
  await page().getByRole('link', { name: groupId }).click();
  await expect.poll(figures).toEqual(['Waiting jobs0 including running ones', 'Workers1', 'Dead letters3', 'Topics1']);
  await page().getByText('<i>no mailbox</i> for user-2').click();
  await page().locator('aside').getByText('user-2', { exact: true }).waitFor();
  const sections = await page().locator('aside h3').allTextContents();
  expect(sections.map((title) => title.split(' ')[0])).toEqual(['Error', 'Key', 'Value', 'Headers']);
  await press('Close the record');
  await press('Replay');
  await see('Replay 3 dead letters?');
  expect(await page().getByLabel('Command').textContent()).toContain(`--group 'mail/<b>'\\''s' dlq.`);
  await send(6);
  await expect.poll(figures).toContain('Dead letters4');
  isBroken = false;
  await submit();
  await see('Replayed 3 dead letters.');
  await expect.poll(() => done.toSorted()).toEqual(range(6).map((job) => `user-${job}`));
  await expect.poll(figures).toContain('Dead letters1');
  await worker.close();
  await running;

  await send(7, 8);
  await producer.schedule({ topic: 'mails', value: 'later' }, { delayMs: 3_600_000 });
  await page().getByRole('link', { name: 'Waiting jobs' }).click();
  await see('no workers');
  await see(/^from offset 1[01]$/);
  await see('No scheduler runs for topic mails');
  await expect.poll(figures).toContain('Waiting jobs2 including running ones');
});

test('the page of a dead-letter topic replays one group, with the options that a refusal names', async () => {
  await create('orders');
  await create('orders.failed');
  await admin.alterConsumerGroupOffsets('audit', [{ topic: 'orders', partition: 0, offset: 0 }]);
  const letters = [deadLetter('orders', 'billing', 'a'), deadLetter('orders', 'billing', 'b'), deadLetter('orders', 'audit', 'c')];
  await producer.sendBatch('orders.failed', letters);
  await page().goto('/topics/orders.failed');
  await page().getByRole('link', { name: 'Dead letters' }).click();
  await see('3 dead letters wait');
  await page().getByLabel('Group', { exact: true }).selectOption('billing');
  await see('2 dead letters wait');
  await press('Replay');
  await submit();
  await see('Other groups read orders, and would get the records twice: audit.');
  await dialog().getByLabel('Other groups may get these records twice').check();
  await dialog().getByLabel('Give up (--skip)').fill('0:0');
  await see('Those that you give up leave it without being written.');
  // A count of a large topic takes minutes, and the dialog must not wait for it.
  let endCounts = (): void => {};
  const countsEnd = new Promise<void>((resolve) => (endCounts = resolve));
  await page().route('**/dead-letters?group=billing', (route) => countsEnd.then(() => route.continue()));
  await submit();
  await see('Replayed 1 dead letter, and gave up 1.');
  await closed();
  endCounts();
  await see('0 dead letters wait');
  expect(await valuesOf(kafka, 'orders')).toEqual(['b']);
});
