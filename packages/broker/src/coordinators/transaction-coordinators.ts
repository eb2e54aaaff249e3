/** The transaction coordinators of this node. The markers of a transaction go to the leaders of its partitions, which can be other brokers. */
import {
  decodeTransactionRecord,
  encodeTransactionRecord,
  type TransactionConfig,
  TransactionCoordinator,
  type TransactionEvent,
  type TransactionMarkers,
  type TransactionRecord,
} from '@millrace/coordinator';
import type { Platform } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';
import type { WriteTxnMarkersRequestWritableTxnMarker } from '@millrace/protocol/messages/write-txn-markers';
import { CoordinatorMetrics } from '../metrics/coordinator-metrics.js';
import type { CoordinatorType } from './coordinator-runtime.js';
import { Coordinators } from './coordinators.js';

const UNCOMPRESSED = 0;
/**
 * These errors end a producer or its transaction. Leaders of partitions may already use a new coordinator while the producer still asks the
 * former one, or the other way round. Its state is then outdated, and would make a rolling restart end healthy producers.
 */
const finalErrors: ReadonlySet<number | undefined> = new Set([
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.TRANSACTION_ABORTABLE,
]);
/** Deletes the empty transactional ID, which no producer can have. */
const noChange: TransactionRecord = { type: 'transaction-state', transactionalId: '', value: null, valueVersion: 1 };

/** Where the responses of the coordinator have their errors. */
interface Response {
  readonly errorCode?: number;
  readonly topicResults?: readonly { readonly resultsByPartition: readonly { readonly partitionErrorCode: number }[] }[];
}

export type MarkerResult = Parameters<TransactionCoordinator['markersWritten']>[1];

export interface TransactionCoordinatorsOptions {
  readonly config: TransactionConfig;
  /** transaction.state.log.num.partitions */
  readonly partitionsWhenNew: number;
  /** request.timeout.ms */
  readonly commitTimeoutMs: number;
  readonly transactionVersion: () => number;
  readonly takeProducerId: () => number | null;
  /** Calls `report` once for each leader that the marker was sent to. */
  readonly writeMarker: (marker: WriteTxnMarkersRequestWritableTxnMarker, report: (result: MarkerResult) => void) => void;
}

export class TransactionCoordinators extends Coordinators<TransactionCoordinator, TransactionRecord, TransactionEvent, TransactionMarkers> {
  constructor(platform: Platform, options: TransactionCoordinatorsOptions) {
    const { config, transactionVersion, takeProducerId } = options;
    const type: CoordinatorType<TransactionCoordinator, TransactionRecord, TransactionEvent, TransactionMarkers> = {
      create: () => new TransactionCoordinator({ ...config, transactionVersion, takeProducerId }),
      encode: encodeTransactionRecord,
      decode: decodeTransactionRecord,
      commitTimeoutMs: options.commitTimeoutMs,
      codec: UNCOMPRESSED,
      metrics: new CoordinatorMetrics(platform.clock),
      proofOfLeadership: (response) => (hasFinalError((response ?? {}) as Response) ? noChange : null),
      carryOut: (markers, partition, report) =>
        options.writeMarker(wireMarker(markers, partition.leaderEpoch), (result) =>
          report((core, now) => core.markersWritten(markers.transactionalId, result, now)),
        ),
    };
    super(platform, type, options.partitionsWhenNew);
  }
}

function hasFinalError({ errorCode, topicResults = [] }: Response): boolean {
  const ofPartitions = topicResults.flatMap(({ resultsByPartition }) => resultsByPartition.map((result) => result.partitionErrorCode));
  return [errorCode, ...ofPartitions].some((one) => finalErrors.has(one));
}

function wireMarker(markers: TransactionMarkers, coordinatorEpoch: number): WriteTxnMarkersRequestWritableTxnMarker {
  return {
    producerId: markers.producerId,
    producerEpoch: markers.producerEpoch,
    transactionResult: markers.isCommit,
    topics: [...markers.partitions].map(([name, indexes]) => ({ name, partitionIndexes: [...indexes] })),
    coordinatorEpoch,
    transactionVersion: markers.transactionVersion,
  };
}
