/** Runs one exporter: copies everything that is missing at the destination, and again after each change. */
import type { Logger, Platform, Timer } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { backoffMs, sleep } from '@millrace/platform/waiting';
import { exporterStatus, updateExporterProgress, type Exporter, type ExporterStatus } from '../core/exporter.js';
import { completeDeletions, dueDeletions, type ExporterDeletion } from '../core/exporter-deletions.js';
import { contextOf } from '../core/qualified-subject.js';
import type { Registry } from '../core/registry.js';
import type { Decision } from '../core/registry-record.js';
import type { RegistryNode } from '../registry-node.js';
import { operations } from '../store/operation.js';
import { DestinationError, type Destination } from './destination.js';
import {
  copyKey,
  deletedCopy,
  ExportPlan,
  importScope,
  sortedDeletions,
  unwantedCopies,
  wantedCopies,
  type CopiedVersion,
  type ExportStep,
  type WantedCopy,
} from './export-steps.js';

export interface ExporterRunOptions {
  readonly node: RegistryNode;
  readonly platform: Pick<Platform, 'timers' | 'clock' | 'logger'>;
  readonly name: string;
  readonly exporter: Exporter;
  /** @throws Error if the config is not valid */
  readonly open: () => Destination;
}

/** Waits this long after a change, to copy several changes together. */
const SETTLE_MS = 50;
const FIRST_RETRY_MS = 1_000;
const MAX_RETRY_MS = 60_000;
const MAX_TRACE_LENGTH = 2_000;
/** Comparing a large registry pauses after this time, so that other work can run. */
const MAX_TURN_MS = 3;
const REFERENCE_EXISTS = 42206;

export class ExporterRun {
  readonly #options: ExporterRunOptions;
  readonly #logger: Logger;
  /** The versions at the destination, for all contexts in `#listed`. */
  readonly #copies = new Map<string, CopiedVersion>();
  readonly #listed = new Set<string>();
  /** Scopes that are in IMPORT mode at the destination. */
  readonly #imported = new Set<string>();
  #destination: Destination | null = null;
  #timer: Timer | null = null;
  #isCopying = false;
  #hasChanged = false;
  #isStopped = false;
  #failures = 0;
  #turn: Promise<void> = Promise.resolve();

  constructor(options: ExporterRunOptions) {
    this.#options = options;
    this.#logger = options.platform.logger;
    this.wake();
  }

