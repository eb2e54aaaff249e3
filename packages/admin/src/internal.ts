/** What only the packages of Millrace use. It can change with every release. */
export { createCompactedTopic, existingTopic } from './compacted-topic.js';
