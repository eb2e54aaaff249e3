/** A simulated cluster with a remote store that takes time and can fail, and its tiered topic `t`. */
import { sleep } from '@millrace/platform/waiting';
import { FileError, type Files } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import type { SimulatedNode } from '@millrace/platform/simulated';
import { buildEndTransactionMarker, ErrorCode, RecordReader } from '@millrace/protocol/internal';
import type { Log } from '@millrace/storage';
import { expect } from 'vitest';
import { alterPartitionReassignments, fetch, incrementalAlterConfigs, listOffsets } from '../apis.js';
import { type ClusterStory, tellCluster } from '../cluster-story.js';
import { batch, type Properties } from '../story.js';

// Loading a module takes real time, during which the simulation would continue.
await import('../../src/tiered-storage/remote-log-manager.js');

const TOPIC = 2;

export class SharedDirectory {
  readonly files: Files = memoryFiles();
  isDown = false;
  /** Each read, write and removal takes up to this long. */
  maxDelayMs = 10;

  constructor() {
    this.files.makeDirectory('/remote');
  }

  /** The paths of the files with this suffix. */
  paths(suffix = '', directory = '/remote'): string[] {
    return this.files.list(directory).flatMap((name) => {
      const path = `${directory}/${name}`;
      return this.files.stat(path)!.isDirectory ? this.paths(suffix, path) : path.endsWith(suffix) ? [path] : [];
    });
  }

  /** The timers of a node end when it crashes, and with them its calls. */
  seenBy({ platform }: SimulatedNode): Files {
    const slowly =
      <Args extends unknown[], T>(call: (...args: Args) => Promise<T>) =>
      async (...args: Args): Promise<T> => {
        await sleep(platform.timers, platform.random.below(this.maxDelayMs));
        if (this.isDown) throw new FileError('EIO', 'access', '/remote');
        return call(...args);
      };
    const open: Files['open'] = (path, mode) => {
      const file = this.files.open(path, mode);
      return Object.assign(file, { read: slowly(file.read.bind(file)), write: slowly(file.write.bind(file)) });
    };
    return Object.assign(bound(this.files), { open, remove: slowly((path: string) => this.files.remove(path)) });
  }
}

/** An object whose methods can be replaced without changing the original. */
function bound(files: Files): Files {
  const names = ['exists', 'stat', 'makeDirectory', 'rename', 'syncDirectoryAsync'] as const;
  return Object.fromEntries(names.map((name) => [name, files[name].bind(files)])) as unknown as Files;
}

export class TieredStory {
  readonly cluster: ClusterStory;
  readonly remote: SharedDirectory;

  constructor(cluster: ClusterStory, remote: SharedDirectory) {
    this.cluster = cluster;
    this.remote = remote;
  }

  get runningIds(): number[] {
    return this.cluster.members.flatMap(({ id, running }) => (running === null ? [] : [id]));
  }

  get registration() {
    return this.cluster.node(this.runningIds[0]!).node.image.topicByName('t')!.partitions[0]!;
  }

  /** -1 if no running node leads. */
  get leader(): number {
    return this.runningIds.find((id) => this.cluster.hasReplica(id, 't') && this.cluster.replica(id, 't').isLeader) ?? -1;
  }

  get nowMs(): number {
    return Math.floor(this.cluster.member(this.runningIds[0]!).host.platform.clock.now());
  }

  log(id: number = this.leader): Log {
    return this.cluster.replica(id, 't').log;
  }

  /** Three small batches fill a segment, and only the active one stays on the disk. */
  async create(configs: Properties = {}, replicationFactor: number = Math.min(3, this.cluster.members.length)): Promise<void> {
    const tiered = { 'remote.storage.enable': 'true', 'internal.segment.bytes': '250', 'local.retention.bytes': '1' };
    await this.cluster.createTopic('t', 1, replicationFactor, { ...tiered, 'index.interval.bytes': '50', ...configs });
    await this.cluster.until(() => this.leader >= 0);
  }

  /** Produces one batch for each record, whose value is its offset. */
  async produce(count: number, timestampOf: (offset: number) => number = () => this.nowMs): Promise<void> {
    for (let produced = 0; produced < count; produced++) {
      const offset = this.log().logEndOffset;
      const records = batch([{ value: String(offset), timestamp: timestampOf(offset) }]);
      expect(await this.cluster.produceTo(this.leader, 't', records)).toMatchObject({ errorCode: 0, baseOffset: offset });
    }
  }

