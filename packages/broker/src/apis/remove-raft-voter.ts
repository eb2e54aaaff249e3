/** RemoveRaftVoter (KIP-853): removes a voter from the metadata quorum. */
import { AclOperation } from '@millrace/protocol/internal';
import { removeRaftVoterApi } from '@millrace/protocol/messages/remove-raft-voter';
import { onCluster } from '../access/guard.js';
import { change } from '../events/requested-changes.js';
import { removeVoterFromWire } from '../quorum/raft-wire.js';
import { type ControllerHandler, controllerHandler, refusedVoterChange } from './shared/controller.js';

export const removeRaftVoter: ControllerHandler = controllerHandler(removeRaftVoterApi, {
  permission: onCluster(AclOperation.ALTER, refusedVoterChange),
  voterChange: removeVoterFromWire,
  refuse: refusedVoterChange,
  changes: ({ voterId }, result) => [change('remove voter', result, { voterId })],
});
