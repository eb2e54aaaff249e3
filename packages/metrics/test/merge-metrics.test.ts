import { expect, test } from 'vitest';
import { mergeMetrics } from '../src/merge-metrics.js';

const merged = (pages: Record<string, string[]>): string[] =>
  mergeMetrics('process', new Map(Object.entries(pages).map(([key, lines]) => [key, `${lines.join('\n')}\n`]))).split('\n');

test('keeps the samples of a family together, with its comments once', () => {
  const page = (value: number): string[] => [
    '# HELP up Is {it} up',
    '# TYPE up gauge',
    `up ${value}`,
    '',
    '# TYPE pause histogram',
    `pause_bucket{le="+Inf"} ${value}`,
    `pause_sum{} ${value}`,
  ];
  expect(merged({ 1: page(5), 1001: ['# TYPE only gauge', 'only 7', ...page(6)] })).toEqual([
    '# HELP up Is {it} up',
    '# TYPE up gauge',
    'up{process="1"} 5',
    'up{process="1001"} 6',
    '# TYPE pause histogram',
    'pause_bucket{process="1",le="+Inf"} 5',
    'pause_sum{process="1"} 5',
    'pause_bucket{process="1001",le="+Inf"} 6',
    'pause_sum{process="1001"} 6',
    '# TYPE only gauge',
    'only{process="1001"} 7',
    '',
  ]);
});

test.each([
  ['a{process="x"} 1', 'a{process="1",exported_process="x"} 1'],
  ['a{exported_process="y",process="x"} 1', 'a{process="1",exported_exported_process="y",exported_process="x"} 1'],
  ['a{id="b\\",process=",subprocess="x"} 1', 'a{process="1",id="b\\",process=",subprocess="x"} 1'],
])('gives no name of a label twice to %s', (sample, expected) => {
  expect(merged({ 1: [sample] })).toEqual([expected, '']);
});
