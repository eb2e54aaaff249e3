/** What only the packages of Millrace use. It can change with every release. */
export { DELETED_OFFSET, originOf, withOrigin } from './dead-letters/dead-letter.js';
export { parseProgressKey, progressKey, progressTopicOf } from './dead-letters/replay-progress.js';
