import { consumerTable } from '@millrace/config';
import { expect, test } from 'vitest';
import { clientSettings } from '../src/cli/client-settings.js';
import { shareConsumerOptions } from '../src/tools/console/connect-consumer.js';
import { consoleShareConsumerOptions, shareToConsole } from '../src/tools/console/console-share-consumer.js';
import type { ConsumedRecord } from '../src/tools/console/ports.js';
import { fakeIo } from './fake-io.js';

const from = ['--bootstrap-server', 'b:1', '--topic', 't', '--timeout-ms', '500'];

const record = (offset: number, value: string): ConsumedRecord => ({
  topic: 't',
  partition: 0,
  offset,
  timestamp: 1000 + offset,
  timestampType: 'CreateTime',
  leaderEpoch: null,
  deliveryCount: offset + 1,
  key: null,
  value: new TextEncoder().encode(value),
  headers: [],
});

async function consume(args: readonly string[], records: ConsumedRecord[]) {
  let now = 0;
  const io = fakeIo({ nowMs: () => now });
  const acknowledged: string[] = [];
  const polls = [records];
  const consumer = {
    subscribe: (topic: string) => void acknowledged.push(`subscribe ${topic}`),
    poll: (timeoutMs: number) => {
      if (polls.length === 0) now += timeoutMs;
      return Promise.resolve(polls.shift() ?? []);
    },
    acknowledge: ({ offset }: ConsumedRecord, type: string) => void acknowledged.push(`${offset} ${type}`),
    wakeup: () => {},
    close: () => Promise.resolve(),
  };
  const code = await shareToConsole(await consoleShareConsumerOptions([...from, ...args], io), consumer, io);
  return { code, printed: io.printed(), complaints: io.complaints, acknowledged };
}

test.each([
  [[], 'accept'],
  [['--release'], 'release'],
  [['--reject'], 'reject'],
])('with %j prints records and answers with %s', async (args, type) => {
  const { code, printed, complaints, acknowledged } = await consume(args, [record(0, 'a'), record(1, 'b')]);
  expect([code, printed, complaints]).toEqual([0, 'a\nb\n', ['Processed a total of 2 messages']]);
  expect(acknowledged).toEqual(['subscribe t', `0 ${type}`, `1 ${type}`]);
});

test('acknowledges no more records than --max-messages, and prints how often they were delivered', async () => {
  const flags = ['--max-messages', '1', '--formatter-property', 'print.delivery=true', '--formatter-property', 'print.epoch=true'];
  const { printed, acknowledged } = await consume(flags, [record(2, 'a'), record(3, 'b')]);
  expect(printed).toBe('Delivery:3\tEpoch:NOT_PRESENT\ta\n');
  expect(acknowledged).toEqual(['subscribe t', '2 accept']);
});

test('ends at a record that it cannot print, or rejects it with --reject-message-on-error', async () => {
  const args = ['--value-deserializer', 'org.apache.kafka.common.serialization.LongDeserializer'];
  const records = [record(0, 'short'), record(1, '12345678')];
  await expect(consume(args, records)).rejects.toThrow('Size of data received by LongDeserializer is not 8');
  const { complaints, acknowledged } = await consume([...args, '--reject-message-on-error'], records);
  expect(complaints[0]).toContain('rejecting this message');
  expect(acknowledged).toEqual(['subscribe t', '0 reject', '1 accept']);
});

test('has the group and the settings of the flags', async () => {
  const optionsOf = async (...args: string[]) =>
    shareConsumerOptions(clientSettings(consumerTable, (await consoleShareConsumerOptions([...from, ...args], fakeIo())).properties));
  expect(await optionsOf()).toMatchObject({ groupId: 'console-share-consumer', clientId: 'console-share-consumer' });
  expect(await optionsOf('--group', 'g', '--command-property', 'share.acquire.mode=record_limit')).toMatchObject({
    groupId: 'g',
    shareAcquireMode: 'record_limit',
    shareAcknowledgementMode: 'explicit',
  });
  await expect(optionsOf('--command-property', 'auto.offset.reset=earliest')).rejects.toThrow(
    'auto.offset.reset cannot be set when using a share group.',
  );
});

test.each([
  [['--bootstrap-server', 'b:1'], '--topic is a required argument'],
  [[...from, '--reject', '--release'], 'At most one of --reject and --release may be specified.'],
  [[...from, '--group', 'g', '--consumer-property', 'group.id=h'], "Detected group ids: 'h', 'g'"],
  [[...from, '--from-beginning'], "unknown option '--from-beginning'"],
])('refuses %j', (args, message) => expect(consoleShareConsumerOptions(args, fakeIo())).rejects.toThrow(message));
