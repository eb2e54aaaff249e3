import { brokerConfig, groupConfig, type Settings } from '@millrace/config';
import { uuidFromBytes } from '@millrace/protocol/internal';
import {
  type CoordinatorRecord,
  defaultGroupConfig,
  type Decision,
  decodeCoordinatorRecord,
  type EncodedRecord,
  encodeCoordinatorRecord,
  type GroupConfig,
  type GroupContext,
  GroupCoordinator,
  type GroupEnvironment,
  type GroupTopic,
  type GroupTopics,
} from '../src/index.js';

const broker = brokerConfig({ dynamicBroker: new Map(), dynamicDefault: new Map(), static: new Map() }).config;

export function topicsOf(...topics: readonly (Pick<GroupTopic, 'id' | 'name' | 'partitionCount'> & Partial<GroupTopic>)[]): GroupTopics {
  const all = topics.map((topic) => ({ racks: () => [], ...topic }));
  return {
    version: 1,
    byId: (id) => all.find((topic) => topic.id === id),
    byName: (name) => all.find((topic) => topic.name === name),
    names: () => all.map(({ name }) => name),
  };
}

/** Stands in for the broker: a log, a clock, deadlines in order, and responses by token. Every append is committed at once. */
export class Driver {
  readonly config: GroupConfig;
  readonly log: EncodedRecord[] = [];
  readonly responses = new Map<unknown, unknown>();
  readonly deadlines = new Map<string, number>();
  now = 1_000_000;
  /** What requests and deadlines get as the time of day, if that clock stands still. */
  wallClockMs: number | null = null;
  /** Settings of every group. */
  settings: Record<string, string> = {};
  topics: GroupTopics = topicsOf();
  coordinator: GroupCoordinator;
  /** The records of the last decision. */
  written: CoordinatorRecord[] = [];
  #known: { readonly of: object; readonly settings: Settings } | null = null;
  #tokens = 0;
  #uuids = 0;

  constructor(config: Partial<GroupConfig> = {}) {
    this.config = { ...defaultGroupConfig, ...config };
    this.coordinator = this.newCoordinator();
  }

  get environment(): GroupEnvironment {
    return { ...this.config, monotonic: () => this.now, topics: () => this.topics, settingsOf: () => this.#groupSettings() };
  }

  #groupSettings(): Settings {
    if (this.#known?.of !== this.settings) this.#known = { of: this.settings, settings: groupConfig(this.settings, broker) };
    return this.#known.settings;
  }

  newCoordinator(): GroupCoordinator {
    return new GroupCoordinator(this.environment);
  }

  /** Makes and applies a decision. Returns the token of its response. */
  request(decide: (coordinator: GroupCoordinator, context: GroupContext) => Decision, context: Partial<GroupContext> = {}): number {
    const token = ++this.#tokens;
    const full = {
      clientId: 'client',
      clientHost: '/127.0.0.1',
      apiVersion: 9,
      now: this.wallClockMs ?? this.now,
      random: () => this.#uuid(),
      token,
      ...context,
    };
    this.apply(decide(this.coordinator, full));
    return token;
  }

  /** The response to the request; throws if there is none yet. */
  response<T>(token: number): T {
    if (!this.responses.has(token)) throw new Error(`request ${token} has no response`);
    return this.responses.get(token) as T;
  }

  apply(decision: Decision): void {
    this.written = decision.records;
    for (const record of decision.records) this.append(record, decision.producer?.producerId);
    for (const event of decision.events) this.coordinator.advance(event, this.now);
    for (const { id, atMs, onlyIfAbsent } of decision.deadlines) {
      if (onlyIfAbsent === true && this.deadlines.has(id)) continue;
      if (atMs === null) this.deadlines.delete(id);
      else this.deadlines.set(id, atMs + this.now - (this.wallClockMs ?? this.now));
    }
    for (const { token, body } of decision.responses) {
      if (this.responses.has(token)) throw new Error(`request ${String(token)} got two responses`);
      this.responses.set(token, body);
    }
  }

  append(record: CoordinatorRecord, producerId = -1): void {
    const encoded = encodeCoordinatorRecord(record);
    const offset = this.log.push(encoded) - 1;
    this.coordinator.replay(decodeCoordinatorRecord(encoded.key, encoded.value), {
      offset,
      producerId,
      producerEpoch: producerId === -1 ? -1 : 0,
    });
  }

  /** Moves the clock, and handles each deadline when it is due. */
  pass(ms: number): void {
    const end = this.now + ms;
    for (;;) {
      const next = [...this.deadlines].filter(([, at]) => at <= end).toSorted((a, b) => a[1] - b[1])[0];
      if (next === undefined) break;
      this.deadlines.delete(next[0]);
      this.now = Math.max(this.now, next[1]);
      this.apply(this.coordinator.deadline(next[0], this.wallClockMs ?? this.now));
    }
    this.now = end;
  }

  /** The partition moves: the new coordinator knows only the log. */
  failOver(): void {
    this.apply(this.coordinator.onUnloaded());
    this.deadlines.clear();
    this.coordinator = this.newCoordinator();
    this.log.forEach(({ key, value }, offset) => {
      this.coordinator.replay(decodeCoordinatorRecord(key, value), { offset, producerId: -1, producerEpoch: -1 });
    });
    this.apply(this.coordinator.onLoaded(this.now));
  }

  #uuid(): string {
    const value = new Uint8Array(16);
    new DataView(value.buffer).setUint32(12, ++this.#uuids);
    return uuidFromBytes(value);
  }
}
