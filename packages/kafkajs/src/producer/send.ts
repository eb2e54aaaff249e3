/** `sendBatch`: checks the call, chooses the partitions, encodes a batch for each, and delivers them. */
import { amount, checkConstant, checkList, checkName, refuse, wholeNumber } from '../arguments.js';
import type { ClusterLink, Session } from '../cluster-link.js';
import { CompressionTypes } from '../constants.js';
import { KafkaJSProtocolError } from '../errors.js';
import { notRetried } from '../translate-error.js';
import type { ICustomPartitioner, Message, ProducerBatch, RecordMetadata } from '../types/producer.js';
import { Delivery, type DeliverySettings, type Outgoing } from './delivery.js';
import { encodeBatch } from './encode-batch.js';
import type { Sequence, Sequences } from './sequences.js';

export interface CheckedBatch {
  readonly acks: number;
  readonly timeoutMs: number;
  readonly codec: number;
  readonly topics: ReadonlyMap<string, readonly Message[]>;
}

export interface SendParts {
  readonly link: ClusterLink;
  readonly session: Session;
  readonly partitioner: ReturnType<ICustomPartitioner>;
  readonly sequences: Sequences | null;
  readonly transaction: (NonNullable<DeliverySettings['transaction']> & { include(sequences: readonly Sequence[]): Promise<void> }) | null;
}

export function checkedBatch(
  { acks: givenAcks, timeout, compression, topicMessages = [] }: ProducerBatch,
  isIdempotent: boolean,
): CheckedBatch {
  const acks = wholeNumber('send: acks', givenAcks ?? -1, -1, 1);
  if (isIdempotent && acks !== -1) refuse('send: acks', acks, '-1, because the producer is idempotent');
  const codec = compression ?? CompressionTypes.None;
  if (codec !== CompressionTypes.None) checkConstant('send: compression', codec, CompressionTypes);
  checkList('sendBatch: topicMessages', topicMessages);
  const topics = new Map<string, Message[]>();
  for (const { topic, messages } of topicMessages) {
    checkName('send: topic', topic);
    checkList(`send to topic '${topic}': messages`, messages);
    const index = messages.findIndex((message) => message?.value === undefined);
    if (index >= 0) refuse(`send to topic '${topic}': messages[${index}].value`, undefined, 'a string, a Buffer or null');
    // A copy, because programs empty their array as soon as the call returns.
    topics.set(topic, (topics.get(topic) ?? []).concat(messages));
  }
  return { acks, timeoutMs: amount('send: timeout', timeout ?? 30_000), codec, topics };
}

export async function send(parts: SendParts, { acks, timeoutMs, codec, topics }: CheckedBatch): Promise<RecordMetadata[]> {
  const { link, session, sequences, transaction } = parts;
  const names = [...topics.keys()];
  const placed = await link
    .retrying(async () => {
      await session.topics.load(names);
      // The topic may have got more partitions since its metadata were loaded.
      return place(parts, topics, false) ?? session.topics.load(names, true).then(() => place(parts, topics, true)!);
    })
    .catch((error: Error) => {
      throw error instanceof KafkaJSProtocolError && !error.retriable ? notRetried(error) : error;
    });
  const format = { codec, transactional: transaction !== null, isSequenced: sequences !== null, nowMs: link.platform.clock.now() };
  const deliver = async (): Promise<RecordMetadata[]> => {
    const batches = await Promise.all(
      placed.map(async ({ topic, partition, messages }): Promise<Outgoing> => {
        const bytes = await encodeBatch(messages, format);
        return { topic, partition, count: messages.length, bytes, sequence: sequences?.of(topic, partition) ?? null };
      }),
    );
    if (transaction !== null) await transaction.include(batches.map(({ sequence }) => sequence!));
    return new Delivery(session, batches, { acks, timeoutMs, sequences, transaction }).run(link);
  };
  return sequences === null
    ? deliver()
    : sequences.inTurn(
        placed.map(({ topic, partition }) => sequences.of(topic, partition)),
        deliver,
      );
}

interface Placed {
  readonly topic: string;
  readonly partition: number;
  readonly messages: Message[];
}

/** Returns null for a partition that does not exist, or throws if `isFinal`. */
function place({ session, partitioner }: SendParts, topics: CheckedBatch['topics'], isFinal: boolean): Placed[] | null {
  const placed: Placed[] = [];
  for (const [topic, messages] of topics) {
    const partitionMetadata = session.topics.partitionsOf(topic);
    const lists: Message[][] = [];
    for (const message of messages) {
      const partition = wholeNumber('send: partition', partitioner({ topic, partitionMetadata, message }));
      if (partition >= partitionMetadata.length)
        return isFinal
          ? refuse(`send to topic '${topic}': partition`, partition, `less than ${partitionMetadata.length}, the number of its partitions`)
          : null;
      (lists[partition] ??= []).push(message);
    }
    lists.forEach((list, partition) => placed.push({ topic, partition, messages: list }));
  }
  return placed;
}
