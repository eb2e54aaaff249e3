/** The life of `consumer.run`: polls for a runner until the stop, and then commits what the runner has processed. */
import { partitionKey, type TopicPartition } from '@millrace/network-client';
import { onAbort } from '@millrace/network-client/internal';
import type { Assignment } from '../assignment.js';
import type { PolledRecords } from '../consumer-record.js';
import type { PartitionState } from '../partition-state.js';
import { LONGEST_SLEEP_MS, type Poller, type PollParts } from '../poller.js';
import type { ProcessSpans } from '../process-spans.js';
import { KeyRunner } from './key-runner.js';
import { PartitionRunner } from './partition-runner.js';
import type { RunSettings } from './run-options.js';
import type { Runner, RunnerOwner } from './runner.js';

export interface RunParts extends PollParts {
  readonly spans: ProcessSpans;
  readonly poller: Poller;
  readonly assigned: Assignment;
  pause(partition: TopicPartition): void;
  resume(partition: TopicPartition): void;
}

export class RunLoop {
  readonly #parts: RunParts;
  #runner: Runner | null = null;
  #running: Promise<void> = Promise.resolve();
  #isStopping = false;

  constructor(parts: RunParts) {
    this.#parts = parts;
  }

  /** Null unless `run` is on. */
  get runner(): Runner | null {
    return this.#runner;
  }

  run(settings: RunSettings): Promise<void> {
    const { memory } = this.#parts.fetcher;
    this.#runner = memory.runner = this.#newRunner(settings);
    this.#isStopping = false;
    const forgetSignal = onAbort(settings.signal, () => void this.stop());
    const running = this.#feed(this.#runner).finally(() => {
      this.#runner = memory.runner = null;
      forgetSignal();
    });
    this.#running = running.catch(() => {}); // the caller of run gets the error
    return running;
  }

  stop(): Promise<void> {
    if (this.#runner !== null) {
      this.#isStopping = true;
      this.#parts.poller.wakeup();
    }
    return this.#running;
  }

  #newRunner(settings: RunSettings): Runner {
    const { client, slice, poller, changed } = this.#parts;
    const owner: RunnerOwner = {
      slice,
      platform: client.platform,
      groupId: this.#parts.settings.groupId,
      spans: this.#parts.spans,
      fetchMaxBytes: this.#parts.settings.fetchMaxBytes,
      isAssigned: (state) => this.#isAssigned(state),
      pause: (state) => this.#parts.pause(state),
      resume: (state) => {
        if (this.#isAssigned(state)) this.#parts.resume(state);
      },
      onProgress: () => (runner.failure !== null ? poller.wakeup() : changed.raise()),
    };
    const runner: Runner =
      settings.recordsConcurrentlyProcessed > 1 ? new KeyRunner(settings, owner) : new PartitionRunner(settings, owner);
    return runner;
  }

  async #feed(runner: Runner): Promise<void> {
    const { assigned, poller, settings, commits } = this.#parts;
    const isEnding = (): boolean => runner.failure !== null || this.#isStopping || this.#parts.isClosing();
    const dispatch = (records: PolledRecords): void => {
      for (const list of records.byPartition()) {
        const { topic, partition, offset, leaderEpoch } = list[0]!;
        const state = assigned.get(partitionKey(topic, partition))!;
        if (isEnding()) state.seek(offset, leaderEpoch);
        else runner.add(state, list);
      }
      // Only now, because a call may commit or seek: the runner must know all records that have moved the positions.
      runner.start();
    };
    try {
      while (!isEnding()) {
        await poller.poll({ timeoutMs: LONGEST_SLEEP_MS, maxRecords: settings.maxPollRecords, signal: undefined }, dispatch);
        runner.abandonUnassigned();
      }
    } finally {
      await runner.release();
      if (!this.#parts.isClosing()) await commits.autoCommit();
    }
    if (runner.failure !== null) throw runner.failure.error;
  }

  #isAssigned(state: PartitionState): boolean {
    return this.#parts.assigned.get(state.key) === state;
  }
}
