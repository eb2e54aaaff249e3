/** The option `transaction` of `run`: each call of a handler runs in a transaction that also commits the offset after its records. */
import type { Committer, OffsetToCommit, SignalOptions } from '@millrace/network-client';
import type { ConsumerRecord } from '../consumer-record.js';
import { verdictOn } from './failure-policy.js';
import type { AsMember, HandlerCall, HandlerOffsets } from './handler-offsets.js';

/** What `run` needs of a transaction. Those of `@millrace/producer` have it. */
export interface RunTransaction {
  send(record: never, options?: SignalOptions): Promise<unknown>;
  sendBatch(topic: string, records: never, options?: SignalOptions): Promise<unknown>;
  sendOffsets(source: never): Promise<void>;
  commit(): Promise<void>;
}

/** A `Producer` with a `transactionalId`. */
export interface TransactionalProducer<Transaction extends RunTransaction = RunTransaction> {
  transaction(work: (transaction: Transaction) => Promise<void>, options?: SignalOptions): Promise<unknown>;
}

/** A handler only adds records. If it could commit, its results would be committed without the offsets. */
export type HandlerTransaction<Transaction extends RunTransaction = RunTransaction> = Pick<Transaction, 'send' | 'sendBatch'>;

interface OffsetSource {
  groupMetadata(): Committer & { readonly groupId: string | null };
  consumedOffsets(): OffsetToCommit[];
  asHandlerMember(): AsMember | null;
}

export class RunTransactions {
  readonly #producer: TransactionalProducer;
  readonly #offsets: HandlerOffsets;
  readonly #groupId: string | null;

  constructor(producer: TransactionalProducer, offsets: HandlerOffsets, groupId: string | null) {
    this.#producer = producer;
    this.#offsets = offsets;
    this.#groupId = groupId;
  }

  /**
   * Aborts the transaction that a crashed instance with the same transactional ID has left open. Its pending offsets would keep the group
   * from reading until it times out. @throws if the producer cannot run transactions
   */
  async fencePredecessor(): Promise<void> {
    try {
      await this.#producer.transaction(async () => {});
    } catch (error) {
      // After other errors, the first record tries again.
      if (error instanceof TypeError || verdictOn(error) === 'fatal') throw error;
    }
  }

  /** The signal aborts the transaction of an abandoned call, which would block the producer. */
  async around(
    call: HandlerCall,
    last: ConsumerRecord,
    signal: AbortSignal,
    work: (transaction: HandlerTransaction) => unknown,
  ): Promise<void> {
    const offsets = [{ topic: last.topic, partition: last.partition, offset: last.offset + 1, leaderEpoch: last.leaderEpoch }];
    const source: OffsetSource = {
      groupMetadata: () => ({ groupId: this.#groupId, ...call.member }),
      consumedOffsets: () => offsets,
      asHandlerMember: () => this.#offsets.asMember(offsets, call),
    };
    const transact = async (transaction: RunTransaction): Promise<void> => {
      await work({ send: transaction.send.bind(transaction), sendBatch: transaction.sendBatch.bind(transaction) });
      // This package does not depend on the producer's types.
      await transaction.sendOffsets(source as never);
      await transaction.commit();
    };
    await this.#producer.transaction(transact, { signal });
  }
}
