/** Reads a change stream in batches, with each event as its BSON. */
import type { ChangeStream, ChangeStreamOptions, Document, MongoClient, Timestamp } from 'mongodb';
import type { ResumeToken } from './position.js';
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
  const stream = watch(client, selection, [...selection.pipeline, wrapEvent], {
    ...selection.cursor,
    ...selection.stream,
    ...(after === null ? { startAtOperationTime: selection.startTime as Timestamp } : { startAfter: after }),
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
