/** Writes records with bulk requests, one request at a time. A `put` resolves when the server has stored its records. */
import { ConfigError, DataError, defineSink, RetriableError, type SinkConnector, type SinkRecord, type SinkTask } from '@millrace/connect';
import { actionOf, type Action } from './action.js';
import { Indexes } from './indexes.js';
import { isUpsert, options, usesDataStream, type Context, type Options } from './options.js';
import { isTemporary, reasonOf, Server, type Outcome } from './server.js';

/** The sink with the name and options of Confluent's connector. It also works with OpenSearch. */
export const elasticsearchSink: SinkConnector = defineSink({
  name: 'io.confluent.connect.elasticsearch.ElasticsearchSinkConnector',
  version: '0.1.0',
  otherSettings: /^elastic\.https\./,
  options,
  open,
});

const { 'write.method': writeMethod, ...commonOptions } = options;

/** The same sink with the name of Aiven's connector, which has `index.write.method` and ignores records without a value. */
export const openSearchSink: SinkConnector = defineSink({
  name: 'io.aiven.kafka.connect.opensearch.OpensearchSinkConnector',
  version: '0.1.0',
  otherSettings: /^elastic\.https\./,
  options: {
    ...commonOptions,
    'index.write.method': writeMethod,
    'behavior.on.null.values': { ...options['behavior.on.null.values'], default: 'ignore' },
  },
  open: (context) => open({ ...context, options: { ...context.options, 'write.method': context.options['index.write.method'] } }),
});

async function open(context: Context): Promise<SinkTask> {
  if (context.config['data.stream.enabled'] === 'true' && !usesDataStream(context.options))
    throw new ConfigError('data.stream.enabled is not supported: set data.stream.type and data.stream.dataset');
  checkDataStream(context.options);
  return new BulkSink(await Server.open(context), context);
}

function checkDataStream(given: Options): void {
  if (usesDataStream(given) !== (given['data.stream.dataset'] !== ''))
    throw new ConfigError('Set both data.stream.type and data.stream.dataset, or neither');
  if (usesDataStream(given) && (isUpsert(given) || given['behavior.on.null.values'].toLowerCase() === 'delete'))
    throw new ConfigError('A data stream only appends: data.stream.type does not work with upsert or behavior.on.null.values=delete');
}

class BulkSink implements SinkTask {
  readonly #server: Server;
  readonly #context: Context;
  readonly #indexes: Indexes;
  /** Records that were written or skipped before another one of the same call failed. The worker puts all of them again. */
  readonly #done = new WeakSet<SinkRecord>();

  constructor(server: Server, context: Context) {
    this.#server = server;
    this.#context = context;
    this.#indexes = new Indexes(server, context);
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const { 'batch.size': maxRecords, 'bulk.size.bytes': maxBytes } = this.#context.options;
    const batch: Action[] = [];
    let bytes = 0;
    for (const record of records) {
      const action = this.#done.has(record) ? null : await this.#convert(record);
      if (action === null) continue;
      await this.#indexes.prepare(action.index, record);
      batch.push(action);
      bytes += Buffer.byteLength(action.lines);
      if (batch.length < maxRecords && (bytes < maxBytes || maxBytes === -1)) continue;
      await this.#send(batch.splice(0));
      bytes = 0;
    }
    if (batch.length > 0) await this.#send(batch);
  }

  stop(): Promise<void> {
    return this.#server.close();
  }

  async #convert(record: SinkRecord): Promise<Action | null> {
    const { options: given } = this.#context;
    try {
      return actionOf(record, given);
    } catch (error) {
      if (!(error instanceof DataError)) throw error;
      await this.#reject(record, error.message, given['drop.invalid.message'] ? 'warn' : 'fail');
      return null;
    }
  }

  async #send(actions: readonly Action[]): Promise<void> {
    const response = await this.#server.request('POST', '/_bulk', actions.map(({ lines }) => lines).join(''));
    if (isMalformed(response)) {
      if (actions.length === 1) return this.#settle(actions[0]!, response);
      // One invalid or large action makes the server refuse the whole request. Halving the request finds it.
      await this.#send(actions.slice(0, actions.length >> 1));
      return this.#send(actions.slice(actions.length >> 1));
    }
    const { items } = (response.body ?? {}) as { readonly items?: readonly Record<string, Outcome>[] };
    if (items?.length !== actions.length) throw new Error(`A bulk request to connection.url returned no results: ${reasonOf(response)}`);
    const outcomes = items.map((item) => Object.values(item)[0]!);
    // After a failure, the later actions are sent again too, because an older update must not come last.
    for (const [place, action] of actions.entries()) await this.#settle(action, outcomes[place]!);
    const conflicts = outcomes.filter(isConflict);
    if (conflicts.length > 0)
      this.#context.logger.warn('ignored records whose documents have the same or a newer version', {
        records: conflicts.length,
        first: reasonOf(conflicts[0]!),
      });
  }

  async #settle({ record, index }: Action, outcome: Outcome): Promise<void> {
    const { options: given } = this.#context;
    // For an update, a conflict means that another client wrote at the same time. Otherwise the record is a repeated one.
    if (outcome.error === undefined || (isConflict(outcome) && !isUpsert(given))) {
      this.#done.add(record);
      return;
    }
    const reason = `The index ${index} refuses the document: ${reasonOf(outcome)}`;
    if (isTemporary(outcome) || isConflict(outcome)) throw new RetriableError(reason);
    // Skipping after other failures, such as a missing permission, would drop all records.
    if (!isMalformed(outcome)) throw new Error(reason);
    await this.#reject(record, reason, given['behavior.on.malformed.documents'].toLowerCase());
  }

  async #reject(record: SinkRecord, reason: string, behavior: string): Promise<void> {
    const message = `${record.originalTopic ?? record.topic}-${record.partition} at offset ${record.offset}: ${reason}`;
    const isTolerant = this.#context.config['errors.tolerance'] === 'all';
    if (behavior === 'fail' || isTolerant) await this.#context.skip(record, new DataError(message));
    if (behavior === 'warn') this.#context.logger.warn('skipped a record', { error: message });
    this.#done.add(record);
  }
}

function isMalformed({ status }: Outcome): boolean {
  return status === 400 || status === 413;
}

function isConflict({ status }: Outcome): boolean {
  return status === 409;
}
