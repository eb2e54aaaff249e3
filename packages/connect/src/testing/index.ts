/** Runs a task of a connector in a test, without a broker or a worker; or whole workers in a simulation. */
export { testSink, type SinkUnderTest, type TestRecord } from './test-sink.js';
export { testSource, type SourceUnderTest } from './test-source.js';
export type { TestOptions } from './test-task.js';
