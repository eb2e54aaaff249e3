/** Reads a change stream in batches, with each event as its BSON. */
import { Timestamp } from 'bson';
import type { ChangeStream, ChangeStreamOptions, Document, MongoClient } from 'mongodb';
import { codeOf } from '../connection.js';
import { timeOf, type ResumeToken } from './position.js';
import type { Selection } from './selection.js';

export interface Change {
  readonly _id: ResumeToken;
  readonly event: readonly [Uint8Array];
}

export interface Changes {
  readonly changes: readonly Change[];
  /** How far the server has searched. That may be behind the last change, or have moved without one. */
  readonly token: ResumeToken | null;
}

const CANNOT_RESUME = 280;
const HISTORY_LOST = 286;

/** The driver must read `_id`, and can leave only the documents inside an array as bytes. */
const wrapEvent = { $project: { event: ['$$ROOT'] } };

/** Returns the position of this moment. */
export async function currentToken(client: MongoClient, selection: Selection): Promise<ResumeToken> {
  const stream = watch(client, selection, [{ $match: { operationType: 'none' } }], { maxAwaitTimeMS: 1 });
  try {
    do await stream.tryNext();
    while (stream.resumeToken === null);
    return stream.resumeToken as ResumeToken;
  } finally {
    await stream.close();
  }
}

/** Ends when the server closes the stream, because what it watches was dropped or renamed. Closing the client closes the stream. */
export async function* readChanges(
  client: MongoClient,
  selection: Selection,
  after: ResumeToken | null,
  maxEvents: number,
): AsyncGenerator<Changes> {
  let reached = after;
  let start: ChangeStreamOptions = after === null ? { startAtOperationTime: selection.startTime as Timestamp } : { startAfter: after };
  /** The event behind which the stream continues, if it has started by time. Tokens are sorted like their events. */
  let passed = '';
  for (;;)
    try {
      for await (const { changes, token } of readFrom(client, selection, start, maxEvents)) {
        if (token !== null && token._data > passed) reached = token;
        yield { changes: changes.filter(({ _id }) => _id._data > passed), token: reached };
      }
      return;
    } catch (error) {
      if (codeOf(error) !== CANNOT_RESUME || reached === null || reached._data === passed) throw error;
      // The server resumes only behind an event that the pipeline still selects. A time needs no event.
      start = { startAtOperationTime: await timeAfter(client, selection, reached) };
      passed = reached._data;
    }
}

/** Whether the oplog covers this time and has no event then. A server that was restored from a backup lacks the later events. */
export async function lacksEventAt(client: MongoClient, selection: Selection, time: string): Promise<boolean> {
  const { fullDocument: _after, fullDocumentBeforeChange: _before, ...options } = selection.stream;
  const start = { startAtOperationTime: new Timestamp(BigInt(`0x${time}`)), batchSize: 1, maxAwaitTimeMS: 1 };
  const stream = watch(client, selection, [{ $project: { _id: 1 } }], { ...options, ...start });
  try {
    for (;;) {
      const change = await stream.tryNext();
      if (change !== null) return timeOf(change._id) !== time;
      if (stream.closed) return false;
      if (stream.resumeToken !== null && timeOf(stream.resumeToken as ResumeToken) > time) return true;
    }
  } catch (error) {
    if (codeOf(error) === HISTORY_LOST) return false;
    throw error;
  } finally {
    await stream.close();
  }
}

/** Returns a time from which no event after `token` is missed. @throws MongoServerError if the oplog really lacks the event of the token */
async function timeAfter(client: MongoClient, selection: Selection, token: ResumeToken): Promise<Timestamp> {
  const { fullDocument: _after, fullDocumentBeforeChange: _before, ...options } = selection.stream;
  const stream = watch(client, selection, [{ $project: { _id: 1 } }], { ...options, startAfter: token, batchSize: 1 });
  try {
    do await stream.tryNext();
    while (!stream.closed && (stream.resumeToken as ResumeToken)._data <= token._data);
    return new Timestamp(BigInt(`0x${timeOf(stream.resumeToken as ResumeToken)}`));
  } finally {
    await stream.close();
  }
}

async function* readFrom(
  client: MongoClient,
  selection: Selection,
  start: ChangeStreamOptions,
  maxEvents: number,
): AsyncGenerator<Changes> {
  const stream = watch(client, selection, [...selection.pipeline, wrapEvent], {
    ...selection.cursor,
    ...selection.stream,
    ...start,
    fieldsAsRaw: { event: true },
  });
  do {
    const changes: Change[] = [];
    do {
      const change = await stream.tryNext();
      if (change !== null) changes.push(change);
    } while (stream.bufferedCount() > 0 && changes.length < maxEvents);
    yield { changes, token: stream.resumeToken as ResumeToken | null };
  } while (!stream.closed);
}

function watch(
  client: MongoClient,
  { database, collection }: Selection,
  stages: Document[],
  options: ChangeStreamOptions,
): ChangeStream<Document, Change> {
  if (database === '') return client.watch(stages, options);
  return collection === '' ? client.db(database).watch(stages, options) : client.db(database).collection(collection).watch(stages, options);
}
