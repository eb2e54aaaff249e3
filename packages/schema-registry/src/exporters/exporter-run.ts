/** Runs one exporter: copies everything that is missing at the destination, and again after each change. */
import type { Logger, Platform, Timer } from '@millrace/platform';
import { backoffMs, sleep } from '@millrace/platform/internal/waiting';
import { exporterStatus, updateExporterProgress, type Exporter, type ExporterStatus } from '../core/exporter.js';
import { contextOf } from '../core/qualified-subject.js';
import type { RegistryNode } from '../registry-node.js';
import { operations } from '../store/operation.js';
import { DestinationError, type Destination } from './destination.js';
import {
  copyKey,
  ExportPlan,
  importScope,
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
    const wanted: WantedCopy[] = [];
    await this.#forEachWithPauses(wantedCopies(state, exporter), (found) => void wanted.push(...found));
    const unwanted = unwantedCopies(state, exporter);
    const contexts = new Set([...wanted.map(({ copy }) => contextOf(copy.subject)), ...unwanted.map(({ subject }) => contextOf(subject))]);
    for (const context of contexts) {
      if (this.#listed.has(context)) continue;
      for (const [key, copy] of await destination.list(context)) this.#copies.set(key, copy);
      this.#listed.add(context);
    }
    const plan = new ExportPlan(exporter, this.#copies);
    await this.#forEachWithPauses(wanted, (copy) => plan.want(copy));
    for (const copy of unwanted) plan.forget(copy);
    const { steps } = plan;
    for (const step of steps) {
      if (this.#isStopped) return;
      await this.#execute(destination, step);
    }
    const status = exporterStatus(node.registry, name);
    if (this.#isStopped || (status.state === 'RUNNING' && status.trace === undefined && steps.length === 0)) return;
    await this.#saveStatus({ state: 'RUNNING', offset, tsMs: platform.clock.now() });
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
        return;
    }
    this.#copies.set(copyKey(copy), copy);
  }

  /** Retries failures that may pass, and pauses the exporter after others. The reason is in its `trace`. */
  async #onFailure(error: Error): Promise<void> {
    const { node, name } = this.#options;
    const isPassing = error instanceof DestinationError && error.isPassing;
    this.#logger.warn('an exporter failed', { exporter: name, error: error.message, willRetry: isPassing });
    const trace = error.message.slice(0, MAX_TRACE_LENGTH);
    const status = exporterStatus(node.registry, name);
    if (!isPassing || status.trace !== trace) await this.#saveStatus({ ...status, state: isPassing ? status.state : 'PAUSED', trace });
    if (!isPassing) return;
    this.#next(backoffMs(++this.#failures, FIRST_RETRY_MS, MAX_RETRY_MS));
  }

  /** Progress that could not be logged is only lost time, because copying again changes nothing. */
  async #saveStatus(status: ExporterStatus): Promise<void> {
    const { node, name } = this.#options;
    try {
      await node.write(operations.exporters, (registry) => updateExporterProgress(registry, name, status));
    } catch (error) {
      this.#logger.debug('cannot save the progress of an exporter', { exporter: name, error: (error as Error).message });
    }
  }
}
