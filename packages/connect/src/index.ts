/** Kafka Connect: the API for connectors, and the worker that runs them. */
export {
  defineSink,
  defineSource,
  type ConnectHeader,
  type Connector,
  type ConnectRecord,
  type DamageOptions,
  type SinkConnector,
  type SinkContext,
  type SinkNotes,
  type SinkRecord,
  type SinkTask,
  type SourceConnector,
  type SourceContext,
  type SourcePosition,
  type SourceRecord,
  type TaskContext,
  type TopicLayout,
} from './connector.js';
export type { Converter, ConverterPlugin } from './converters/converter.js';
export { jsonText } from '@millrace/text';
export { textOf } from './data/text.js';
export { ConfigError, DataError, RetriableError, TableError, type TableProblem } from './errors.js';
export {
  dateSchema,
  decimalSchema,
  schemaOf,
  structOf,
  timeSchema,
  timestampSchema,
  type Data,
  type DataObject,
  type Field,
  type Schema,
  type SchemaAndValue,
  type SchemaType,
} from './data/schema.js';
export type { Config, OptionRow, OptionsOf, OptionTable } from './options/option.js';
export type { OptionProblem, OptionRules, UnsupportedOption } from './options/option-rules.js';
export { startWorker, type RunningWorker, type StartWorkerOptions } from './start-worker.js';
