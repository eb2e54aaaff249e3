/** The server: passes the records of one `consumer.run` to the handlers of `@EventPattern`. Retries, dead letters and commits are left to the run. */
import type { ClientEvents, Consumer, Health, HealthOptions, MessageProcessing, Producer, RunOptions } from '@millrace/client';
import type { Timer } from '@millrace/platform';
import { Server, type CustomTransportStrategy, type MessageHandler } from '@nestjs/microservices';
import { CloseTimer } from './close-timer.js';
import { MillraceContext } from './context.js';
import { callHandler } from './handler-errors.js';
import { MILLRACE_TRANSPORT, type HandlerProblem } from './handlers.js';
import { numberOption, runOptionTable, warn } from './millrace.js';
import { kafkaOf, nestLogger, platformOf, type MillraceModuleOptions } from './options.js';
import { PayloadParser, readPayload } from './payloads.js';

const START_WARNING_MS = 30_000;

/** `MillraceModule` provides it. Pass it to NestJS as the `strategy` of a microservice. */
export class MillraceServer extends Server implements CustomTransportStrategy {
  override transportId: symbol = MILLRACE_TRANSPORT;
  readonly #options: MillraceModuleOptions;
  readonly #producer: Producer;
  readonly #consumer: Consumer | null;
  readonly #parser: PayloadParser;
  readonly #closeTimer: CloseTimer | null;
  readonly #problems: readonly HandlerProblem[];
  readonly #handlers = new Map<string, MessageHandler[]>();
  #isListening = false;
  #isBootstrapped = false;
  #hasStarted = false;
  #isClosing = false;
  #startWarning: Timer | undefined;

  /** @internal */
  constructor(options: MillraceModuleOptions, producer: Producer, problems: readonly HandlerProblem[]) {
    super();
    if (problems === undefined) throw new TypeError('new MillraceServer(): import MillraceModule, and use app.get(MillraceServer)');
    this.#options = options;
    this.#producer = producer;
    this.#problems = problems;
    this.#parser = new PayloadParser(options.parser);
    const { closeTimeoutMs } = options;
    this.#closeTimer = closeTimeoutMs === undefined ? null : new CloseTimer(platformOf(options).timers, closeTimeoutMs);
    this.#consumer = options.consumer === undefined ? null : kafkaOf(options).consumer(options.consumer);
  }

  /** NestJS would chain the handlers of a topic. They are kept apart, so that each has its own error. */
  override addHandler(pattern: unknown, handler: MessageHandler, isEventHandler: boolean = false): void {
    if (isEventHandler && typeof pattern === 'string') this.#handlers.set(pattern, [...(this.#handlers.get(pattern) ?? []), handler]);
  }

  /** NestJS calls it. It does not wait for a broker or for the group. */
  listen(callback: (error?: unknown) => void): void {
    this.#listen().then(() => callback(), callback);
  }

  /** @internal Called when all providers are initialized. A hybrid application listens before that. */
  async onBootstrapped(): Promise<void> {
    this.#isBootstrapped = true;
    await this.#startIfReady();
  }

