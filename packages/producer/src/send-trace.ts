/** Shows a record that is being sent to the option `instrumentation` and to the tracing channel. */
import type { NetworkClient, TracedRecord } from '@millrace/network-client';
import { TraceChannel } from '@millrace/network-client/internal';
import type { Data, ProducerRecord } from './producer-record.js';

const channel = new TraceChannel('send');

/** Returns null if nobody listens. */
export function traceSend(record: ProducerRecord<unknown, unknown>, settings: NetworkClient['settings']): TracedRecord | null {
  const traced = settings.instrumentation?.send(record as ProducerRecord & { value: Data }, settings) ?? null;
  return channel.isObserved ? published(record, settings.clientId, traced) : traced;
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
