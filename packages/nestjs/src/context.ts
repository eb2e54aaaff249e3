import type { Consumer, ConsumerRecord, MessageProcessing, Producer } from '@millrace/client';
import { BaseRpcContext } from '@nestjs/microservices';

/** A record in the form that NestJS's Kafka transport gives it: decoded, and with offset and timestamp as strings. */
export interface MillraceMessage {
  readonly topic: string;
  readonly partition: number;
  readonly offset: string;
  readonly timestamp: string;
  readonly key: unknown;
  readonly value: unknown;
  readonly headers: Readonly<Record<string, unknown>>;
}

type Parts = [message: MillraceMessage, processing: MessageProcessing, consumer: Consumer, producer: Producer];

/**
 * The value of `@Ctx()`. For a record in a retry topic, topic, partition, offset and timestamp are those of the original record, so a handler
 * sees the same values in each attempt.
 */
export class MillraceContext extends BaseRpcContext<Parts> {
  getMessage(): MillraceMessage {
    return this.args[0];
  }

  getTopic(): string {
    return this.args[0].topic;
  }

  /** The topic. NestJS's tracer names the operation of a custom transport by it. */
  getPattern(): string {
    return this.getTopic();
  }

  getPartition(): number {
    return this.args[0].partition;
  }

  /** The record as it was read, with its bytes. It can be in a retry topic. */
  getRecord(): ConsumerRecord {
    return this.args[1].message;
  }

  /** 1 in the first call for a record. */
  getAttempt(): number {
    return this.args[1].attempt;
  }

  /** Aborted after `handlerTimeoutMs`, and when the partition is given up before the handler has finished. */
  getSignal(): AbortSignal {
    return this.args[1].signal;
  }

  getConsumer(): Consumer {
    return this.args[2];
  }

  getProducer(): Producer {
    return this.args[3];
  }

  /** For handlers that were written for `KafkaContext`. The function does nothing, because the consumer sends heartbeats by itself. */
  getHeartbeat(): () => Promise<void> {
    return () => Promise.resolve();
  }
}
