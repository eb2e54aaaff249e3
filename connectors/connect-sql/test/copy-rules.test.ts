import { expect, test } from 'vitest';
import { decide } from '../src/capture/copy-rules.js';

const defaults = { sendsTruncates: true, truncatesRewritten: null, readsAltered: false };

test.each([
  ['values changed', 'snapshot', 'note', 'warn'],
  ['values missing', 'note', 'note', 'warn'],
  ['partition attached', 'snapshot', 'note', 'warn'],
  ['rows moved', 'snapshot', 'warn', 'warn'],
  ['excluded table renamed', 'snapshot', 'ignore', 'ignore'],
  ['keys gone', 'truncate', 'note', 'ignore'],
  ['key dropped', 'truncate', 'ignore', 'ignore'],
  ['key retyped', 'truncate', 'note', 'ignore'],
  ['keys may be gone', 'ask', 'note', 'ignore'],
  ['name reused', 'truncate', 'note', 'warn'],
  ['shadow table swapped', 'truncate', 'ignore', 'ignore'],
  ['name missed', 'truncate', 'ignore', 'ignore'],
  ['table unpublished', 'ignore', 'note', 'note'],
  ['table returned', 'truncate', 'note', 'warn'],
  ['truncation skipped', 'ignore', 'note', 'warn'],
  ['gap in the log', 'fail', 'note', 'note'],
  ['cascade', 'snapshot', 'note', 'warn'],
  ['deferrable key', 'refuse', 'warn', 'warn'],
  ['key not logged', 'refuse', 'note', 'ignore'],
  ['only inserts published', 'refuse', 'ignore', 'ignore'],
  ['value not logged', 'read', 'warn', 'warn'],
])('%s gives %s in a copy, %s for events, and %s in an outbox', (fact, ...actions) => {
  expect(['copy', 'events', 'outbox'].map((mode) => decide(fact, mode, defaults))).toEqual(actions);
});

test.each([
  ['keys may be gone', 'copy', { truncatesRewritten: true }, 'truncate'],
  ['keys may be gone', 'copy', { truncatesRewritten: false }, 'ignore'],
  ['keys may be gone', 'copy', { sendsTruncates: false }, 'ignore'],
  ['keys may be gone', 'events', { truncatesRewritten: true }, 'note'],
  ['gap in the log', 'copy', { truncatesRewritten: true }, 'truncate'],
  ['keys gone', 'copy', { truncatesRewritten: false }, 'truncate'],
  ['keys gone', 'copy', { sendsTruncates: false }, 'snapshot'],
  ['key retyped', 'copy', { truncatesRewritten: false }, 'snapshot'],
  ['name reused', 'copy', { truncatesRewritten: false }, 'snapshot'],
  ['name reused', 'copy', { sendsTruncates: false }, 'snapshot'],
  ['values changed', 'events', { readsAltered: true }, 'snapshot'],
  ['values changed', 'outbox', { readsAltered: true }, 'snapshot'],
  ['partition attached', 'events', { readsAltered: true }, 'note'],
])('%s in the mode %s with %j gives %s', (fact, mode, choices, action) => {
  expect(decide(fact, mode, { ...defaults, ...choices })).toBe(action);
});
