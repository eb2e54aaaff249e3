/** Consumers and producers as streams of Node.js. */
export { consumerStream, ConsumerStream, type ConsumerStreamOptions } from '@millrace/consumer/node-streams';
export { producerStream, type ProducerStreamOptions, type RecordSender } from '@millrace/producer/node-streams';
