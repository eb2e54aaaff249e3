import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { FetchSession, type FetchTarget } from '../src/fetch-session.js';

const target = (partition: number, fetchOffset: number, topicId = 'BBBBBBBBBBBBBBBBBBBBBB'): FetchTarget => ({
  topic: 't',
  topicId,
  partition,
  fetchOffset,
  leaderEpoch: 0,
  maxBytes: 100,
});
const wanted = (...targets: FetchTarget[]): Map<string, FetchTarget> => new Map(targets.map((one) => [String(one.partition), one]));

function opened(...targets: FetchTarget[]): FetchSession {
  const session = new FetchSession();
  session.request(wanted(...targets));
  session.onResponse(ErrorCode.NONE, 42);
  return session;
}

test('the first request names all partitions and opens a session', () => {
  const session = new FetchSession();
  expect(session.request(wanted(target(0, 5), target(1, 6)))).toEqual({
    sessionId: 0,
    sessionEpoch: 0,
    targets: [target(0, 5), target(1, 6)],
    forgotten: [],
  });
});

test('later requests name only changed, new and removed partitions', () => {
  const session = opened(target(0, 5), target(1, 6), target(2, 7));
  expect(session.request(wanted(target(0, 5), target(1, 9), target(3, 0)))).toEqual({
    sessionId: 42,
    sessionEpoch: 1,
    targets: [target(1, 9), target(3, 0)],
    forgotten: [target(2, 7)],
  });
  session.onResponse(ErrorCode.NONE, 42);
  expect(session.request(wanted(target(0, 5), target(1, 9), target(3, 0)))).toEqual({
    sessionId: 42,
    sessionEpoch: 2,
    targets: [],
    forgotten: [],
  });
});

test('replaces the ID of a topic that was created again', () => {
  const session = opened(target(0, 5));
  const recreated = target(0, 0, 'CCCCCCCCCCCCCCCCCCCCCC');
  expect(session.request(wanted(recreated))).toMatchObject({ targets: [recreated], forgotten: [target(0, 5)] });
});

test('sends full requests to a broker that opens no session', () => {
  const session = new FetchSession();
  session.request(wanted(target(0, 5)));
  session.onResponse(ErrorCode.NONE, 0);
  expect(session.request(wanted(target(0, 5)))).toMatchObject({ sessionId: 0, sessionEpoch: 0, targets: [target(0, 5)] });
});

test('sends a full request after an error or a lost response', () => {
  const unknown = opened(target(0, 5));
  unknown.request(wanted(target(0, 5)));
  expect(unknown.onResponse(ErrorCode.FETCH_SESSION_ID_NOT_FOUND, 0)).toBe(false);
  expect(unknown.request(wanted(target(0, 5)))).toMatchObject({ sessionId: 0, sessionEpoch: 0, targets: [target(0, 5)] });
  const lost = opened(target(0, 5));
  lost.request(wanted(target(0, 5)));
  lost.onFailure();
  // The request names the old session, so that the broker can drop it.
  expect(lost.request(wanted(target(0, 5)))).toMatchObject({ sessionId: 42, sessionEpoch: 0, targets: [target(0, 5)] });
});

test('closes only a session that exists', () => {
  expect(new FetchSession().closing()).toBeNull();
  expect(opened(target(0, 5)).closing()).toMatchObject({ sessionId: 42, sessionEpoch: -1 });
});

test('a request for changed partitions is the one that a look at all of them gives', () => {
  const [all, changes] = [opened(target(0, 5), target(1, 6), target(2, 7)), opened(target(0, 5), target(1, 6), target(2, 7))];
  const next = wanted(target(0, 5), target(1, 9), target(2, 7));
  expect(changes.requestChanges(next, ['1', '2'])).toEqual(all.request(next));
  expect(changes.request(next).targets).toEqual([]);
  changes.onFailure();
  expect(changes.requestChanges(next, []).targets).toEqual([...next.values()]);
});
