/** SCRAM credentials of users (KIP-554). Passwords never leave this process: they are salted and hashed here (RFC 5802). */
import { saltPassword } from '@millrace/network-client';
import {
  alterUserScramCredentialsApi,
  type AlterUserScramCredentialsRequest,
} from '@millrace/protocol/messages/alter-user-scram-credentials';
import { describeUserScramCredentialsApi } from '@millrace/protocol/messages/describe-user-scram-credentials';
import { sendToAny, sendToController, itemError, throwIfError, type AdminContext, type ItemResult } from './admin-context.js';

const mechanisms = {
  'SCRAM-SHA-256': { code: 1 },
  'SCRAM-SHA-512': { code: 2 },
} as const;
const SALT_BYTES = 24;
const DEFAULT_ITERATIONS = 4096;

export type ScramMechanism = keyof typeof mechanisms;

export interface UserScramCredentials extends ItemResult {
  readonly user: string;
  readonly credentials: readonly { readonly mechanism: ScramMechanism | 'UNKNOWN'; readonly iterations: number }[];
}

export interface ScramChange {
  readonly user: string;
  readonly mechanism: ScramMechanism;
  /** Leave it out to remove the credential. */
  readonly password?: string | Uint8Array | undefined;
  /** From 4096, the default, to 16384. */
  readonly iterations?: number | undefined;
}

export async function describeUserScramCredentials(
  context: AdminContext,
  users: readonly string[] | null,
): Promise<UserScramCredentials[]> {
  const response = await sendToAny(context, describeUserScramCredentialsApi, {
    users: users === null ? null : users.map((name) => ({ name })),
  });
  throwIfError(response.errorCode, 'DescribeUserScramCredentials', response.errorMessage);
  return response.results.map(({ user, errorCode, errorMessage, credentialInfos }) => ({
    user,
    error: itemError(errorCode, `credentials of user '${user}'`, errorMessage),
    credentials: credentialInfos.map(({ mechanism, iterations }) => ({ mechanism: mechanismOf(mechanism), iterations })),
  }));
}

/** The broker applies all changes of a user or none, and accepts each user once per call. */
export async function alterUserScramCredentials(
  context: AdminContext,
  changes: readonly ScramChange[],
): Promise<({ readonly user: string } & ItemResult)[]> {
  const request: AlterUserScramCredentialsRequest = { deletions: [], upsertions: [] };
  for (const { user: name, mechanism, password, iterations = DEFAULT_ITERATIONS } of changes) {
    const { code } = mechanisms[mechanism];
    if (password === undefined) request.deletions.push({ name, mechanism: code });
    else {
      const salt = context.client.platform.random.bytes(SALT_BYTES);
      request.upsertions.push({
        name,
        mechanism: code,
        iterations,
        salt,
        saltedPassword: await saltPassword(mechanism, password, salt, iterations),
      });
    }
  }
  const response = await sendToController(context, alterUserScramCredentialsApi, request, ({ results }) =>
    results.map(({ errorCode }) => errorCode),
  );
  return response.results.map(({ user, errorCode, errorMessage }) => ({
    user,
    error: itemError(errorCode, `credentials of user '${user}'`, errorMessage),
  }));
}

function mechanismOf(code: number): ScramMechanism | 'UNKNOWN' {
  return (Object.keys(mechanisms) as ScramMechanism[]).find((name) => mechanisms[name].code === code) ?? 'UNKNOWN';
}
