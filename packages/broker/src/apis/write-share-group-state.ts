/** WriteShareGroupState (KIP-932): a leader stores changes of its share partitions. */
import { AclOperation } from '@millrace/protocol/internal';
import { writeShareState } from '../coordinators/share-state.js';
import type { AnyHandler } from './handler.js';
import { shareStateHandler } from './shared/share-state.js';

export const writeShareGroupState: AnyHandler = shareStateHandler(writeShareState, { permissionOnCluster: AclOperation.CLUSTER_ACTION });
