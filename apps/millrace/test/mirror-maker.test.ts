import { startBroker, type RunningBroker } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { mirrorMakerTool, mirrorOptions } from '../src/tools/mirror-maker/mirror-maker.js';
import { fakeIo, type FakeIo } from './fake-io.js';

let source: RunningBroker;
let target: RunningBroker;

beforeAll(async () => {
  [source, target] = await Promise.all([startBroker(), startBroker()]);
});
afterAll(() => Promise.all([source.stop(), target.stop()]));

const terminal = (): FakeIo =>
  fakeIo({
    files: {
      'source.properties': `bootstrap.servers=${source.bootstrapServers}\ngroup.id=mirror\nauto.offset.reset=earliest\n`,
      'target.properties': `bootstrap.servers=${target.bootstrapServers}\n`,
    },
  });
const files = ['--consumer.config', 'source.properties', '--producer.config', 'target.properties'];

/** Reads as many records of the target as there are expected. */
async function read(topic: string, count: number): Promise<string[]> {
  const consumer = new Consumer({
    bootstrapServers: target.bootstrapServers,
    groupId: `read-${topic}-${count}`,
    autoOffsetReset: 'earliest',
  });
  consumer.subscribe(topic);
  const found: string[] = [];
  while (found.length < count)
    for (const { keyText, valueText, timestamp, headers } of await consumer.poll())
      found.push(
        [keyText, valueText, timestamp, ...headers.map(({ key, value }) => `${key}=${Buffer.from(value ?? []).toString()}`)].join(' '),
      );
  await consumer.close();
  return found;
}

test('copies the matching topics, and goes on where it stopped', async () => {
  const producer = new Producer({ bootstrapServers: source.bootstrapServers });
  const send = (topic: string, value: string): Promise<unknown> =>
    producer.send({ topic, key: 'k', value, timestamp: 1_700_000_000_000, headers: { trace: '7' } });
  await Promise.all([send('user-events', 'a'), send('user-events', 'b'), send('other', 'x')]);

  const reports: string[] = [];
  const first = { ...terminal(), progress: (line: string) => void reports.push(line) };
  const running = mirrorMakerTool.run([...files, '--whitelist', 'user-events|user-profiles'], first);
  expect(await read('user-events', 2)).toEqual(['k a 1700000000000 trace=7', 'k b 1700000000000 trace=7']);
  first.interrupt();
  expect(await running).toBe(0);
  expect(reports).toEqual(expect.arrayContaining(['Copying 1 more partition.', 'Copied a total of 2 records.']));
  expect(first.printed()).toBe('');

  await Promise.all([send('user-events', 'c'), send('user-profiles', 'd')]);
  const second = terminal();
  const again = mirrorMakerTool.run([...files, '--include', 'user-.*', '--num.streams', '2'], second);
  expect(await read('user-profiles', 1)).toEqual(['k d 1700000000000 trace=7']);
  expect((await read('user-events', 3)).map((record) => record.split(' ')[1])).toEqual(['a', 'b', 'c']);
  second.interrupt();
  expect(await again).toBe(0);
  await producer.close();
});

test('names what is missing', () => {
  expect(() => mirrorOptions(files, terminal())).toThrow('include must be specified');
  expect(() => mirrorOptions(['--include', 'a'], terminal())).toThrow('consumer.config');
});