  /** Checks for new changes. */
  wake(): void {
    if (this.#isCopying) this.#hasChanged = true;
    else if (this.#timer === null) this.#next(SETTLE_MS);
  }

  /** Resolves when the current copy has stopped. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#destination?.close();
    await this.#turn;
  }

  get exporter(): Exporter {
    return this.#options.exporter;
  }

  #next(delayMs: number): void {
    if (this.#isStopped) return;
    this.#timer = this.#options.platform.timers.schedule(
      delayMs,
      () => {
        this.#timer = null;
        this.#isCopying = true;
        this.#hasChanged = false;
        this.#turn = this.#work().finally(() => {
          this.#isCopying = false;
        });
      },
      { keepAlive: false },
    );
  }

  /** Never throws. */
  async #work(): Promise<void> {
    try {
      await this.#copy();
      this.#failures = 0;
      this.#isCopying = false;
      if (this.#hasChanged) this.#next(SETTLE_MS);
    } catch (error) {
      if (!this.#isStopped) await this.#onFailure(error as Error);
    }
  }

  async #copy(): Promise<void> {
    const { node, name, exporter, platform } = this.#options;
    const destination = (this.#destination ??= this.#options.open());
    const offset = node.store.position;
    const { state } = node.registry;
    // Taken before the pauses, so that no version is both deleted and wanted.
    const deletions = dueDeletions(state, name);
    const wanted: WantedCopy[] = [];
    await this.#forEachWithPauses(wantedCopies(state, exporter), (found) => void wanted.push(...found));
    const { first, last } = sortedDeletions(exporter, deletions, wanted);
    const removed = first.map((deletion) => deletedCopy(exporter, deletion));
    const unwanted = [...last.map((deletion) => deletedCopy(exporter, deletion)), ...unwantedCopies(state, exporter)];
    const contexts = new Set([...wanted.map(({ copy }) => copy), ...removed, ...unwanted].map(({ subject }) => contextOf(subject)));
    for (const context of contexts) {
      if (this.#listed.has(context)) continue;
      for (const [key, copy] of await destination.list(context)) this.#copies.set(key, copy);
      this.#listed.add(context);
    }
    const removal = new ExportPlan(exporter, this.#copies);
    for (const copy of removed) removal.forget(copy);
    await this.#executeAll(destination, removal.steps);
    // A deletion that stayed in the log could later hit a new copy with the same version and ID.
    const isCompleted = await this.#complete(first);
    if (!isCompleted) return;
    const plan = new ExportPlan(exporter, this.#copies);
    await this.#forEachWithPauses(wanted, (copy) => plan.want(copy));
    for (const copy of unwanted) plan.forget(copy);
    await this.#executeAll(destination, plan.steps);
    await this.#complete(last);
    const status = exporterStatus(node.registry, name);
    const hasCopied = removal.steps.length > 0 || plan.steps.length > 0;
    if (this.#isStopped || (status.state === 'RUNNING' && status.trace === undefined && !hasCopied)) return;
    await this.#saveStatus({ state: 'RUNNING', offset, tsMs: platform.clock.now() });
  }

  /** Removes sent deletions from the log. Returns false if they may still be there, and then the copy runs again. */
  async #complete(sent: readonly ExporterDeletion[]): Promise<boolean> {
    if (this.#isStopped) return false;
    if (sent.length === 0) return true;
    const isSaved = await this.#save(({ state }) => completeDeletions(state, sent));
    if (!isSaved) this.#hasChanged = true;
    return isSaved;
  }

  /** Processes items with pauses. Changes made during a pause are copied in the next run. */
  async #forEachWithPauses<Item>(items: Iterable<Item>, work: (item: Item) => void): Promise<void> {
    const { clock, timers } = this.#options.platform;
    let restAt = clock.monotonic() + MAX_TURN_MS;
    for (const item of items) {
      work(item);
      if (clock.monotonic() < restAt || this.#isStopped) continue;
      await sleep(timers, 0);
      restAt = clock.monotonic() + MAX_TURN_MS;
    }
  }

  /** The references of deleted versions are gone here. So a copy that another still refers to is tried again after the others. */
  async #executeAll(destination: Destination, steps: readonly ExportStep[]): Promise<void> {
    let pending = steps;
    while (pending.length > 0) {
      const postponed: ExportStep[] = [];
      const refusals = new Map<string, DestinationError>();
      for (const step of pending) {
        if (this.#isStopped) return;
        const key = copyKey(step.copy);
        try {
          if (!refusals.has(key)) await this.#execute(destination, step);
        } catch (error) {
          if (!(error instanceof DestinationError) || error.code !== REFERENCE_EXISTS) throw error;
          refusals.set(key, error);
        }
        if (refusals.has(key)) postponed.push(step);
      }
      if (postponed.length === pending.length) throw [...refusals.values()][0]!;
      pending = postponed;
    }
  }

  async #execute(destination: Destination, step: ExportStep): Promise<void> {
    const { copy } = step;
    switch (step.kind) {
      case 'register': {
        const scope = importScope(copy.subject);
        if (!this.#imported.has(scope)) await destination.importInto(scope);
        this.#imported.add(scope);
        await destination.register(copy.subject, step.body);
        break;
      }
      case 'delete':
        await destination.delete(copy, false);
        break;
      case 'forget':
        await destination.delete(copy, true);
        this.#copies.delete(copyKey(copy));
        // The destination removes the mode of a subject with its last version.
        this.#imported.delete(copy.subject);
        return;
    }
    this.#copies.set(copyKey(copy), copy);
  }

  /** Retries failures that may pass, and pauses the exporter after others. The reason is in its `trace`. */
  async #onFailure(error: Error): Promise<void> {
    const { node, name } = this.#options;
    // The failed request may have changed the destination.
    this.#copies.clear();
    this.#listed.clear();
    this.#imported.clear();
    const isPassing = error instanceof DestinationError && error.isPassing;
    logFailure(this.#logger, 'warn', 'an exporter failed', error, { exporter: name, willRetry: isPassing });
    const trace = error.message.slice(0, MAX_TRACE_LENGTH);
    const status = exporterStatus(node.registry, name);
    if (!isPassing || status.trace !== trace) await this.#saveStatus({ ...status, state: isPassing ? status.state : 'PAUSED', trace });
    if (!isPassing) return;
    this.#next(backoffMs(++this.#failures, FIRST_RETRY_MS, MAX_RETRY_MS));
  }

  async #saveStatus(status: ExporterStatus): Promise<void> {
    await this.#save((registry) => updateExporterProgress(registry, this.#options.name, status));
  }

  /** Progress that could not be logged is only lost time, because copying again changes nothing. */
  async #save(decide: (registry: Registry) => Decision<null>): Promise<boolean> {
    const { node, name } = this.#options;
    try {
      await node.write(operations.exporters, decide);
      return true;
    } catch (error) {
      logFailure(this.#logger, 'debug', 'cannot save the progress of an exporter', error, { exporter: name });
      return false;
    }
  }
}
