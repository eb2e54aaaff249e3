/**
 * Decides how large the next batches of a partition are, for an idempotent producer without `batchSize`. Only five batches can be in flight,
 * so small ones limit a partition to a few kilobytes for each round trip. Large ones help only if round trips are the limit: on a slow
 * connection they cause timeouts, and a share worker downloads a whole batch for each part of it.
 */
export interface GrowthLimits {
  readonly minBatchBytes: number;
  readonly maxBatchBytes: number;
  /** Replaces `maxBatchBytes` for a share of one `sendBatch` that exceeds `maxBatchRecords`, so that it can be one batch. */
  readonly maxBulkBytes: number;
  /** The most records in a batch that is larger than `minBatchBytes`, unless all are from one `sendBatch`. */
  readonly maxBatchRecords: number;
  /** Requests of this size fill a distant link, however small their batches are. */
  readonly maxRequestBytes: number;
  /** A response that takes longer shows that the link, the broker or a quota is the limit. */
  readonly maxTransferMs: number;
}

/** What the acknowledgement of a batch shows. */
export interface BatchResponse {
  /** Before compression. It can be far below the current size, because older batches are sent first. */
  readonly batchBytes: number;
  readonly batchRecords: number;
  readonly requestBytes: number;
  /** How much longer than a bare round trip the response took, with the time for which it throttles the client. */
  readonly transferMs: number;
  /** The partition's batches that are not sent yet. The last one is still being filled. */
  readonly waitingBatches: number;
  /** The partition's share of the `sendBatch` that its newest record is from; 0 for a record from `send`. */
  readonly bulkShare: number;
}

export function batchSizeAfterResponse(sizeBytes: number, response: BatchResponse, limits: GrowthLimits): number {
  const { batchBytes, batchRecords, requestBytes, transferMs, waitingBatches, bulkShare } = response;
  const maxBytes = bulkShare > limits.maxBatchRecords ? limits.maxBulkBytes : limits.maxBatchBytes;
  const hasBacklog = waitingBatches > 1;
  // A batch reserves its whole size of `bufferMemory`, so a size that its records cannot fill would make `send` block early.
  const usableBytes = (batchBytes / batchRecords) * Math.max(limits.maxBatchRecords, bulkShare);
  const isUnderused = usableBytes <= sizeBytes / 2 || (!hasBacklog && batchBytes < sizeBytes / 4);
  if (isUnderused || sizeBytes > maxBytes || transferMs > limits.maxTransferMs) return Math.max(limits.minBatchBytes, sizeBytes / 2);
  const doubled = 2 * sizeBytes;
  // A batch is sent long after its size was chosen, so the limits apply to the request that batches of the new size would make.
  const factor = doubled / batchBytes;
  const isWithinLimits =
    doubled <= maxBytes && doubled * (requestBytes / batchBytes) <= limits.maxRequestBytes && factor * transferMs <= limits.maxTransferMs;
  return hasBacklog && usableBytes > sizeBytes && isWithinLimits ? doubled : sizeBytes;
}
