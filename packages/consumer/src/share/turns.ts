/**
 * Keeps jobs apart that may crash their worker. A crash uses up a delivery of every record that the worker holds, so a record that was
 * delivered repeatedly is a suspect. With a Millrace broker, two rules apply:
 *
 * - A worker takes one suspect at a time, and other jobs run concurrently. So a crash moves no second suspect towards the dead letters.
 * - At the last delivery that calls the handler, a job runs alone, and the worker names it to the broker first. A crash uses up that
 *   delivery only for the named job. So a job that only waits in the worker does not become a dead letter.
 *
 * Other brokers support neither rule, so each of their suspects runs alone.
 */
import type { Clock } from '@millrace/platform';
import { firstLoneDelivery } from '@millrace/protocol/internal';
import type { GroupRules } from './group-rules.js';
import type { Job, ShareFetcher } from './share-fetcher.js';
import type { RunState, ShareSource } from './share-source.js';

/** While a suspect runs, a fetch waits as long as the suspect has taken so far, so quick suspects follow each other quickly. */
const SHORTEST_FETCH_WAIT_MS = 5;

export interface TurnParts {
  readonly clock: Clock;
  readonly fetcher: ShareFetcher;
  readonly rules: GroupRules;
  /** Others do not wait for a call that takes longer, or one that hangs would stop the whole worker. */
  readonly maxPollIntervalMs: number;
}

export interface TimedCall {
  readonly job: Job;
  readonly beganMs: number;
}

export class Turns {
  readonly #parts: TurnParts;
  /** The calls that keep all others waiting. */
  readonly #exclusive = new Set<TimedCall>();
  /** The calls of suspects, whether they run alone or not. */
  readonly #suspects = new Set<TimedCall>();
  /** The suspects, the retries that run alone, and the jobs that were fetched before them. The last one begins first. */
  #queue: Job[] = [];
  /** The last job that ran alone, and its broker. The job is null while a request withdraws its name. */
  #named: { job: Job | null; readonly source: ShareSource } | null = null;

  constructor(parts: TurnParts) {
    this.#parts = parts;
  }

