/** A source connector writes rounds of Avro orders, Streams counts them by key, and a sink connector receives the counts. Each can be of any release. */
import type { OptionTable, Schema, SourceContext } from '@millrace/connect';
import { expect } from 'vitest';
import { bundled, type Version } from './earlier-release.js';
import { type Packages, startWorker } from './installation.js';

export interface Services extends Required<Pick<Packages, 'connect' | 'platform' | 'registry' | 'streams'>> {
  readonly serde: typeof import('@millrace/serde');
  readonly converters: typeof import('@millrace/connect-schema-registry');
  readonly MILLRACE_VERSION: string;
}

export const keys = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
const ROUND_MS = 400;

/** One bundle has them all, because a worker and its converters must share their error classes. */
export function servicesOf(version: Version): Promise<Services> {
  const contents = [
    ...['connect', 'platform', 'serde', 'streams'].map((name) => `export * as ${name} from '@millrace/${name}';`),
    "export * as registry from '@millrace/schema-registry';",
    "export * as converters from '@millrace/connect-schema-registry';",
    "export { MILLRACE_VERSION } from '@millrace/connect/internal';",
  ];
  return bundled('services', version, contents.join('\n'));
}

export class CountingPipeline {
  /** The counts of each key in the order of their first delivery. A sink may get a record again. */
  readonly delivered = new Map(keys.map((key) => [key, new Set<number>()]));
  readonly #servers: string;
  readonly #registryUrls: string[];
  readonly #errors: Error[] = [];
  #newestRound = 0;
  #lastRound = Infinity;

  constructor(bootstrapServers: string, registryUrls: string[]) {
    this.#servers = bootstrapServers;
    this.#registryUrls = registryUrls;
  }

  startWorker(services: Services) {
    return startWorker(services, this.#servers, [this.#source(services), this.#sink(services)], 'connect', {
      converters: [services.converters.avroConverter],
      properties: {
        ...Object.fromEntries(['config', 'offset', 'status'].map((name) => [`${name}.storage.replication.factor`, '3'])),
        'exactly.once.source.support': 'enabled',
        'consumer.isolation.level': 'read_committed',
        'value.converter': 'io.confluent.connect.avro.AvroConverter',
        'value.converter.schema.registry.url': this.#registryUrls.join(','),
        'session.timeout.ms': '30000',
      },
    });
  }

  async startStreams({ serde, streams }: Services, stateDir: string) {
    const registry = new serde.SchemaRegistryClient({ urls: this.#registryUrls });
    const value = { serializer: serde.avroSerializer({ registry, schema: '"int"' }), deserializer: serde.avroDeserializer({ registry }) };
    const builder = new streams.StreamsBuilder();
    builder.stream('orders', { value }).groupByKey().count({ store: 'counts' }).toStream().to('counts', { value });
    const app = new streams.KafkaStreams(builder.build(), {
      applicationId: 'counter',
      bootstrapServers: this.#servers,
      stateDir,
      processingGuarantee: 'exactly_once_v2',
      replicationFactor: 3,
      // Without a cache, each order has its own result, so a loss cannot make up for a duplicate.
      cacheMaxBytes: 0,
      commitIntervalMs: ROUND_MS,
      consumer: { heartbeatIntervalMs: 500 },
      onError: (error) => void this.#errors.push(error),
    });
    await app.start();
    return { stop: () => app.close() };
  }

  /** Waits until a round that begins after this call has reached the sink. */
  progress(step: string): Promise<void> {
    return this.#untilDelivered(this.#newestRound + 1, step);
  }

  /** Ends the load, and returns the number of rounds. */
  async finish(): Promise<number> {
    this.#lastRound = this.#newestRound + 1;
    await this.#untilDelivered(this.#lastRound, 'the last round');
    return this.#lastRound;
  }

  async #untilDelivered(round: number, message: string): Promise<void> {
    const awaitedKeys = () => (this.#errors.length > 0 ? [] : keys.filter((key) => !this.delivered.get(key)!.has(round)));
    await expect.poll(awaitedKeys, { message }).toEqual([]);
    expect(this.#errors, message).toEqual([]);
  }

  #source({ connect }: Services) {
    return connect.defineSource({
      name: 'example.Orders',
      version: '1.0.0',
      options: {},
      isExactlyOnce: true,
      read: (context) => this.#orders(context, connect.schemaOf('int32')),
    });
  }

  async *#orders({ signal, sleep, offsetOf }: SourceContext<OptionTable>, valueSchema: Schema) {
    const common = { topic: 'orders', valueSchema, sourcePartition: { shop: 'main' } };
    let round = Number(offsetOf(common.sourcePartition)?.round ?? 0);
    while (!signal.aborted) {
      if (round < this.#lastRound) {
        round++;
        this.#newestRound = Math.max(this.#newestRound, round);
        yield keys.map((key) => ({ ...common, key, value: round, sourceOffset: { round } }));
      }
      await sleep(ROUND_MS);
    }
  }

  #sink({ connect }: Services) {
    const put = (records): void => {
      for (const { key, value } of records) this.delivered.get(key)!.add(value);
    };
    return connect.defineSink({ name: 'example.Counts', version: '1.0.0', options: {}, open: () => ({ put }) });
  }
}
