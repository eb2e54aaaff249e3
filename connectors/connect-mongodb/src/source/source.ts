/** Copies existing documents, then follows a change stream. After an outage it continues behind the last record that it has yielded. */
import { defineSource, type SourceConnector, type SourceContext, type SourcePosition, type SourceRecord } from '@millrace/connect';
import { MILLRACE_VERSION, readOptions } from '@millrace/connect/internal';
import type { MongoClient } from 'mongodb';
import { checkConnection, uriOf } from '../connection-options.js';
import { codeOf, createClient, isTemporary } from '../connection.js';
import { currentToken, lacksEventAt, readChanges, type Changes } from './change-stream.js';
import { copyExisting } from './copy-existing.js';
import { EventRecords } from './event-records.js';
import { sourceOptions, unsupported } from './options.js';
import {
  checkDeployment,
  formerPartitionOf,
  offsetOf,
  otherHostsError,
  positionOf,
  RESTART_ADVICE,
  timeOf,
  type Position,
} from './position.js';
import { selectionOf, type Selection } from './selection.js';

type Batches = AsyncGenerator<readonly SourceRecord[]>;

const RETRY_AFTER_MS = 1_000;
const ALL_COLLECTIONS = 'all collections';
const gapAdvice = `The source cannot continue at its position without losing changes. ${RESTART_ADVICE}`;
/** By the error codes of the server. */
const advice = new Map<unknown, string>([
  [13, 'The user needs the role read on what the source watches.'],
  [18, 'Check the user, the password and authSource in connection.uri.'],
  [260, gapAdvice],
  [280, `The pipeline must keep _id, and the oplog must have the event of the stored offset. ${gapAdvice}`],
  [286, `${gapAdvice} A larger oplog allows longer pauses.`],
  [10334, 'An event has more than 16 MiB. Remove large fields with $project in pipeline.'],
]);

export const mongoSource: SourceConnector = defineSource({
  name: 'com.mongodb.kafka.connect.MongoSourceConnector',
  version: MILLRACE_VERSION,
  options: sourceOptions,
  unsupported,
  check(options, config) {
    checkConnection(options);
    selectionOf(options);
    void new EventRecords(options, config, () => {});
  },
  checkOffset(_options, partition, offset) {
    if (offset === null) return;
    if (typeof partition['ns'] !== 'string') throw new Error('The partition must have its name in ns');
    positionOf(offset);
  },
  isExactlyOnce(config) {
    const { 'startup.mode': mode, 'copy.existing': copies } = sourceOptions;
    const given = readOptions({ 'startup.mode': mode, 'copy.existing': copies }, config);
    // An interrupted copy begins again.
    return given['startup.mode'] === '' ? !given['copy.existing'] : given['startup.mode'].toLowerCase() !== 'copy_existing';
  },
  read: (context) => new Capture(context).read(),
});

class Capture {
  readonly #context: SourceContext<typeof sourceOptions>;
  readonly #selection: Selection;
  readonly #records: EventRecords;
  readonly #position: Position;
  readonly #copied = new Set<string>();
  /** The partition with other hosts that the position came from, until its offset has moved. */
  #former: SourcePosition | null;
  #nextHeartbeatMs = 0;

