/** What only Millrace's own packages need. It may change in any release. */
export { writerOf as avroWriterOf } from './avro-writer.js';
