/** Writes records in their order. Neighbours with the same collection share an ordered bulk write. */
import {
  DataError,
  defineSink,
  RetriableError,
  type SinkConnector,
  type SinkContext,
  type SinkRecord,
  type SinkTask,
} from '@millrace/connect';
import { MILLRACE_VERSION } from '@millrace/connect/internal';
import { calculateObjectSize, serialize } from 'bson';
import type { MongoBulkWriteError, MongoClient } from 'mongodb';
import { checkConnection } from '../connection-options.js';
import { createClient, isTemporary } from '../connection.js';
import type { Namespace } from './namespaces.js';
import { singleUpdates, type Operation } from './operations.js';
import { sinkOptions, unsupported } from './options.js';
import { RecordDocuments } from './record-documents.js';
import { ensureTimeSeries } from './time-series.js';
import { topicPlans, type TopicPlan } from './topic-plans.js';

type Context = SinkContext<typeof sinkOptions>;

interface Write extends Namespace {
  readonly record: SinkRecord;
  readonly plan: TopicPlan;
  readonly operation: Operation;
  /** `unknown` follows a request without a response. */
  state: 'waiting' | 'unknown' | 'done';
}

interface Refusal {
  readonly code: number;
  readonly errmsg: string | undefined;
  /** The writes before this one are stored. */
  readonly index: number;
  /** The server could not read the request, so any write from `index` on may be the cause. */
  readonly isOfRequest?: true;
}

const MAX_OPERATION_BYTES = 16 << 20;
const PATH_NOT_VIABLE = 28;
const DUPLICATE_KEY = 11_000;
const invalidBsonCodes = [15, 22, 378];
/** The server's codes for a value, a name, a size or a key that it refuses. No other error may become a dead letter. */
const recordCodes = new Set([
  ...invalidBsonCodes,
  2,
  9,
  14,
  PATH_NOT_VIABLE,
  40,
  52,
  53,
  54,
  55,
  56,
  57,
  61,
  66,
  111,
  121,
  171,
  201,
  10334,
  DUPLICATE_KEY,
  13026,
  13027,
  13297,
  16755,
  16766,
  16804,
  16837,
  17261,
  17262,
  17280,
  17419,
  17420,
]);

export const mongoSink: SinkConnector = defineSink({
  name: 'com.mongodb.kafka.connect.MongoSinkConnector',
  version: MILLRACE_VERSION,
  options: sinkOptions,
  unsupported,
  check(options, config) {
    checkConnection(options);
    topicPlans(config);
  },
  open: async (context) => new MongoSink(context, await createClient(context)),
});

class MongoSink implements SinkTask {
  readonly #context: Context;
  readonly #client: MongoClient;
  readonly #planOf: (topic: string) => TopicPlan;
  /** The worker puts all records again after an outage. They keep their new IDs, and finished writes are not repeated. */
  readonly #prepared = new WeakMap<SinkRecord, Write[]>();
  readonly #requests = new Map<TopicPlan, number>();
  #isConnected = false;

