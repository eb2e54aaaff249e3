/** A Kafka transport for NestJS; see docs/reference/nestjs.md. */
export { MillraceClient } from './client.js';
export { MillraceContext, type MillraceMessage } from './context.js';
export { MILLRACE_TRANSPORT } from './handlers.js';
export { assignors, Producer } from './millrace.js';
export { MillraceModule, type MillraceModuleAsyncOptions } from './module.js';
export type { MillraceClientOptions, MillraceModuleOptions, MillraceParserOptions, MillraceRunOptions, TypedTopic } from './options.js';
export { MillraceServer } from './server.js';
