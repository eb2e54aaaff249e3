/** The life of `consumer.run`: polls for a runner until the stop, and then commits what the runner has processed. */
import { partitionKey, type TopicPartition } from '@millrace/network-client';
import { onAbort } from '@millrace/network-client/internal';
import type { Assignment } from '../assignment.js';
import type { PolledRecords } from '../consumer-record.js';
import type { PartitionState } from '../partition-state.js';
import { LONGEST_SLEEP_MS, type Poller, type PollParts } from '../poller.js';
import { RecordRunner } from './record-runner.js';
import type { RunSettings } from './run-options.js';

export interface RunParts extends PollParts {
  readonly poller: Poller;
  readonly assigned: Assignment;
  pause(partition: TopicPartition): void;
  resume(partition: TopicPartition): void;
}

export class RunLoop {
  readonly #parts: RunParts;
  #runner: RecordRunner | null = null;
  #running: Promise<void> = Promise.resolve();
  #isStopping = false;

  constructor(parts: RunParts) {
    this.#parts = parts;
  }

  /** Null unless `run` is on. */
  get runner(): RecordRunner | null {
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

  #newRunner(settings: RunSettings): RecordRunner {
    const { client, slice, poller, changed } = this.#parts;
    const runner: RecordRunner = new RecordRunner(settings, {
      slice,
      platform: client.platform,
      groupId: this.#parts.settings.groupId,
      clientId: client.settings.clientId,
      instrumentation: client.settings.instrumentation,
      pause: (state) => this.#parts.pause(state),
      resume: (state) => {
        if (this.#isAssigned(state)) this.#parts.resume(state);
      },
      onProgress: () => (runner.hasFailed ? poller.wakeup() : changed.raise()),
    });
    return runner;
  }

  async #feed(runner: RecordRunner): Promise<void> {
    const { assigned, poller, settings, commits } = this.#parts;
    const isEnding = (): boolean => runner.hasFailed || this.#isStopping || this.#parts.isClosing();
    const dispatch = (records: PolledRecords): void => {
      for (const list of records.byPartition()) {
        const { topic, partition, offset, leaderEpoch } = list[0]!;
        const state = assigned.get(partitionKey(topic, partition));
        if (state === undefined) continue;
        if (isEnding()) state.seek(offset, leaderEpoch);
        else runner.add(state, list);
      }
    };
    try {
      while (!isEnding()) {
        await poller.poll({ timeoutMs: LONGEST_SLEEP_MS, maxRecords: settings.maxPollRecords, signal: undefined }, dispatch);
        runner.abandonUnless((state) => this.#isAssigned(state));
      }
    } finally {
      await runner.release();
      if (!this.#parts.isClosing()) await commits.autoCommit();
    }
    runner.throwFailure();
  }

  #isAssigned(state: PartitionState): boolean {
    return this.#parts.assigned.get(state.key) === state;
  }
}
