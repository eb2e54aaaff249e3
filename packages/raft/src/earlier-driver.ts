/** Translates the deprecated options and events, so that the state machine knows only the present ones. */
import type { RaftEffect, RaftEvent, RaftOptions } from './raft-api.js';
import type { VotersEntry } from './voter-history.js';

export type CompleteOptions = Required<Omit<RaftOptions, 'voters' | 'kraftVersion'>>;
export type PresentEvent =
  | Required<Extract<RaftEvent, { type: 'snapshotInstalled' }>>
  | Exclude<RaftEvent, { type: 'answer' | 'noAnswer' | 'snapshotInstalled' }>;

export function completeOptions({ voters, kraftVersion = 0, ...options }: RaftOptions): CompleteOptions {
  const endpoints = voters?.find(({ id }) => id === options.node.id)?.endpoints ?? [];
  const voterHistory = voters === undefined ? [] : [{ offset: -1, voters, kraftVersion }];
  return { endpoints, listenerName: endpoints[0]?.name ?? '', voterHistory, bootstrapServers: 0, autoJoin: false, ...options };
}

export function presentEvent(event: RaftEvent, { voters, kraftVersion }: VotersEntry): PresentEvent {
  if (event.type === 'answer') return { type: 'response', from: event.from, request: event.request, response: event.answer };
  if (event.type === 'noAnswer') return { ...event, type: 'noResponse' };
  return event.type === 'snapshotInstalled' ? { voters, kraftVersion, ...event } : event;
}

export function withAnswer(effect: RaftEffect): RaftEffect {
  return effect.type === 'respond' ? { ...effect, answer: effect.response } : effect;
}
