/** The client for `ClientsModule`: writes the events of `emit` with a producer of its own. */
import type { Producer, ProducerRecord, RecordMetadata } from '@millrace/client';
import { ClientProxy, type ReadPacket } from '@nestjs/microservices';
import { from, lastValueFrom, type Observable } from 'rxjs';
import { checkClientOptions, kafkaOf, nestLogger, type MillraceClientOptions, type TypedTopic } from './options.js';
import { recordOf } from './payloads.js';

/** Register it as `{ name, customClass: MillraceClient, options }`. */
export class MillraceClient extends ClientProxy {
  readonly #producer: Producer;
  readonly #topics: readonly TypedTopic[];
  /** The events that are not acknowledged yet. Some of them have not reached the producer. */
  readonly #pending = new Set<Promise<unknown>>();
  /** For each typed topic, settles when its latest event is encoded. */
  readonly #turns = new Map<TypedTopic, Promise<unknown>>();

  /** Opens no connection. @throws TypeError or RangeError naming the option that is wrong */
  constructor(options: MillraceClientOptions) {
    super();
    checkClientOptions(options);
    this.#producer = kafkaOf(options).producer(options.producer);
    this.#topics = options.topics ?? [];
  }

  /** Resolves at once, because the producer connects on first use. */
  connect(): Promise<Producer> {
    return Promise.resolve(this.#producer);
  }

  /** Sends the event, also without a subscriber. The observable emits where it was written, once the broker has acknowledged it. */
  override emit<Result = RecordMetadata[], Input = unknown>(pattern: unknown, data: Input): Observable<Result> {
    const written = lastValueFrom(super.emit<Result, Input>(pattern, data));
    const settled = written
      // Many programs never subscribe, and would lose the event in silence.
      .catch((error: unknown) => nestLogger.error('an event could not be written', { topic: pattern, error }))
      .finally(() => this.#pending.delete(settled));
    this.#pending.add(settled);
    return from(written);
  }

  /** @throws TypeError, because this transport has no request and reply */
  override send(): never {
    throw new TypeError('MillraceClient.send is not supported: use emit, or ClientKafka on @millrace/kafkajs for request and reply');
  }

  /** Waits for the events that were emitted, and closes the producer. `ClientsModule` calls it in `onApplicationShutdown`. */
  async close(): Promise<void> {
    await Promise.all(this.#pending);
    await this.#producer.close();
  }

  /** Returns the producer. */
  unwrap<T = Producer>(): T {
    return this.#producer as T; // the signature is that of NestJS
  }

  protected publish(): never {
    return this.send();
  }

  protected async dispatchEvent<T>({ pattern, data, metadata }: ReadPacket & { metadata?: object }): Promise<T> {
    const topic = this.normalizePattern(pattern);
    const typed = this.#topics.find(({ name }) => name === topic);
    const record = recordOf(topic, data, metadata, typed);
    const written = await this.#producer.send(typed === undefined ? record : await this.#encodeInTurn(typed, record));
    // ClientKafka emits an array too.
    return [written] as T;
  }

  /** An event that waits for the registry must not be overtaken by a later one, such as a tombstone. */
  #encodeInTurn(typed: TypedTopic, record: ProducerRecord): Promise<ProducerRecord> {
    const encoded = typed.encode(record as never); // the topic checks key and value
    const inTurn = Promise.allSettled([this.#turns.get(typed), encoded]).then(() => encoded);
    this.#turns.set(typed, inTurn);
    return inTurn;
  }
}
