/** Reads the existing documents as insert events. */
import type { MongoClient } from 'mongodb';
import type { Selection } from './selection.js';

const systemDatabases = new Set(['admin', 'config', 'local']);

/** Yields the BSON of events. @param finished the namespaces to leave out, to which it adds those that it has read */
export async function* copyExisting(
  client: MongoClient,
  selection: Selection,
  finished: Set<string>,
  maxEvents: number,
): AsyncGenerator<Uint8Array[]> {
  const { pipeline, namespaces, allowDiskUse } = selection.copy!;
  // Reads in this session wait for all writes before the ping. Otherwise a write could be too new for the copy and too old for the stream.
  const session = client.startSession({ causalConsistency: true });
  try {
    await client.db('admin').command({ ping: 1 }, { session });
    for await (const ns of collectionsOf(client, selection)) {
      const namespace = `${ns.db}.${ns.coll}`;
      if (finished.has(namespace) || !namespaces.matcher(namespace).find()) continue;
      const event = {
        _id: { _id: '$_id', copyingData: true },
        operationType: 'insert',
        documentKey: { _id: '$_id' },
        fullDocument: '$$ROOT',
        ns: { $literal: ns },
      };
      const stages = [...pipeline, { $replaceRoot: { newRoot: event } }, ...selection.pipeline];
      const cursor = client
        .db(ns.db)
        .collection(ns.coll)
        .aggregate<Uint8Array>(stages, { ...selection.cursor, allowDiskUse, session, readConcern: { level: 'majority' }, raw: true });
      while (await cursor.hasNext()) yield cursor.readBufferedDocuments(maxEvents);
      await cursor.close();
      finished.add(namespace);
    }
  } finally {
    await session.endSession();
  }
}

async function* collectionsOf(client: MongoClient, { database, collection }: Selection): AsyncGenerator<{ db: string; coll: string }> {
  if (collection !== '') return yield { db: database, coll: collection };
  const listing = { nameOnly: true, readPreference: 'primary' } as const;
  const databases = database === '' ? (await client.db('admin').admin().listDatabases(listing)).databases : [{ name: database }];
  for (const { name: db } of databases.filter(({ name }) => !systemDatabases.has(name)))
    for (const { name: coll } of await client.db(db).listCollections({}, listing).toArray())
      if (!coll.startsWith('system.')) yield { db, coll };
}
