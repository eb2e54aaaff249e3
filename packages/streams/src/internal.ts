/** What only Millrace's own packages need. Any release may change it. */
export { streamsOptionTable } from './runtime/streams-options.js';
export { schedulerOptionTable } from './scheduler/scheduler.js';
