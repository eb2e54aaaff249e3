/** Decides which refused logins are retried. Kafka has one error code for wrong credentials and for conditions that pass. */
import { NetworkError } from '@millrace/platform';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';

/**
 * Amazon MSK's texts for its limit on new connections, and for credentials that are about to expire:
 * https://github.com/aws/aws-msk-iam-auth/issues/45 and https://github.com/twmb/franz-go/issues/731
 */
const temporaryReasons = /Too many connects|Session too short/;

/** A provider that has worked gets this long to issue an accepted token. After that, access has probably been revoked. */
export const TOKEN_GRACE_MS = 30_000;
/** The least wait before the next login. A shorter one would keep a broker above its limit. */
export const LOGIN_BACKOFF_MS = 1000;

export function isRefusedLogin(error: unknown): error is KafkaError {
  return error instanceof KafkaError && error.code === ErrorCode.SASL_AUTHENTICATION_FAILED;
}

/** The retriable form of the refusal, or null if it is final. */
export function temporaryRefusal(refusal: KafkaError, isInGrace: boolean): NetworkError | null {
  return isInGrace || temporaryReasons.test(refusal.message) ? new NetworkError('EAGAIN', refusal.message, refusal) : null;
}
