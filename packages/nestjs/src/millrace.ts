/**
 * Every value that this package takes from our other packages. Under Jest, this file loads outside of the sandbox, as those packages do.
 * The other files load inside, because they must share NestJS and its metadata with the application.
 */
export { assignors, Kafka, Producer, UnwrittenRecordsError } from '@millrace/client';
export { runOptionTable } from '@millrace/consumer/internal';
export { checkedNumber, checkOptionNames, numberOption, valueText } from '@millrace/config/options';
export { nodePlatform } from '@millrace/platform';
export { withTimeout } from '@millrace/platform/waiting';
export { warn } from '@millrace/platform/warnings';
