/** The records that a share consumer has returned last, and what the implicit acknowledgement mode does with them, by the rule of `open-poll.ts`. */
import type { ConsumerRecord } from '../consumer-record.js';
import { OpenPoll } from '../open-poll.js';
import type { AcknowledgeType } from './acquired-records.js';
import type { ShareFetcher } from './share-fetcher.js';

export class LastPoll {
  records: readonly ConsumerRecord[] = [];
  poll: OpenPoll = new OpenPoll([], { isStrict: false, held: () => [] });
  readonly #fetcher: ShareFetcher;
  /** The records that a loop has not reached. A release would use up a delivery, so a failing record could have those behind it discarded. */
  #unreached: ConsumerRecord[] = [];

  constructor(fetcher: ShareFetcher) {
    this.#fetcher = fetcher;
  }

  get hasUnreached(): boolean {
    return this.#unreached.length > 0;
  }

  /** The next records: first those that a loop has not reached, as far as this consumer still holds them. */
  take(maxRecords: number): ConsumerRecord[] {
    while (this.hasUnreached) {
      const records = this.#fetcher.takeRenewed(this.#unreached.splice(0, maxRecords));
      if (records.length > 0) return records;
    }
    return this.#fetcher.collect(maxRecords);
  }

  /** With `isStrict`, the application must settle all records before it reads on. */
  handOut(records: readonly ConsumerRecord[], isStrict: boolean): void {
    this.records = records;
    this.poll = new OpenPoll(records, { isStrict, held: (open) => this.#fetcher.open(open).map(({ record }) => record) });
  }

  /** The application reads on, and has settled the records that it has received. */
  readOn(): void {
    const unreached = this.poll.unreached();
    for (const { record, acquired } of this.#fetcher.open(unreached)) acquired.putBack(record.offset);
    if (unreached.length > 0) this.#unreached = [...unreached, ...this.#unreached];
    this.#clear();
    this.#fetcher.acceptAll();
  }

  /** Accepts all records that the application has received. Those that a loop has not reached are not among them. */
  accept(): void {
    this.poll.finishReached();
    const unreached = new Set(this.poll.unreached());
    if (unreached.size === 0) return this.#fetcher.acceptAll();
    const received = this.records.filter((record) => !unreached.has(record));
    this.#acknowledge(received, 'accept');
  }

  /** Gives back the records that are not known to be processed. */
  releaseUnfinished(): void {
    this.#acknowledge([...this.poll.open(), ...this.#fetcher.takeRenewed(this.#unreached.splice(0))], 'release');
    this.#clear();
  }

  /** A record that is delivered again must not count as one of an earlier poll. */
  #clear(): void {
    if (this.records.length > 0) this.handOut([], false);
  }

  #acknowledge(records: readonly ConsumerRecord[], type: AcknowledgeType): void {
    for (const { record, acquired } of this.#fetcher.open(records)) acquired.acknowledge(record.offset, type);
  }
}
