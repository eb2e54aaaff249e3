/** The refusals of the APIs for the offsets of share groups. */
import { ErrorCode, errorMessage } from '@millrace/protocol/internal';

interface Results<Result> {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage?: string | null | undefined;
  responses: Result[];
}

export const hiddenTopic: { errorCode: number; errorMessage: string | null } = {
  errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  errorMessage: errorMessage(ErrorCode.TOPIC_AUTHORIZATION_FAILED),
};

/** Adds errors of topics to the results, unless the handler refused the whole request. */
export function withErrors<Result>(response: Results<Result> | null, errors: readonly Result[]): Results<Result> {
  if (response !== null && response.errorCode !== ErrorCode.NONE) return response;
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, ...response, responses: [...(response?.responses ?? []), ...errors] };
}

export function refusedShareOffsets(errorCode: number, text: string | null = errorMessage(errorCode)): Results<never> {
  return { throttleTimeMs: 0, errorCode, errorMessage: text, responses: [] };
}
