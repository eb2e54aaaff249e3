/** The object that `producer.transaction()` returns. A transaction in which a call has failed can only be aborted. */
import { ChangeSignal } from '@millrace/consumer/internal';
import { OpenTransaction, type TransactionRequests } from '@millrace/producer/internal';
import { checkName } from '../arguments.js';
import type { Shared } from '../cluster-link.js';
import { checkedOffsets, type NumberedOffset } from '../consumer/offsets.js';
import { KafkaJSNonRetriableError } from '../errors.js';
import { translateAs, translateError } from '../translate-error.js';
import type { Transaction } from '../types/producer.js';
import { checkedBatch, send, type SendParts } from './send.js';

const LONGEST_WAIT_MS = 1_000;

export function beginTransaction(
  shared: Shared,
  parts: Omit<SendParts, 'transaction'>,
  requests: TransactionRequests,
  ensureConnected: () => void,
): Transaction {
  const { link } = parts;
  const changed = new ChangeSignal(link.platform.timers);
  const additions = new Set<Promise<unknown>>();
  const sentOffsets: [groupId: string, offsets: NumberedOffset[]][] = [];
  let dropped: Error | null = null;
  const open = new OpenTransaction(requests, {
    flush: async () => void (await Promise.allSettled(additions)),
    drop: (reason) => {
      dropped ??= reason;
      changed.raise();
    },
    wake: () => changed.raise(),
    onEnd: () => {},
    onAbortFailed: () => {},
  });
  const ensureNotDropped = (): void => {
    if (dropped !== null) throw new KafkaJSNonRetriableError(dropped.message, { cause: translateError(dropped) });
  };
  const transaction: SendParts['transaction'] = {
    transactionalId: open.transactionalId,
    usesVersion2: open.usesVersion2,
    ensureNotDropped,
    async include(sequences) {
      ensureNotDropped();
      while (sequences.filter(({ queue }) => !open.admits(queue)).length > 0) {
        await changed.wait(LONGEST_WAIT_MS);
        if (dropped !== null) throw dropped;
      }
    },
  };
  let state: 'open' | 'ending' | 'ended' = 'open';
  const isActive = (): boolean => state !== 'ended' && !open.hasEnded && !parts.session.client.isClosed;
  const guarded = async <T>(call: string, work: () => Promise<T>): Promise<T> => {
    if (!isActive() || state === 'ending')
      throw new KafkaJSNonRetriableError(`${call}: the transaction has ended, or is ending. Begin another one with producer.transaction()`);
    return link.track(work()).catch((error: unknown) => {
      throw translateError(error);
    });
  };
  const end = (call: 'commit' | 'abort'): Promise<void> =>
    guarded(call, async () => {
      state = 'ending';
      // After a failure the program can abort, or commit again.
      await open[call]().finally(() => (state = 'open'));
      state = 'ended';
      if (call === 'commit')
        for (const listener of shared.commitListeners) for (const [groupId, offsets] of sentOffsets) listener(groupId, offsets);
    });
  /** The end of the transaction waits for `work`. */
  const add = <T>(call: string, work: () => Promise<T>): Promise<T> =>
    guarded(call, () => {
      const adding = work().catch((error: Error) => {
        const reason = new KafkaJSNonRetriableError(`the transaction can only be aborted, because ${call} failed: ${error?.message}`, {
          cause: translateError(error),
        });
        open.fail(translateAs(new Error(reason.message), reason));
        throw error;
      });
      additions.add(adding);
      return adding.finally(() => additions.delete(adding));
    });
  const sendBatch: Transaction['sendBatch'] = (batch) =>
    add('send', async () => {
      const checked = checkedBatch(batch, true);
      ensureConnected();
      return send({ ...parts, transaction }, checked);
    });
  return {
    sendBatch,
    send: async ({ topic, messages, ...options }) => sendBatch({ ...options, topicMessages: [{ topic, messages }] }),
    sendOffsets: (given) =>
      add('sendOffsets', async () => {
        checkName('sendOffsets: consumerGroupId', given.consumerGroupId);
        const offsets = checkedOffsets('sendOffsets', given.topics);
        if (offsets.length > 0) await open.sendOffsets({ groupId: given.consumerGroupId }, offsets);
        sentOffsets.push([given.consumerGroupId, offsets]);
      }),
    commit: () => end('commit'),
    abort: () => end('abort'),
    isActive,
  };
}
