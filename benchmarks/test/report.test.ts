import { describe, expect, test } from 'vitest';
import { residentBytes } from '../src/macro/resident-memory.js';
import { inTurns, type Target } from '../src/macro/target.js';
import { planOf } from '../src/plan.js';
import { allLoads, allParts } from '../src/arguments.js';
import { compared, full, quick } from '../src/profile.js';
import { ratioChart } from '../src/chart.js';
import { brokersTable, failures, ratios } from '../src/report.js';
import { lowestLimit, row, type Row } from '../src/rows.js';
import { formatNumber, formatTable } from '../src/table.js';

const NO_PROCESS = 2 ** 31 - 1;
const A: Target = { name: 'A', address: { host: 'a', port: 1 }, pid: null };
const B: Target = { name: 'B', address: { host: 'b', port: 2 }, pid: null };

describe('rounds', () => {
  test('measure the brokers in turn', async () => {
    const asked: string[] = [];
    const outcomes = await inTurns([A, B], 2, ({ name }) => {
      asked.push(name);
      return Promise.resolve({ speed: asked.length });
    });
    expect(asked).toEqual(['A', 'B', 'B', 'A']);
    expect(outcomes).toEqual([
      { values: { speed: { median: 2.5, min: 1, max: 4, rounds: 2, byRound: [1, 4] } } },
      { values: { speed: { median: 2.5, min: 2, max: 3, rounds: 2, byRound: [2, 3] } } },
    ]);
  });

  test('skip a broker that failed, and report the reason', async () => {
    const asked: string[] = [];
    const outcomes = await inTurns([A, B], 3, ({ name }) => {
      asked.push(name);
      return name === 'A' ? Promise.reject(new Error('gone')) : Promise.resolve({ speed: 1 });
    });
    expect(asked).toEqual(['A', 'B', 'B', 'B']);
    expect(outcomes[0]).toEqual({ failed: 'gone' });
  });
});

describe('the table', () => {
  const spread = (median: number): Row['cells'][number] => ({ median, min: median - 1, max: median + 1, rounds: 3 });
  const speed: Row = {
    part: 'produce',
    name: 'produce',
    unit: 'MB/s',
    limit: { name: 'write', value: 1000 },
    cells: [spread(250), spread(500)],
  };

  test('shows the share of the limit and the ratio to the other broker', () => {
    const line = brokersTable(['Millrace', 'kafka:9092'], [speed]).split('\n').at(-1);
    expect(line?.split(/ {2,}/)).toEqual(['produce', '250 MB/s (249–251)', '1,000 write', '0.25', '500 MB/s (499–501)', '0.50']);
  });

  test('shows memory that cannot be read as unknown', () => {
    const value = residentBytes(NO_PROCESS);
    const memory: Row = { ...speed, name: 'memory', unit: 'MB', limit: { name: 'bare node', value }, cells: [spread(value), spread(500)] };
    const line = brokersTable(['Millrace', 'kafka:9092'], [memory]).split('\n').at(-1);
    expect(line?.split(/ {2,}/)).toEqual(['memory', 'unknown', 'unknown bare node', '500 MB (499–501)']);
    expect(ratios([memory])).toEqual([]);
  });

  test('has no columns for limits if no row has one', () => {
    const table = brokersTable(['Millrace', 'Apache Kafka'], [{ ...speed, limit: null }]);
    expect(table.split('\n')[0]?.trim().split(/ {2,}/)).toEqual(['Millrace', 'Apache Kafka', 'ratio']);
    expect(table.split('\n').at(-1)?.split(/ {2,}/)).toEqual(['produce', '250 MB/s (249–251)', '500 MB/s (499–501)', '0.50']);
  });

  test('lists complete error messages below', () => {
    const failed = 'Produce to t returned error code 3, which is far too long for a cell';
    const rows = [{ ...speed, cells: [{ failed }, spread(500)] }];
    expect(brokersTable(['Millrace', 'k:1'], rows)).toContain('FAILED (see below)');
    expect(failures(['Millrace', 'k:1'], rows)).toEqual([`Millrace: produce: ${failed}`]);
  });

  test('uses the lowest limit', () => {
    expect(
      lowestLimit([
        { name: 'write', value: 3 },
        { name: 'loopback', value: 2 },
      ]),
    ).toEqual({ name: 'loopback', value: 2 });
  });

  test('marks missing values as not measured', () => {
    expect(row('fetch', 'x', 'ms', null, [{ values: {} }], 'p50').cells).toEqual([{ failed: 'not measured' }]);
  });

  test('shows three digits and aligns the columns', () => {
    expect([12_345.6, 123.4, 12.34, 1.234, 0.1234].map(formatNumber)).toEqual(['12,346', '123', '12.3', '1.23', '0.123']);
    expect(formatTable(['a', 'bb'], [['long', '1']])).toBe('a     bb\n----  --\nlong   1');
  });
});

describe('the plan', () => {
  const tables = allParts.filter((part) => part !== 'overview');
  const seconds = (
    profile: typeof full,
    targets: number,
    parts = tables.filter((part) => part !== 'applications' && part !== 'librdkafka' && part !== 'counts'),
  ): number =>
    planOf(parts, profile, targets, profile === quick ? 2 : allLoads.length).reduce((sum, { estimatedMs }) => sum + estimatedMs, 0) / 1000;

  test('takes about a minute with --quick, and less than a quarter of an hour with a second broker', () => {
    expect(seconds(quick, 1, ['overview'])).toBeLessThan(90);
    expect(seconds(quick, 1, tables)).toBeLessThan(90);
    expect(seconds(full, 1, ['overview'])).toBeLessThan(300);
    expect(seconds(full, 1)).toBeLessThan(300);
    expect(seconds(full, 1, ['applications'])).toBeLessThan(480);
    expect(seconds(compared, 2)).toBeLessThan(900);
  });

  test('lists only the selected parts and takes longer with a second broker', () => {
    expect(seconds(full, 2)).toBeGreaterThan(seconds(full, 1));
    expect(planOf(['latency'], full, 1, 0).map(({ part }) => part)).toEqual(['latency']);
  });
});

test('the chart shows how many times better the first broker is, also for times', () => {
  const cell = (median: number): Row['cells'][number] => ({ median, min: median, max: median, rounds: 1 });
  const rows: Row[] = [
    { part: 'produce', name: 'speed', unit: 'MB/s', limit: null, cells: [cell(30), cell(10)] },
    { part: 'latency', name: 'time', unit: 'ms', limit: null, cells: [cell(2), cell(5)] },
    { part: 'start', name: 'only ours', unit: 'ms', limit: null, cells: [cell(2)] },
  ];
  expect(ratios([...rows, { ...rows[0]!, unit: 'req/s' }])).toEqual([
    { name: 'speed', ratio: 3 },
    { name: 'time', ratio: 2.5 },
  ]);
  const svg = ratioChart('Compared', ratios(rows));
  for (const text of ['<svg', 'Compared', 'speed', '3.0 ×', '2.5 ×']) expect(svg).toContain(text);
});
