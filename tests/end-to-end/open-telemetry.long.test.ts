/** A trace that goes from a producer through a record to its consumer, with the SDK of OpenTelemetry. */
import { pipeline } from 'node:stream/promises';
import { context, metrics, propagation, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { AggregationTemporality, InMemoryMetricExporter, MeterProvider, PeriodicExportingMetricReader } from '@opentelemetry/sdk-metrics';
import { BasicTracerProvider, InMemorySpanExporter, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-base';
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { consumerStream, producerStream } from '@millrace/client/node-streams';
import { contextOf, openTelemetry } from '@millrace/client/opentelemetry';
import { afterAll, expect, test } from 'vitest';

const spans = new InMemorySpanExporter();
const measured = new InMemoryMetricExporter(AggregationTemporality.CUMULATIVE);
const reader = new PeriodicExportingMetricReader({ exporter: measured, exportIntervalMillis: 1_000_000 });
context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
propagation.setGlobalPropagator(new W3CTraceContextPropagator());
trace.setGlobalTracerProvider(new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(spans)] }));
metrics.setGlobalMeterProvider(new MeterProvider({ readers: [reader] }));

afterAll(() => {
  for (const api of [context, propagation, trace, metrics]) api.disable();
});

test('a consumer continues the trace of the request that sent the record', async () => {
  const broker = await startBroker();
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, clientId: 'shop', instrumentation: openTelemetry() });
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: 'mails', autoOffsetReset: 'earliest' });
  await trace.getTracer('test').startActiveSpan('checkout', async (span) => {
    await producer.send({ topic: 'orders', key: 'lamp', value: 'one lamp', headers: { origin: 'web' } });
    span.end();
  });
  await expect(producer.send({ topic: 'orders', value: new Uint8Array(2_000_000) })).rejects.toThrow('maxRequestSize');

  consumer.subscribe('orders');
  const seen = await new Promise<{ traceId: string; headers: string[] }>((resolve) => {
    void consumer.run({
      eachMessage: async ({ message }) => {
        await Promise.resolve();
        const headers = message.headers.map(({ key }) => key);
        trace.getTracer('test').startActiveSpan('mail', (span) => {
          span.end();
          resolve({ traceId: span.spanContext().traceId, headers });
        });
      },
    });
  });
  await Promise.all([producer.close(), consumer.close()]);
  await broker.stop();

  const finished = spans.getFinishedSpans();
  const [checkout, sent, failed, mail, processed] = ['checkout', 'send orders', 'send orders', 'mail', 'process orders'].map(
    (name, index) => finished.filter((span) => span.name === name)[index === 2 ? 1 : 0]!,
  );
  expect(sent!.parentSpanContext?.spanId).toBe(checkout!.spanContext().spanId);
  expect(sent!.attributes).toEqual({
    'messaging.system': 'kafka',
    'messaging.operation.name': 'send',
    'messaging.operation.type': 'send',
    'messaging.destination.name': 'orders',
    'messaging.destination.partition.id': '0',
    'messaging.client.id': 'shop',
    'messaging.kafka.message.key': 'lamp',
    'messaging.kafka.offset': 0,
  });
  expect(failed!.attributes['error.type']).toBe('MESSAGE_TOO_LARGE');
  expect(processed!.parentSpanContext?.spanId).toBe(sent!.spanContext().spanId);
  expect(processed!.attributes).toMatchObject({ 'messaging.consumer.group.name': 'mails', 'messaging.kafka.offset': 0 });
  expect(mail!.parentSpanContext?.spanId).toBe(processed!.spanContext().spanId);
  expect(seen).toEqual({ traceId: checkout!.spanContext().traceId, headers: ['origin', 'traceparent'] });

  await reader.forceFlush();
  const names = measured.getMetrics().flatMap(({ scopeMetrics }) => scopeMetrics.flatMap((scope) => scope.metrics));
  const counts = Object.fromEntries(names.map(({ descriptor, dataPoints }) => [descriptor.name, dataPoints.length]));
  expect(counts).toEqual({
    // One for the record that was written, and one for the one that failed.
    'messaging.client.sent.messages': 2,
    'messaging.client.operation.duration': 2,
    'messaging.client.consumed.messages': 1,
    'messaging.process.duration': 1,
  });
  const pointOf = (name) => names.find(({ descriptor }) => descriptor.name === name).dataPoints[0];
  expect(pointOf('messaging.client.consumed.messages').attributes['messaging.consumer.group.name']).toBe('mails');
  for (const name of ['messaging.client.operation.duration', 'messaging.process.duration'])
    expect(pointOf(name).value.buckets.boundaries).toEqual([0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10]);
});