  constructor(context: SourceContext<typeof sourceOptions>) {
    const { options, config, logger } = context;
    this.#context = context;
    this.#selection = selectionOf(options);
    this.#records = new EventRecords(options, config, (error) => logger.warn('skipping an event', { error }));
    const { partition } = this.#records;
    const all = context.storedOffsets?.().map((one) => one.partition) ?? [];
    this.#former = context.offsetOf(partition) === null ? formerPartitionOf(options, all) : null;
    const stored = context.offsetOf(this.#former ?? partition);
    this.#position = stored === null ? { token: null, isCopying: true, deployment: null, eventTime: null } : positionOf(stored);
    this.#position.isCopying &&= this.#selection.copy !== null;
    if (stored === null) logger.info('no offset is stored, so startup.mode applies', partition);
  }

  async *read(): Batches {
    const { options, signal, logger } = this.#context;
    while (!signal.aborted) {
      const client = await createClient(this.#context, options['poll.await.time.ms']);
      const interrupt = (): void => void client.close().catch(() => {});
      signal.addEventListener('abort', interrupt);
      // The driver resumes a stream by itself, and throws only after it has looked for a server for a minute.
      client.on('topologyDescriptionChanged', ({ newDescription: { hasDataBearingServers, error } }) => {
        if (hasDataBearingServers || error !== null) this.#reportOutage(hasDataBearingServers ? null : error!.message);
      });
      try {
        if (!signal.aborted) yield* this.#readFrom(await client.connect());
      } catch (error) {
        if (signal.aborted) return;
        const { message } = error as Error;
        if (advice.has(codeOf(error))) throw new Error(`${advice.get(codeOf(error))} MongoDB reports: ${message}`, { cause: error });
        if (!isTemporary(error)) throw error;
        logger.warn('MongoDB is not available, trying again', { error: message });
        this.#reportOutage(message);
      } finally {
        signal.removeEventListener('abort', interrupt);
        await client.close().catch(() => {});
      }
      await this.#context.sleep(RETRY_AFTER_MS);
    }
  }

  /** Null ends the report. */
  #reportOutage(cause: string | null): void {
    const hosts = uriOf(this.#context.options).hosts.join();
    this.#context.reportUndelivered?.(ALL_COLLECTIONS, cause === null ? null : `connecting again after: ${cause} (server ${hosts})`);
  }

  async *#readFrom(client: MongoClient): Batches {
    const position = this.#position;
    const deployment = await checkDeployment(client, position);
    if (this.#former !== null && (deployment === null || position.deployment === null))
      throw otherHostsError([this.#former], 'it cannot tell whether they belong to the same deployment');
    if (deployment === null)
      this.#context.logger.warn('cannot read the ID of the deployment, so another server may go unnoticed: grant the role clusterMonitor');
    position.deployment ??= deployment;
    this.#reportOutage(null);
    await this.#warnIfMissing(client);
    await this.#checkRestore(client);
    if (position.token === null && this.#selection.startTime === null) {
      position.token = await currentToken(client, this.#selection);
      yield [this.#milestone()];
    }
    if (this.#former !== null && position.token !== null) {
      yield [this.#milestone()];
      // This is a batch of its own, so that a crash leaves at least one of the two offsets.
      yield [{ ...this.#milestone(), sourcePartition: this.#former, sourceOffset: null }];
      this.#former = null;
    }
    if (position.isCopying) yield* this.#copy(client);
    yield* this.#follow(client);
  }

  /** A restored server keeps its ID, and accepts the token of an idle stream. */
  async #checkRestore(client: MongoClient): Promise<void> {
    const { eventTime } = this.#position;
    if (eventTime === null || !(await lacksEventAt(client, this.#selection, eventTime))) return;
    this.#context.logger.warn(
      `The server lacks the last event that was read, so it may have been restored from a backup. The topics then have changes that it has lost. ${RESTART_ADVICE}`,
    );
    this.#position.eventTime = null;
  }

  /** MongoDB watches any name, so a misspelt one would look like a quiet collection. A user who may not list collections gets no warning. */
  async #warnIfMissing(client: MongoClient): Promise<void> {
    const { database, collection } = this.#context.options;
    if (!database) return;
    const names = client.db(database).listCollections(collection ? { name: collection } : {}, { nameOnly: true });
    const exists = await names.hasNext().catch(() => true);
    await names.close();
    if (!exists)
      this.#context.logger.warn(`the ${collection ? 'collection' : 'database'} does not exist yet. Check its name`, {
        database,
        collection,
      });
  }

  async *#copy(client: MongoClient): Batches {
    const { options, signal } = this.#context;
    const offset = offsetOf(this.#position);
    for await (const events of copyExisting(client, this.#selection, this.#copied, options['poll.max.batch.size']))
      yield events.map((event) => this.#records.recordOf(event, offset));
    // The cursor of a closed client looks like a finished one.
    signal.throwIfAborted();
    this.#position.isCopying = false;
    yield [this.#milestone()];
  }

  async *#follow(client: MongoClient): Batches {
    const { options, signal } = this.#context;
    // The driver resumes by itself on a new connection, which may lead to another deployment.
    let isChecked = false;
    client.on('connectionReady', () => (isChecked = false));
    while (!signal.aborted)
      for await (const batch of this.#ahead(readChanges(client, this.#selection, this.#position.token, options['poll.max.batch.size']))) {
        if (!isChecked) {
          isChecked = true;
          await checkDeployment(client, this.#position);
          await this.#checkRestore(client);
        }
        if (signal.aborted) return;
        const records = this.#recordsOf(batch);
        if (records.length > 0) yield records;
      }
  }

  /** Requests the next batch before this one is converted, so that server and worker work at the same time. */
  async *#ahead(batches: AsyncIterator<Changes>): AsyncGenerator<Changes> {
    for (let next = batches.next(); ;) {
      const result = await next;
      if (result.done === true) return;
      next = batches.next();
      // Nobody awaits it if the task ends first. Closing the client ends the request.
      next.catch(() => {});
      await new Promise<void>((resolve) => this.#context.platform.timers.soon(resolve));
      yield result.value;
    }
  }

  #recordsOf({ changes, token }: Changes): SourceRecord[] {
    const position = this.#position;
    const records = changes.map((change) => {
      position.token = change._id;
      position.eventTime = timeOf(change._id);
      return this.#records.recordOf(change.event[0], offsetOf(position));
    });
    if (token === null || token._data === position.token?._data) return records;
    // Without this, the position of a quiet collection would fall out of the oplog.
    position.token = token;
    const { options, platform } = this.#context;
    const nowMs = platform.clock.monotonic();
    if (records.length > 0 || options['heartbeat.interval.ms'] === 0 || nowMs < this.#nextHeartbeatMs)
      return [...records, this.#records.offsetOnly(offsetOf(position))];
    this.#nextHeartbeatMs = nowMs + options['heartbeat.interval.ms'];
    return [this.#records.heartbeat(offsetOf(position))];
  }

  /** MongoDB keeps no position for its readers. If a crash lost the first offset, the next task would begin later and miss changes. */
  #milestone(): SourceRecord {
    return { ...this.#records.offsetOnly(offsetOf(this.#position)), flushesOffsets: true };
  }
}
