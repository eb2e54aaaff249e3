import { memoryLogger } from '@millrace/platform/memory';
import { expect, test } from 'vitest';
import { shortened } from '../../src/events/log-event.js';
import { RepeatedLines } from '../../src/events/repeated-lines.js';

function world() {
  const output = memoryLogger({ now: () => 0, monotonic: () => 0 });
  const due: (() => void)[] = [];
  const repeats = new RepeatedLines({ schedule: (_ms: number, run: () => void) => (due.push(run), { cancel() {} }) } as never);
  return { repeats, logger: repeats.logger(output), due, lines: () => output.lines.map((line) => line.replace(/^\[.*?\] /, '')) };
}

test('prints a line three times in a period, whatever the port of the client, and then its count', () => {
  const { logger, due, lines } = world();
  for (let port = 50_001; port <= 51_000; port++) logger.warn(`closing 10.0.0.1:${port}`, { listener: 'A' });
  logger.warn('closing 10.0.0.2:50001', { listener: 'A' });
  due.shift()!();
  logger.warn('closing 10.0.0.1:50001', { listener: 'A' });
  expect(lines()).toEqual([
    'WARN closing 10.0.0.1:50001 (listener=A)',
    'WARN closing 10.0.0.1:50002 (listener=A)',
    'WARN closing 10.0.0.1:50003 (listener=A)',
    'WARN closing 10.0.0.2:50001 (listener=A)',
    'WARN closing 10.0.0.1:51000 (listener=A repeated=997)',
    'WARN closing 10.0.0.1:50001 (listener=A)',
  ]);
});

test('loses no count when it forgets a line or closes', () => {
  const { repeats, logger, lines } = world();
  for (let count = 0; count < 5; count++) logger.info('first');
  for (let index = 0; index < 1000; index++) logger.info('other', { index });
  for (let count = 0; count < 4; count++) logger.info('last');
  repeats.close();
  expect(lines().filter((line) => line.includes('repeated'))).toEqual(['INFO first (repeated=2)', 'INFO last (repeated=1)']);
  expect(lines()).toHaveLength(1008);
});

test('shortens what a client has chosen', () => {
  const { name, list } = shortened({ name: 'x'.repeat(30_000), list: Array(250).fill(1) }) as { name: string; list: unknown[] };
  expect([name.length, list.length, list.at(-1)]).toEqual([1001, 201, '50 more']);
});

test('counts lines with the longest names, and keeps apart those that differ', () => {
  const { repeats, logger, lines } = world();
  for (const end of 'aaaaaaaaaab') logger.info('x'.repeat(16_000) + end);
  repeats.close();
  expect(lines().map((line) => line.replace(/^INFO x+/, ''))).toEqual(['a', 'a', 'a', 'b', 'a (repeated=7)']);
});

test('keeps 1,000 lines of 24,000 characters, and prints longer ones', () => {
  const printed: unknown[] = [];
  const output = { level: 'info', info: (_line: string, fields) => printed.push(fields?.repeated) };
  const logger = world().repeats.logger(output as never);
  const repeat = (line: string) => [1, 2, 3, 4].forEach(() => logger.info(line));
  for (let index = 0; index < 1000; index++) repeat(String(index).padEnd(23_990, 'x'));
  expect(printed.splice(0)).toHaveLength(3000);
  repeat('x'.repeat(24_000));
  expect(printed.splice(0)).toHaveLength(4);
  logger.info('one more');
  expect(printed).toEqual([1, undefined]);
});
