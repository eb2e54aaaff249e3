import { seeds } from '@millrace/tests/settings/seeds.js';
import { describe, expect, test } from 'vitest';
import { Assignor, keyOf, type Member } from '../src/group/assignor.js';
import { decodeAssignment, decodeState, encodeAssignment, encodeState } from '../src/group/connect-protocol.js';
import type { Runnable } from '../src/herder/status-state.js';

const connector = (name: string, tasks: number): Runnable[] => [
  { connector: name, task: null },
  ...Array.from({ length: tasks }, (_, task) => ({ connector: name, task })),
];
const names = (runnables: readonly Runnable[]): string[] =>
  runnables.map(({ connector: name, task }) => (task === null ? name : `${name}-${task}`)).toSorted();

/** A group whose workers do at once what the leader says. */
class Group {
  readonly assignor: Assignor;
  readonly workers = new Map<string, { readonly url: string; readonly runs: Map<string, Runnable> }>();
  nowMs = 0;

  constructor(maxDelayMs: number) {
    this.assignor = new Assignor(maxDelayMs);
  }

  join(memberId: string, url: string = memberId): void {
    this.workers.set(memberId, { url, runs: new Map() });
  }

  /** Rebalances until nobody gives anything up. Fails if something would run twice. Returns the delay that the leader wants. */
  rebalance(configured: readonly Runnable[]): number {
    for (let round = 0; round < 10; round++) {
      const members = [...this.workers].map(([memberId, { url, runs }]): Member => ({
        memberId,
        url,
        configOffset: 1,
        owned: [...runs.values()],
      }));
      const { shares, delayMs } = this.assignor.assign(configured, members, this.nowMs);
      // The new owner may start before the old one has heard of the decision.
      for (const [memberId, { assigned }] of shares)
        for (const runnable of assigned) {
          const key = keyOf(runnable);
          expect([...this.workers].filter(([, { runs }]) => runs.has(key))).toEqual([]);
          this.workers.get(memberId)!.runs.set(key, runnable);
        }
      const revoked = [...shares].flatMap(([memberId, share]) => share.revoked.map((runnable) => ({ memberId, key: keyOf(runnable) })));
      for (const { memberId, key } of revoked) this.workers.get(memberId)!.runs.delete(key);
      if (revoked.length === 0) return delayMs;
    }
    throw new Error('the group does not settle');
  }

  runs(memberId: string): string[] {
    return names([...(this.workers.get(memberId)?.runs.values() ?? [])]);
  }
}

describe('the leader of a group of workers', () => {
  test('moves tasks to a worker that joins', () => {
    const group = new Group(0);
    group.join('a');
    group.rebalance(connector('copy', 4));
    expect(group.runs('a')).toEqual(['copy', 'copy-0', 'copy-1', 'copy-2', 'copy-3']);
    group.join('b');
    group.rebalance(connector('copy', 4));
    expect(group.runs('b').length).toBe(2);
  });

  test('keeps the tasks of a lost worker until it returns', () => {
    const group = new Group(1_000);
    group.join('a', 'http://a');
    group.join('b', 'http://b');
    group.rebalance(connector('copy', 4));
    const lost = group.runs('b');
    group.workers.delete('b');
    expect(group.rebalance(connector('copy', 4))).toBe(1_000);
    expect(group.runs('a').length + lost.length).toBe(5);
    group.nowMs = 400;
    group.join('b again', 'http://b');
    expect(group.rebalance(connector('copy', 4))).toBe(0);
    expect(group.runs('b again')).toEqual(lost);
  });

  test('gives the tasks of a lost worker to the others after the delay', () => {
    const group = new Group(1_000);
    for (const id of ['a', 'b', 'c']) group.join(id);
    group.rebalance(connector('copy', 6));
    group.workers.delete('c');
    expect(group.rebalance(connector('copy', 6))).toBe(1_000);
    group.nowMs = 1_000;
    expect(group.rebalance(connector('copy', 6))).toBe(0);
    expect([...group.runs('a'), ...group.runs('b')].toSorted()).toEqual(names(connector('copy', 6)));
  });

  test('runs 100 tasks on workers that come and go, none of them twice', () => {
    const configured = Array.from({ length: 10 }, (_, index) => connector(`c${index}`, 10)).flat();
    for (const seed of seeds({ short: 8, full: 200 })) {
      let state = seed;
      const below = (limit: number): number => (state = (state * 48_271) % 2_147_483_647) % limit;
      const group = new Group(below(2) * 500);
      group.join('0');
      for (let id = 1; id <= 60; id++) {
        const members = [...group.workers.keys()];
        if (members.length > 9 || (members.length > 1 && below(3) === 0)) group.workers.delete(members[below(members.length)]!);
        else group.join(String(id), `http://${below(10)}`);
        // Some configs are removed and come back.
        group.rebalance(below(4) === 0 ? configured.slice(below(50)) : configured);
        group.nowMs += below(400);
      }
      const delayMs = group.rebalance(configured);
      group.nowMs += delayMs;
      group.rebalance(configured);
      const sizes = [...group.workers.keys()].map((id) => group.runs(id).filter((name) => name.includes('-')).length);
      expect([seed, sizes.reduce((sum, size) => sum + size, 0)]).toEqual([seed, 100]);
      expect([seed, Math.max(...sizes) - Math.min(...sizes) <= 1]).toEqual([seed, true]);
    }
  });
});

test('states and assignments survive their encoding', () => {
  const runnables = [...connector('a-1', 2), ...connector('b', 0)];
  const state = { url: 'http://host:8083/', configOffset: 12, owned: runnables };
  expect(decodeState(encodeState(2, state))).toEqual(state);
  expect(decodeState(encodeState(1, { ...state, owned: [] })).owned).toEqual([]);
  const assignment = {
    isMismatch: false,
    leader: 'm',
    leaderUrl: 'http://host:8083/',
    configOffset: 12,
    assigned: runnables,
    revoked: [runnables[0]!],
    delayMs: 300,
  };
  expect(decodeAssignment(encodeAssignment(2, assignment))).toEqual(assignment);
  expect(() => decodeAssignment(encodeAssignment(2, assignment).subarray(0, 20))).toThrow(RangeError);
});
