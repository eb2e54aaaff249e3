/** ReadShareGroupState (KIP-932): a leader loads the state of its share partitions. */
import { AclOperation } from '@millrace/protocol/internal';
import { readShareState } from '../coordinators/share-state.js';
import type { AnyHandler } from './handler.js';
import { shareStateHandler } from './shared/share-state.js';

export const readShareGroupState: AnyHandler = shareStateHandler(readShareState, { permissionOnCluster: AclOperation.CLUSTER_ACTION });
