/** ReadShareGroupStateSummary (KIP-932): the start offsets of share partitions, without their batches. */
import { AclOperation } from '@millrace/protocol/internal';
import { readShareStateSummary } from '../coordinators/share-state.js';
import type { AnyHandler } from './handler.js';
import { shareStateHandler } from './shared/share-state.js';

export const readShareGroupStateSummary: AnyHandler = shareStateHandler(readShareStateSummary, {
  permissionOnCluster: AclOperation.CLUSTER_ACTION,
});
