/** DescribeUserScramCredentials (KIP-554): names the mechanisms and iterations of users, never their keys. */
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import {
  describeUserScramCredentialsApi,
  type DescribeUserScramCredentialsResponse,
} from '@millrace/protocol/messages/describe-user-scram-credentials';
import { occurrences, onCluster } from '../access/guard.js';
import { type AnyHandler, handler } from './handler.js';

export const describeUserScramCredentials: AnyHandler = handler(describeUserScramCredentialsApi, {
  permission: onCluster(AclOperation.DESCRIBE, (errorCode) => ({ throttleTimeMs: 0, errorCode, errorMessage: null, results: [] })),
  handle({ image }, { users }): DescribeUserScramCredentialsResponse {
    const byUser = new Map<string, { mechanism: number; iterations: number }[]>();
    for (const { name, mechanism, iterations } of image.scram.values()) {
      byUser.set(name, [...(byUser.get(name) ?? []), { mechanism, iterations }]);
    }
    const wanted = users === null || users.length === 0 ? [...byUser.keys()] : users.map(({ name }) => name);
    const countOf = occurrences(wanted, (user) => user);
    const results = [...new Set(wanted)].map((user) => {
      const credentialInfos = byUser.get(user)?.toSorted((a, b) => a.mechanism - b.mechanism) ?? [];
      if (countOf(user) > 1) {
        const errorMessage = `Cannot describe SCRAM credentials for the same user twice in a single request: ${user}`;
        return { user, errorCode: ErrorCode.DUPLICATE_RESOURCE, errorMessage, credentialInfos: [] };
      }
      const errorMessage = `Attempt to describe a user credential that does not exist: ${user}`;
      if (credentialInfos.length === 0) return { user, errorCode: ErrorCode.RESOURCE_NOT_FOUND, errorMessage, credentialInfos };
      return { user, errorCode: ErrorCode.NONE, errorMessage: null, credentialInfos };
    });
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: '', results };
  },
});