  constructor(context: Context, client: MongoClient) {
    this.#context = context;
    this.#client = client;
    this.#planOf = topicPlans(context.config);
    // Otherwise a stop would wait while the driver looks for a server.
    context.signal.addEventListener('abort', () => void this.stop());
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    for (const record of records) {
      if (this.#prepared.has(record)) continue;
      try {
        this.#prepared.set(record, this.#writesOf(record));
      } catch (error) {
        await this.#refuse(record, (error as Error).message);
        this.#prepared.set(record, []);
      }
    }
    const writes = records.flatMap((record) => this.#prepared.get(record)!).filter(({ state }) => state !== 'done');
    for (let start = 0; start < writes.length;) {
      await this.#write(batchAt(writes, start));
      while (writes[start]?.state === 'done') start++;
    }
  }

  async stop(): Promise<void> {
    await this.#client.close().catch(() => {});
  }

  #writesOf(record: SinkRecord): Write[] {
    const { platform, logger } = this.#context;
    const plan = this.#planOf(record.topic);
    if (record.value === null && plan.options['change.data.capture.handler'] !== '') return [];
    const documents = new RecordDocuments(record);
    const { database, collection } = plan.namespaceOf(documents);
    const operations = plan.operationsOf(documents, platform.clock.now());
    if (operations.length === 0) logger.warn('ignoring an event that changes no document, such as a drop', placeOf(record));
    return operations.map((operation) => {
      // The driver would fail the whole batch for a value that it cannot write.
      if (calculateObjectSize(operation) >= MAX_OPERATION_BYTES)
        throw new DataError('The document has more than the 16 MiB that MongoDB allows');
      serialize(operation);
      return { record, plan, database, collection, operation, state: 'waiting' };
    });
  }

  /** Finishes the writes up to and including the first that the server refuses. */
  async #write(batch: readonly Write[]): Promise<void> {
    const refusal = await this.#send(batch);
    for (const write of batch.slice(0, refusal?.index)) write.state = 'done';
    if (refusal?.isOfRequest && batch.length > 1) for (const write of batch.slice(refusal.index)) await this.#write([write]);
    else if (refusal !== null) await this.#settle(batch[refusal.index]!, refusal);
    const { plan } = batch[0]!;
    const requests = (this.#requests.get(plan) ?? 0) + 1;
    const pauses = requests === plan.options['rate.limiting.every.n'];
    this.#requests.set(plan, pauses ? 0 : requests);
    if (pauses) await this.#context.sleep(plan.options['rate.limiting.timeout']);
  }

  async #send(batch: readonly Write[]): Promise<Refusal | null> {
    const { database, collection, plan } = batch[0]!;
    const { signal } = this.#context;
    try {
      signal.throwIfAborted();
      if (!this.#isConnected) await this.#client.connect();
      this.#isConnected = true;
      if (plan.options['timeseries.timefield'] !== '') await ensureTimeSeries(this.#client.db(database), collection, plan.options);
      await this.#client
        .db(database)
        .collection(collection)
        .bulkWrite(
          batch.map(({ operation }) => operation),
          { ordered: true, forceServerObjectId: true },
        );
      return null;
    } catch (error) {
      const { code, message, result } = error as Partial<MongoBulkWriteError>;
      const [refusal] = result?.getWriteErrors() ?? [];
      // An election can still undo the writes before the refused one if their write concern has failed.
      const concern = result?.getWriteConcernError();
      if (refusal !== undefined && concern === undefined) return refusal;
      if (typeof code === 'number' && invalidBsonCodes.includes(code) && result !== undefined && concern === undefined)
        return { code, errmsg: message, index: result.insertedCount, isOfRequest: true };
      if (this.#isConnected) for (const write of batch) write.state = 'unknown';
      const Failure = signal.aborted || isTemporary(concern ?? error) ? RetriableError : Error;
      throw new Failure(`Cannot write to ${database}.${collection}: ${concern?.errmsg ?? message}`, { cause: error });
    }
  }

  async #settle(write: Write, { code, errmsg = '' }: Refusal): Promise<void> {
    const reason = `MongoDB refuses a write to ${write.database}.${write.collection} with code ${code}: ${errmsg}`;
    if (!recordCodes.has(code)) throw isTemporary({ code }) ? new RetriableError(reason) : new Error(reason);
    const isRepeatedInsert =
      write.state === 'unknown' && 'insertOne' in write.operation && code === DUPLICATE_KEY && errmsg.includes(' index: _id_ ');
    if (code === PATH_NOT_VIABLE && write.plan.options['change.data.capture.handler'] !== '') await this.#writeViableFields(write);
    else if (!isRepeatedInsert) await this.#refuse(write.record, reason);
    write.state = 'done';
  }

  /** After a copy or a restart, an update can meet a newer form of its document. The event that gave it this form follows. */
  async #writeViableFields(write: Write): Promise<void> {
    const parts = singleUpdates(write.operation);
    if (parts.length > 1) for (const operation of parts) await this.#write([{ ...write, operation }]);
    else this.#context.logger.warn('ignoring an update of a field whose parent is not a document in the target', placeOf(write.record));
  }

  async #refuse(record: SinkRecord, reason: string): Promise<void> {
    const { config, logger } = this.#context;
    const { isTolerant, logs } = this.#planOf(record.topic);
    const { topic, partition, offset } = placeOf(record);
    if (!isTolerant) throw new DataError(`${reason} (topic ${topic}, partition ${partition}, offset ${offset})`);
    // Only the worker writes dead letters, and it fails the task unless it is tolerant too.
    if (config['errors.tolerance']?.trim().toLowerCase() === 'all' || config['errors.deadletterqueue.topic.name'])
      await this.#context.skip(record, new DataError(reason));
    if (logs) logger.warn('skipping a record', { topic, partition, offset, error: reason });
  }
}

function batchAt(writes: readonly Write[], start: number): Write[] {
  const { plan, database, collection } = writes[start]!;
  const limit = Math.min(writes.length, start + (plan.options['max.batch.size'] || Infinity));
  const fits = (write: Write): boolean => write.plan === plan && write.database === database && write.collection === collection;
  let end = start + 1;
  while (end < limit && fits(writes[end]!)) end++;
  return writes.slice(start, end);
}

function placeOf({ topic, originalTopic, partition, offset }: SinkRecord): { topic: string; partition: number; offset: number } {
  return { topic: originalTopic ?? topic, partition, offset };
}
