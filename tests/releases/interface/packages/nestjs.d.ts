import { BaseRpcContext } from '@nestjs/microservices';
import { ClientOptions } from '@millrace/network-client';
import { ClientProxy } from '@nestjs/microservices';
import { Consumer } from '@millrace/consumer';
import { ConsumerOptions } from '@millrace/consumer';
import { ConsumerRecord } from '@millrace/consumer';
import { CustomTransportStrategy } from '@nestjs/microservices';
import { DeadLetterOptions } from '@millrace/consumer';
import { DynamicModule } from '@nestjs/common';
import { FactoryProvider } from '@nestjs/common';
import { Health } from '@millrace/network-client';
import { HealthOptions } from '@millrace/network-client';
import { MessageHandler } from '@nestjs/microservices';
import { MessageProcessing } from '@millrace/consumer';
import { ModuleMetadata } from '@nestjs/common';
import { Observable } from 'rxjs';
import { Producer } from '@millrace/producer';
import { ProducerOptions } from '@millrace/producer';
import { ProducerRecord } from '@millrace/producer';
import { ReadPacket } from '@nestjs/microservices';
import { RecordMetadata } from '@millrace/producer';
import { RunOptions } from '@millrace/consumer';
import { Server } from '@nestjs/microservices';
import { assignors } from '@millrace/consumer';
type Address = 'bootstrapServers' | 'brokers';
declare const MILLRACE_TRANSPORT: symbol;
declare class MillraceClient extends ClientProxy {
  constructor(options: MillraceClientOptions);
  connect(): Promise<Producer>;
  emit<Result = RecordMetadata[], Input = unknown>(pattern: unknown, data: Input): Observable<Result>;
  send(): never;
  close(signal?: string): Promise<void>;
  unwrap<T = Producer>(): T;
  protected publish(): never;
  protected dispatchEvent<T>({ pattern, data, metadata }: ReadPacket & {
    metadata?: object;
  }): Promise<T>;
}
interface MillraceClientOptions {
  client: ClientOptions;
  producer?: Omit<ProducerOptions, Address | 'keySerializer' | 'valueSerializer' | 'transactionalId'> | undefined;
  topics?: readonly TypedTopic[] | undefined;
  closeTimeoutMs?: number | undefined;
}
declare class MillraceContext extends BaseRpcContext<Parts> {
  getMessage(): MillraceMessage;
  getTopic(): string;
  getPattern(): string;
  getPartition(): number;
  getRecord(): ConsumerRecord;
  getAttempt(): number;
  getSignal(): AbortSignal;
  getConsumer(): Consumer;
  getProducer(): Producer;
  getHeartbeat(): () => Promise<void>;
}
interface MillraceMessage {
  readonly topic: string;
  readonly partition: number;
  readonly offset: string;
  readonly timestamp: string;
  readonly key: unknown;
  readonly value: unknown;
  readonly headers: Readonly<Record<string, unknown>>;
}
declare class MillraceModule {
  static forRoot(options: MillraceModuleOptions): DynamicModule;
  static forRootAsync({ imports, inject, useFactory }: MillraceModuleAsyncOptions): DynamicModule;
}
interface MillraceModuleAsyncOptions extends Pick<ModuleMetadata, 'imports'>, Pick<FactoryProvider, 'inject'> {
  useFactory: (...injected: never[]) => MillraceModuleOptions | Promise<MillraceModuleOptions>;
}
interface MillraceModuleOptions extends MillraceClientOptions {
  consumer?: (Omit<ConsumerOptions, Address> & {
    groupId: string;
  }) | undefined;
  run?: MillraceRunOptions | undefined;
  parser?: MillraceParserOptions | undefined;
  onRunError?: ((error: unknown) => unknown) | undefined;
}
interface MillraceParserOptions {
  keepBinary?: boolean;
  maxMessageSize?: number;
}
interface MillraceRunOptions extends Omit<RunOptions, 'eachMessage' | 'eachBatch' | 'transaction' | 'callsPerTransaction' | 'stopAtEnd' | 'signal' | 'deadLetter'> {
  deadLetter?: Pick<DeadLetterOptions, 'topic'> & Partial<DeadLetterOptions>;
}
declare class MillraceServer extends Server implements CustomTransportStrategy {
  transportId: symbol;
  addHandler(pattern: unknown, handler: MessageHandler, isEventHandler?: boolean): void;
  listen(callback: (error?: unknown) => void): void;
  close(): Promise<void>;
  health(options?: HealthOptions): Promise<Health>;
  on(event: string, listener: Function): () => void;
  unwrap<T = Consumer>(): T;
}
type Parts = [
  message: MillraceMessage,
  processing: MessageProcessing,
  consumer: Consumer,
  producer: Producer
];
interface TypedTopic {
  readonly name: string;
  encode(record: never): Promise<ProducerRecord>;
  decode(record: Pick<ConsumerRecord, 'key' | 'value' | 'headers'>): Promise<{
    readonly key: unknown;
    readonly value: unknown;
  }>;
}
export { MILLRACE_TRANSPORT };
export { MillraceClient };
export type { MillraceClientOptions };
export { MillraceContext };
export type { MillraceMessage };
export { MillraceModule };
export type { MillraceModuleAsyncOptions };
export type { MillraceModuleOptions };
export type { MillraceParserOptions };
export type { MillraceRunOptions };
export { MillraceServer };
export { Producer };
export type { TypedTopic };
export { assignors };