test.each(['poll', 'for await'])('%s continues the trace, and contextOf gives its span to the body', async (way) => {
  spans.reset();
  const broker = await startBroker();
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, instrumentation: openTelemetry() });
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: 'mails', autoOffsetReset: 'earliest' });
  await producer.send({ topic: 'orders', value: 'one lamp' });
  consumer.subscribe('orders');
  for await (const record of way === 'poll' ? await consumer.poll({ timeoutMs: 60_000 }) : consumer) {
    context.with(contextOf(record), () => trace.getTracer('test').startSpan('mail').end());
    await consumer.commit();
    break;
  }
  await Promise.all([producer.close(), consumer.close()]);
  const finished = [...spans.getFinishedSpans()];
  await broker.stop();
  const nameOf = (id) => finished.find((span) => span.spanContext().spanId === id)?.name;
  expect(finished.map((span) => [span.name, nameOf(span.parentSpanContext?.spanId)])).toEqual([
    ['send orders', undefined],
    ['mail', 'process orders'],
    ['process orders', 'send orders'],
  ]);
});

test('each record keeps its own trace through buffered writes, a pipeline and a dead letter', async () => {
  await using broker = await startBroker({ logLevel: 'silent', properties: { 'offsets.topic.num.partitions': 1 } });
  const options = { bootstrapServers: broker.bootstrapServers, logLevel: 'silent' } as const;
  const kafka = new Kafka({ ...options, instrumentation: openTelemetry() });
  await using producer = kafka.producer();
  await using plain = new Kafka(options).producer();
  const inSpan = (work) => trace.getTracer('test').startActiveSpan('request', (span) => work().then(() => span.spanContext().traceId));
  const read = async (topic, work) => {
    await using consumer = kafka.consumer({ groupId: topic, autoOffsetReset: 'earliest' });
    consumer.subscribe(topic);
    return await inSpan(() => work(consumer));
  };
  const sink = producerStream(producer, { topic: 'in' });
  const requests = await Promise.all(['a', 'b', 'c'].map((value) => inSpan(() => new Promise((done) => sink.write(value, done)))));
  await plain.send({ topic: 'in', value: 'untraced' });
  const start = await read('in', (consumer) => {
    const records = consumerStream(consumer);
    const copies = producerStream(producer, { topic: 'copy', onWritten: (_, { offset }) => offset === 3 && records.stop() });
    return pipeline(
      records.map((record) => ({ value: record.value, headers: record.headers, record })),
      copies,
    );
  });
  const parents = [];
  await read('copy', (consumer) => {
    void consumer.run({ retries: 0, deadLetter: { topic: 'dead', producer }, eachMessage: () => Promise.reject(new Error('bad')) });
    return read('dead', async (dead) => {
      for await (const { headers } of dead)
        if (parents.push(headers.filter(({ key }) => key === 'traceparent').map(({ value }) => String(value).split('-')[1])) === 4) break;
    });
  });
  expect(parents.slice(0, 3)).toEqual(requests.map((id) => [id]));
  expect(new Set([start, ...parents.flat()]).size).toBe(5);
});
