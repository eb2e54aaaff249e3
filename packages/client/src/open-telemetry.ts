/**
 * Traces and metrics of clients for OpenTelemetry, by its semantic conventions for messaging. The context of a trace travels in the headers
 * of records, as `traceparent`.
 */
import { isError } from '@millrace/network-client';
import {
  context,
  metrics,
  propagation,
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  trace,
  type Attributes,
  type Context,
  type Link,
  type Span,
  type TextMapGetter,
} from '@opentelemetry/api';
import type { Instrumentation, ProcessingClient, ReceivedRecord, TracedClient, TracedRecord } from '@millrace/network-client';

const SCOPE = '@millrace/client';
/** The boundaries of the conventions, in seconds. Those of the SDK are made for milliseconds, and put all below 5 s into one bucket. */
const advice = { explicitBucketBoundaries: [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10] };
const utf8 = new TextDecoder();

const headerGetter: TextMapGetter<ReceivedRecord> = {
  keys: ({ headers }) => headers.map(({ key }) => key),
  get: ({ headers }, name) => {
    // Keys are compared as HTTP does it, because other producers may write them in another case.
    const value = headers.findLast(({ key }) => key.toLowerCase() === name)?.value;
    return value == null ? undefined : utf8.decode(value);
  },
};

const contexts = new WeakMap<ReceivedRecord, Context>();

/**
 * The context of the span in which a record is processed. `run` makes it the active one. A consumer cannot do that for the body of a loop
 * or for a stream, so call `context.with(contextOf(record), work)` there. Without a span, it is the context of the record's sender.
 */
export function contextOf(record: ReceivedRecord): Context {
  return contexts.get(record) ?? senderOf(record);
}

/** The active context is that of the call which started the consumer. A record without a trace must not join it. */
function senderOf(record: ReceivedRecord): Context {
  return propagation.extract(ROOT_CONTEXT, record, headerGetter);
}

/** Follows records with the providers that the application has registered with `@opentelemetry/api`. */
export function openTelemetry(): Instrumentation {
  const tracer = trace.getTracer(SCOPE);
  const meter = metrics.getMeter(SCOPE);
  const sent = meter.createCounter('messaging.client.sent.messages', {
    unit: '{message}',
    description: 'Records that were sent, or failed',
  });
  const consumed = meter.createCounter('messaging.client.consumed.messages', {
    unit: '{message}',
    description: 'Records that were received',
  });
  const sendSeconds = meter.createHistogram('messaging.client.operation.duration', {
    unit: 's',
    description: 'Time until a record was acknowledged',
    advice,
  });
  const processSeconds = meter.createHistogram('messaging.process.duration', {
    unit: 's',
    description: 'Time that processing records took',
    advice,
  });

  const send = (record: Parameters<Instrumentation['send']>[0], { clientId, platform: { clock } }: TracedClient): TracedRecord => {
    const attributes = { ...operation('send', 'send', record.topic), 'messaging.client.id': clientId };
    const beganMs = clock.monotonic();
    const span = tracer.startSpan(`send ${record.topic}`, {
      kind: SpanKind.PRODUCER,
      attributes: { ...attributes, ...keyOf(record.key), ...(record.value === null && { 'messaging.kafka.message.tombstone': true }) },
    });
    const headers: [string, string][] = [];
    propagation.inject(trace.setSpan(context.active(), span), headers, { set: (list, name, value) => list.push([name, value]) });
    return {
      headers,
      end(written, error) {
        if (written !== null)
          span.setAttributes({ 'messaging.destination.partition.id': String(written.partition), 'messaging.kafka.offset': written.offset });
        const outcome = { ...attributes, ...endSpan(span, error) };
        sent.add(1, outcome);
        sendSeconds.record((clock.monotonic() - beganMs) / 1000, outcome);
      },
    };
  };

  const process = async <T>(records: readonly ReceivedRecord[], client: ProcessingClient, run: () => Promise<T>): Promise<T> => {
    const [first] = records;
    if (first === undefined) return run();
    const { clock } = client.platform;
    const attributes = {
      ...operation('process', 'process', first.topic),
      'messaging.client.id': client.clientId,
      'messaging.destination.partition.id': String(first.partition),
      ...(client.groupId !== null && { 'messaging.consumer.group.name': client.groupId }),
    };
    const about: Attributes =
      records.length === 1
        ? { 'messaging.kafka.offset': first.offset, ...keyOf(first.key) }
        : { 'messaging.batch.message_count': records.length };
    // The trace of a single record goes on. A batch has records of many traces, so it only links to them.
    const parent = records.length === 1 ? senderOf(first) : ROOT_CONTEXT;
    const span = tracer.startSpan(
      `process ${first.topic}`,
      { kind: SpanKind.CONSUMER, attributes: { ...attributes, ...about }, links: linksTo(records) },
      parent,
    );
    const beganMs = clock.monotonic();
    const inside = trace.setSpan(parent, span);
    for (const record of records) contexts.set(record, inside);
    let failure: Error | null = null;
    try {
      return await context.with(inside, run);
    } catch (error) {
      failure = isError(error) ? error : new Error(String(error));
      throw error;
    } finally {
      processSeconds.record((clock.monotonic() - beganMs) / 1000, { ...attributes, ...endSpan(span, failure) });
    }
  };

  return {
    send,
    process,
    resume: (record, run) => context.with(contextOf(record), run),
    received: (topic, records, clientId, groupId = null) =>
      consumed.add(records, {
        ...operation('poll', 'receive', topic),
        'messaging.client.id': clientId,
        ...(groupId !== null && { 'messaging.consumer.group.name': groupId }),
      }),
  };
}

function operation(name: string, type: string, topic: string): Attributes {
  return {
    'messaging.system': 'kafka',
    'messaging.operation.name': name,
    'messaging.operation.type': type,
    'messaging.destination.name': topic,
  };
}

/** The conventions allow only text, so other keys are left out. */
function keyOf(key: unknown): Attributes {
  if (typeof key === 'string') return { 'messaging.kafka.message.key': key };
  if (!(key instanceof Uint8Array)) return {};
  try {
    return { 'messaging.kafka.message.key': new TextDecoder('utf-8', { fatal: true }).decode(key) };
  } catch {
    return {};
  }
}

function linksTo(records: readonly ReceivedRecord[]): Link[] {
  return records.flatMap((record) => {
    const spanContext = trace.getSpanContext(senderOf(record));
    return spanContext === undefined ? [] : [{ context: spanContext }];
  });
}

/** Returns what metrics say about the failure. */
function endSpan(span: Span, error: Error | null): Attributes {
  if (error === null) {
    span.end();
    return {};
  }
  // Errors of Kafka have the name of their error code.
  const type = { 'error.type': error.name };
  span.recordException(error);
  span.setStatus({ code: SpanStatusCode.ERROR, message: error.message });
  span.setAttributes(type);
  span.end();
  return type;
}
