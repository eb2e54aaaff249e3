/** Copies records until the process is interrupted. Offsets are committed only after the target has acknowledged the records. */
import { consumerTable, producerTable } from '@millrace/config';
import { Consumer, type ConsumerRecord, type TopicPartition } from '@millrace/consumer';
import { withAddressMap } from '@millrace/network-client';
import { nodePlatform, type Platform } from '@millrace/platform';
import { Producer } from '@millrace/producer';
import { clientSettings } from '../../cli/client-settings.js';
import { consumerOptions } from '../console/connect-consumer.js';
import { producerOptions } from '../console/connect-producer.js';
import type { ToolIo } from '../../cli/io.js';
import { FLOW_INTERVAL_MS } from '../../cli/progress.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError } from '../../cli/tool.js';
import type { MirrorOptions } from './mirror-maker.js';
import { TargetTopics } from './target-topics.js';

/** Polls whose records may wait for the target at a time. */
const MAX_POLLS_IN_FLIGHT = 20;

export async function mirror(options: MirrorOptions, io: ToolIo): Promise<number> {
  const platform = withAddressMap(nodePlatform({ log: { level: 'warn', write: (text) => io.err(text.trimEnd()) } }), options.addressMap);
  const producer = new Producer({ ...producerOptions(clientSettings(producerTable, options.producer)), platform });
  const copied = { records: 0 };
  const streams = Array.from({ length: options.streams }, () => new Stream(options, producer, platform, io, copied));
  const stopReporting = reportCopied(copied, platform, io);
  io.progress(
    `Copying topics from ${options.consumer['bootstrap.servers']} to ${options.producer['bootstrap.servers']}. Stop with Ctrl-C.`,
  );
  const stopAll = (): void => streams.forEach((stream) => stream.stop());
  const removeHandler = io.onInterrupt(stopAll);
  try {
    // If one fails, the others must not go on alone: their process has to end, so that it is started again.
    await Promise.all(streams.map((stream) => stream.run().finally(stopAll)));
    return 0;
  } finally {
    removeHandler();
    stopReporting();
    await producer.close();
    io.progress(`Copied a total of ${copied.records} records.`);
  }
}

/** Prints the number whenever it has changed. A timer does it, so that the last records before a pause are reported too. */
function reportCopied(copied: { readonly records: number }, { timers }: Platform, io: ToolIo): () => void {
  let reported = 0;
  const report = (): void => {
    if (copied.records > reported) io.progress(`Copied ${copied.records} records so far.`);
    reported = copied.records;
    timer = timers.schedule(FLOW_INTERVAL_MS, report);
  };
  let timer = timers.schedule(FLOW_INTERVAL_MS, report);
  return () => timer.cancel();
}

/** One consumer of the group, and the records that it has given to the producer. */
class Stream {
  readonly #options: MirrorOptions;
  readonly #producer: Producer;
  readonly #platform: Platform;
  readonly #io: ToolIo;
  readonly #consumer: Consumer;
  readonly #targetTopics: TargetTopics;
  /** Shared by all streams. */
  readonly #copied: { records: number };
  /** One promise for the records of each poll, oldest first. They never reject. */
  readonly #inFlight: Promise<void>[] = [];
  #failure: Error | null = null;
  #isStopped = false;
  /** Set if an assigned topic may be missing in the target, where a send would create it with the wrong settings. */
  #lacksTopics = false;

