/** Compares with the Java agent beside Apache's broker, line by line. `record/compare-agent.ts` wrote the data. */
import { readdirSync, readFileSync } from 'node:fs';
import { doubleText } from '@millrace/text/java-numbers';
import { expect, test } from 'vitest';
import { data, exportedLines, kafkaLines, readCompressed } from './record/apache-beans.js';

const configs = readdirSync(data).filter((name) => name.endsWith('.yml'));

test.each(configs)('gives the same text as the Java agent for %s', async (name) => {
  const expected = kafkaLines(readCompressed(name.replace('.yml', '.txt.gz')), doubleText);
  expect(expected.length).toBeGreaterThan(100);
  expect(await exportedLines(readFileSync(new URL(name, data), 'utf8'))).toEqual(expected);
});

test('writes numbers as Java does', () => {
  const numbers: readonly (readonly [number, string])[] = [
    [0, '0.0'],
    [-0, '-0.0'],
    [5, '5.0'],
    [0.001, '0.001'],
    [0.00015, '1.5E-4'],
    [9_999_999.5, '9999999.5'],
    [10_000_000, '1.0E7'],
    [-123_456_789, '-1.23456789E8'],
    [2 ** 63, '9.223372036854776E18'],
    [Number.NaN, 'NaN'],
  ];
  expect(numbers.map(([number]) => doubleText(number))).toEqual(numbers.map(([, text]) => text));
});
