import { describe, expect, test } from 'vitest';
import { BusyPoll } from '../src/node/busy-poll.js';

const TURN_MS = 1 / 64;

/** An event loop whose turns take a fixed time. */
class Loop {
  nowMs = 0;
  readonly waiting: (() => void)[] = [];
  readonly poll = new BusyPoll({ now: () => this.nowMs, soon: (run) => void this.waiting.push(run) });

  /** Lets this much time pass, and returns the number of turns in which the loop did not sleep. */
  pass(ms: number): number {
    const endMs = this.nowMs + ms;
    let turns = 0;
    for (; this.waiting.length > 0 && this.nowMs < endMs; turns++) {
      this.nowMs += TURN_MS;
      for (const run of this.waiting.splice(0)) run();
    }
    this.nowMs = endMs;
    return turns;
  }

  /** A response, and the next request after each of these times. Returns the turns of polling for each. */
  exchange(...gapsMs: number[]): number[] {
    return gapsMs.map((ms) => {
      this.poll.sent();
      const turns = this.pass(ms);
      this.poll.received();
      this.pass(TURN_MS);
      return turns;
    });
  }
}

const quick = (count: number): number[] => Array.from({ length: count }, () => 4 * TURN_MS);

describe('busy polling', () => {
  test('begins after eight quick requests, and ends with each request', () => {
    const loop = new Loop();
    expect(loop.exchange(...quick(10))).toEqual([0, 0, 0, 0, 0, 0, 0, 0, 4, 4]);
    expect(loop.waiting).toEqual([]);
  });

  test('lasts 0.2 ms for a client that has paused, and does not begin again at once', () => {
    const loop = new Loop();
    loop.exchange(...quick(8));
    expect(loop.exchange(1000, ...quick(2))).toEqual([Math.ceil(0.2 / TURN_MS), 0, 0]);
  });

  test('never begins for a client that is slow now and then', () => {
    const loop = new Loop();
    expect(new Set(loop.exchange(...quick(7), 1, ...quick(7), 1, ...quick(7)))).toEqual(new Set([0]));
  });

  test('runs once for several responses in a row', () => {
    const loop = new Loop();
    loop.exchange(...quick(8));
    loop.poll.sent();
    loop.poll.sent();
    expect(loop.waiting).toHaveLength(1);
  });
});
