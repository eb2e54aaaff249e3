/** What only the packages of Millrace use. It can change with every release. */
export type { ProducerBatch } from './producer-batch.js';
export { ProducerCore } from './producer-core.js';
export { producerSettings } from './producer-options.js';
export { encoderWith, keyBytes, valueBytes } from './text-bytes.js';
export { producerOptionTable } from './producer-options.js';
export { checkedId, checkRequestSize, requestOf, SCHEDULE_HEADER, type ScheduleCommand } from './schedule-requests.js';
export { ensureScheduleTopic } from './ensure-schedule-topic.js';
export { scheduleTopicOf } from '@millrace/config/schedule-topics';
