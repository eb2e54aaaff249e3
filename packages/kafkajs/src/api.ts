/** All values that the package exports. */
export { CompressionCodecs } from './codecs.js';
export * from './constants.js';
export { AssignerProtocol, PartitionAssigners } from './consumer/assigners.js';
export * from './errors.js';
export { Kafka } from './kafka.js';
export { Partitioners } from './producer/partitioners.js';
