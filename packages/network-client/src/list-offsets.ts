/** Looks up offsets by timestamp at the leaders of the partitions (ListOffsets). */
import { ErrorCode, errorMessage, KafkaError, type Decoded } from '@millrace/protocol/internal';
import { listOffsetsApi, type ListOffsetsRequest, type ListOffsetsResponse } from '@millrace/protocol/messages/list-offsets';
import { byLeader } from './by-leader.js';
import { isRetriableFailure } from './retry.js';
import type { NetworkClient } from './network-client.js';
import { byTopic, partitionKey, partitionText, type TopicPartition } from './topic-partition.js';

/** Timestamps with a special meaning. */
export const offsetTimestamps = {
  latest: -1,
  earliest: -2,
  maxTimestamp: -3,
  earliestLocal: -4,
  latestTiered: -5,
  earliestPendingUpload: -6,
} as const;

/** The first version of ListOffsets that supports each of them. */
const firstVersionOf = new Map<number, number>([
  [-3, 7],
  [-4, 8],
  [-5, 9],
  [-6, 11],
]);

export interface OffsetQuestion extends TopicPartition {
  /** Milliseconds since the epoch, or one of `offsetTimestamps`. */
  readonly timestamp: number;
}

export interface OffsetResponse extends TopicPartition {
  /** -1 if no record has a timestamp that late. */
  readonly offset: number;
  readonly timestamp: number;
  readonly leaderEpoch: number;
}

export interface ListOffsetsOptions {
  timeoutMs: number;
  /** The latest offset is then the last stable one. */
  readCommitted?: boolean;
  /** Called for each offset when it comes, even if another partition is still missing or fails. */
  onResponse?: (response: OffsetResponse) => void;
}

/** Returns the offsets in the order of the questions. @throws KafkaError naming the partition, NetworkError */
export async function listOffsets(
  client: NetworkClient,
  questions: readonly OffsetQuestion[],
  options: ListOffsetsOptions,
): Promise<OffsetResponse[]> {
  const found = new Map<OffsetQuestion, OffsetResponse>();
  // A request must name each partition only once, so a repeated one goes into another round.
  for (let left = [...questions]; left.length > 0;) {
    const round = new Map(left.toReversed().map((question) => [partitionKey(question.topic, question.partition), question]));
    for (const response of await lookUpRound(client, [...round.values()], options))
      found.set(round.get(partitionKey(response.topic, response.partition))!, response);
    left = left.filter((question) => !found.has(question));
  }
  return questions.map((question) => found.get(question)!);
}

async function lookUpRound(
  client: NetworkClient,
  questions: readonly OffsetQuestion[],
  options: ListOffsetsOptions,
): Promise<OffsetResponse[]> {
  const open = new Map(questions.map((question) => [partitionKey(question.topic, question.partition), question]));
  const found: OffsetResponse[] = [];
  for (const { topic } of questions) client.metadata.watch(topic);
  await client.retry(
    'ListOffsets',
    options.timeoutMs,
    async () => {
      const failures = await sendToLeaders(client, [...open.values()], options, (response) => {
        if (!open.delete(partitionKey(response.topic, response.partition))) return;
        found.push(response);
        options.onResponse?.(response);
      });
      const last = failures.find((failure) => !isRetriableFailure(failure)) ?? failures[0];
      if (last !== undefined) throw last;
      if (open.size > 0)
        throw new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, `ListOffsets: the response lacks ${partitionText([...open.values()][0]!)}`);
    },
    async () => {
      await client.metadata.refresh().catch(() => {}); // the next attempt reports it
    },
  );
  return found;
}

async function sendToLeaders(
  client: NetworkClient,
  questions: OffsetQuestion[],
  options: ListOffsetsOptions,
  onResponse: (response: OffsetResponse) => void,
): Promise<Error[]> {
  let { view } = client.metadata;
  if (questions.some(({ topic, partition }) => view.leader(topic, partition) === undefined)) view = await client.metadata.refresh();
  const { leaders, without } = byLeader(view, questions);
  const failures: Error[] = [...without.values()];
  await Promise.all(
    [...leaders].map(async ([nodeId, partitions]) => {
      try {
        const minVersion = Math.max(0, ...partitions.map((question) => firstVersionOf.get(question.timestamp) ?? 0));
        const response = await client.send(nodeId, listOffsetsApi, (version) => {
          if (version < minVersion)
            throw new KafkaError(
              ErrorCode.UNSUPPORTED_VERSION,
              `broker ${nodeId} supports ListOffsets up to v${version}, but this lookup requires v${minVersion}`,
            );
          return requestOf(partitions, version, options, client);
        });
        failures.push(...readResponse(response, onResponse));
      } catch (error) {
        failures.push(error as Error);
      }
    }),
  );
  return failures;
}

function requestOf(partitions: OffsetQuestion[], version: number, options: ListOffsetsOptions, client: NetworkClient): ListOffsetsRequest {
  const topics = [...byTopic(partitions)].map(([name, partitions]) => ({
    name,
    partitions: partitions.map(({ topic, partition, timestamp }) => ({
      partitionIndex: partition,
      timestamp,
      currentLeaderEpoch: client.metadata.view.partition(topic, partition)?.leaderEpoch ?? -1,
    })),
  }));
  const request: ListOffsetsRequest = { replicaId: -1, topics, timeoutMs: client.settings.requestTimeoutMs };
  return version >= 2 ? { ...request, isolationLevel: options.readCommitted === true ? 1 : 0 } : request;
}

function readResponse(response: Decoded<ListOffsetsResponse>, onResponse: (response: OffsetResponse) => void): Error[] {
  const failures: Error[] = [];
  for (const { name: topic, partitions } of response.topics) {
    for (const { partitionIndex: partition, errorCode, offset, timestamp, leaderEpoch } of partitions) {
      if (errorCode === ErrorCode.NONE) onResponse({ topic, partition, offset, timestamp, leaderEpoch });
      else failures.push(new KafkaError(errorCode, `ListOffsets of ${partitionText({ topic, partition })}: ${errorMessage(errorCode)}`));
    }
  }
  return failures;
}
