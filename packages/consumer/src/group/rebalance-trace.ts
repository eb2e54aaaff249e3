/** Shows the rebalances of a member on the tracing channel. One rebalance takes several polls. */
import type { TopicPartition } from '@millrace/network-client';
import { TraceChannel, type TraceOutcome } from '@millrace/network-client';

const channel = new TraceChannel('rebalance');

export class RebalanceTrace {
  readonly #clientId: string;
  readonly #groupId: string | null;
  readonly #assignment: () => TopicPartition[];
  #context: object | null = null;

  constructor(clientId: string, groupId: string | null, assignment: () => TopicPartition[]) {
    this.#clientId = clientId;
    this.#groupId = groupId;
    this.#assignment = assignment;
  }

  /** A rebalance begins, unless one is under way. */
  begin(): void {
    if (this.#context !== null || !channel.isObserved) return;
    this.#context = { clientId: this.#clientId, groupId: this.#groupId, partitions: this.#assignment() };
    channel.begin(this.#context);
  }

  complete(): void {
    if (this.#context !== null) this.#finish(this.#context, { result: this.#assignment() });
  }

  fail(error: unknown): void {
    if (this.#context !== null) this.#finish(this.#context, { error });
  }

  leave(): void {
    if (this.#context !== null) this.fail(new Error('the consumer left its group during the rebalance'));
  }

  #finish(context: object, outcome: TraceOutcome): void {
    this.#context = null;
    channel.finish(context, outcome);
  }
}
