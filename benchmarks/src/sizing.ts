/** Estimates how many broker processes a machine like this one needs to fill its disk and its network. */
import type { CountedLoad } from './counts/measure-counts.js';
import type { MachineLimits } from './limits/measure-limits.js';
import { KIB, MIB, sizeName } from './profile.js';
import { formatNumber, formatTable } from './table.js';

const MEGABYTE = 1e6;
/** 10 Gbit/s in each direction. */
const LINK_BYTES_PER_SECOND = 1.25e9;
const MODEL = `Sizing estimate. Model: the event loop of a process has a core of its own, and its CPU time in the counts above is the limit.
Leaders are spread evenly, and one consumer reads each record. With R replicas, each produced byte is then written R times and sent R times.
The disk takes what synced writes of 1 MiB reached here. Small batches, TLS and compression need more CPU time, and a busy process needs less.`;

/** Null without counts. */
export function sizingTable(counted: readonly CountedLoad[], { syncedWrite }: Pick<MachineLimits, 'syncedWrite'>): string | null {
  const diskBytesPerSecond = syncedWrite[MIB]!;
  const lines = counted
    .filter(({ batchBytes }) => batchBytes > KIB)
    .map(({ replicas, batchBytes, perBatch }) => {
      const producedBytesPerSecond = (batchBytes / perBatch.mainThreadMicros) * 1e6;
      const toFill = (limit: number): string => String(Math.ceil(limit / (replicas * producedBytesPerSecond)));
      return [
        `${sizeName(batchBytes)}, ${replicas === 1 ? '1 replica' : `${replicas} replicas`}`,
        `${formatNumber(producedBytesPerSecond / MEGABYTE)} MB/s`,
        toFill(diskBytesPerSecond),
        toFill(LINK_BYTES_PER_SECOND),
      ];
    });
  const disk = `processes to fill the disk (${formatNumber(diskBytesPerSecond / MEGABYTE)} MB/s)`;
  return lines.length === 0 ? null : `${MODEL}\n\n${formatTable(['batches', 'produced, per process', disk, 'to fill 10 Gbit/s'], lines)}`;
}
