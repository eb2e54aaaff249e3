/** AlterUserScramCredentials (KIP-554): sets and deletes the credentials of users. The log gets keys, never a password. */
import { metadataRecord, type MetadataRecord, scramKey, supportsScram } from '@millrace/metadata';
import { ErrorCode } from '@millrace/protocol/internal';
import type {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsRequestScramCredentialDeletion,
  AlterUserScramCredentialsRequestScramCredentialUpsertion,
  AlterUserScramCredentialsResponse,
} from '@millrace/protocol/messages/alter-user-scram-credentials';
import { MAX_SCRAM_ITERATIONS, MIN_SCRAM_ITERATIONS, scramCredentialKeys, scramMechanismOf } from '@millrace/protocol/internal/sasl';
import type { ControllerState } from './controller-state.js';
import type { Decision } from './decision.js';
import { isRefused, type Refused, refused } from './refused.js';

type Change = AlterUserScramCredentialsRequestScramCredentialDeletion | AlterUserScramCredentialsRequestScramCredentialUpsertion;

export function alterUserScramCredentials(
  state: ControllerState,
  request: AlterUserScramCredentialsRequest,
): Decision<AlterUserScramCredentialsResponse> {
  const changes = new Map<string, MetadataRecord | Refused>();
  for (const change of [...request.deletions, ...request.upsertions]) {
    const isRepeated = changes.has(change.name);
    const duplicate = refused(ErrorCode.DUPLICATE_RESOURCE, 'A user credential cannot be altered twice in the same request');
    changes.set(change.name, isRepeated ? duplicate : recordOf(state, change));
  }
  const results = Array.from(changes, ([user, result]) => ({ user, ...(isRefused(result) ? result : refused(ErrorCode.NONE, null)) }));
  const records = [...changes.values()].filter((result): result is MetadataRecord => !isRefused(result));
  return { records, events: [], response: { throttleTimeMs: 0, results } };
}

function recordOf({ image }: ControllerState, change: Change): MetadataRecord | Refused {
  const { name, mechanism: code } = change;
  if (!supportsScram(image.metadataVersion))
    return refused(ErrorCode.UNSUPPORTED_VERSION, 'The current metadata.version does not support SCRAM');
  if (name === '') return refused(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Username must not be empty');
  const mechanism = scramMechanismOf(code);
  if (mechanism === undefined) return refused(ErrorCode.UNSUPPORTED_SASL_MECHANISM, 'Unknown SCRAM mechanism');
  if (!('iterations' in change)) {
    return image.scram.has(scramKey(code, name))
      ? metadataRecord('RemoveUserScramCredentialRecord', 0, { name, mechanism: code })
      : refused(ErrorCode.RESOURCE_NOT_FOUND, 'Attempt to delete a user credential that does not exist');
  }
  const { iterations, salt, saltedPassword } = change;
  if (iterations < MIN_SCRAM_ITERATIONS) return refused(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Too few iterations');
  if (iterations > MAX_SCRAM_ITERATIONS) return refused(ErrorCode.UNACCEPTABLE_CREDENTIAL, 'Too many iterations');
  const keys = scramCredentialKeys(mechanism, saltedPassword, salt, iterations);
  return metadataRecord('UserScramCredentialRecord', 0, { name, mechanism: code, ...keys });
}
