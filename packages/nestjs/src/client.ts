/** The client for `ClientsModule`: writes the events of `emit` with a producer of its own. */
import type { Producer, RecordMetadata } from '@millrace/client';
import { ClientProxy, type ReadPacket } from '@nestjs/microservices';
import { defer, lastValueFrom, type Observable } from 'rxjs';
import { EventWriter } from './event-writer.js';
import { LostEvents } from './lost-events.js';
import { warn } from './millrace.js';
import { checkClientOptions, nestLogger, platformOf, type MillraceClientOptions } from './options.js';
import { recordOf } from './payloads.js';

/** After the last application, nothing closes a producer that a late event has made. Its connections must not keep the process alive. */
const IDLE_AFTER_CLOSE_MS = 200;
const LATE_EVENT = 'an event was emitted after a signal had closed its client. It is lost unless a shutdown hook awaits it';

/**
 * Register it as `{ name, customClass: MillraceClient, options }`. `ClientsModule.register` builds one client for all applications of a
 * process, and each of them closes it. So a closed client makes a new producer when it is used again.
 */
export class MillraceClient extends ClientProxy {
  readonly #options: MillraceClientOptions;
  readonly #lost: LostEvents;
  #writer: EventWriter;
  /** The last writer that a signal has closed. */
  #signalled: EventWriter | null = null;

  /** Opens no connection. @throws TypeError or RangeError naming the option that is wrong */
  constructor(options: MillraceClientOptions) {
    super();
    checkClientOptions(options);
    this.#options = options;
    this.#lost = new LostEvents(platformOf(options), 'events without a subscriber');
    this.#writer = new EventWriter(options, this.#lost);
  }

  /** Resolves at once, because the producer connects on first use. */
  connect(): Promise<Producer> {
    return Promise.resolve(this.#openWriter().producer);
  }

  /** Sends the event, also without a subscriber. The observable emits where it was written, once the broker has acknowledged it. */
  override emit<Result = RecordMetadata[], Input = unknown>(pattern: unknown, data: Input): Observable<Result> {
    const written = lastValueFrom(super.emit<Result, Input>(pattern, data));
    this.#openWriter().watch(pattern, written);
    const onSubscribed = this.#lost.watch(written);
    return defer(() => {
      onSubscribed();
      return written;
    });
  }

  /** @throws TypeError, because this transport has no request and reply */
  override send(): never {
    throw new TypeError('MillraceClient.send is not supported: use emit, or ClientKafka on @millrace/kafkajs for request and reply');
  }

  /**
   * Waits for the events that were emitted, and closes the producer. `ClientsModule` calls it as `onApplicationShutdown`, with the signal or
   * undefined. It then leaves lost events to the exit code, because NestJS would skip the hooks of other modules after a rejection.
   * @throws UnwrittenRecordsError if events without a subscriber have failed
   */
  async close(...hook: [signal?: string]): Promise<void> {
    if (typeof hook[0] === 'string') this.#signalled = this.#writer;
    await this.#writer.close();
    if (hook.length === 0) this.#lost.report();
  }

  /** Returns the producer. */
  unwrap<T = Producer>(): T {
    return this.#openWriter().producer as T; // the signature is that of NestJS
  }

  protected publish(): never {
    return this.send();
  }

  protected async dispatchEvent<T>({ pattern, data, metadata }: ReadPacket & { metadata?: object }): Promise<T> {
    const topic = this.normalizePattern(pattern);
    const typed = this.#options.topics?.find(({ name }) => name === topic);
    // NestJS raises the signal again after the last hook. That ends the process, even if the new producer still has events.
    if (this.#signalled?.isClosed === true) warn(nestLogger, 'MLR_LATE_EVENT', LATE_EVENT, { fields: { topic } });
    const written = await this.#openWriter().write(recordOf(topic, data, metadata, typed), typed);
    // ClientKafka emits an array too.
    return [written] as T;
  }

  #openWriter(): EventWriter {
    if (!this.#writer.isClosed) return this.#writer;
    const producer = { ...this.#options.producer, connectionsMaxIdleMs: IDLE_AFTER_CLOSE_MS };
    return (this.#writer = new EventWriter({ ...this.#options, producer }, this.#lost));
  }
}
