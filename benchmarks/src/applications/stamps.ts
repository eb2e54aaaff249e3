/** Each record carries the time when it was due. That gives its latency, and identifies it in the check that all records arrive. */
export const STAMP_BYTES = 8;

/** A monotonic clock that all processes of this machine share. */
export function sharedNowMs(): number {
  const time = process.hrtime();
  return time[0] * 1000 + time[1] / 1e6;
}

/** Describes a set of records, whatever their order. */
export interface Tally {
  records: number;
  checksum: number;
}

export function addStamp(tally: Tally, stamp: Buffer): void {
  // Stamps are evenly spaced, so in a plain sum, lost and duplicated ones could cancel out.
  const mixed = Math.imul(stamp.readInt32BE(0) ^ stamp.readInt32BE(4), 0x9e3779b1);
  tally.checksum = (tally.checksum + Math.imul(mixed ^ (mixed >>> 15), mixed | 1)) | 0;
  tally.records++;
}

export function totalOf(tallies: readonly Tally[]): Tally {
  return tallies.reduce((sum, one) => ({ records: sum.records + one.records, checksum: (sum.checksum + one.checksum) | 0 }));
}

export function ensureAllArrived(sent: Tally, arrived: Tally): void {
  if (arrived.records !== sent.records) throw new Error(`${sent.records} records were acknowledged, but ${arrived.records} were consumed`);
  if (arrived.checksum !== sent.checksum)
    throw new Error('the consumed records differ from the acknowledged ones: some are missing or duplicated');
}
