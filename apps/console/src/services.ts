/** What the routes use. */
import type { Admin, ClientOptions } from '@millrace/client';
import type { Doctor } from '@millrace/doctor';
import type { Clock, Timers } from '@millrace/platform';
import type { SchemaRegistryClient } from '@millrace/serde/registry';
import type { BrokerWatch } from './broker-watch.js';
import type { ClusterWatch } from './cluster-watch.js';
import type { ConnectWorker } from './connect-worker.js';
import type { GroupWatch } from './group-watch.js';
import type { Masks } from './masks.js';
import type { MetricsWatch } from './metrics-watch.js';
import type { RecordDecoder } from './record-content.js';
import type { RecordWriter } from './record-writer.js';
import type { RequestIds } from './request-ids.js';
import type { RetentionWatch } from './retention-watch.js';
import type { FilterPool } from './search/filter-pool.js';
import type { StreamsWatch } from './streams-watch.js';
import type { TopicProducer } from './topic-producer.js';

export interface Services {
  readonly bootstrapServers: string;
  readonly clock: Clock;
  readonly timers: Timers;
  /** For consumers, of which each stream of records has its own. */
  readonly client: ClientOptions;
  /** For what pages show. It soon gives up a cluster that cannot be reached, so that a page can say so. */
  readonly admin: Admin;
  /** For what pages read from the controller. Without one, these requests block their connections. */
  readonly reassignments: Admin;
  /** For changes, which may take longer. */
  readonly changes: Admin;
  readonly producer: TopicProducer;
  readonly brokers: BrokerWatch;
  readonly cluster: ClusterWatch;
  readonly doctor: Doctor;
  readonly retention: RetentionWatch;
  readonly groups: GroupWatch;
  readonly metrics: MetricsWatch;
  readonly streams: StreamsWatch;
  readonly registry: SchemaRegistryClient | null;
  readonly connect: ConnectWorker | null;
  readonly decoder: RecordDecoder;
  readonly writer: RecordWriter;
  readonly filters: FilterPool;
  readonly masks: Masks;
  readonly requestIds: RequestIds;
}
