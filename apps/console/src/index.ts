/** A web console for Kafka clusters; see README.md. */
export { startConsole, type ConsoleOptions, type RunningConsole } from './start-console.js';
export type { AuditEvent } from './audit.js';
