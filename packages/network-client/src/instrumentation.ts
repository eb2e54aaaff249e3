/** How a tracing system follows records. `@millrace/client/opentelemetry` implements it; without one, clients do nothing for it. */
import type { Platform } from '@millrace/platform';
import type { TopicPartition } from './topic-partition.js';

/** A record that is being sent. */
export interface TracedRecord {
  /** Added to the headers of the record, so that its consumer can continue the trace. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** The broker has acknowledged the record, or it has failed. @param written null after a failure */
  end(written: (TopicPartition & { readonly offset: number }) | null, error: Error | null): void;
}

/** What is known of a record that a consumer processes. */
export interface ReceivedRecord extends TopicPartition {
  readonly offset: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[];
}

export interface TracedClient {
  readonly clientId: string;
  readonly platform: Pick<Platform, 'clock'>;
}

export interface ProcessingClient extends TracedClient {
  readonly groupId: string | null;
}

export interface Instrumentation {
  /** Called for each record that a producer takes. */
  send(record: { readonly topic: string; readonly key?: unknown; readonly value: unknown }, client: TracedClient): TracedRecord;
  /** Called with the number of records that a poll returned. */
  received(topic: string, records: number, clientId: string, groupId?: string | null): void;
  /** Runs the code that processes a record, or all records of a batch. For `poll`, loops and streams, `run` only waits for that code. */
  process<T>(records: readonly ReceivedRecord[], client: ProcessingClient, run: () => Promise<T>): Promise<T>;
  /** Runs later work for a processed record in its trace, such as writing its dead letter. */
  resume?<T>(record: ReceivedRecord, run: () => T): T;
}
