/** One producer of a `MillraceClient` with its unacknowledged events, from its first use until it closes. */
import type { Producer, ProducerRecord, RecordMetadata } from '@millrace/client';
import type { LostEvents } from './lost-events.js';
import { UnwrittenRecordsError, withTimeout } from './millrace.js';
import { kafkaOf, nestLogger, platformOf, type MillraceClientOptions, type TypedTopic } from './options.js';

export class EventWriter {
  readonly producer: Producer;
  readonly #options: MillraceClientOptions;
  readonly #lost: LostEvents;
  /** The topic of each event that is not acknowledged yet. Some of them have not reached the producer. */
  readonly #pending = new Map<Promise<unknown>, unknown>();
  /** For each typed topic, settles when its latest event is encoded. */
  readonly #turns = new Map<TypedTopic, Promise<unknown>>();
  #closing: Promise<void> | null = null;
  #isClosed = false;

  /** Opens no connection. @throws TypeError or RangeError naming the option that is wrong */
  constructor(options: MillraceClientOptions, lost: LostEvents) {
    this.#options = options;
    this.#lost = lost;
    this.producer = kafkaOf(options).producer(options.producer);
  }

  /** True once the producer refuses records. While `close` still waits for earlier events, it accepts more. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Makes `close` wait for the event, and logs its failure: many programs never subscribe, and would lose it in silence. */
  watch(topic: unknown, written: Promise<unknown>): void {
    const settled: Promise<unknown> = written.then(
      () => this.#pending.delete(settled),
      (error: unknown) => {
        // An abandoned event is in the log already.
        if (this.#pending.delete(settled)) nestLogger.error('an event could not be written', { topic, error });
      },
    );
    this.#pending.set(settled, topic);
  }

  async write(record: ProducerRecord, typed: TypedTopic | undefined): Promise<RecordMetadata> {
    return this.producer.send(typed === undefined ? record : await this.#encodeInTurn(typed, record));
  }

  close(): Promise<void> {
    return (this.#closing ??= this.#close());
  }

  async #close(): Promise<void> {
    const { closeTimeoutMs } = this.#options;
    const hurry = new AbortController();
    let producerClosed: Promise<void> | undefined;
    const closeProducer = (): Promise<void> => {
      this.#isClosed = true;
      // Concurrent calls of the producer's `close` would each report the same records.
      return (producerClosed ??= this.producer.close({ signal: hurry.signal }).catch((error: unknown) => {
        if (!(error instanceof UnwrittenRecordsError)) throw error;
        this.#lost.add(error.count, error.cause);
      }));
    };
    const closed = Promise.all(this.#pending.keys()).then(closeProducer);
    if (closeTimeoutMs === undefined) return closed;
    await withTimeout(platformOf(this.#options).timers, closeTimeoutMs, closed, () => {
      this.#abandonEvents();
      hurry.abort();
      return closeProducer();
    });
  }

  #abandonEvents(): void {
    const counts = new Map<unknown, number>();
    for (const topic of this.#pending.values()) counts.set(topic, (counts.get(topic) ?? 0) + 1);
    this.#pending.clear();
    const message = `events were not acknowledged within closeTimeoutMs=${this.#options.closeTimeoutMs}, and may be lost`;
    for (const [topic, events] of counts) nestLogger.error(message, { topic, events });
  }

  /** An event that waits for the registry must not be overtaken by a later one, such as a tombstone. */
  #encodeInTurn(typed: TypedTopic, record: ProducerRecord): Promise<ProducerRecord> {
    const encoded = typed.encode(record as never); // the topic checks key and value
    const inTurn = Promise.allSettled([this.#turns.get(typed), encoded]).then(() => encoded);
    this.#turns.set(typed, inTurn);
    return inTurn;
  }
}
