/** What only the packages of Millrace use. It can change with every release. */
export { sendWhatFits, type Letter, type LetterParts } from './send-what-fits.js';
export { ConsumerCore } from './consumer-core.js';
export { consumerSettings, type ConsumerSettings } from './consumer-options.js';
export { FetchedRecords } from './fetched-records.js';
export type { ForeignAssignors } from './group/classic-membership.js';
export type { PartitionState } from './partition-state.js';
export { batchInDoubt, batchOutcome, type BatchReturn } from './run/batch-outcome.js';
export { Scope } from './run/handler-calls.js';
export { HandlerRetries, Lane, type Task } from './run/lane.js';
export type { RunStrategy } from './run/run-loop.js';
export { Runner } from './run/runner.js';
export { SlowCalls } from './run/slow-calls.js';
export { followTopic } from './follow-topic.js';
export { consumerOptionTable } from './consumer-options.js';
export { shareConsumerOptionTable } from './share/share-consumer-options.js';
export { shareRunOptionTable } from './share/share-run-options.js';
export { runOptionTable } from './run/run-options.js';
export { ORIGIN_HEADER, withoutFailureHeaders } from '@millrace/protocol/internal';
