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
export { converterType, type Converter, type ConverterPlugin } from './converters/converter.js';
export { jsonText, parseJson } from '@millrace/text';
export { JsonData, type JsonDataOptions } from './data/json-data.js';
export { logicalOf, primitiveOf } from './data/logical.js';
export { textOf } from './data/text.js';
export { ConfigError, DataError, NotLoaded, RetriableError, TableError, type TableProblem } from './errors.js';
export {
  dateSchema,
  decimalSchema,
  isDataObject,
  logicalNames,
  memberOf,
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
export { readOptions, type Config, type OptionRow, type OptionsOf, type OptionTable } from './options/option.js';
export type { OptionProblem, OptionRules, UnsupportedOption } from './options/option-rules.js';
export { startWorker, type RunningWorker, type StartWorkerOptions } from './start-worker.js';
export { simpleDateFormat } from './transforms/simple-date-format.js';
export { clientOptionsOf } from './worker/client-options.js';
