/** Runs a sample of the manual on a simulated machine. The code stays as written: only `Kafka`, `process`, `console` and timers are ours. */
import { format } from 'node:util';
import * as client from '@millrace/client';
import type { SimulatedNode } from '@millrace/platform/simulated';
import { pause } from '../world.js';

export interface Surroundings {
  readonly bootstrapServers: string;
  /** The guides ask for a different transactional ID in each instance. A replacement has the number of its predecessor. */
  readonly instance: number;
  readonly consumerOptions: Partial<client.ConsumerOptions>;
  /** The handler has done its work when it first awaits. */
  readonly worksAtOnce?: boolean | undefined;
  /** Stands for the services that a handler calls, so it can be slow or fail. */
  beforeHandler(records: readonly client.ConsumerRecord[]): Promise<void>;
  onProcessed(records: readonly client.ConsumerRecord[]): void;
}

type Handler = (processing: { message?: client.ConsumerRecord; messages?: client.ConsumerRecord[] }) => unknown;

const AsyncFunction = (async () => {}).constructor as new (...parts: string[]) => (...values: unknown[]) => Promise<void>;

export class Program {
  readonly node: SimulatedNode;
  readonly printed: string[] = [];
  readonly consumers: client.Consumer[] = [];
  readonly ended: Promise<void>;
  readonly #onTerminate: (() => unknown)[] = [];

  constructor(node: SimulatedNode, code: string, surroundings: Surroundings) {
    this.node = node;
    const globals = {
      ...client,
      Kafka: kafkaOn(node, surroundings, this.consumers),
      process: { once: (signal: string, listener: () => unknown) => signal === 'SIGTERM' && this.#onTerminate.push(listener) },
      console: { log: (...values: unknown[]) => this.printed.push(format(...values)) },
      performance: { now: () => node.platform.clock.monotonic() },
      setTimeout: (delayMs: number) => pause(node.platform, delayMs),
    };
    const main = new AsyncFunction(...Object.keys(globals), code.replaceAll(/^import .*$/gm, ''));
    this.ended = main(...Object.values(globals));
  }

  /** Sends SIGTERM. Returns false if the program has no listener, so that the signal kills it. */
  terminate(): boolean {
    const listeners = this.#onTerminate.splice(0);
    for (const listener of listeners) listener();
    return listeners.length > 0;
  }
}

function kafkaOn(node: SimulatedNode, surroundings: Surroundings, consumers: client.Consumer[]): typeof client.Kafka {
  return class extends client.Kafka {
    constructor({ brokers: _, ...options }: client.ClientOptions) {
      super({ ...options, bootstrapServers: surroundings.bootstrapServers, platform: node.platform, clientId: node.name });
    }

    override producer<K, V>(options: Partial<client.ProducerOptions<K, V>> = {}): client.Producer<K, V> {
      const { transactionalId } = options;
      return super.producer({ ...options, ...(transactionalId && { transactionalId: `${transactionalId}-${surroundings.instance}` }) });
    }

    override consumer(options: Partial<client.ConsumerOptions> = {}): client.Consumer {
      const consumer = super.consumer({ ...options, ...surroundings.consumerOptions });
      consumers.push(consumer);
      return observed(consumer, surroundings);
    }

    override shareConsumer(options: client.ShareConsumerOptions): client.ShareConsumer {
      return observed(super.shareConsumer(options), surroundings);
    }
  };
}

function observed<Reader extends client.Consumer | client.ShareConsumer>(reader: Reader, surroundings: Surroundings): Reader {
  const run = reader.run.bind(reader) as (options: object) => Promise<void>;
  const poll = reader.poll.bind(reader);
  const around =
    (handler: Handler): Handler =>
    async (processing) => {
      const records = processing.messages ?? [processing.message!];
      await surroundings.beforeHandler(records);
      const result = handler(processing);
      if (surroundings.worksAtOnce !== true) await result;
      surroundings.onProcessed(records);
      return result;
    };
  return Object.assign(reader, {
    run: (options: { eachMessage?: Handler; eachBatch?: Handler }) => {
      const name = options.eachMessage === undefined ? 'eachBatch' : 'eachMessage';
      return run({ ...options, [name]: around(options[name]!) });
    },
    poll: async (options: client.PollOptions) => {
      const polled = await poll(options);
      surroundings.onProcessed(polled.records);
      return polled;
    },
  });
}
