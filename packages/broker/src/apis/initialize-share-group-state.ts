/** InitializeShareGroupState (KIP-932): a group coordinator begins the state of share partitions. */
import { AclOperation } from '@millrace/protocol/internal';
import { initializeShareState } from '../coordinators/share-state.js';
import type { AnyHandler } from './handler.js';
import { shareStateHandler } from './shared/share-state.js';

export const initializeShareGroupState: AnyHandler = shareStateHandler(initializeShareState, {
  permissionOnCluster: AclOperation.CLUSTER_ACTION,
});
