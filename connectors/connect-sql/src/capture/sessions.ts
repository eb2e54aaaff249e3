/** A task is a series of sessions with its database. After an interruption, the next one starts at the last offset that the worker got. */
import type { OptionTable, SourceContext, SourcePosition, SourceRecord, TaskContext } from '@millrace/connect';
import { backoffMs } from '@millrace/platform/waiting';
import type { ServerWatch } from '../server-watch.js';
import type { Change } from './captured-table.js';
import type { IncrementalSnapshot } from './incremental-snapshot.js';
import { heartbeat } from './metadata-records.js';
import type { CaptureOptions } from './options.js';
import type { CaptureSetup } from './setup.js';

export type Batches = AsyncGenerator<readonly SourceRecord[], void>;

const FIRST_RETRY_MS = 500;
const LAST_RETRY_MS = 30_000;
/** An idle PostgreSQL server responds every ten seconds by default. With fewer ticks, that would often start a check. */
export const CAPTURE_QUIET_TICKS = 13;
export const ALL_TABLES = 'all tables';

/** Ends a session without being a failure. */
export class StartAgain extends Error {}

interface Connections {
  /** `host:port` of the database server. */
  readonly address: string;
  readonly watch: Pick<ServerWatch, 'failure' | 'isPaused'>;
  close(): void;
}

export async function* reconnecting<Session extends Connections>(
  context: TaskContext<OptionTable>,
  options: CaptureOptions,
  isTemporary: (error: unknown) => boolean,
  open: () => Session,
  run: (session: Session, onConnected: () => void) => Batches,
): Batches {
  const { signal, sleep, logger, platform } = context;
  const onConnected = (): void => context.reportUndelivered?.(ALL_TABLES, null);
  for (let failures = 0; !signal.aborted;) {
    const [session, startMs] = [open(), platform.clock.monotonic()];
    try {
      for await (const records of run(session, onConnected)) {
        if (records[0]!.isOffsetOnly !== true || platform.clock.monotonic() - startMs > LAST_RETRY_MS) failures = 0;
        // While the worker takes no records, nothing is read from the server.
        session.watch.isPaused = true;
        yield records;
        session.watch.isPaused = false;
      }
      return;
    } catch (caught) {
      if (signal.aborted) return;
      const error = session.watch.failure ?? caught;
      if (!(error instanceof StartAgain) && (!isTemporary(error) || failures++ === options['errors.max.retries'])) throw error;
      const { message } = error as Error;
      logger.warn('the capture was interrupted, connecting again', { error: message, server: session.address });
      if (!(error instanceof StartAgain))
        context.reportUndelivered?.(ALL_TABLES, `connecting again after: ${message} (database server ${session.address})`);
    } finally {
      session.watch.isPaused = false;
      session.close();
    }
    await sleep(backoffMs(failures, FIRST_RETRY_MS, LAST_RETRY_MS));
  }
}

export interface CaptureTask<Setup = CaptureSetup<CaptureOptions>, Envelope = unknown> {
  readonly context: SourceContext<OptionTable>;
  readonly setup: Setup;
  readonly envelope: Envelope;
  readonly partition: SourcePosition;
}

/** The part of a session that gives records their offsets. */
export abstract class CaptureSession<Task extends CaptureTask = CaptureTask> {
  readonly context: Task['context'];
  readonly setup: Task['setup'];
  readonly envelope: Task['envelope'];
  readonly partition: SourcePosition;
  abstract readonly client: { query(sql: string): Promise<unknown> };
  abstract readonly progress: { readonly incremental: IncrementalSnapshot; offset(): SourcePosition };
  #heartbeatAtMs: number;
  #lastCheckpoint = '';

  constructor({ context, setup, envelope, partition }: Task) {
    this.context = context;
    this.setup = setup;
    this.envelope = envelope;
    this.partition = partition;
    this.#heartbeatAtMs = setup.options['heartbeat.interval.ms'] === 0 ? Infinity : 0;
  }

  get nowMicros(): number {
    return Math.floor(this.context.platform.clock.now()) * 1_000;
  }

  get isHeartbeatDue(): boolean {
    return this.context.platform.clock.monotonic() >= this.#heartbeatAtMs;
  }

  /** Only the last of the changes gets the offset from after `advance`, so that a restart in between repeats all of them. */
  records(changes: readonly Change[], advance: () => void = () => {}): SourceRecord[] {
    const before = changes.length > 1 ? this.#offset() : null;
    advance();
    return changes.map(({ topic, keySchema = null, key = null, valueSchema = null, value = null, headers = [], routing }, index) => ({
      topic,
      keySchema,
      key,
      valueSchema,
      value,
      headers,
      ...(routing !== undefined && { routing }),
      sourcePartition: this.partition,
      sourceOffset: index < changes.length - 1 ? before : this.#offset(),
    }));
  }

  /** The same for records that must stay in one batch. A session that divides batches overrides it. */
  joinedRecords(changes: readonly Change[], advance: () => void): SourceRecord[] {
    return this.records(changes, advance);
  }

  /** Stores the progress without a record in a topic. */
  checkpoint(): SourceRecord {
    return { topic: '', isOffsetOnly: true, sourcePartition: this.partition, sourceOffset: this.#offset() };
  }

  /** Lets the offset advance past changes without records. Empty if it has not moved since the last call. */
  newCheckpoint(): SourceRecord[] {
    const record = this.checkpoint();
    const text = Object.values(record.sourceOffset!).join();
    if (text === this.#lastCheckpoint) return [];
    this.#lastCheckpoint = text;
    return [record];
  }

  async heartbeat(): Promise<SourceRecord[]> {
    const { options } = this.setup;
    const { clock } = this.context.platform;
    if (options['heartbeat.action.query']) await this.client.query(options['heartbeat.action.query']);
    // The messages of the server that wake the task come at this interval too, and one may be a little early.
    this.#heartbeatAtMs = clock.monotonic() + 0.9 * options['heartbeat.interval.ms'];
    return this.records([heartbeat(options, Math.floor(clock.now()))]);
  }

  #offset(): SourcePosition {
    return Object.assign(this.progress.offset(), { ordered_partitions: this.setup.ordersKeys }, this.setup.storedOptions);
  }
}
