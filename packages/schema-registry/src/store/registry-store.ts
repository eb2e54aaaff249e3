/**
 * Keeps the state in step with the log, and writes to the log while this instance is the leader. Writes run one at a time: each
 * decision sees the results of all earlier ones, and its response is sent when its records are committed and replayed. See
 * leader-claims.ts for why a replaced leader does no harm.
 */
import type { Logger, Platform, Timer } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { withTimeout } from '@millrace/platform/waiting';
import type { Md5 } from '@millrace/schema';
import { deletionRecords } from '../core/exporter-deletions.js';
import { LeaderClaims, type Writer } from '../core/leader-claims.js';
import { ParsedSchemas } from '../core/parsed-schemas.js';
import type { Registry, RegistryRules } from '../core/registry.js';
import { schemaTooLarge, storeFailed, storeTimedOut } from '../core/registry-error.js';
import type { Decision, RegistryRecord } from '../core/registry-record.js';
import { RegistryState } from '../core/registry-state.js';
import { decodeEntry, encodeRecord, type EncodedRecord, type LogEntry } from '../records/log-entry.js';
import { keyText } from '../records/record-key.js';
import { NotLeaderError, type Operation } from './operation.js';
import { Progress } from './progress.js';
import { repairs } from './repairs.js';
import { LogTimeoutError, RecordTooLargeError, type SchemaLog, type WrittenRecord } from './schema-log.js';
import { SerialQueue } from './serial-queue.js';

export interface RegistryStoreOptions {
  readonly log: SchemaLog;
  readonly platform: Pick<Platform, 'timers' | 'random' | 'logger' | 'clock'>;
  readonly rules: RegistryRules;
  /** `schema.cache.size` */
  readonly parsedSchemas: number;
  /** `kafkastore.timeout.ms`: the limit for a write and for reading it back. */
  readonly timeoutMs: number;
  readonly hash?: Md5;
}

/** The limit for waiting writes. */
const MAX_WAITING_WRITES = 1_000;
const CLAIM_AGAIN_MS = 1_000;

export class RegistryStore {
  readonly #options: RegistryStoreOptions;
  readonly #logger: Logger;
  readonly #progress: Progress;
  readonly #queue = new SerialQueue(MAX_WAITING_WRITES);
  /** Changes with every start, so that records of an earlier run do not count as our own. */
  readonly #name: string;
  #registry: Registry;
  #claims = new LeaderClaims();
  readonly #watchers: (() => void)[] = [];
  #mayLead = false;
  #claiming: Timer | null = null;
  /** The claim in the log under which this instance writes. */
  #claim: Writer | null = null;
  /** Offsets of our own records that readers ignore. */
  readonly #void = new Set<number>();
  #startMs = 0;
  #lastCatchUp: Promise<unknown> = Promise.resolve();
  /** It has not started yet, so its end offset will cover all who wait for it. */
  #nextCatchUp: Promise<void> | null = null;

  constructor(options: RegistryStoreOptions) {
    this.#options = options;
    this.#logger = options.platform.logger;
    this.#progress = new Progress(options.platform.timers);
    this.#name = options.platform.random.uuid();
    this.#registry = this.#emptyRegistry();
  }

  /** The replayed state. It becomes another object if the topic is replaced. */
  get registry(): Registry {
    return this.#registry;
  }

  /** The offset of the next entry. */
  get position(): number {
    return this.#progress.position;
  }

  /** How long it took to read the log at start. */
  get startMs(): number {
    return this.#startMs;
  }

  /** Whether this instance was elected. */
  get mayLead(): boolean {
    return this.#mayLead;
  }

  /** Adds a listener that is called after every change of the state. */
  watch(listener: () => void): void {
    this.#watchers.push(listener);
  }

  /** Reads the log up to its current end. @throws RegistryError 50001 if that takes longer than `timeoutMs` */
  async start(timeoutMs: number): Promise<void> {
    const { clock } = this.#options.platform;
    const startedAtMs = clock.monotonic();
    this.#options.log.read({ onEntries: (entries, nextOffset) => this.#onEntries(entries, nextOffset), onRestart: () => this.#restart() });
    await this.reachEnd(timeoutMs);
    this.#startMs = clock.monotonic() - startedAtMs;
  }

