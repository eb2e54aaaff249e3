import { startBroker } from '@millrace/broker';
import { Producer } from '@millrace/producer';
import { Scheduler } from '@millrace/streams';
import { expect, onTestFinished, test } from 'vitest';
// @boundaries-ignore The tools are a program, and export nothing.
import { runTool } from '../../apps/millrace/src/run-tool.js';
// @boundaries-ignore The tools are a program, and export nothing.
import { fakeIo } from '../../apps/millrace/test/fake-io.js';

async function run(command: string) {
  const io = fakeIo();
  const code = await runTool(command.split(' ').slice(1), io);
  return { code, out: io.printed() };
}

test('doctor names the topics whose scheduled records no scheduler reads, until its advice is followed', async () => {
  const broker = await startBroker({
    logLevel: 'silent',
    properties: { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 },
  });
  onTestFinished(() => broker.stop());
  const client = { bootstrapServers: broker.bootstrapServers, logLevel: 'silent' } as const;
  const findings = async () =>
    JSON.parse((await run(`millrace doctor --json --timeout 30000 --bootstrap-server ${broker.bootstrapServers}`)).out).findings;
  await using producer = new Producer(client);
  await producer.send({ topic: 'mails', value: 'now' });
  for (const topic of ['mails', 'mials']) await producer.schedule({ topic, value: 'later' }, { delayMs: 86_400_000 });
  const found = await findings();
  expect(found.map(({ severity, title, detail }) => `${severity}: ${title}: ${detail}`)).toEqual([
    'warning: No scheduler runs for topic mails: records were scheduled in mails-millrace-schedule, and the pending ones are not delivered',
    expect.stringMatching(/^warning: No scheduler runs for topic mials.*The topic mials does not exist/),
  ]);

  expect(await run(/`(.*)`/.exec(found[1].advice)[1])).toMatchObject({ code: 0 });
  await using scheduler = new Scheduler({ ...client, topic: 'mails' });
  await scheduler.start();
  await expect.poll(findings).toEqual([]);
  await scheduler.close();
  await expect.poll(findings).toMatchObject([{ check: 'schedules', topics: ['mails-millrace-schedule'] }]);
});
