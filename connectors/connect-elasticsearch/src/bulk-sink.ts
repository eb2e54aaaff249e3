/** Writes records with bulk requests, one request at a time. Only records that the server has stored are committed. */
import { DataError, RetriableError, type DataObject, type SinkRecord, type SinkTask } from '@millrace/connect';
import { actionOf, linesOf, type Action } from './action.js';
import { Conflicts } from './conflicts.js';
import { Indexes } from './indexes.js';
import { isUpsert, resourcesOf, type Context } from './options.js';
import { isTemporary, reasonOf, type Outcome, type Server } from './server.js';
import { hasPlaceholder, withStoredFields } from './unchanged-fields.js';

interface Entry {
  readonly action: Action;
  readonly lines: string;
  /** The fields with a placeholder that the action leaves out. */
  readonly missing: readonly string[];
}

const LOST_VALUES =
  'an update loses each value that neither its record nor the stored _source has. Set REPLICA IDENTITY FULL for the table, and take a snapshot.';

export class BulkSink implements SinkTask {
  readonly #server: Server;
  readonly #context: Context;
  readonly #indexes: Indexes;
  readonly #conflicts: Conflicts;
  readonly #resources: ReadonlyMap<string, string>;
  /** Records that were written or skipped before another one of the same call failed. The worker puts all of them again. */
  readonly #done = new WeakSet<SinkRecord>();
  #batch: Entry[] = [];
  #batchBytes = 0;

  constructor(server: Server, context: Context) {
    this.#server = server;
    this.#context = context;
    this.#indexes = new Indexes(server, context);
    this.#conflicts = new Conflicts(context);
    this.#resources = resourcesOf(context.options);
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    // A failed call can leave a batch behind. Its records come again.
    this.#takeBatch();
    for (const record of records) {
      const action = this.#done.has(record) ? null : await this.#convert(record);
      if (action === null) continue;
      if (action.isKeyed && hasPlaceholder(action.document)) await this.#addIncomplete(action, action.document);
      else await this.#add(action);
    }
    await this.#send(this.#takeBatch());
    for (const action of await this.#conflicts.due(records)) await this.#add(action);
    await this.#send(this.#takeBatch());
  }

  preCommit(topic: string, partition: number, offset: number): number {
    return this.#conflicts.offsetToCommit(topic, partition, offset);
  }

  discard(topic: string, partition: number): void {
    this.#conflicts.discard(topic, partition);
  }

  stop(): Promise<void> {
    return this.#server.close();
  }

  async #convert(record: SinkRecord): Promise<Action | null> {
    const { options: given } = this.#context;
    try {
      const action = actionOf(record, given, this.#resources);
      if (action !== null) await this.#indexes.prepare(action.index, record);
      return action;
    } catch (error) {
      if (!(error instanceof DataError)) throw error;
      await this.#reject(record, error.message, given['drop.invalid.message'] ? 'warn' : 'fail');
      return null;
    }
  }

  async #addIncomplete(action: Action, document: DataObject): Promise<void> {
    const { index, id } = action;
    const missing: string[] = [];
    // An update keeps the fields that it leaves out.
    if (isUpsert(this.#context.options)) {
      // The server rebuilds the document from its _source.
      if (await this.#indexes.filtersSource(index)) void this.#context.reportDamage?.(`large values in ${index}`, LOST_VALUES);
      return this.#add({ ...action, document: withStoredFields(document, null, missing) }, missing);
    }
    if (this.#batch.some((entry) => entry.action.id === id)) await this.#send(this.#takeBatch());
    const waiting = this.#conflicts.find(action);
    const stored = waiting === undefined ? await this.#server.document(index, id) : waiting.document;
    return this.#add({ ...action, document: withStoredFields(document, stored, missing) }, missing);
  }

  async #add(action: Action, missing: readonly string[] = []): Promise<void> {
    const { 'batch.size': maxRecords, 'bulk.size.bytes': maxBytes } = this.#context.options;
    const lines = linesOf(action, this.#context.options);
    this.#batch.push({ action, lines, missing });
    this.#batchBytes += Buffer.byteLength(lines);
    if (this.#batch.length >= maxRecords || (this.#batchBytes >= maxBytes && maxBytes !== -1)) await this.#send(this.#takeBatch());
  }

  #takeBatch(): Entry[] {
    this.#batchBytes = 0;
    return this.#batch.splice(0);
  }

  async #send(actions: readonly Entry[]): Promise<void> {
    if (actions.length === 0) return;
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
    const reused = outcomes.filter(
      (outcome, place) => isConflict(outcome) || (outcome.result === 'updated' && !actions[place]!.action.isKeyed),
    );
    if (reused.length > 0)
      this.#context.logger.warn(
        'documents have the same or a later offset or version: records are repeated, or the topic has new offsets',
        {
          records: reused.length,
          first: reasonOf(reused[0]!),
        },
      );
  }

  async #settle({ action, lines, missing }: Entry, outcome: Outcome): Promise<void> {
    const { options: given, logger } = this.#context;
    const { record, index } = action;
    // The server has the document, so this does not fail the task.
    if (outcome.failure_store === 'used')
      return this.#reject(record, `The data stream ${index} has put the document into its failure store`, 'warn');
    // For an update, a conflict means that another client wrote at the same time.
    if (outcome.error === undefined || (isConflict(outcome) && !isUpsert(given))) {
      const [, version] = /.*current version \[(\d+)\] is higher/s.exec(outcome.error?.reason ?? '') ?? [];
      if (version !== undefined && given['external.version.header'] === '') this.#conflicts.add(action, BigInt(version), lines.length);
      else this.#conflicts.remove(action);
      if (missing.length > 0 && outcome.result === 'created')
        logger.warn('a new document lacks large values that its record does not have: set REPLICA IDENTITY FULL for the table', {
          index,
          offset: record.offset,
          fields: missing.join(', '),
        });
      else if (missing.length > 0 && outcome.result === 'updated' && !isUpsert(given))
        void this.#context.reportDamage?.(`large values in ${index}`, LOST_VALUES);
      this.#done.add(record);
      return;
    }
    const reason = `The index ${index} refuses the document: ${reasonOf(outcome)}`;
    if (isTemporary(outcome) || isConflict(outcome)) throw new RetriableError(reason);
    // Skipping after other failures, such as a missing permission, would drop all records.
    if (!isMalformed(outcome)) throw new Error(reason);
    await this.#reject(record, reason, given['behavior.on.malformed.documents'].toLowerCase());
    if (this.#conflicts.find(action)?.record === record) this.#conflicts.remove(action);
  }

  async #reject(record: SinkRecord, reason: string, behavior: string): Promise<void> {
    const message = `${record.originalTopic ?? record.topic}-${record.partition} at offset ${record.offset}: ${reason}`;
    const isTolerant = this.#context.config['errors.tolerance'] === 'all';
    if (behavior === 'fail' || isTolerant) await this.#context.skip(record, new DataError(message));
    if (behavior === 'warn') this.#context.logger.warn('skipped a record', { error: message });
    this.#done.add(record);
  }
}

/** Status 400 without a type of error comes from a proxy, and says nothing about the document. */
function isMalformed({ status, error }: Outcome): boolean {
  return (status === 400 && /^\w+$/.test(error?.type ?? '')) || status === 413;
}

function isConflict({ status }: Outcome): boolean {
  return status === 409;
}
