/** Produces LZ4 frames that some libraries write and that Java cannot read. */
import { openConnection, parseBootstrapServers } from '@millrace/network-client';
import { nodePlatform } from '@millrace/platform';
import { BATCH_HEADER_BYTES, BATCH_LOG_OVERHEAD, RecordBatchBuilder, updateCrc } from '@millrace/protocol/internal';
import { produceApi } from '@millrace/protocol/messages/produce';

export const LZ4_VALUE: string = 'x'.repeat(30);

const LZ4 = 3;
const LENGTH_AT = 8;
const CODEC_AT = 22;
const MATCH_BYTES = 8;
const magic = [0x04, 0x22, 0x4d, 0x18];
/** The flags, the block size and their checksum. */
const linkedBlocks = [0x40, 0x40, 0xc0];
const independentBlocks = [0x60, 0x40, 0x82];

/** Sends a batch with linked blocks, and one whose block ends too soon after a match. Returns the error codes. */
export async function produceUnusualLz4(bootstrap: string, topic: string): Promise<number[]> {
  const limits = { requestTimeoutMs: 60_000, connectTimeoutMs: 60_000, maxInFlightRequests: 1, maxResponseBytes: 65_536 };
  const [address] = parseBootstrapServers(bootstrap);
  const connection = await openConnection(address!, { platform: nodePlatform(), clientId: 'lz4', ...limits });
  try {
    const errorCodes: number[] = [];
    for (const records of [batchOf(linkedBlocks, 5), batchOf(independentBlocks, 4)]) {
      const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
      const response = await connection.sendVersion(produceApi, { transactionalId: null, acks: -1, timeoutMs: 60_000, topicData }, 11);
      errorCodes.push(response.responses[0]!.partitionResponses[0]!.errorCode);
    }
    return errorCodes;
  } finally {
    connection.close();
  }
}

/** One block that has a part of the value as a match, and then `lastLiterals` bytes. */
function batchOf(descriptor: readonly number[], lastLiterals: number): Uint8Array {
  const builder = new RecordBatchBuilder();
  builder.append(Date.now(), null, Buffer.from(LZ4_VALUE));
  const plain = builder.build();
  const records = [...plain.subarray(BATCH_HEADER_BYTES)];
  const first = records.length - MATCH_BYTES - lastLiterals;
  const block = [0xf4, first - 15, ...records.slice(0, first), 1, 0, lastLiterals << 4, ...records.slice(first + MATCH_BYTES)];
  const frame = [...magic, ...descriptor, block.length, 0, 0, 0, ...block, 0, 0, 0, 0];
  const batch = Buffer.from([...plain.subarray(0, BATCH_HEADER_BYTES), ...frame]);
  batch.writeInt32BE(batch.length - BATCH_LOG_OVERHEAD, LENGTH_AT);
  batch[CODEC_AT] = LZ4;
  updateCrc(batch, 0);
  return batch;
}
