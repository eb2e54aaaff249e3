/**
 * The records that a share consumer has returned last, and what the implicit acknowledgement mode does with them. The rules for when a record
 * is processed are those of `handed-out.ts`.
 */
import { hasOnlyPart, type ConsumerRecord, type PollProgress } from '../consumer-record.js';
import { doubtError } from '../loop-errors.js';
import type { AcknowledgeType } from './acquired-records.js';
import type { ShareFetcher } from './share-fetcher.js';

export class LastPoll {
  records: readonly ConsumerRecord[] = [];
  progress: PollProgress = { finished: 0 };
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

  handOut(records: readonly ConsumerRecord[]): void {
    this.records = records;
    this.progress = { finished: 0 };
  }

  /** The application reads on. @throws TypeError if a record is in doubt */
  readOn(caller: string): void {
    const { finished, isIterated } = this.progress;
    if (isIterated === true && finished < this.records.length) {
      const unreached = this.#fetcher.open(this.records.slice(finished));
      if (unreached[0]?.record === this.records[finished]) throw doubtError(caller, this.records[finished]!);
      for (const { record, acquired } of unreached) acquired.putBack(record.offset);
      this.#unreached = [...unreached.map(({ record }) => record), ...this.#unreached];
    }
    this.records = [];
    this.#fetcher.acceptAll();
  }

  /** Accepts all records that the application has received. Those that a loop has not reached are not among them. */
  accept(): void {
    if (hasOnlyPart(this.progress, this.records.length)) this.#acknowledge(this.records.slice(0, this.progress.finished + 1), 'accept');
    else this.#fetcher.acceptAll();
  }

  /** The first record that is not acknowledged, if the application has taken the records as a list. */
  firstListed(): ConsumerRecord | undefined {
    const { isIterated, isListed } = this.progress;
    return isIterated !== true && isListed === true ? this.#fetcher.open(this.records)[0]?.record : undefined;
  }

  /** Gives back the records that are not known to be processed. */
  releaseUnfinished(): void {
    this.#acknowledge([...this.records.slice(this.progress.finished), ...this.#fetcher.takeRenewed(this.#unreached.splice(0))], 'release');
    this.records = [];
  }

  #acknowledge(records: readonly ConsumerRecord[], type: AcknowledgeType): void {
    for (const { record, acquired } of this.#fetcher.open(records)) acquired.acknowledge(record.offset, type);
  }
}
