/** Jobs for the load generator's process and their results, as plain data. */
import type { CodecName } from '@millrace/protocol';

interface Job {
  host: string;
  port: number;
  connections: number;
  /** Encrypts the connections, and trusts every certificate. */
  usesTls?: boolean;
  /** Time before anything is counted. */
  warmupMs: number;
  durationMs: number;
}

/** Closed loop: each connection keeps `inFlight` requests in flight. Connection i writes to partition i. */
export interface ProduceJob extends Job {
  kind: 'produce';
  topic: string;
  requestBytes: number;
  acks: number;
  inFlight: number;
  /** Ends after this many responses on each connection instead of after `durationMs`. */
  requestsEach?: number;
  /** Each connection writes to this many partitions in turn, instead of one of its own. */
  partitions?: number;
  /** Sends compressed events in JSON. `requestBytes` is then the size before compression. */
  codec?: CodecName;
}

/** One request in flight per connection. Connection i reads partition i, which has batches of `batchBytes`. */
export interface FetchJob extends Job {
  kind: 'fetch';
  topic: string;
  fetchBytes: number;
  /** `past`: reads from 0 to `endOffset` again and again. `tail`: reads what this process produces, at most two batches ahead. */
  from: 'past' | 'tail';
  batchBytes: number;
  /** End offset of each partition, for `past`. */
  endOffset: number;
}

/** Open loop: sends requests when they are due, whether or not there were responses, over all connections in turn, to partition 0. */
export interface RateJob extends Job {
  kind: 'rate';
  topic: string;
  requestBytes: number;
  acks: number;
  ratePerSecond: number;
}

/** Writes bytes into a socket without reading, to measure the loopback. */
export interface StreamJob extends Job {
  kind: 'stream';
  chunkBytes: number;
}

/** HTTP/1.1 over persistent connections. Each keeps `inFlight` requests in flight, using pipelining for more than one. */
export interface RegistryJob extends Job {
  kind: 'registry';
  work: RegistryWork;
  /** First schema and number of schemas to request in turn. */
  from: number;
  count: number;
  inFlight: number;
  /** Ends after this many responses, or after `durationMs` at the latest. */
  responses?: number;
}

/** See registry/requests.ts. */
export type RegistryWork = 'by-id' | 'latest' | 'lookup' | 'known' | 'version' | 'new';

export type LoadJob = ProduceJob | FetchJob | RateJob | StreamJob | RegistryJob;

export interface LoadResult {
  requests: number;
  /** Size of the records or of the stream, without framing. */
  bytes: number;
  elapsedMs: number;
  /** Only for rate jobs. */
  latency?: Latency;
}

/** Milliseconds from the time when a request was due until its response was read. */
export interface Latency {
  p50: number;
  p99: number;
  p999: number;
  max: number;
}

export type LoadReply = { result: LoadResult } | { error: string };
