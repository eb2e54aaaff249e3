import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { warningCodes } from '../src/warning-codes.js';
import { hasWarned, silenceWarnings, warn, WarningLimit } from '../src/warnings.js';

const CODE = 'MLR_MISSING_TOPIC';
const root = join(import.meta.dirname, '../../..');
const entries = [...readFileSync(join(root, 'docs/reference/warnings.md'), 'utf8').matchAll(/^- `(\w+)`: "(.+?)"\. \S/gm)];

test('the manual explains exactly the codes of the table', () => {
  expect(entries.map(([, code]) => code)).toEqual(warningCodes);
  expect(new Set(warningCodes).size).toBe(warningCodes.length);
});

test('the source has each code, and the text that the manual quotes', () => {
  const source = ['admin', 'consumer', 'kafkajs', 'nestjs', 'producer', 'serde', 'streams']
    .map((name) => join(root, 'packages', name, 'src'))
    .flatMap((folder) => readdirSync(folder, { recursive: true }).map((file) => join(folder, file)))
    .filter((file) => file.endsWith('.ts'))
    .map((file) => readFileSync(file, 'utf8'))
    .join('');
  const parts = entries.flatMap(([, code, text]) => [`'${code}'`, ...text.split(/…:? ?/)]);
  expect(parts.filter((part) => !source.includes(part))).toEqual([]);
});

test('adds the code to the fields, and repeats a warning by default', () => {
  const logger = { warn: vi.fn() };
  warn(logger, CODE, 'text', { fields: { topic: 't' } });
  warn(logger, CODE, 'text');
  expect(logger.warn.mock.calls).toEqual([
    ['text', { topic: 't', code: CODE }],
    ['text', { code: CODE }],
  ]);
});

test('warns once for each object, code and name', () => {
  const lines = [];
  const logger = { warn: (message) => lines.push(message) };
  const first = {};
  for (const oncePer of [first, first, {}]) {
    warn(logger, CODE, 'a', { oncePer });
    warn(logger, CODE, 'b', { oncePer, name: 'b' });
    warn(logger, 'MLR_SLOW_ON_ERROR', 'c', { oncePer });
  }
  expect(lines.join('')).toBe('abcabc');
});

test('remembers 100 names of up to 300 characters for each code', () => {
  const logger = { warn: vi.fn() };
  warn(logger, CODE, 'text', { oncePer: logger, name: 'x'.repeat(301) });
  expect(logger.warn).not.toHaveBeenCalled();
  for (let index = 0; index < 1_000; index++) warn(logger, CODE, 'text', { oncePer: logger, name: String(index).padEnd(300) });
  expect(logger.warn).toHaveBeenCalledTimes(100);
  expect(hasWarned(logger, 'MLR_SLOW_ON_ERROR')).toBe(false);
});

test('silences only the given code, until that call is undone', () => {
  const logger = { warn: vi.fn() };
  const undo = silenceWarnings(CODE);
  onTestFinished(undo);
  silenceWarnings(CODE)();
  warn(logger, CODE, 'silent', { oncePer: logger });
  warn(logger, 'MLR_SLOW_ON_ERROR', 'other');
  expect(hasWarned(logger, CODE)).toBe(true);
  undo();
  warn(logger, CODE, 'undone');
  expect(logger.warn.mock.calls.map(([message]) => message)).toEqual(['other', 'undone']);
});

test('silences another copy of the module too', async () => {
  const copy = await import('../src/warnings.js?copy');
  const logger = { warn: vi.fn() };
  onTestFinished(silenceWarnings(CODE));
  copy.warn(logger, CODE, 'text');
  expect(copy.warn).not.toBe(warn);
  expect(logger.warn).not.toHaveBeenCalled();
});

test.each([['MLR_MISING_TOPIC'], [[CODE]], [undefined]])('rejects the code %j, and silences nothing', (wrong) => {
  const logger = { warn: vi.fn() };
  expect(() => silenceWarnings(CODE, wrong)).toThrow(
    `expected a code of docs/reference/warnings.md as each argument, got ${JSON.stringify(wrong)}. If an earlier release had this code, delete it from the call`,
  );
  warn(logger, CODE, 'text');
  expect(logger.warn).toHaveBeenCalledOnce();
});

test('allows a warning once per period and name, counted from the last one that it allowed', () => {
  let nowMs = 0;
  const limit = new WarningLimit({ monotonic: () => nowMs }, 100);
  const calls = [0, 50, 99, 100, 149, 150, 200].map((atMs) => {
    nowMs = atMs;
    return [atMs, limit.allows(), atMs > 0 && limit.allows('b')];
  });
  expect(calls).toEqual([
    [0, true, false],
    [50, false, true],
    [99, false, false],
    [100, true, false],
    [149, false, false],
    [150, false, true],
    [200, true, false],
  ]);
});

test('allows 1,000 names in a minute, and compares their first 300 characters', () => {
  let nowMs = 0;
  const limit = new WarningLimit({ monotonic: () => nowMs });
  expect(['a', 'b'].map((end) => limit.allows('x'.repeat(300) + end))).toEqual([true, false]);
  expect(Array.from({ length: 2_000 }, (_, index) => limit.allows(String(index))).filter(Boolean)).toHaveLength(999);
  nowMs = 59_999;
  expect(limit.allows('late')).toBe(false);
  nowMs = 60_000;
  expect(limit.allows('late')).toBe(true);
});
