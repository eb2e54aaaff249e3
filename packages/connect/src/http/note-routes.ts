/** Listing and dismissing the notes about missing or stale data. Apache's workers do not have these routes. */
import { RequestError } from '../errors.js';
import { DamageNotes } from '../store/damage-notes.js';
import { entryOf } from './connector-routes.js';
import type { ApiContext, Call, Reply, Route } from './server.js';

export const noteRoutes: readonly Route[] = [
  { method: 'GET', path: '/connectors/:name/notes', handle: listNotes },
  { method: 'DELETE', path: '/connectors/:name/notes', handle: dismissNotes },
  { method: 'DELETE', path: '/connectors/:name/notes/:id', handle: dismissNotes },
];

/** Like a status, it shows what this worker has read, and so does not wait for Kafka. */
function listNotes(call: Call, context: ApiContext): Reply {
  const notes = new DamageNotes(context.offsets, entryOf(call, context).name).all();
  return { body: { notes: notes.map(({ id, subject, reason, timestamp }) => ({ id, subject, reason, timestamp })) } };
}

async function dismissNotes(call: Call, context: ApiContext): Promise<Reply> {
  const { name } = entryOf(call, context);
  const { id } = call.params;
  const notes = new DamageNotes(context.offsets, name);
  await notes.refresh();
  const chosen = notes.all().filter((note) => id === undefined || note.id === id);
  if (id !== undefined && chosen.length === 0) throw new RequestError(404, `Connector ${name} has no note ${id}`);
  await notes.store(chosen.map(({ subject }) => [subject, null]));
  for (const { subject, reason } of chosen) context.platform.logger.info('dismissed a note', { connector: name, subject, reason });
  return {};
}
