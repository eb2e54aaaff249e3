/** WriteTxnMarkers (KIP-98, KIP-1228): a transaction coordinator ends transactions in the partitions of this node. */
import type { Decoded } from '@millrace/protocol';
import {
  writeTxnMarkersRequest,
  type WriteTxnMarkersRequest,
  writeTxnMarkersResponse,
  type WriteTxnMarkersResponse,
} from '@millrace/protocol/messages/write-txn-markers';
import { writeMarker } from '../coordinators/transaction-markers.js';
import type { BrokerServices } from '../node/broker-services.js';
import { type AnyHandler, handler } from './handler.js';

export const writeTxnMarkers: AnyHandler = handler({
  request: writeTxnMarkersRequest,
  response: writeTxnMarkersResponse,
  next: 'after-response',
  async handle(node: BrokerServices, request: Decoded<WriteTxnMarkersRequest>): Promise<WriteTxnMarkersResponse> {
    const markers = request.markers.filter(({ topics }) => topics.length > 0);
    return { markers: await Promise.all(markers.map((marker) => writeMarker(node, marker))) };
  },
});
