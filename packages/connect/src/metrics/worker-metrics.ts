/** Kafka's MBeans of a worker and its connectors (KIP-196, KIP-475). They count only what runs in this worker. */
import { Measurement, type Metrics, type Platform, type Readings } from '@millrace/platform';
import type { Connector } from '../connector.js';
import type { RunState } from '../herder/status-state.js';
import { Beans, outcomesOf, pluginOf } from './beans.js';
import type { TaskMetrics } from './task-metrics.js';

const countedStates: readonly RunState[] = ['RUNNING', 'PAUSED', 'FAILED', 'UNASSIGNED', 'DESTROYED', 'RESTARTING'];

export class WorkerMetrics {
  /** A start is recorded as 1, and a failed one as 0. */
  readonly connectorStarts: Measurement;
  readonly taskStarts: Measurement;
  readonly #metrics: Metrics;
  readonly #beans: Beans;
  readonly #noteCountOf: (connector: string) => number;
  readonly #connectors = new Map<string, Beans>();
  readonly #tasks = new Map<string, { readonly beans: Beans; readonly all: Set<TaskMetrics> }>();

  constructor({ metrics, clock }: Platform, noteCountOf: (connector: string) => number) {
    this.#noteCountOf = noteCountOf;
    this.connectorStarts = new Measurement(clock);
    this.taskStarts = new Measurement(clock);
    this.#metrics = metrics;
    this.#beans = new Beans(metrics);
    this.#beans.add('connect-worker-metrics', {
      'connector-count': () => this.#connectors.size,
      'task-count': () => [...this.#tasks.values()].reduce((sum, { all }) => sum + all.size, 0),
      ...startsOf('connector-startup', this.connectorStarts),
      ...startsOf('task-startup', this.taskStarts),
    });
  }

  /** `plugin` is null if this worker does not have the class of the connector. */
  setConnector(connector: string, plugin: Connector | null, state: RunState): void {
    this.#connectors.get(connector)?.close();
    this.#connectors.delete(connector);
    if (state === 'UNASSIGNED' || state === 'DESTROYED') return;
    const beans = new Beans(this.#metrics, { connector });
    this.#connectors.set(connector, beans);
    beans.add('connect-note-metrics', { count: () => this.#noteCountOf(connector) });
    beans.add('connector-metrics', {
      status: () => state.toLowerCase(),
      'connector-type': () => plugin?.kind ?? 'unknown',
      ...(plugin !== null && pluginOf('connector', plugin)),
    });
  }

  addTask(connector: string, task: TaskMetrics): void {
    const { beans, all } = this.#tasks.get(connector) ?? { beans: new Beans(this.#metrics, { connector }), all: new Set<TaskMetrics>() };
    this.#tasks.set(connector, { beans, all: all.add(task) });
    const counts = countedStates.map(
      (state) => [`connector-${state.toLowerCase()}-task-count`, () => [...all].filter((one) => one.state === state).length] as const,
    );
    beans.add('connect-worker-metrics', { 'connector-total-task-count': () => all.size, ...Object.fromEntries(counts) });
  }

  removeTask(connector: string, task: TaskMetrics): void {
    task.beans.close();
    const tasks = this.#tasks.get(connector);
    tasks?.all.delete(task);
    if (tasks?.all.size !== 0) return;
    tasks.beans.close();
    this.#tasks.delete(connector);
  }

  close(): void {
    for (const beans of [this.#beans, ...this.#connectors.values()]) beans.close();
  }
}

function startsOf(name: string, of: Measurement): Readings {
  return {
    [`${name}-attempts-total`]: () => of.count,
    [`${name}-success-total`]: () => of.total,
    [`${name}-failure-total`]: () => of.count - of.total,
    ...outcomesOf(name, of),
  };
}
