/** `sendBatch`: checks the call, chooses the partitions, encodes a batch for each, and hands them to our producer. */
import type { NetworkClient } from '@millrace/network-client';
import type { ProducerBatch as Batch, ProducerCore } from '@millrace/producer/internal';
import { ensureCodec } from '@millrace/protocol/internal';
import { amount, checkConstant, checkList, checkName, refuse, wholeNumber } from '../arguments.js';
import type { ClusterLink } from '../cluster-link.js';
import { compressBatch, isReplaced } from '../codecs.js';
import { CompressionTypes } from '../constants.js';
import { KafkaJSProtocolError } from '../errors.js';
import { loadTopics, partitionsOf } from '../metadata.js';
import { isMarkedRetriable } from '../retry.js';
import { notRetried, translateError } from '../translate-error.js';
import type { ICustomPartitioner, Message, ProducerBatch, RecordMetadata } from '../types/producer.js';
import { encodeBatch } from './encode-batch.js';

export interface CheckedBatch {
  readonly acks: number;
  readonly timeoutMs: number;
  readonly codec: number;
  readonly topics: ReadonlyMap<string, readonly Message[]>;
}

export interface SendParts {
  readonly link: ClusterLink;
  readonly client: NetworkClient;
  readonly partitioner: ReturnType<ICustomPartitioner>;
  readonly core: ProducerCore;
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

export async function send(parts: SendParts, call: CheckedBatch): Promise<RecordMetadata[]> {
  const encodeNow = (): Batch[] | null => (call.codec === CompressionTypes.None ? encode(parts, call, false) : null);
  if (call.acks === -1) parts.core.identity?.requestAhead();
  const batches = await parts.core
    .addCall([...call.topics.keys()], encodeNow, () => encodeLater(parts, call))
    .catch((thrown: unknown) => {
      const error = translateError(thrown);
      return parts.link.fail(error instanceof KafkaJSProtocolError && !error.retriable ? notRetried(error) : error);
    });
  for (const { done } of batches) await done;
  const failures = batches.flatMap((batch) => batch.failureOf(0) ?? []).map(translateError);
  if (failures.length > 0) parts.link.fail(failures.find((failure) => !isMarkedRetriable(failure)) ?? failures[0]);
  return call.acks === 0 ? [] : batches.map(resultOf);
}

function resultOf(batch: Batch): RecordMetadata {
  const { topic: topicName, partition, offset, timestamp } = batch.metadataOf(0, -1);
  const logStartOffset = String(batch.logStartOffset);
  return { topicName, partition, errorCode: 0, baseOffset: String(offset), logAppendTime: String(timestamp), logStartOffset };
}

async function encodeLater(parts: SendParts, call: CheckedBatch): Promise<Batch[]> {
  const { client } = parts;
  const { codec, topics } = call;
  if (!isReplaced(codec)) await ensureCodec(codec);
  // The topic may have got more partitions since its metadata were loaded.
  let batches = encode(parts, call, false);
  if (batches === null) await client.retry('Metadata', Infinity, () => loadTopics(client, [...topics.keys()]));
  batches ??= encode(parts, call, true)!;
  if (isReplaced(codec)) await Promise.all(batches.map(async (batch) => batch.closeWith(await compressBatch(batch.encode(), codec))));
  return batches;
}

/** Returns null for a partition that does not exist, or throws if `isFinal`. */
function encode(
  { client, core, partitioner }: SendParts,
  { topics, codec: wanted, acks, timeoutMs }: CheckedBatch,
  isFinal: boolean,
): Batch[] | null {
  const batches: Batch[] = [];
  const [codec, isTransactional, call] = [isReplaced(wanted) ? 0 : wanted, core.requests !== null, { acks, timeoutMs }];
  const nowMs = client.platform.clock.now();
  for (const [topic, messages] of topics) {
    const partitionMetadata = partitionsOf(client.metadata.view, topic);
    const count = partitionMetadata.length;
    if (count === 0 && !isFinal) return null;
    const lists: Message[][] = [];
    for (const message of messages) {
      const partition = wholeNumber('send: partition', partitioner({ topic, partitionMetadata, message }));
      if (partition < count) (lists[partition] ??= []).push(message);
      else if (isFinal) refuse(`send to topic '${topic}': partition`, partition, `less than ${count}, the number of its partitions`);
      else return null;
    }
    lists.forEach((list, partition) => {
      const format = { topic, partition, codec, compressionLevel: undefined, isTransactional, maxBytes: Infinity, call };
      batches.push(encodeBatch(core, format, list, nowMs));
    });
  }
  return batches;
}
