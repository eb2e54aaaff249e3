/** Consumers and producers as streams of Node.js. */
export * from '@millrace/consumer/node-streams';
export * from '@millrace/producer/node-streams';
