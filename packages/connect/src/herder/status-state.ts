/** The state of all connectors and tasks, and the topics that they use: replayed from `connect-status`. */
import { member, type LogRecord } from './config-state.js';

export type RunState = 'UNASSIGNED' | 'RUNNING' | 'PAUSED' | 'FAILED' | 'RESTARTING' | 'STOPPED' | 'DESTROYED';

export interface Status {
  readonly state: RunState;
  /** `host:port` of the worker. */
  readonly workerId: string;
  /** The stack of the error, if it has failed. For a task that runs, the tables that it does not deliver. */
  readonly trace: string | null;
  /** The generation of the group in which the worker wrote it. */
  readonly generation: number;
}

/** A task, or the connector itself if `task` is null. */
export interface Runnable {
  readonly connector: string;
  readonly task: number | null;
}

const prefixes = { connector: 'status-connector-', task: 'status-task-', topic: 'status-topic-' } as const;
const TOPIC_SEPARATOR = ':connector-';

/** DESTROYED removes the status. */
export function statusRecord(runnable: Runnable, { state, workerId, trace, generation }: Status): LogRecord {
  return { key: keyOf(runnable), value: state === 'DESTROYED' ? null : { state, trace, worker_id: workerId, generation } };
}

export function topicRecord(topic: string, connector: string, task: number, discoveredMs: number): LogRecord {
  return {
    key: `${prefixes.topic}${topic}${TOPIC_SEPARATOR}${connector}`,
    value: { topic: { name: topic, connector, task, discoverTimestamp: discoveredMs } },
  };
}

export function topicDeletion(topic: string, connector: string): LogRecord {
  return { key: `${prefixes.topic}${topic}${TOPIC_SEPARATOR}${connector}`, value: null };
}

export function keyOf({ connector, task }: Runnable): string {
  return task === null ? prefixes.connector + connector : `${prefixes.task}${connector}-${task}`;
}

export class StatusState {
  readonly #connectors = new Map<string, Status>();
  readonly #tasks = new Map<string, Map<number, Status>>();
  readonly #topics = new Map<string, Set<string>>();

  of({ connector, task }: Runnable): Status | null {
    return (task === null ? this.#connectors.get(connector) : this.#tasks.get(connector)?.get(task)) ?? null;
  }

  /** The tasks of a connector in their order. */
  tasksOf(connector: string): readonly (readonly [number, Status])[] {
    return [...(this.#tasks.get(connector) ?? [])].toSorted(([left], [right]) => left - right);
  }

  topicsOf(connector: string): readonly string[] {
    return [...(this.#topics.get(connector) ?? [])];
  }

  /** Returns the status in the record, also if it is stale. */
  replay({ key, value }: LogRecord): { readonly runnable: Runnable; readonly status: Status } | null {
    if (key.startsWith(prefixes.topic)) this.#replayTopic(key.slice(prefixes.topic.length), value);
    const [runnable, status] = [runnableOf(key), statusOf(value)];
    if (runnable === null) return null;
    if (!isStale(status, this.of(runnable))) this.#set(runnable, status);
    return status === null ? null : { runnable, status };
  }

  #set({ connector, task }: Runnable, status: Status | null): void {
    if (task === null) return set(this.#connectors, connector, status);
    const tasks = this.#tasks.get(connector) ?? new Map<number, Status>();
    set(tasks, task, status);
    set(this.#tasks, connector, tasks.size === 0 ? null : tasks);
  }

  #replayTopic(topicAndConnector: string, value: unknown): void {
    const at = topicAndConnector.indexOf(TOPIC_SEPARATOR);
    if (at < 0) return;
    const connector = topicAndConnector.slice(at + TOPIC_SEPARATOR.length);
    const topics = this.#topics.get(connector) ?? new Set<string>();
    if (value === null) topics.delete(topicAndConnector.slice(0, at));
    else topics.add(topicAndConnector.slice(0, at));
    set(this.#topics, connector, topics.size === 0 ? null : topics);
  }
}

function runnableOf(key: string): Runnable | null {
  if (key.startsWith(prefixes.connector)) return { connector: key.slice(prefixes.connector.length), task: null };
  const [, connector, index] = (key.startsWith(prefixes.task) ? /^(.*)-(\d+)$/s.exec(key.slice(prefixes.task.length)) : null) ?? [];
  return connector === undefined ? null : { connector, task: Number(index) };
}

/** A worker gives up what another has taken over. Other states always count, because generations begin again with a new group. */
function isStale(next: Status | null, current: Status | null): boolean {
  return next?.state === 'UNASSIGNED' && current !== null && current.workerId !== next.workerId && current.generation >= next.generation;
}

function set<Key, Value>(map: Map<Key, Value>, key: Key, value: Value | null): void {
  if (value === null) map.delete(key);
  else map.set(key, value);
}

function statusOf(value: unknown): Status | null {
  const [state, workerId, trace, generation] = [
    member(value, 'state'),
    member(value, 'worker_id'),
    member(value, 'trace'),
    member(value, 'generation'),
  ];
  if (typeof state !== 'string' || typeof workerId !== 'string') return null;
  return { state: state as RunState, workerId, trace: typeof trace === 'string' ? trace : null, generation: Number(generation ?? 0) };
}
