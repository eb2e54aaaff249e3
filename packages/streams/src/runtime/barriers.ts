/** Ends the waits of the tasks that keep the order for a join: a barrier is complete when the stages before the task have caught up. */
import { WarningLimit } from '@millrace/platform/warnings';
import { CatchUp } from './catch-up.js';
import { GroupProgress } from './group-progress.js';
import { parseTaskId } from './task-assignor.js';
import { joinOrderWith, type TaskInstance } from './task-instance.js';
import { stagesOf, upstreamOf } from './watermark-rule.js';
import type { WatermarkSurroundings } from './watermarks.js';
import type { WorkerOptions } from './worker-options.js';

const READ_INTERVAL_MS = 100;
/** Only a commit shows that a stage has caught up, so a longer interval would be the latency of the join. */
const MAX_COMMIT_INTERVAL_MS = 500;
const REPORT_MS = 60_000;
/** Of one task. Further records wait for a barrier that begins later. */
const MAX_PENDING_BARRIERS = 16;

interface PendingBarrier {
  readonly covered: ReadonlyMap<string, number>;
  readonly catchUp: CatchUp;
  readonly startMs: number;
}

interface TaskBarriers {
  /** The topics that the stages before the task read. */
  readonly upstream: readonly string[];
  readonly rounds: number;
  readonly pending: PendingBarrier[];
  /** By the last barrier that has begun. */
  covered: ReadonlyMap<string, number>;
}

export class Barriers {
  readonly commitIntervalMs: number;
  readonly #options: WorkerOptions;
  readonly #surroundings: WatermarkSurroundings;
  readonly #progress: GroupProgress;
  readonly #stages = new Map<number, Pick<TaskBarriers, 'upstream' | 'rounds'>>();
  readonly #tasks = new WeakMap<TaskInstance, TaskBarriers>();
  readonly #reports: WarningLimit;

  constructor(options: WorkerOptions, surroundings: WatermarkSurroundings) {
    const { topology, settings, platform } = options;
    this.#options = options;
    this.#surroundings = surroundings;
    this.#progress = new GroupProgress(options, surroundings.admin);
    this.#reports = new WarningLimit(platform.clock, REPORT_MS);
    const stages = stagesOf(topology, settings.applicationId);
    for (const [id, awaited] of joinOrderWith(topology, settings).stages) {
      const upstream = upstreamOf(stages, awaited).flatMap(({ reads }) => reads);
      // On its way, a record passes one input, and at most all topics between the stages.
      this.#stages.set(id, { upstream, rounds: 1 + upstream.filter((topic) => upstreamOf(stages, [topic]).length > 0).length });
    }
    this.commitIntervalMs = Math.min(settings.commitIntervalMs, this.#stages.size > 0 ? MAX_COMMIT_INTERVAL_MS : Infinity);
  }

  start(): void {
    if (this.#stages.size > 0)
      this.#progress.repeat(READ_INTERVAL_MS, () => this.#advance(), 'cannot read the offsets before a repartition, so a join waits');
  }

  stop(): void {
    this.#progress.stop();
  }

  async #advance(): Promise<void> {
    const { consumer, running } = this.#surroundings;
    const ordered = this.#options.isPaused() ? [] : running().filter(({ input }) => input.keepsOrder);
    const waiting = ordered.map((instance) => ({ instance, ...this.#begin(instance) })).filter(({ pending }) => pending.length > 0);
    if (waiting.length === 0) return;
    const commits = await this.#progress.commits();
    const topics = waiting.flatMap(({ instance, upstream }) => [...upstream, ...instance.partitions.map(({ topic }) => topic)]);
    const all = await this.#progress.ends(topics);
    for (const { instance, pending } of waiting) {
      const ends = new Map(all.filter(({ partition }) => partition === instance.partition).map(({ topic, offset }) => [topic, offset]));
      const completeCount = pending.map(({ catchUp }) => catchUp.advance(commits, all)).lastIndexOf(true) + 1;
      const complete = pending.splice(0, completeCount).at(-1);
      if (complete !== undefined) {
        instance.input.addBarrier({ covered: complete.covered, ends });
        consumer.wakeup();
      } else this.#report(instance, pending[0]!);
    }
  }

  /** Begins a barrier if records wait that none covers. */
  #begin(instance: TaskInstance): TaskBarriers {
    const { input, partitions, id } = instance;
    const own: TaskBarriers = this.#tasks.get(instance) ?? {
      ...this.#stages.get(parseTaskId(id).subtopology)!,
      pending: [],
      covered: new Map(),
    };
    this.#tasks.set(instance, own);
    if (input.size === 0 || own.pending.length >= MAX_PENDING_BARRIERS) return own;
    const covered = input.knownEnds(partitions, this.#surroundings.consumer);
    if ([...covered].every(([topic, offset]) => offset <= (own.covered.get(topic) ?? 0))) return own;
    own.covered = covered;
    own.pending.push({ covered, catchUp: new CatchUp(own.upstream, own.rounds), startMs: this.#options.platform.clock.monotonic() });
    return own;
  }

  #report({ id }: TaskInstance, { catchUp, startMs }: PendingBarrier): void {
    const { clock, logger } = this.#options.platform;
    const waitedMs = Math.round(clock.monotonic() - startMs);
    if (waitedMs < REPORT_MS || !this.#reports.allows()) return;
    const topics = [...new Set(catchUp.awaited!.map(({ topic }) => topic))].join();
    logger.warn('a join waits until the application has processed the backlog before a repartition', { taskId: id, topics, waitedMs });
  }
}
