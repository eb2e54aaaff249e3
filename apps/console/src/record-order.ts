/** The orders of a list of records. The server chooses the rows by them, and the page sorts by them. */

export interface RecordPlace {
  readonly timestamp: number;
  readonly partition: number;
  readonly offset: number;
}

export type RecordOrder = (left: RecordPlace, right: RecordPlace) => number;

export const byTime: RecordOrder = (left, right) =>
  left.timestamp - right.timestamp || left.partition - right.partition || left.offset - right.offset;

export const newestFirst: RecordOrder = (left, right) => byTime(right, left);

/** For a single partition that is read onwards: the record at the chosen offset comes first, whatever its timestamp is. */
export const byOffset: RecordOrder = (left, right) => left.offset - right.offset;
