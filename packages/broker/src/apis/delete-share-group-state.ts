/** DeleteShareGroupState (KIP-932): a group coordinator deletes the state of share partitions. */
import { AclOperation } from '@millrace/protocol/internal';
import { deleteShareState } from '../coordinators/share-state.js';
import type { AnyHandler } from './handler.js';
import { shareStateHandler } from './shared/share-state.js';

export const deleteShareGroupState: AnyHandler = shareStateHandler(deleteShareState, { permissionOnCluster: AclOperation.CLUSTER_ACTION });