  /** The delivery count from which a record is a suspect. */
  get suspectFrom(): number {
    return firstLoneDelivery(this.#parts.rules.deliveryLimit);
  }

  /** No call runs alone, and no job waits for its turn. */
  get isShared(): boolean {
    return this.#queue.length === 0 && this.#latestRunning(this.#exclusive) === undefined;
  }

  /** The job that keeps all others waiting, because it runs alone or is the next to do so. */
  get loneJob(): Job | undefined {
    const next = this.#queue.at(-1);
    return this.#latestRunning(this.#exclusive)?.job ?? (next !== undefined && this.runsAlone(next) ? next : undefined);
  }

  get runState(): RunState {
    const { clock, rules } = this.#parts;
    const suspect = this.#latestRunning(this.#suspects);
    const job = this.#namedJob;
    return {
      maxDeliveryCount: this.#hasSuspect ? this.suspectFrom - 1 : Infinity,
      loneDeliveryCount: rules.deliveryLimit > this.suspectFrom ? rules.deliveryLimit - 1 : 0,
      loneRecord: job === null ? null : { topicId: job.acquired.topicId, partition: job.record.partition, offset: job.record.offset },
      maxWaitMs: suspect === undefined ? Infinity : Math.max(SHORTEST_FETCH_WAIT_MS, Math.ceil(clock.monotonic() - suspect.beganMs)),
    };
  }

  /** A job that has failed without a crash is no suspect, so its retries hold up the others only at the last delivery that runs it. */
  runsAlone(job: Job): boolean {
    const { fetcher, rules } = this.#parts;
    const deliveryCount = job.record.deliveryCount!;
    if (deliveryCount < this.suspectFrom) return false;
    return deliveryCount >= rules.deliveryLimit - 1 || (job.failures === 0 && fetcher.extendedSourceOf(job) === undefined);
  }

  /** Where it costs no delivery, it gives those jobs back that would wait for another one. Other workers can run them meanwhile. */
  add(jobs: readonly Job[]): void {
    const { fetcher } = this.#parts;
    const added: Job[] = [];
    let hasSuspect = this.#hasSuspect;
    let hasLoneJob = this.loneJob !== undefined;
    for (const job of jobs.toSorted(inTurn)) {
      // Fetches from several brokers can each return a suspect.
      const mustWait = hasLoneJob || (hasSuspect && this.#isSuspect(job));
      if (mustWait && job.failures === 0 && fetcher.extendedSourceOf(job) !== undefined) {
        job.acquired.giveBack(job.record.offset);
        continue;
      }
      added.push(job);
      hasSuspect ||= this.#isSuspect(job);
      hasLoneJob ||= this.runsAlone(job);
    }
    if (added.length < jobs.length) void fetcher.send();
    this.#queue = [...this.#queue, ...added].toSorted((one, other) => inTurn(other, one));
  }

  /** Returns a job of `add` if it may begin beside these calls. */
  next(running: Iterable<TimedCall>): Job | undefined {
    const job = this.#queue.at(-1);
    if (job === undefined || this.#latestRunning(this.#exclusive) !== undefined) return undefined;
    if (job.acquired.isLost) return this.#queue.pop();
    const runsAlone = this.runsAlone(job);
    if ((runsAlone || this.#isSuspect(job)) && !this.#unnameOther(job)) return undefined;
    if (runsAlone) {
      const { fetcher } = this.#parts;
      if (this.#latestRunning(running) !== undefined) return undefined;
      // A crash would repeat the records whose acknowledgements are not sent, and those of a fetch in flight.
      if (!fetcher.isSettled) return void fetcher.send(true);
      const source = fetcher.extendedSourceOf(job);
      if (source !== undefined && this.#namedJob !== job) {
        this.#named = { job, source };
        return void source.sendRunState();
      }
    }
    return this.#queue.pop();
  }

  onBegin(call: TimedCall): void {
    if (this.runsAlone(call.job)) this.#exclusive.add(call);
    if (this.#isSuspect(call.job)) this.#suspects.add(call);
  }

  /** Call it after the job is acknowledged. */
  onEnd(call: TimedCall): void {
    this.#exclusive.delete(call);
    // The next suspect may crash the worker, which would repeat this one.
    if (this.#suspects.delete(call)) void this.#parts.fetcher.send();
  }

  /** Gives the jobs that have not begun back to the group. */
  giveBack(): void {
    for (const { acquired, record } of this.#queue.splice(0)) acquired.giveBack(record.offset);
  }

  get #hasSuspect(): boolean {
    return this.#latestRunning(this.#suspects) !== undefined || this.#queue.some((job) => this.#isSuspect(job));
  }

  #isSuspect({ record, failures }: Job): boolean {
    return failures === 0 && record.deliveryCount! >= this.suspectFrom;
  }

  /** A job can crash its worker after its handler has failed, so it stays named while it waits for a retry. */
  get #namedJob(): Job | null {
    const job = this.#named?.job ?? null;
    return job !== null && !job.acquired.isLost && job.acquired.isOpen(job.record.offset) ? job : null;
  }

  /** This job is the more likely cause of the next crash. Returns true once no broker would blame another one. */
  #unnameOther(job: Job): boolean {
    const named = this.#named;
    if (named === null || named.job === job) return true;
    if (this.#namedJob !== null) void named.source.sendRunState();
    else if (named.job !== null || !named.source.isBusy) this.#named = null;
    named.job = null;
    return this.#named === null;
  }

  #latestRunning(calls: Iterable<TimedCall>): TimedCall | undefined {
    const { clock, maxPollIntervalMs } = this.#parts;
    let latest: TimedCall | undefined;
    for (const call of calls) latest = call;
    return latest !== undefined && clock.monotonic() - latest.beganMs < maxPollIntervalMs ? latest : undefined;
  }
}

/**
 * The records with the fewest deliveries left come first. Among equals, each delivery reverses the order, so those that have waited behind
 * a record that crashed the worker come before it the next time.
 */
function inTurn({ record: one }: Job, { record: other }: Job): number {
  if (one.deliveryCount !== other.deliveryCount) return other.deliveryCount! - one.deliveryCount!;
  const order = one.topic === other.topic ? one.partition - other.partition || one.offset - other.offset : one.topic < other.topic ? -1 : 1;
  return one.deliveryCount! % 2 === 1 ? order : -order;
}
