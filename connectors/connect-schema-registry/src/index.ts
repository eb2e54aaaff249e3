/** Converters that keep schemas in a schema registry. */
export { avroConverter } from './avro-converter.js';
export { jsonSchemaConverter } from './json-schema-converter.js';
export { protobufConverter } from './protobuf-converter.js';
