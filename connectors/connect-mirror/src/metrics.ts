/** The MBeans of Apache's MirrorMaker (`kafka.connect.mirror:*`), for each copied partition and each position of a group. */
import type { SourceRecord, TaskContext } from '@millrace/connect';
import { mbeanValue } from '@millrace/network-client';
import { Measurement, sizeOf, type Readings } from '@millrace/platform';
import type { clusterOptions } from './options.js';
import type { Checkpoint } from './records.js';

type Context = Pick<TaskContext<typeof clusterOptions>, 'options' | 'platform'>;

export class MirrorMetrics {
  readonly #context: Context;
  readonly #names: string[] = [];
  readonly #partitions = new Map<string, Readonly<Record<'bytes' | 'ageMs' | 'latencyMs', Measurement>>[]>();
  readonly #checkpoints = new Map<string, Measurement>();
  #isClosed = false;

  constructor(context: Context) {
    this.#context = context;
  }

  onRead(record: SourceRecord, nowMs: number): void {
    const { bytes, ageMs } = this.#of(record);
    bytes.record(record.value instanceof Uint8Array ? record.value.length : 0);
    ageMs.record(nowMs - (record.timestamp ?? nowMs));
  }

  onWritten(record: SourceRecord): void {
    const nowMs = this.#context.platform.clock.now();
    this.#of(record).latencyMs.record(nowMs - (record.timestamp ?? nowMs));
  }

  onCheckpoint({ group, topic, partition }: Checkpoint, createdMs: number): void {
    const { clock } = this.#context.platform;
    const tags = `group=${mbeanValue(group)},topic=${topic},partition=${partition}`;
    const latencyMs = this.#checkpoints.get(tags) ?? new Measurement(clock);
    if (latencyMs.count === 0) this.#add('MirrorCheckpointConnector', tags, timesOf('checkpoint-latency-ms', latencyMs));
    this.#checkpoints.set(tags, latencyMs);
    latencyMs.record(clock.now() - createdMs);
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    for (const name of this.#names) this.#context.platform.metrics.remove(name);
  }

  #of({ topic, partition }: SourceRecord) {
    if (!this.#partitions.has(topic)) this.#partitions.set(topic, []);
    return (this.#partitions.get(topic)![partition!] ??= this.#addPartition(`topic=${topic},partition=${partition}`));
  }

  #addPartition(tags: string) {
    const { clock } = this.#context.platform;
    const [bytes, ageMs, latencyMs] = [new Measurement(clock), new Measurement(clock), new Measurement(clock)];
    this.#add('MirrorSourceConnector', tags, {
      'record-count': () => latencyMs.count,
      'record-rate': () => latencyMs.countRate,
      'byte-count': () => bytes.total,
      'byte-rate': () => bytes.rate,
      ...timesOf('record-age-ms', ageMs),
      ...timesOf('replication-latency-ms', latencyMs),
    });
    return { bytes, ageMs, latencyMs };
  }

  #add(type: string, tags: string, readings: Readings): void {
    const { options, platform } = this.#context;
    // The last records of a task may be acknowledged after its end.
    if (this.#isClosed) return;
    const clusters = `source=${mbeanValue(options['source.cluster.alias'])},target=${mbeanValue(options['target.cluster.alias'])}`;
    const name = `kafka.connect.mirror:type=${type},${clusters},${tags}`;
    platform.metrics.attributes(name, readings);
    this.#names.push(name);
  }
}

function timesOf(name: string, of: Measurement): Readings {
  return { [name]: () => of.last, [`${name}-min`]: () => of.min, ...sizeOf(name, of) };
}
