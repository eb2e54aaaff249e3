/** What the console tools need of a consumer and a producer. */

export interface ConsumedRecord {
  topic: string;
  partition: number;
  offset: number;
  /** In milliseconds; -1 if the record has none. */
  timestamp: number;
  timestampType: 'CreateTime' | 'LogAppendTime';
  leaderEpoch: number | null;
  /** How often a share group has got the record. Null for other consumers. */
  deliveryCount?: number | null;
  key: Uint8Array | null;
  value: Uint8Array | null;
  headers: readonly { key: string; value: Uint8Array | null }[];
}

export type StartOffset = number | 'earliest' | 'latest';

/** `last` counts the records of each partition. */
export type RangeStart = StartOffset | { readonly last: number } | { readonly timestamp: number };

export interface RecordRange {
  /** Null joins the group, and starts at its offsets. */
  readonly from: RangeStart | null;
  /** Ends at the offsets that are the end when reading begins. */
  readonly stopsAtEnd: boolean;
}

export interface ConsumerPort {
  /** Reads a range of one partition, or of all partitions that the topics have now. */
  select(topics: string | RegExp, partition: number | null, range: RecordRange): Promise<void>;
  /** Whether the selected range has been read. */
  readonly isAtEnd: boolean;
  /** Joins the group for these topics, or for all that match the pattern. */
  subscribe(topics: readonly string[] | RegExp): void;
  /** Reads one partition, or all partitions of the topic, without a group. */
  assign(topic: string, partition: number | null, from: StartOffset): Promise<void>;
  /** Waits for records; returns none if none arrive in time. */
  poll(timeoutMs: number): Promise<readonly ConsumedRecord[]>;
  /** Ends each poll: its last records, which are passed here, were not printed and are not committed. The others are processed. */
  putBack(records: readonly ConsumedRecord[]): void;
  /** Ends a waiting poll. */
  wakeup(): void;
  /** Waits at most `timeoutMs` for pending requests. */
  close(timeoutMs?: number): Promise<void>;
}

export interface ShareConsumerPort extends Pick<ConsumerPort, 'poll' | 'wakeup' | 'close'> {
  subscribe(topic: string): void;
  acknowledge(record: ConsumedRecord, type: 'accept' | 'release' | 'reject'): void;
}

/** A record of the console producer. Text is sent as UTF-8. */
export interface RecordToSend {
  key: string | Uint8Array | null;
  value: string | Uint8Array | null;
  headers: readonly (readonly [name: string, value: string | Uint8Array | null])[];
  partition?: number | undefined;
}

export type RecordPlace = Pick<ConsumedRecord, 'partition' | 'offset'>;

export interface ProducerPort {
  send(topic: string, record: RecordToSend, partition?: number): Promise<RecordPlace>;
  flush(): Promise<void>;
  /** Waits at most `timeoutMs` for pending requests. */
  close(timeoutMs?: number): Promise<void>;
}
