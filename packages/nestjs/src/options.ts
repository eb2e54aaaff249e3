/** The options of the module and of the client. The clients check their own, so only what would break this transport is checked here. */
import { inspect } from 'node:util';
import type {
  ClientLogger,
  ClientOptions,
  ConsumerOptions,
  ConsumerRecord,
  DeadLetterOptions,
  ProducerOptions,
  ProducerRecord,
  RunOptions,
} from '@millrace/client';
import type { Platform } from '@millrace/platform';
import { Logger } from '@nestjs/common';
import { checkedNumber, checkOptionNames, Kafka, nodePlatform, valueText } from './millrace.js';

/** A result of `defineTopic` in `@millrace/serde`. */
export interface TypedTopic {
  readonly name: string;
  encode(record: never): Promise<ProducerRecord>;
  decode(record: Pick<ConsumerRecord, 'key' | 'value' | 'headers'>): Promise<{ readonly key: unknown; readonly value: unknown }>;
}

type Address = 'bootstrapServers' | 'brokers';

export interface MillraceClientOptions {
  /** The options of every client, such as `bootstrapServers`. The client logs through NestJS unless you set `logger`. Required. */
  client: ClientOptions;
  /**
   * The options of the producer, which also writes retries and dead letters. Serializers and `transactionalId` are rejected. Default: none.
   */
  producer?: Omit<ProducerOptions, Address | 'keySerializer' | 'valueSerializer' | 'transactionalId'> | undefined;
  /** Typed topics, whose handlers get decoded values. Other topics are read and written as in NestJS's Kafka transport. Default: none. */
  topics?: readonly TypedTopic[] | undefined;
  /**
   * How many milliseconds the consumer and the producer each wait for the brokers at shutdown. Handlers have `stopTimeoutMs` before that.
   * Default: the waits of their `close`.
   */
  closeTimeoutMs?: number | undefined;
}

/** The options of `consumer.run`, without those that choose the handler or end the run. */
export interface MillraceRunOptions extends Omit<
  RunOptions,
  'eachMessage' | 'eachBatch' | 'eachBatchAutoResolve' | 'transaction' | 'callsPerTransaction' | 'stopAtEnd' | 'signal' | 'deadLetter'
> {
  /** The default of `producer` is the module's producer. */
  deadLetter?: Pick<DeadLetterOptions, 'topic'> & Partial<DeadLetterOptions>;
}

/** The options of NestJS's `KafkaParser`. Early versions of NestJS 11 have no limit, and ignore `maxMessageSize`. */
export interface MillraceParserOptions {
  /** Gives handlers each value as a Buffer. Default: false. */
  keepBinary?: boolean;
  /** A larger record fails without retries. Early versions of NestJS 11 ignore this. Default: 16777216 bytes (16 MiB). */
  maxMessageSize?: number;
}

export interface MillraceModuleOptions extends MillraceClientOptions {
  /** The options of the consumer. Its `groupId` is used without the suffix `-server`. Required, unless the application only produces. */
  consumer?: (Omit<ConsumerOptions, Address> & { groupId: string }) | undefined;
  /**
   * The options of `consumer.run`, except those for handlers, transactions and the end of the run. `deadLetter` needs only `topic`.
   * Default: none.
   */
  run?: MillraceRunOptions | undefined;
  /** The options of NestJS's `KafkaParser`: `{ keepBinary, maxMessageSize }`. Default: none. */
  parser?: MillraceParserOptions | undefined;
  /** Called when the run has failed and the consumer is closed. Default: an unhandled rejection, which ends the process. */
  onRunError?: ((error: unknown) => unknown) | undefined;
}

const EXAMPLE = "{ client: { bootstrapServers: 'localhost:9092' } }";
const clientOptionNames = { client: { typeOf: 'object' }, producer: { typeOf: 'object' }, topics: {}, closeTimeoutMs: {} } as const;
const moduleOptionNames = {
  ...clientOptionNames,
  consumer: { typeOf: 'object' },
  run: { typeOf: 'object' },
  parser: { typeOf: 'object' },
  onRunError: {},
} as const;
const parserOptionNames = { keepBinary: {}, maxMessageSize: { typeOf: 'number' } } as const;

