import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { ProducerWorld } from './producer-world.js';

function traced(headers: [string, string][]) {
  const world = new ProducerWorld(1);
  const ends: unknown[] = [];
  const send = () => ({
    headers,
    end: (result: { offset: number } | null, error: Error | null) => void ends.push(result?.offset ?? error?.name),
  });
  return { world, ends, producer: world.producer({ instrumentation: { send, process: () => null } as never }) };
}

test.each<[[string, string][], string[]]>([
  [[], ['TraceParent=old', 'tracestate=old']],
  [[['baggage', 'new']], ['TraceParent=old', 'tracestate=old', 'baggage=new']],
  [[['traceparent', 'new']], ['traceparent=new']],
])('the headers %j of a tracer replace those of a forwarded record', async (headers, expected) => {
  const { world, producer } = traced(headers);
  await world.run(() => producer.send({ topic: 't', value: 'a', headers: { TraceParent: 'old', tracestate: 'old' } }));
  expect(world.logs[0]!.headers).toEqual([expected]);
});

test('ends each trace with the offset or the error of its record', async () => {
  const { world, producer, ends } = traced([]);
  await world.run(async () => {
    const send = (value: unknown) => producer.send({ topic: 't', value: value as string }).catch(() => {});
    await send('waits for metadata');
    await send('does not wait');
    await send(5);
    world.fault = () => ErrorCode.INVALID_RECORD;
    await send('refused');
    await producer.close();
    await send('too late');
  });
  expect(ends).toEqual([0, 1, 'TypeError', 'INVALID_RECORD', 'INVALID_REQUEST']);
});

test('refuses a record to which a tracer has added an invalid header', async () => {
  const { world, producer } = traced([['span', 5 as never]]);
  await expect(world.run(() => producer.send({ topic: 't', value: 'a' }))).rejects.toThrow("header 'span'");
});
