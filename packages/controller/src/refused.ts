import { ErrorCode } from '@millrace/protocol/internal';

/** Why one item of a request was refused. */
export interface Refused {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export function refused(errorCode: number, errorMessage: string | null): Refused {
  return { errorCode, errorMessage };
}

export function isRefused(value: object): value is Refused {
  return 'errorCode' in value;
}

/** For a client that may create or delete no more partitions now (KIP-599). */
export const overQuota: Refused = refused(ErrorCode.THROTTLING_QUOTA_EXCEEDED, 'The throttling quota has been exceeded.');
