/** What only the packages of Millrace use. It can change with every release. */
export { sendWhatFits, type Letter, type LetterParts } from './send-what-fits.js';
export { Assignment } from './assignment.js';
export { ChangeSignal } from './change-signal.js';
export { Commits } from './commits.js';
export { RebalanceMetrics } from './consumer-metrics.js';
export { consumerSettings, type ConsumerSettings } from './consumer-options.js';
export { FetchedRecords } from './fetched-records.js';
export { Fetcher } from './fetcher.js';
export { ClassicMembership, type ForeignAssignors } from './group/classic-membership.js';
export { ConsumerGroupMembership } from './group/consumer-group-membership.js';
export type { GroupMembership, MembershipOwner } from './group/group-membership.js';
export { PartitionState } from './partition-state.js';
export { Positions } from './positions.js';
export { TopicRefresher } from './topic-refresher.js';
export { followTopic } from './follow-topic.js';
