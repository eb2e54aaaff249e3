import { seededRandom } from '@millrace/platform/simulated';
import { describe, expect, test } from 'vitest';
import { Faults } from './faults.js';
import { trendOf, type Sample } from './flatness.js';
import { ABORTED, Flow, Ledger, MAX_AHEAD, tableDifferences, type Arrival, type Guarantee } from './ledger.js';

describe('the ledger', () => {
  /** Of a lane with `count` acknowledged records. A plain number arrives at a new offset. */
  function problemsOf(guarantee: Guarantee, arrivals: readonly (number | Omit<Arrival, 'lane'>)[], count = 3): string[] {
    const problems: string[] = [];
    const flow = new Flow(1);
    flow.take(0, count);
    flow.acknowledge(0);
    const ledger = new Ledger('reader', guarantee, flow, (problem) => problems.push(problem));
    for (const [offset, one] of arrivals.entries()) ledger.note({ lane: 0, offset, ...(typeof one === 'number' ? { number: one } : one) });
    ledger.finish();
    return problems;
  }

  test.each<[string, Guarantee, Parameters<typeof problemsOf>[1]]>([
    ['all records in order', 'exactly once', [0, 1, 2]],
    ['offsets that a group reads again', 'exactly once', [0, 1, { number: 0, offset: 0 }, { number: 1, offset: 1 }, 2]],
    ['a repetition after a commit with an unknown outcome', 'exactly once', [0, 1, { number: 1, mayRepeat: true }, 2]],
    ['a sink that begins again', 'at least once', [0, 1, 0, 1, 2]],
    ['any order and repetitions in a share group', 'at least once, in any order', [2, 2, 0, 1, 0]],
  ])('accepts %s', (_, guarantee, arrivals) => expect(problemsOf(guarantee, arrivals)).toEqual([]));

  test.each<[string, Guarantee, Parameters<typeof problemsOf>[1], string]>([
    ['a lost record', 'exactly once', [0, 2], 'record 2 of lane 0 at offset 1 follows lost or late records: expected record 1'],
    ['a lost last record', 'exactly once', [0, 1], 'record 2 of lane 0 never arrived, but 3 were acknowledged'],
    ['a doubled record', 'exactly once', [0, 1, 1, 2], 'record 1 of lane 0 at offset 2 is doubled'],
    ['swapped records', 'exactly once', [0, 2, 1], 'follows lost or late records'],
    ['two records at one offset', 'exactly once', [0, 1, { number: 2, offset: 1 }], 'has replaced another record'],
    ['an aborted record', 'exactly once', [0, ABORTED, 1, 2], 'belongs to an aborted transaction'],
    ['a damaged record', 'exactly once', [0, NaN, 1, 2], 'was never sent'],
    ['an invented record', 'exactly once', [0, 1, 2, 3], 'was never sent'],
    ['a record that a sink skips', 'at least once', [0, 0, 2], 'follows lost or late records'],
    ['a record that a share group skips', 'at least once, in any order', [2, 0, 2], 'record 1 of lane 0 never arrived'],
  ])('finds %s', (_, guarantee, arrivals, problem) => expect(problemsOf(guarantee, arrivals)[0]).toContain(problem));

  test('gives up a record of a share group before its memory grows without limit', () => {
    const later = Array.from({ length: MAX_AHEAD + 1 }, (_, index) => index + 1);
    expect(problemsOf('at least once, in any order', later, MAX_AHEAD + 2)).toEqual([
      `reader: record 0 of lane 0 is lost: ${MAX_AHEAD} later ones have arrived`,
    ]);
  });

  test('finds old, lost and revived values in a compacted topic', () => {
    const written = new Map(Object.entries({ same: '1', gone: null, old: '3', lost: '4', revived: null }));
    expect(tableDifferences(written, new Map(Object.entries({ same: '1', old: '2', revived: '5' })))).toEqual([
      'key old has the value 2: expected 3',
      'key lost has the value null: expected 4',
      'key revived has the value 5: expected null',
    ]);
  });
});

describe('the rule for flatness', () => {
  const hour = (valueAt: (minute: number) => number, lifeAt: (minute: number) => number = () => 0): Sample[] =>
    Array.from({ length: 360 }, (_, index) => ({ value: valueAt(index / 6), life: lifeAt(index / 6) }));
  const restarted = (minute: number): number => (minute < 10 ? 0 : minute < 50 ? 1 : 2);

  test.each<[string, Sample[], string]>([
    ['a warm-up', hour((minute) => 50 + 10 * Math.min(minute, 15)), 'flat'],
    ['a sawtooth', hour((minute) => 100 + 20 * (minute % 5)), 'flat'],
    ['a peak at the end', hour((minute) => (minute > 55 ? 900 : 100)), 'flat'],
    ['a leak of 1 MiB in a minute', hour((minute) => 100 + minute), 'GROWS'],
    ['a leak that begins late', hour((minute) => 100 + 5 * Math.max(0, minute - 40)), 'GROWS'],
    ['a leak between two restarts', hour((minute) => 100 + (restarted(minute) === 1 ? 2 * (minute - 10) : 0), restarted), 'GROWS'],
    ['a process with short lives', hour(() => 100, Math.floor), 'not judged'],
    ['too few samples', hour(() => 100).slice(0, 11), 'not judged'],
  ])('judges %s', (_, samples, verdict) => expect(trendOf(samples, { ratio: 0.1, plus: 16 }).verdict).toBe(verdict));
});

describe('the faults', () => {
  const dealt = (seed: number, progress: number): string[] => {
    const faults = new Faults(seededRandom(seed), 1_000);
    return Array.from({ length: 18 }, () => faults.next(() => progress)).map(({ signal, target }) => `${signal} ${target}`);
  };
  const killed = (progress: number): string[] => dealt(1, progress).filter((fault) => fault.startsWith('SIGKILL'));

  test('follow from the seed', () => {
    expect(dealt(1, 0)).toEqual(dealt(1, 0));
    expect(dealt(1, 0)).not.toEqual(dealt(2, 0));
  });

  test('never end node 1, and spare the services in the middle of the run', () => {
    expect(killed(0.1).toSorted()).toEqual(['connect', 'node-2', 'node-3', 'registry', 'streams'].map((name) => `SIGKILL ${name}`));
    expect(killed(0.5).toSorted()).toEqual(['SIGKILL node-2', 'SIGKILL node-3']);
  });
});
