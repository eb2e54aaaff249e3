/** AddRaftVoter (KIP-853): adds a voter to the metadata quorum. */
import { AclOperation } from '@millrace/protocol/internal';
import { addRaftVoterApi } from '@millrace/protocol/messages/add-raft-voter';
import { onCluster } from '../access/guard.js';
import { change } from '../events/requested-changes.js';
import { addVoterFromWire } from '../quorum/raft-wire.js';
import { type ControllerHandler, controllerHandler, refusedVoterChange } from './shared/controller.js';

export const addRaftVoter: ControllerHandler = controllerHandler(addRaftVoterApi, {
  permission: onCluster(AclOperation.ALTER, refusedVoterChange),
  voterChange: addVoterFromWire,
  refuse: refusedVoterChange,
  changes: ({ voterId }, result) => [change('add voter', result, { voterId })],
});
