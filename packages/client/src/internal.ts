/** What only the packages of Millrace use. It can change with every release. */
export { ORIGIN_HEADER } from '@millrace/consumer/internal';
export { DELETED_OFFSET, originOf, type ParsedLetter, withOrigin } from './dead-letters/dead-letter.js';
export { type LetterSource, letterTopic } from './dead-letters/letter-topic.js';
export type { Session } from './dead-letters/read-to-end.js';
export { replayLetters, waitingIn } from './dead-letters/replay.js';
export { parseProgressKey, progressKey, progressTopicOf } from './dead-letters/replay-progress.js';
