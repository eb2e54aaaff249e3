/** The instrumentation events of one client. */
import type { Clock } from '@millrace/platform';
import { checkFunction, refuse } from './arguments.js';
import type { Logger } from './types/client.js';
import type { AdminEvents, ConsumerEvents, InstrumentationEvent, ProducerEvents } from './types/events.js';

type Listener = (event: InstrumentationEvent<never>) => unknown;

const common = <Kind extends string>(kind: Kind) =>
  ({
    CONNECT: `${kind}.connect`,
    DISCONNECT: `${kind}.disconnect`,
    REQUEST: `${kind}.network.request`,
    REQUEST_TIMEOUT: `${kind}.network.request_timeout`,
    REQUEST_QUEUE_SIZE: `${kind}.network.request_queue_size`,
  }) as const;

export const adminEvents: AdminEvents = common('admin');
export const producerEvents: ProducerEvents = common('producer');
export const consumerEvents: ConsumerEvents = {
  ...common('consumer'),
  GROUP_JOIN: 'consumer.group_join',
  REBALANCING: 'consumer.rebalancing',
  RECEIVED_UNSUBSCRIBED_TOPICS: 'consumer.received_unsubscribed_topics',
  HEARTBEAT: 'consumer.heartbeat',
  FETCH_START: 'consumer.fetch_start',
  FETCH: 'consumer.fetch',
  START_BATCH_PROCESS: 'consumer.start_batch_process',
  END_BATCH_PROCESS: 'consumer.end_batch_process',
  COMMIT_OFFSETS: 'consumer.commit_offsets',
  STOP: 'consumer.stop',
  CRASH: 'consumer.crash',
};

let nextId = 0;

export class Events {
  readonly #names: Readonly<Record<string, string>>;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** A list is replaced and never changed, so a listener may remove itself during an event. */
  readonly #listeners = new Map<string, readonly { readonly listener: Listener }[]>();

  constructor(names: AdminEvents | ProducerEvents | ConsumerEvents, clock: Clock, logger: Logger) {
    this.#names = names;
    this.#clock = clock;
    this.#logger = logger;
  }

  readonly on = (type: string, listener: Listener): (() => void) => {
    const types = Object.values(this.#names);
    if (!types.includes(type)) refuse('on: eventName', type, `one of ${types.join(', ')}`);
    checkFunction('on: listener', listener);
    const entry = { listener };
    this.#listeners.set(type, [...(this.#listeners.get(type) ?? []), entry]);
    return () =>
      void this.#listeners.set(
        type,
        this.#listeners.get(type)!.filter((other) => other !== entry),
      );
  };

  /** `payload` is called only if somebody listens. A listener that fails is logged, and stops nothing. */
  emit(name: keyof ConsumerEvents, payload?: () => object): void {
    const type = this.#names[name]!;
    const entries = this.#listeners.get(type);
    if (entries === undefined || entries.length === 0) return;
    // The ID is a number in kafkajs too, although its types say string.
    const event = { id: nextId++, type, timestamp: this.#clock.now(), payload: payload?.() } as unknown as InstrumentationEvent<never>;
    for (const { listener } of entries)
      new Promise((resolve) => resolve(listener(event))).catch((error: Error) =>
        this.#logger.error(`a listener for ${type} failed: ${error?.message}`, { eventName: type, stack: error?.stack }),
      );
  }
}
