/**
 * Every value that this package takes from our other packages. Under Jest, this file loads outside of the sandbox, as those packages do.
 * The other files load inside, because they must share NestJS and its metadata with the application.
 */
export { assignors, Kafka, Producer } from '@millrace/client';
export { checkOptionNames, valueText } from '@millrace/config/internal/options';
export { nodePlatform } from '@millrace/platform';
export { warn } from '@millrace/platform/internal/warnings';
