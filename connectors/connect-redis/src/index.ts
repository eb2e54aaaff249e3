/** Connectors for Redis. */
export { redisSink } from './sink.js';
export { redisStreamSource } from './stream-source.js';
