/** A queue of an earlier release goes on with its unfinished jobs, its scheduled records and its waiting dead letters. */
import { Kafka } from '@millrace/client';
import { Scheduler } from '@millrace/streams';
import { expect, onTestFinished, test } from 'vitest';
import { archiveNames } from './archive.js';
import { DAY_MS, openArchive } from './opened-archive.js';

test.each(archiveNames(/-queue-/))('%s delivers each job that is left once', async (archive) => {
  const { stored, nodes, servers } = await openArchive(archive, DAY_MS);
  const kafka = new Kafka({ bootstrapServers: servers });
  const letters = [];
  for await (const { value } of kafka.listDeadLetters('dlq.mailer')) letters.push(Buffer.from(value).toString());
  expect(letters).toEqual(stored.deadLetters);
  expect(await kafka.replayDeadLetters('dlq.mailer')).toMatchObject({ replayed: letters.length });

  const scheduler = new Scheduler({ topic: 'jobs', bootstrapServers: servers });
  onTestFinished(() => scheduler.close());
  await scheduler.start();
  const worker = kafka.shareConsumer({ groupId: 'mailer' });
  worker.subscribe('jobs');
  const done: string[] = [];
  const running = worker.run({ eachMessage: ({ message }) => void done.push(message.valueText) });
  const expected: string[] = [...stored.unfinished, ...stored.scheduled, ...stored.deadLetters];
  await expect.poll(() => done).toEqual(expect.arrayContaining(expected));
  await worker.close();
  await running;
  expect(done.toSorted()).toEqual(expected.toSorted());
  expect(nodes.flatMap(({ errors }) => errors)).toEqual([]);
});
