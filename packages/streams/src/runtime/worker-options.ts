/** What a worker gets from its application. */
import type { ClientOptions } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import type { StateDirectory } from '../state/disk-state.js';
import type { StateStore } from '../state/state-store.js';
import type { Topology } from '../topology/topology.js';
import type { JoinedKeys } from './joined-keys.js';
import type { WorkerMetrics } from './streams-metrics.js';
import type { RestoreProgress, StreamsSettings } from './streams-options.js';

export interface WorkerOptions {
  readonly topology: Topology;
  readonly resetAdvice: string;
  readonly joinedKeys: JoinedKeys;
  readonly settings: StreamsSettings;
  readonly client: ClientOptions;
  readonly platform: Platform;
  readonly processId: string;
  /** The number of partitions of each input topic and internal topic. */
  readonly partitionCounts: ReadonlyMap<string, number>;
  readonly globalStores: ReadonlyMap<string, StateStore>;
  /** Null: all state is in memory. */
  readonly stateDirectory: StateDirectory | null;
  readonly metrics: WorkerMetrics;
  readonly onRestore: (progress: RestoreProgress) => void;
  readonly isPaused: () => boolean;
  /** The subtopologies with a record that is not in the partition that Kafka gives its key. The worker adds those that it notices. */
  readonly otherwisePartitioned: Set<number>;
  /** The most records between two commits. It outlasts a worker, because an expired transaction ends the worker. */
  readonly commitLimit: { records: number };
  /** Since when records wait for their commit, on the monotonic clock. It outlasts a worker, because the next one may fail at the same record. */
  readonly uncommitted: { sinceMs: number | null };
  readonly onState: (state: 'REBALANCING' | 'RUNNING') => void;
  /** Called after each assignment: why the instance begins no tasks, or null. */
  readonly onWait: (reason: string | null) => void;
  /** Called when the group has given its tasks to this topology, so that no other one runs. The tasks begin only if it resolves. */
  readonly onTakeover: () => Promise<void>;
}
