/** One sink under the names of two Java connectors. */
import { defineSink, type SinkConnector, type SinkTask } from '@millrace/connect';
import { MILLRACE_VERSION } from '@millrace/connect/internal';
import { BulkSink } from './bulk-sink.js';
import { checkOptions, options, type Context } from './options.js';
import { Server } from './server.js';
import { unsupported } from './unsupported.js';

/** The sink with the name and options of Confluent's connector. It also works with OpenSearch. */
export const elasticsearchSink: SinkConnector = defineSink({
  name: 'io.confluent.connect.elasticsearch.ElasticsearchSinkConnector',
  version: MILLRACE_VERSION,
  unsupported,
  check: checkOptions,
  options,
  open,
});

const { 'write.method': writeMethod, ...commonOptions } = options;

/** The same sink with the name of Aiven's connector, which has `index.write.method` and ignores records without a value. */
export const openSearchSink: SinkConnector = defineSink({
  name: 'io.aiven.kafka.connect.opensearch.OpensearchSinkConnector',
  version: MILLRACE_VERSION,
  unsupported,
  options: {
    ...commonOptions,
    'index.write.method': writeMethod,
    'behavior.on.null.values': { ...options['behavior.on.null.values'], default: 'ignore' },
  },
  check: (given, config) => checkOptions({ ...given, 'write.method': given['index.write.method'] }, config),
  open: (context) => open({ ...context, options: { ...context.options, 'write.method': context.options['index.write.method'] } }),
});

async function open(context: Context): Promise<SinkTask> {
  return new BulkSink(await Server.open(context), context);
}
