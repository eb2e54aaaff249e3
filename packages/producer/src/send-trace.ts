/** Shows a record that is being sent to the option `instrumentation` and to the tracing channel. */
import type { NetworkClient, TracedRecord } from '@millrace/network-client';
import { TraceChannel } from '@millrace/network-client';
import { headerEntries, type Data, type ProducerRecord, type RecordHeaders } from './producer-record.js';

const channel = new TraceChannel('send');

export function isTraced(settings: NetworkClient['settings']): boolean {
  return Boolean(settings.instrumentation) || channel.isObserved;
}

/** Returns null if nobody listens. */
export function traceSend(record: ProducerRecord<unknown, unknown>, settings: NetworkClient['settings']): TracedRecord | null {
  const traced = settings.instrumentation?.send(record as ProducerRecord & { value: Data }, settings) ?? null;
  return channel.isObserved ? published(record, settings.clientId, traced) : traced;
}

/** A forwarded record has the context of its first sender. Readers disagree on which of two counts, so the new one replaces it. */
export function withTraceHeaders(headers: RecordHeaders, traced: TracedRecord): RecordHeaders {
  const replaced = traced.headers.map((header) => String(header?.[0]).toLowerCase());
  if (replaced.includes('traceparent')) replaced.push('tracestate');
  return [...headerEntries(headers).filter(([name]) => !replaced.includes(name.toLowerCase())), ...traced.headers];
}

function published(record: ProducerRecord<unknown, unknown>, clientId: string, traced: TracedRecord | null): TracedRecord {
  const context = { clientId, record, addedHeaders: [...(traced?.headers ?? [])] };
  channel.begin(context);
  return {
    headers: context.addedHeaders,
    end(result, error) {
      traced?.end(result, error);
      channel.finish(context, error === null ? { result } : { error });
    },
  };
}
