/** ElectLeaders (KIP-183, KIP-460): elects preferred leaders, or leaders that are not in sync. */
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import { electLeadersApi, type ElectLeadersRequest, type ElectLeadersResponse } from '@millrace/protocol/messages/elect-leaders';
import { onCluster } from '../access/guard.js';
import { byError, unlessRefused } from '../events/requested-changes.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';

export const electLeaders: ControllerHandler = controllerHandler(electLeadersApi, {
  permission: onCluster(AclOperation.ALTER, refuse),
  decide: (controller, request) => controller.electLeaders(request),
  movesLeaders: true,
  refuse,
  changes({ electionType }, response) {
    const election = electionType === 1 ? 'unclean' : 'preferred';
    return unlessRefused('elect leaders', response, { election }, () =>
      response.replicaElectionResults.flatMap(({ topic, partitionResult }) => {
        const needed = partitionResult.filter(({ errorCode }) => errorCode !== ErrorCode.ELECTION_NOT_NEEDED);
        return byError(
          'elect leaders',
          { election, topic },
          needed.map((result) => ({ ...result, partitionIndex: result.partitionId })),
        );
      }),
    );
  },
});

function refuse(errorCode: number, { topicPartitions }: ElectLeadersRequest, apiVersion: number): ElectLeadersResponse {
  return {
    throttleTimeMs: 0,
    // Version 0 has errors only for partitions.
    errorCode: apiVersion >= 1 ? errorCode : ErrorCode.NONE,
    replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode, errorMessage: null })),
    })),
  };
}
