/**
 * Limits on the names and lists in a request. Handlers use names as keys and repeat them in keys and responses, and V8
 * hashes a text above 16,383 characters by its length alone. So without these limits one request can cost gigabytes or minutes.
 */
import { ErrorCode, type MessageCodec, ProtocolError, Reader, Writer } from '@millrace/protocol/internal';

const MAX_NAME_LENGTH = 4096;
/** Flink puts the names of all chained operators into its transactional IDs. */
const MAX_TRANSACTIONAL_ID_LENGTH = 16_000;
const MAX_TEXT_LENGTH = 1_048_576;
/** The longest name times the elements of all lists. It allows the most elements with the longest names of topics. */
const MAX_NAMED_BYTES = 64_000_000;
/** Kafka responds to each repetition of an item. Clients read responses by name, so more than a few only multiply the response. */
const MAX_RESULTS_PER_ITEM = 3;

/** The fields that can hold a transactional ID. */
const transactionalIds: ReadonlySet<string> = new Set([
  'transactionalId',
  'transactionalIds',
  'v3AndBelowTransactionalId',
  'key',
  'coordinatorKeys',
  'resourceName',
  'resourceNameFilter',
]);
/** The fields that are not names. */
const texts: ReadonlySet<string> = new Set([
  'value',
  'committedMetadata',
  'reason',
  'errorMessage',
  'subscribedTopicRegex',
  'transactionalIdPattern',
]);

/** Why a request is refused; null if it is within the limits. @param reader has read the header and the request */
export function requestProblem(clientId: string, request: unknown, reader: Reader): string | null {
  // Hardly any request has a long text, so its fields need not be searched.
  const hasLongText = reader.longestText > MAX_NAME_LENGTH || reader.longestText * reader.elements > MAX_NAMED_BYTES;
  return hasLongText ? textProblem({ clientId, request }, '', reader.elements) : null;
}

/** A response with INVALID_REQUEST; null if this version has no error code for the whole request. */
export function refusalOf(codec: MessageCodec<unknown>, version: number, errorMessage: string): unknown {
  for (const refusal of [{ errorCode: ErrorCode.INVALID_REQUEST, errorMessage }, { errorCode: ErrorCode.INVALID_REQUEST }]) {
    try {
      const response = { ...emptyResponse(codec, version), ...refusal };
      const writer = new Writer();
      codec.encode(writer, response, version);
      const sent = codec.decode(new Reader(writer.finish()), version) as { errorCode?: number };
      return sent.errorCode === refusal.errorCode ? response : null;
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
    }
  }
  return null;
}

/** Reads zeros, so every field is 0, empty or null. */
function emptyResponse(codec: MessageCodec<unknown>, version: number): object {
  return codec.decode(new EmptyReader(new Uint8Array(1024)), version) as object;
}

class EmptyReader extends Reader {
  override readCompactString(): string {
    return '';
  }

  override readCompactBytes(): Uint8Array {
    return new Uint8Array(0);
  }

  override readCompactArrayLength(): number {
    return 0;
  }

  override readPresence(): boolean {
    return false;
  }
}

function textProblem(value: unknown, field: string, elements: number): string | null {
  if (typeof value === 'string') {
    const longest = transactionalIds.has(field) ? MAX_TRANSACTIONAL_ID_LENGTH : MAX_NAME_LENGTH;
    const limit = texts.has(field) ? MAX_TEXT_LENGTH : Math.min(longest, Math.floor(MAX_NAMED_BYTES / elements));
    if (value.length <= limit) return null;
    return `${field} has ${value.length} characters, but the limit is ${limit}${limit < longest ? ` with ${elements} list elements` : ''}`;
  }
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return null;
  const isList = Array.isArray(value);
  for (const key of isList ? value.keys() : Object.keys(value)) {
    const problem = textProblem((value as Record<string, unknown>)[key], isList ? field : String(key), elements);
    if (problem !== null) return problem;
  }
  return null;
}

export function atMost<Field extends string>(field: Field, limit: number): (request: Record<Field, unknown[] | null>) => string | null {
  return (request) => {
    const length = request[field]?.length ?? 0;
    return length > limit ? `the request has ${length} ${field}, but the limit is ${limit}` : null;
  };
}

export type IsKept = (item: string) => boolean;

export function withinLimit(limit: number = MAX_RESULTS_PER_ITEM): IsKept {
  const counts = new Map<string, number>();
  return (item) => counts.set(item, (counts.get(item) ?? 0) + 1).get(item)! <= limit;
}

export function inList<Field extends string>(field: Field): (request: Record<Field, string[]>, isKept: IsKept) => void {
  return (request, isKept) => void (request[field] = request[field].filter((item) => isKept(item)));
}

interface Topic {
  readonly name: string;
  readonly topicId?: string;
  partitionIndexes: number[];
}

export function inTopics({ groupId = '', topics }: { groupId?: string; topics: Topic[] | null }, isKept: IsKept): void {
  for (const topic of topics ?? []) {
    const prefix = `${groupId}\n${topic.name}\n${topic.topicId}\n`;
    topic.partitionIndexes = topic.partitionIndexes.filter((partition) => isKept(prefix + partition));
  }
}

/** A group without topics stands for all of its offsets. */
export function inGroups(request: { groups: { groupId: string; topics: unknown }[] }, isKept: IsKept): void {
  request.groups = request.groups.filter(({ groupId, topics }) => topics !== null || isKept(groupId));
}
