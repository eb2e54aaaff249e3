import { cast } from './cast.js';
import { eventRouter } from './debezium/event-router.js';
import { extractNewRecordState } from './debezium/extract-new-record-state.js';
import { logicalTableRouters } from './debezium/logical-table-router.js';
import { extractTopic } from './extract-topic.js';
import { fieldTransformations } from './fields.js';
import { headerTransformations } from './headers.js';
import { maskField } from './mask-field.js';
import { timestampConverter } from './timestamp-converter.js';
import { topicTransformations } from './topics.js';
import type { TransformationPlugin } from './transformation.js';

export const transformations: readonly TransformationPlugin[] = [
  ...cast,
  ...fieldTransformations,
  ...headerTransformations,
  ...maskField,
  ...timestampConverter,
  ...topicTransformations,
  ...extractNewRecordState,
  eventRouter,
  ...logicalTableRouters,
  ...extractTopic,
];