  /** Waits for running handlers, commits, and leaves the group. NestJS calls it. */
  async close(): Promise<void> {
    this.#isClosing = true;
    this.#startWarning?.cancel();
    if (this.#consumer !== null) await this.#closeConsumer(this.#consumer);
    this._status$.next('disconnected');
  }

  /** The consumer's `health`, or the producer's if the module has no option `consumer`. */
  async health(options?: HealthOptions): Promise<Health> {
    const health = await (this.#consumer ?? this.#producer).health(options);
    if (this.#consumer === null || this.#hasStarted || !health.isHealthy) return health;
    return { ...health, isHealthy: false, problems: ['the Millrace server has not started'], problemCodes: ['NOT_IN_GROUP'] };
  }

  /** Listens to an event of the consumer. */
  on(event: string, listener: Function): () => void {
    return this.unwrap().on(event as keyof ClientEvents, listener as () => void); // the signature is that of NestJS
  }

  /** Returns the consumer. */
  unwrap<T = Consumer>(): T {
    if (this.#consumer === null) throw new TypeError("MillraceModule: the server needs the option consumer: { groupId: 'orders' }");
    return this.#consumer as T; // the signature is that of NestJS
  }

  async #listen(): Promise<void> {
    this.unwrap();
    if (this.#isListening) throw new TypeError('the Millrace server is listening already: connect it only once');
    const fatal = this.#problems.find(({ isFatal }) => isFatal);
    if (fatal !== undefined) throw new TypeError(fatal.message);
    for (const { message } of this.#problems) warn(nestLogger, 'MLR_UNSERVED_HANDLER', message);
    this.#isListening = true;
    await this.#startIfReady();
  }

  /** A handler that ran before `onModuleInit` would fail against a pool that is not open, and make a dead letter of a good record. */
  async #startIfReady(): Promise<void> {
    const consumer = this.#consumer;
    if (consumer === null || this.#hasStarted || this.#isClosing) return;
    this.#startWarning?.cancel();
    if (!this.#isListening) return this.#warnLater('connect MillraceServer as a microservice, and start it');
    if (!this.#isBootstrapped) return this.#warnLater('call app.listen() or app.init(), and check that onModuleInit of each provider ends');
    if (this.#handlers.size === 0) return warnOfIdleServer('it has no handler with @EventPattern');
    consumer.subscribe([...this.#handlers.keys()]);
    const running = consumer.run(this.#runOptions());
    // With a wrong option the promise is rejected already, and the application fails at startup.
    await Promise.race([running, Promise.resolve()]);
    this.#hasStarted = true;
    this._status$.next('connected');
    void running.catch((error: unknown) => this.#fail(error));
  }

  async #closeConsumer(consumer: Consumer): Promise<void> {
    if (this.#closeTimer !== null) {
      // Only a run that has started has checked its options.
      const stopTimeoutMs = this.#hasStarted ? numberOption(runOptionTable, this.#runOptions(), 'stopTimeoutMs') : 0;
      return this.#closeTimer.close(consumer, stopTimeoutMs);
    }
    // The timeout of `close` must not shorten `stopTimeoutMs`.
    await consumer.stop();
    await consumer.close();
  }

  #warnLater(remedy: string): void {
    const { timers } = platformOf(this.#options);
    this.#startWarning = timers.schedule(START_WARNING_MS, () => warnOfIdleServer(remedy), { keepAlive: false });
  }

  #runOptions(): RunOptions {
    const { deadLetter, ...others } = this.#options.run ?? {};
    const eachMessage = (processing: MessageProcessing): Promise<void> => {
      const call = this.#process(processing);
      return this.#closeTimer?.pauseDuring(call) ?? call;
    };
    const options: RunOptions = { ...others, eachMessage };
    if (deadLetter === undefined) return options;
    return { ...options, deadLetter: { ...deadLetter, producer: deadLetter?.producer ?? this.#producer } };
  }

  async #process(processing: MessageProcessing): Promise<void> {
    const { topic } = processing.origin;
    const handlers = this.#handlers.get(topic);
    // A retry topic can have records of a handler that was removed.
    if (handlers === undefined) throw Object.assign(new Error(`no handler has @EventPattern('${topic}')`), { retriable: false });
    const typed = this.#options.topics?.find(({ name }) => name === topic);
    const { payload, message } = await readPayload(processing, typed, this.#parser);
    const context = new MillraceContext([message, processing, this.unwrap(), this.#producer]);
    // A retry or a shutdown must not begin while another handler of the record still runs.
    const results = await this.#withHooks(context, () => Promise.allSettled(handlers.map((one) => callHandler(one, payload, context))));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  /** Tracers set these hooks, which early versions of NestJS 11 lack. A hook need not return the promise of its work. */
  #withHooks<T>(context: MillraceContext, work: () => Promise<T>): Promise<T> {
    if (this.onProcessingStartHook === undefined) return work();
    // A tracer finds its trace through the async context that its start hook has entered, so the end hook runs in there too.
    const workAndEnd = (): Promise<T> => work().finally(() => void this.onProcessingEndHook?.(this.transportId, context));
    return new Promise<T>((resolve, reject) => {
      const hooked: unknown = this.onProcessingStartHook(this.transportId, context, () => workAndEnd().then(resolve, reject));
      Promise.resolve(hooked).catch(reject);
    });
  }

  /** Its rejection is left unhandled on purpose: a service that consumes nothing must not look alive. */
  async #fail(error: unknown): Promise<void> {
    nestLogger.error('the run has failed, and this service consumes no more records', { error });
    if (this.#isClosing) return;
    await this.close();
    if (this.#options.onRunError === undefined) throw error;
    await this.#options.onRunError(error);
  }
}

function warnOfIdleServer(reason: string): void {
  warn(nestLogger, 'MLR_IDLE_SERVER', `the Millrace server consumes nothing: ${reason}`);
}
