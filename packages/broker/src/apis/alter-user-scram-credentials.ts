/** AlterUserScramCredentials (KIP-554): sets and deletes the SCRAM credentials of users. */
import { AclOperation } from '@millrace/protocol/internal';
import {
  alterUserScramCredentialsApi,
  type AlterUserScramCredentialsRequest,
  type AlterUserScramCredentialsResponse,
} from '@millrace/protocol/messages/alter-user-scram-credentials';
import { onCluster } from '../access/guard.js';
import { byKey, type Change, change } from '../events/requested-changes.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';

export const alterUserScramCredentials: ControllerHandler = controllerHandler(alterUserScramCredentialsApi, {
  permission: onCluster(AclOperation.ALTER, refuse),
  decide: (controller, request) => controller.alterUserScramCredentials(request),
  refuse,
  changes({ deletions, upsertions }, response) {
    const results = byKey(response.results, ({ user }) => user);
    const of = (action: string, credentials: typeof deletions): Change[] =>
      credentials.map(({ name, mechanism }) =>
        change(action, results.get(name) ?? {}, { user: name, mechanism: ['SCRAM-SHA-256', 'SCRAM-SHA-512'][mechanism - 1] }),
      );
    return [...of('delete credential', deletions), ...of('set credential', upsertions)];
  },
});

function refuse(errorCode: number, { deletions, upsertions }: AlterUserScramCredentialsRequest): AlterUserScramCredentialsResponse {
  const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
  return { throttleTimeMs: 0, results: Array.from(users, (user) => ({ user, errorCode, errorMessage: null })) };
}