  /** Appends a record or a marker of a transaction, without a coordinator. */
  transact(producerId: number, step: 'RECORD' | 'COMMIT' | 'ABORT'): void {
    const producer = { producerId, producerEpoch: 0 };
    const [partition, timestamp] = [this.cluster.replica(this.leader, 't'), this.nowMs];
    const records =
      step === 'RECORD'
        ? batch([{ value: String(partition.log.logEndOffset), timestamp }], { ...producer, baseSequence: 0, transactional: true })
        : buildEndTransactionMarker({ ...producer, type: step, coordinatorEpoch: 0, timestamp });
    partition.append(records, 'coordinator', timestamp);
  }

  /** Waits until the replicas have only their active segment on the disk. */
  async untilTiered(...ids: number[]): Promise<void> {
    const isTiered = (log: Log): boolean => log.segments.all.length === 1 && log.localLogStartOffset > 0;
    await this.cluster.until(() => (ids.length > 0 ? ids : [this.leader]).every((id) => isTiered(this.log(id))));
  }

  async fetch(id: number, fetchOffset: number, { isolationLevel = 0, partitionMaxBytes = 2 ** 20, replicaId = -1 } = {}) {
    const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes }] }];
    const request = { replicaId, maxWaitMs: 5_000, minBytes: 1, maxBytes: 2 ** 26, isolationLevel, topics };
    return (await this.cluster.ask(id, fetch, request, 12)).responses[0]!.partitions[0]!;
  }

  /** Reads up to the high watermark as a consumer does. Returns the values as numbers by their offsets. */
  async consume(id: number, from: number, options: { isolationLevel?: number; partitionMaxBytes?: number } = {}) {
    const values = new Map<number, number>();
    for (let offset = from; offset < this.log(id).highWatermark;) {
      const { errorCode, records, abortedTransactions } = await this.fetch(id, offset, options);
      expect({ offset, errorCode }).toEqual({ offset, errorCode: ErrorCode.NONE });
      expect(records!.length).toBeGreaterThan(0);
      const aborted = new Set(abortedTransactions);
      for (const reader = new RecordReader(records!); reader.nextBatch(); offset = reader.lastOffset + 1) {
        const own = [...aborted].filter(
          ({ producerId, firstOffset }) => producerId === reader.producerId && firstOffset <= reader.lastOffset,
        );
        if (reader.isControl) {
          for (const transaction of own) aborted.delete(transaction);
        } else if (own.length === 0) {
          for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord())
            if (record.offset >= from) values.set(record.offset, Number.parseInt(new TextDecoder().decode(record.value!), 10));
        }
      }
    }
    return values;
  }

  async values(id: number = this.leader, from: number = 0, options: { isolationLevel?: number; partitionMaxBytes?: number } = {}) {
    return [...(await this.consume(id, from, options)).values()];
  }

  async offsetAt(timestamp: number) {
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp }] }];
    return (await this.cluster.ask(this.leader, listOffsets, { replicaId: -1, isolationLevel: 0, topics })).topics[0]!.partitions[0]!;
  }

  async configure(settings: Properties) {
    const configs = Object.entries(settings).map(([name, value]) => ({ name, configOperation: 0, value }));
    const resources = [{ resourceType: TOPIC, resourceName: 't', configs }];
    return (await this.cluster.ask(this.leader, incrementalAlterConfigs, { resources, validateOnly: false })).responses[0]!;
  }

  async reassign(replicas: number[]): Promise<void> {
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }];
    await this.cluster.ask(this.runningIds[0]!, alterPartitionReassignments, { timeoutMs: 10_000, topics });
    await this.cluster.until(() => String(this.registration.replicas) === String(replicas) && replicas.includes(this.leader));
  }

  metric(name: string, id: number = this.leader): number | string | undefined {
    const samples = this.cluster.member(id).host.platform.metrics.snapshot();
    const mbean = `kafka.server:type=BrokerTopicMetrics,name=${name}`;
    return samples.find((sample) => sample.name === mbean && ['Count', 'Value'].includes(sample.attribute))?.value;
  }
}

export function tellTiered(size: number, properties: Properties, run: (story: TieredStory) => Promise<void>, seed = 1): Promise<void> {
  const remote = new SharedDirectory();
  const settings = {
    'remote.log.storage.system.enable': 'true',
    'remote.log.storage.manager.class.name': 'file-system',
    'rsm.config.storage.root': '/remote',
    'rlmm.config.remote.log.metadata.topic.num.partitions': '2',
    'remote.log.manager.task.interval.ms': '500',
    'remote.log.manager.task.retry.backoff.max.ms': '1000',
    'log.retention.check.interval.ms': '300',
    ...(size === 1 && { 'offsets.topic.replication.factor': '1', 'min.insync.replicas': '1' }),
    ...properties,
  };
  return tellCluster(size, settings, (cluster) => run(new TieredStory(cluster, remote)), {
    seed,
    remoteFiles: (host) => remote.seenBy(host),
  });
}

export function range(from: number, to: number): number[] {
  return Array.from({ length: to - from }, (_, index) => from + index);
}