  /** Resolves when everything that is committed now has been replayed. */
  async reachEnd(timeoutMs: number): Promise<void> {
    const end = await this.#options.log.endOffset();
    if (!(await this.#progress.reach(end, timeoutMs))) {
      throw storeFailed(`read the log only up to offset ${this.position} of ${end} within ${timeoutMs} ms`);
    }
  }

  /** Like `reachEnd`, with one request to the broker at a time. @throws RegistryError 50001 after `kafkastore.timeout.ms` */
  catchUp(): Promise<void> {
    const { platform, timeoutMs } = this.#options;
    const caughtUp = (this.#nextCatchUp ??= this.#lastCatchUp.then(() => {
      this.#nextCatchUp = null;
      return this.reachEnd(timeoutMs);
    }));
    this.#lastCatchUp = caughtUp.catch(() => {});
    const fail = (cause?: unknown): Promise<never> =>
      Promise.reject(storeFailed('This instance lacks the schema, and cannot read the newest schemas from the Kafka store', cause));
    return withTimeout(platform.timers, timeoutMs, caughtUp.catch(fail), fail, { keepAlive: false });
  }

  /** Called after the election. Claims the log at once, so that it is repaired before the first write. */
  lead(): void {
    this.#mayLead = true;
    this.#claim = null;
    this.#claimSoon(0);
  }

  /** Called when another instance is elected. A write in progress can still succeed until that instance claims the log. */
  follow(): void {
    this.#mayLead = false;
    this.#claim = null;
  }

  /** @throws NotLeaderError; RegistryError from the decision, or 50001, 50002 and 42209 from the store */
  write<Response>(operation: Operation, decide: (registry: Registry) => Decision<Response>): Promise<Response> {
    return this.#queue.run(async () => {
      const claim = await this.#claimedFor(operation);
      const { records, response } = decide(this.#registry);
      // These go first in a write of their own, so that they never split the batch of the decision. Alone they delete nothing.
      const deletions = deletionRecords(this.#registry.state, records);
      if (deletions.length > 0) await this.#writeRecords(claim, deletions, operation);
      if (records.length > 0) await this.#writeRecords(claim, records, operation);
      return response;
    });
  }

  async close(): Promise<void> {
    this.follow();
    this.#claiming?.cancel();
    this.#progress.stop();
    await this.#options.log.close();
  }

  async #claimedFor(operation: Operation): Promise<Writer> {
    try {
      return await this.#claimed();
    } catch (error) {
      throw this.#failure(error, operation);
    }
  }

  /**
   * Claims the log without waiting for a write, and retries every second. Only a new claim makes readers ignore the records of a
   * failed write that may still arrive, and only its holder can repair keys.
   */
  #claimSoon(delayMs: number): void {
    if (this.#claiming !== null) return;
    this.#claiming = this.#options.platform.timers.schedule(
      delayMs,
      () => {
        this.#claiming = null;
        if (!this.#mayLead) return;
        this.#queue
          .run(async () => this.#repair(await this.#claimed()))
          .catch((error: Error) => {
            logFailure(this.#logger, 'debug', 'cannot claim the log yet', error);
            this.#claimSoon(CLAIM_AGAIN_MS);
          });
      },
      { keepAlive: false },
    );
  }

  /** Returns the current claim or makes a new one. */
  async #claimed(): Promise<Writer> {
    if (!this.#mayLead) throw new NotLeaderError();
    if (this.#claim !== null && this.#isCurrent(this.#claim)) return this.#claim;
    const claim: Writer = { epoch: this.#claims.current.epoch + 1, name: this.#name };
    this.#void.clear();
    await this.#append(claim, [{ keytype: 'NOOP' }]);
    // Another instance claimed the log at the same time and was first.
    if (!this.#mayLead || !this.#isCurrent(claim)) throw new NotLeaderError();
    this.#claim = claim;
    await this.#repair(claim);
    this.#logger.info('leading the registry', { epoch: claim.epoch, position: this.position });
    return claim;
  }

  #isCurrent({ epoch, name }: Writer): boolean {
    return this.#claims.current.epoch === epoch && this.#claims.current.name === name;
  }

  async #writeRecords(claim: Writer, records: readonly RegistryRecord[], operation: Operation): Promise<void> {
    try {
      await this.#append(claim, records);
    } catch (error) {
      throw this.#failure(error, operation);
    }
  }

  /** Resolves when the records are committed and applied to the state. */
  async #append(claim: Writer, records: readonly RegistryRecord[]): Promise<void> {
    const encoded = records.map((record) => encodeRecord(record, claim));
    const { log, timeoutMs } = this.#options;
    let written: WrittenRecord[];
    try {
      written = await log.append(encoded, timeoutMs);
    } catch (error) {
      // The records may still arrive, and a new claim would make readers ignore them.
      if (!(error instanceof RecordTooLargeError)) this.#loseClaim();
      throw error;
    }
    this.#replayOwn(encoded, written);
    const last = written.at(-1)?.offset ?? -1;
    const isReplayed = last >= 0 && (await this.#progress.reach(last + 1, timeoutMs));
    if (!isReplayed) {
      this.#loseClaim();
      throw new LogTimeoutError(
        last < 0 ? 'the broker did not return the offsets of the records' : `offset ${last} was not read within ${timeoutMs} ms`,
      );
    }
    if (written.some(({ offset }) => this.#void.has(offset))) {
      this.#loseClaim();
      throw new NotLeaderError();
    }
  }

  #loseClaim(): void {
    this.#claim = null;
    if (this.#mayLead) this.#claimSoon(CLAIM_AGAIN_MS);
  }

  /** Applies our own records directly if they follow the replayed position. Reading them back would take longer. */
  #replayOwn(encoded: readonly EncodedRecord[], written: readonly WrittenRecord[]): void {
    for (const [index, { key, value, writer }] of encoded.entries()) {
      const { offset, timestampMs } = written[index] ?? { offset: -1, timestampMs: 0 };
      if (offset !== this.position) return;
      this.#onEntries([{ offset, timestampMs, key, value, writer }], offset + 1);
    }
  }

  #onEntries(entries: readonly LogEntry[], nextOffset: number): void {
    let spoiled = false;
    for (const entry of entries) {
      if (entry.offset < this.position) continue;
      if (this.#replay(entry) === 'void') spoiled = true;
      this.#progress.position = entry.offset + 1;
    }
    this.#progress.position = Math.max(this.position, nextOffset);
    this.#progress.notify();
    for (const listener of this.#watchers) listener();
    if (spoiled && this.#mayLead) this.#claimSoon(0);
  }

  #replay(entry: LogEntry): 'applied' | 'void' | 'skipped' {
    const decoded = decodeEntry(entry);
    if ('skipped' in decoded) {
      this.#logger.warn('skipped a record of the topic', {
        offset: entry.offset,
        key: entry.key?.slice(0, 200),
        reason: decoded.skipped,
      });
      return 'skipped';
    }
    const { record, writer } = decoded;
    if (this.#claims.judge(writer, record.keytype === 'NOOP' ? null : keyText(record)) === 'void') {
      if (writer?.name === this.#name) this.#void.add(entry.offset);
      return 'void';
    }
    this.#registry.state.replay(record, entry.timestampMs);
    return 'applied';
  }

  /** Writes valid records over ignored ones. */
  async #repair(claim: Writer): Promise<void> {
    const records = repairs(this.#registry.state, this.#claims.spoiledKeys);
    if (records.length > 0) await this.#append(claim, records);
  }

  #restart(): void {
    this.#logger.warn('the topic was recreated: reading it from the beginning');
    this.#registry = this.#emptyRegistry();
    this.#claims = new LeaderClaims();
    this.#claim = null;
    this.#progress.position = 0;
  }

  #emptyRegistry(): Registry {
    const state = new RegistryState(this.#options.hash);
    return { state, parsed: new ParsedSchemas(state, this.#options.parsedSchemas), rules: this.#options.rules };
  }

  #failure(error: unknown, operation: Operation): unknown {
    if (error instanceof NotLeaderError) return error;
    if (error instanceof RecordTooLargeError) {
      this.#logger.warn('a schema is too large; to allow it, raise kafkastore.max.request.size and max.message.bytes of the topic', {
        error: error.message,
      });
      return schemaTooLarge(error.message);
    }
    if (error instanceof LogTimeoutError) return storeTimedOut(operation.timesOut);
    logFailure(this.#logger, 'warn', 'a write failed', error, { operation: operation.timesOut });
    return storeFailed(operation.fails, error);
  }
}