/** @throws TypeError naming the option */
export function checkClientOptions(options: MillraceClientOptions): void {
  checkOptionNames<MillraceClientOptions>('MillraceClient', options, clientOptionNames, EXAMPLE);
  checkSharedOptions('MillraceClient', options);
  if (options.producer?.acks === 0)
    throw new TypeError("MillraceClient: producer.acks=0: expected 'all' or 1, because emit waits for the acknowledgement");
}

/** @throws TypeError naming the option */
export function checkModuleOptions(options: MillraceModuleOptions): void {
  const caller = 'MillraceModule';
  checkOptionNames<MillraceModuleOptions>(caller, options, moduleOptionNames, EXAMPLE);
  checkSharedOptions(caller, options);
  const { parser = {} } = options;
  checkOptionNames<MillraceParserOptions>(`${caller}: parser`, parser, parserOptionNames, '{ keepBinary: true }');
  if (typeof (parser.keepBinary ?? false) !== 'boolean')
    throw new TypeError(`${caller}: parser.keepBinary=${valueText(parser.keepBinary)}: expected true or false`);
  if (options.onRunError !== undefined && typeof options.onRunError !== 'function')
    throw new TypeError(`${caller}: onRunError: expected a function, got ${valueText(options.onRunError)}`);
  refuse(`${caller}: run`, options.run, ['eachMessage', 'eachBatch', 'transaction'], 'the handlers of @EventPattern get the records');
  refuse(`${caller}: run`, options.run, ['stopAtEnd', 'signal'], 'the run lasts until the application closes');
}

function checkSharedOptions(caller: string, { client, producer, topics = [], closeTimeoutMs }: MillraceClientOptions): void {
  if (client === undefined) throw new TypeError(`${caller}: option 'client' is missing, expected ${EXAMPLE}`);
  refuse(`${caller}: producer`, producer, ['keySerializer', 'valueSerializer'], 'pass typed topics in the option topics');
  refuse(`${caller}: producer`, producer, ['transactionalId'], 'events and dead letters are written outside of transactions');
  if (closeTimeoutMs !== undefined) checkedNumber(`${caller}: closeTimeoutMs`, closeTimeoutMs, 0);
  if (!Array.isArray(topics)) throw new TypeError(`${caller}: topics: expected an array, got ${valueText(topics)}`);
  const names = new Set<string>();
  for (const [index, topic] of (topics as (Partial<TypedTopic> | null)[]).entries()) {
    if (typeof topic?.name !== 'string' || typeof topic.encode !== 'function' || typeof topic.decode !== 'function')
      throw new TypeError(`${caller}: topics[${index}]: expected a result of defineTopic, got ${valueText(topic)}`);
    if (names.has(topic.name)) throw new TypeError(`${caller}: topics[${index}]: topic '${topic.name}' is defined twice`);
    names.add(topic.name);
  }
}

function refuse(place: string, options: object | undefined, names: readonly string[], reason: string): void {
  for (const [name, value] of Object.entries(options ?? {}))
    if (value !== undefined && names.includes(name)) throw new TypeError(`${place}.${name} is not supported: ${reason}`);
}

export function kafkaOf({ client }: MillraceClientOptions): Kafka {
  return new Kafka({ ...client, logger: client.logger ?? nestLogger });
}

export function platformOf({ client }: MillraceClientOptions): Platform {
  return client.platform ?? nodePlatform();
}

const logger = new Logger('Millrace');

/** The transport logs its own warnings and errors here, so that they follow the application's settings. */
export const nestLogger: ClientLogger = {
  debug: (message, fields) => logger.debug(lineOf(message, fields)),
  info: (message, fields) => logger.log(lineOf(message, fields)),
  warn: (message, fields) => logger.warn(lineOf(message, fields)),
  error: (message, fields) => logger.error(lineOf(message, fields)),
};

/** NestJS would print a second argument as an entry of its own. */
function lineOf(message: string, fields: object = {}): string {
  const pairs = Object.entries(fields).map(
    ([name, value]) => `${name}=${typeof value === 'string' ? JSON.stringify(value) : inspect(value)}`,
  );
  return [message, ...pairs].join(' ');
}