  constructor(options: MirrorOptions, producer: Producer, platform: Platform, io: ToolIo, copied: { records: number }) {
    this.#copied = copied;
    this.#options = options;
    this.#producer = producer;
    this.#platform = platform;
    this.#io = io;
    this.#targetTopics = new TargetTopics(options, platform, io);
    this.#consumer = new Consumer({
      ...consumerOptions(clientSettings(consumerTable, options.consumer)),
      platform,
      rebalanceListener: { onAssigned: (added) => this.#prepare(added), onRevoked: () => this.#commit(), onLost: () => {} },
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#consumer.wakeup();
    void this.#targetTopics.close();
  }

  async run(): Promise<void> {
    const { clock } = this.#platform;
    this.#consumer.subscribe({ pattern: this.#options.topics });
    try {
      for (let nextCommitMs = clock.monotonic() + this.#options.commitIntervalMs; !this.#isStopped && this.#failure === null;) {
        const records = await this.#consumer.poll();
        if (this.#lacksTopics) break;
        this.#failure ??= this.#gap() ?? this.#expiryOf(records.records);
        if (this.#failure !== null) break;
        // Iterating puts the records into `consumedOffsets` also while the consumer closes.
        if (!records.isEmpty) this.#inFlight.push(this.#send([...records]));
        if (this.#inFlight.length > MAX_POLLS_IN_FLIGHT) await this.#inFlight.shift();
        if (clock.monotonic() < nextCommitMs) continue;
        // After a failure, or in a rebalance, the next commit includes these offsets.
        await this.#commit().catch((error: Error) => this.#io.err(`The offsets could not be committed yet: ${oneLine(error)}`));
        nextCommitMs = clock.monotonic() + this.#options.commitIntervalMs;
      }
    } finally {
      // Gives up the partitions, which commits.
      await this.#consumer.close();
    }
    if (this.#failure !== null) throw this.#failure;
  }

  async #prepare(added: readonly TopicPartition[]): Promise<void> {
    if (added.length === 0) return;
    this.#io.progress(`Copying ${added.length} more partition${added.length === 1 ? '' : 's'}.`);
    const exist = await this.#targetTopics.create([...new Set(added.map(({ topic }) => topic))]).catch((error: Error) => {
      this.#failure ??= error;
      return false;
    });
    if (exist) return;
    this.#lacksTopics = true;
    this.stop();
  }

  #gap(): ToolError | null {
    const { missedOffsets } = this.#consumer;
    if (missedOffsets === 0 || this.#options.acceptsGaps) return null;
    return new ToolError(
      `The source has deleted ${missedOffsets} offsets that were not copied. To go on without them, set auto.offset.reset=earliest in the file of --consumer.config.`,
    );
  }

  /** The copies keep their timestamps, so a shorter retention would delete old records as soon as they arrive. */
  #expiryOf(records: readonly ConsumerRecord[]): ToolError | null {
    const nowMs = this.#platform.clock.now();
    for (const { topic, timestamp } of records) {
      const { lossAfterMs } = this.#targetTopics.known.get(topic)!;
      if (timestamp < 0 || nowMs - timestamp <= lossAfterMs) continue;
      return new ToolError(
        `The target would delete records of ${topic} at once, because its brokers keep them for only ${lossAfterMs} ms. Choose a retention there, as with \`millrace topics alter ${topic} --config retention.ms=-1\`, and run the command again.`,
      );
    }
    return null;
  }

  /** The producers of the original may partition by another rule than this one, or not by key at all. */
  #placeOf(topic: string, partition: number): { topic: string; partition?: number } {
    const isKept = this.#targetTopics.known.get(topic)!.hasSamePartitions && !('partitioner.class' in this.#options.producer);
    return isKept ? { topic, partition } : { topic };
  }

  async #send(records: readonly ConsumerRecord[]): Promise<void> {
    await Promise.all(
      records.map(({ topic, partition, key, value, headers, timestamp }) =>
        this.#producer.send({ ...this.#placeOf(topic, partition), key, value, headers, ...(timestamp >= 0 && { timestamp }) }).then(
          () => void this.#copied.records++,
          (error: Error) => {
            if (this.#options.abortsOnFailure) this.#failure ??= error;
            else this.#io.err(`A record of ${topic} could not be written and is left out: ${oneLine(error)}`);
          },
        ),
      ),
    );
  }

  /** After a failure nothing is committed, so that the next run starts before the record. */
  async #commit(): Promise<void> {
    const positions = this.#consumer.consumedOffsets();
    await Promise.all(this.#inFlight.splice(0));
    this.#failure ??= this.#gap();
    if (this.#failure === null && !this.#lacksTopics) await this.#consumer.commit(positions);
  }
}
