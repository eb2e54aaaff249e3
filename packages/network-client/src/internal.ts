/** What only the packages of Millrace use. It can change with every release. */
export { ownOptions } from './client-options.js';
export { checkSharedOptions, optionNames } from './shared-options.js';
export { checkHealth } from './health.js';
export { abortable, checkSignal, onAbort, signalOf } from './signals.js';
export { TimeSlice } from './time-slice.js';
export type { ConnectionHooks, ObservedRequest } from './connection-hooks.js';
export { RejoiningMember } from './rejoining-member.js';
export { TraceChannel, type TraceOutcome } from './trace-channels.js';
export { RetryPolicy, type RetryRule } from './retry.js';
export { authenticatorOf, callProvider, type Authenticator, type SaslExchange } from './sasl-login.js';
export { recordOutputs, recordScopes, type RecordOutputs } from './piped-records.js';
export { ChangeSignal, waitForFarewell, withTimeout } from './waits.js';
export { leaveGroup } from './leave-group.js';
export { pacedRefresh } from './paced-refresh.js';
export { fetchStoredOffsets } from './committed-offsets.js';
export { CallContext, RunningCalls } from './running-calls.js';
export { textWriter } from './text-writer.js';
export { isError } from '@millrace/platform';
