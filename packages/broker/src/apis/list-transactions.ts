/** ListTransactions (KIP-664, KIP-994, KIP-1152): the transactional IDs that this broker coordinates. */
import { MAX_PATTERN_WORK, patternSize, patternSizeProblem } from '@millrace/config/patterns';
import { AclOperation, AclResourceType, ErrorCode } from '@millrace/protocol/internal';
import { listTransactionsApi, type ListTransactionsResponse } from '@millrace/protocol/messages/list-transactions';
import { RE2JS, RE2JSSyntaxException } from 're2js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

export const listTransactions: AnyHandler = handler(listTransactionsApi, {
  permission: (access, request) => ({
    request,
    complete: (response) =>
      response && {
        ...response,
        transactionStates: response.transactionStates.filter(({ transactionalId }) =>
          access.allows(AclOperation.DESCRIBE, AclResourceType.TRANSACTIONAL_ID, transactionalId, false),
        ),
      },
  }),
  async handle(node, request, { apiVersion, connection }): Promise<ListTransactionsResponse> {
    const failure = (errorCode: number): ListTransactionsResponse => ({
      throttleTimeMs: 0,
      errorCode,
      unknownStateFilters: [],
      transactionStates: [],
    });
    const regex = request.transactionalIdPattern ?? '';
    const pattern = regex === '' ? undefined : compile(regex);
    if (pattern === null) return failure(ErrorCode.INVALID_REGULAR_EXPRESSION);
    const responses = await node.transactions.handleInAll<ListTransactionsResponse>(
      (core, means) => core.listTransactions(request, { ...means, apiVersion }, () => true),
      failure,
    );
    const failed = responses.find(({ errorCode }) => errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.NOT_COORDINATOR);
    if (failed !== undefined) return failure(failed.errorCode);
    const { unknownStateFilters = [] } = responses.find(({ errorCode }) => errorCode === ErrorCode.NONE) ?? {};
    const listed = responses.flatMap((response) => response.transactionStates);
    const transactionStates =
      pattern === undefined ? listed : await node.platform.timers.runStepped(matching(listed, pattern, patternSize(regex), connection));
    if (transactionStates === null) return failure(ErrorCode.INVALID_REGULAR_EXPRESSION);
    return { ...failure(ErrorCode.NONE), unknownStateFilters, transactionStates };
  },
});

/** Returns null if the pattern is invalid or too large. */
function compile(pattern: string): RE2JS | null {
  if (patternSizeProblem(pattern) !== null) return null;
  try {
    return RE2JS.compile(pattern);
  } catch (error) {
    if (error instanceof RE2JSSyntaxException) return null;
    throw error;
  }
}

/** Returns null if the pattern is too large for one of the IDs, because a single match cannot pause. */
function* matching<State extends { readonly transactionalId: string }>(
  states: readonly State[],
  pattern: RE2JS,
  size: number,
  connection: RequestContext['connection'],
): Generator<void, State[] | null, void> {
  const matched: State[] = [];
  for (const state of states) {
    if (connection.isClosed || size * state.transactionalId.length > MAX_PATTERN_WORK) return null;
    if (pattern.matcher(state.transactionalId).matches()) matched.push(state);
    yield;
  }
  return matched;
}
