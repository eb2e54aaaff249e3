/** Reads a topic from its beginning and through all failures, as the registry and Connect do with the topics that have their state. */
import type { TopicPartition } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { sleep } from '@millrace/platform/waiting';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import type { Consumer, ConsumerRecord } from './index.js';

export interface TopicFollower {
  readonly platform: Platform;
  readonly maxRecords?: number;
  /** Called after each poll, also without records. */
  onPoll(records: readonly ConsumerRecord[]): void | Promise<void>;
  /** The position is not in the log any more, so all records come again. This needs a consumer with `autoOffsetReset: 'none'`. */
  onRestart?(): void;
}

const POLL_TIMEOUT_MS = 1_000;
const RETRY_AFTER_MS = 1_000;

/** Returns a function that ends the reading. */
export function followTopic(consumer: Consumer, partitions: readonly TopicPartition[], follower: TopicFollower): () => Promise<void> {
  const { platform, onPoll, onRestart, ...limit } = follower;
  const stopping = new AbortController();
  const { signal } = stopping;
  consumer.assign(partitions);
  consumer.seekToBeginning(partitions);
  const read = async (): Promise<void> => {
    while (!signal.aborted) {
      try {
        await onPoll((await consumer.poll({ timeoutMs: POLL_TIMEOUT_MS, ...limit })).records);
      } catch (error) {
        if (signal.aborted) return;
        logFailure(platform.logger, 'warn', 'cannot read the topic, trying again', error, { topic: partitions[0]?.topic });
        if (onRestart !== undefined && error instanceof KafkaError && error.code === ErrorCode.OFFSET_OUT_OF_RANGE) {
          consumer.seekToBeginning(partitions);
          onRestart();
        } else await sleep(platform.timers, RETRY_AFTER_MS, { signal });
      }
    }
  };
  const reading = read();
  return () => {
    stopping.abort();
    consumer.wakeup();
    return reading;
  };
}
