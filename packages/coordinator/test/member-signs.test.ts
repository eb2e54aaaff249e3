import { expect, test } from 'vitest';
import { type MemberObservation, noMemberSigns, observeMember, verdictOnMember } from '../src/group/member-signs.js';

const connected = { type: 'heartbeat', isOnNewConnection: true, reconnectsAtOnce: true };
const heartbeat = { ...connected, isOnNewConnection: false };
const withdrawn = { ...heartbeat, reconnectsAtOnce: false };
const closed = { type: 'connectionClosed' };
const waited = (ms: number, isOtherConnected = true) =>
  Array.from({ length: ms / 100 }, () => ({ type: 'waited', ms: 100, isOtherConnected }));

test.each([
  ['all three signs', [closed, waited(2_000)], 'ended'],
  ['a grace period that is not over', [closed, waited(1_900)], 'suspected'],
  ['an open connection without heartbeats', [waited(40_000)], 'running'],
  ['silence before the connection closes', [waited(40_000), closed, waited(1_900)], 'suspected'],
  ['one of two connections that has closed', [connected, closed, waited(40_000)], 'running'],
  ['a member that has withdrawn its announcement', [withdrawn, closed, waited(40_000)], 'silent'],
  ['a member that has renewed its announcement', [withdrawn, heartbeat, closed, waited(2_000)], 'ended'],
  ['a new connection within the grace period', [closed, waited(1_900), connected, waited(2_000)], 'running'],
  ['a second reset', [closed, waited(1_900), connected, closed, waited(1_900)], 'suspected'],
  ['a heartbeat on a connection that has closed meanwhile', [closed, waited(1_900), heartbeat, waited(1_900)], 'suspected'],
  ['a group without any connection', [closed, waited(40_000, false)], 'suspected'],
  ['a group whose first member has just returned', [closed, waited(10_000, false), waited(1_900)], 'suspected'],
  ['a member that does not return with the others', [closed, waited(10_000, false), waited(2_000)], 'ended'],
  ['another member that does not stay connected', [closed, waited(1_900), waited(100, false), waited(1_900)], 'suspected'],
  ['a coordinator that was paused', [closed, { type: 'waited', ms: 30_000, isOtherConnected: true }], 'suspected'],
])('judges %s', (_what, observations, verdict) => {
  const signs = ([connected, ...observations].flat() as MemberObservation[]).reduce(observeMember, noMemberSigns);
  expect(verdictOnMember(signs)).toBe(verdict);
});
