import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { expect, test } from 'vitest';
import { fileStreamSource } from '../src/connectors/file-stream-source.js';

function logFile(text = 'a\nb\n') {
  const files = memoryFiles();
  const write = (more, path = '/log', at?) => {
    const file = files.open(path, 'create');
    file.writeSync(Buffer.from(more), 0, more.length, at ?? file.size());
    file.close();
  };
  write(text);
  const log = {
    offset: null as unknown,
    offsets: [] as unknown[],
    notes: [] as string[],
    config: {},
    files,
    write,
    move: () => files.rename('/log', '/log.1'),
    truncate: () => files.open('/log', 'truncate').close(),
    /** Runs a task that makes one change in each of its waits, and returns its lines. */
    async run(...changes) {
      const stopping = new AbortController();
      const steps = [...changes, () => {}, () => {}, () => stopping.abort()];
      const context = {
        options: { file: '/log', topic: 't', 'batch.size': 10 },
        config: log.config,
        platform: { ...nodePlatform(), files },
        signal: stopping.signal,
        offsetOf: () => log.offset,
        reportDamage: (_subject, reason) => log.notes.push(reason),
        sleep: async () => steps.shift()(),
      };
      const lines: unknown[] = [];
      for await (const records of fileStreamSource.read(context as never)) {
        lines.push(...records.map(({ value }) => value));
        log.offset = records.at(-1)!.sourceOffset;
        log.offsets.push(log.offset);
      }
      return lines.join('');
    },
  };
  return log;
}

const texts = ['c\n', 'c\nd\n', 'c\nd\ne\n'];
const letters = (text) => text.replaceAll('\n', '');

test.each(texts.flatMap((text) => ['move', 'truncate'].map((how) => [how, text])))('reads on after a %s and %j', async (how, text) => {
  const running = logFile();
  expect(await running.run(() => (running[how](), running.write(text)))).toBe(`ab${letters(text)}`);
  expect(await running.run(() => running.write('z\n'))).toBe('z');
  expect(running.notes).toEqual(how === 'move' ? [] : [expect.stringContaining('lines after byte 4')]);

  const stopped = logFile();
  await stopped.run();
  stopped[how]();
  stopped.write(text);
  expect(await stopped.run()).toBe(letters(text));
  expect(stopped.notes).toEqual(how === 'move' ? [] : [expect.stringContaining('lines after byte 4')]);
});

const rotations = {
  move: (log) => log.move(),
  copy: (log) => (log.write(Buffer.from(log.files.readAll('/log')).toString(), '/log.1'), log.truncate()),
};

test.each(Object.keys(rotations))('finishes the old file of a %s, whether the task runs or not', async (how) => {
  for (const isRunning of [true, false]) {
    const log = logFile();
    log.write('a\nb\nsecret\n', '/other');
    log.write('x\ny\nz\n', '/log.2');
    log.files.setModified('/log.2', -1);
    const rotate = () => (log.write('c\nd'), rotations[how](log), log.write('e\n'));
    const first = isRunning ? await log.run(rotate) : await log.run();
    if (!isRunning) rotate();
    expect(first + (await log.run()) + (await log.run())).toBe('abcde');
    expect(log.notes).toEqual([]);
  }
});

test.each([true, false])('reads the files of several rotations in their order (running: %s)', async (isRunning) => {
  const log = logFile();
  const rotate = () => {
    log.write('c\n');
    log.files.rename('/log', '/log.3');
    log.files.setModified('/log.3', 1);
    const later = { '/log.2': 'd\n', '/log.1': 'e\n', '/log.4.gz': 'x\n', '/login.1': 'y\n', '/log': 'f\n' };
    for (const [index, [path, text]] of Object.entries(later).entries()) {
      log.write(text, path);
      log.files.setModified(path, index + 2);
    }
  };
  const idle = Array.from({ length: 4 }, () => () => {});
  const first = isRunning ? await log.run(rotate, ...idle) : await log.run();
  if (!isRunning) rotate();
  expect(first + (await log.run(...idle))).toBe('abcdef');
});

test('fails if lines that it has seen are gone, unless it tolerates errors', async () => {
  const log = logFile('a\n'.repeat(11));
  await log.run();
  const [afterBatch, atEnd] = log.offsets;
  log.truncate();
  log.write('b\n');
  log.offset = afterBatch;
  await expect(log.run()).rejects.toThrow(/after byte 20 .* delete its offsets/);
  log.write('a\n'.repeat(11), '/log.1');
  expect(await log.run()).toBe('ab');
  log.files.removeSync('/log.1');
  for (const [offset, config, notes] of [
    [null, {}, 0],
    [afterBatch, { 'errors.tolerance': 'all' }, 1],
    [atEnd, {}, 1],
  ]) {
    Object.assign(log, { offset, config, notes: [] });
    expect(await log.run()).toBe('b');
    expect(log.notes).toHaveLength(notes);
  }
});

test('finishes a moved file first, including a last line without an end', async () => {
  const log = logFile();
  const toOld = (text) => () => log.write(text, '/log.1');
  const idle = () => {};
  expect(
    await log.run(
      log.move,
      () => log.write(''),
      idle,
      idle,
      toOld('c\n'),
      () => log.write('f\n'),
      toOld('d\ne'),
    ),
  ).toBe('abcdef');
});

test('skips the zeros that a writer leaves when it goes on at its position after a truncation', async () => {
  const log = logFile();
  expect(await log.run(log.truncate, () => log.write('c\n', '/log', 4))).toBe('abc');
  expect(await log.run(() => log.write('d\n'))).toBe('d');
});

test('sends each line of a growing file once, across restarts on both sides of the bytes in the checksum', async () => {
  const log = logFile('');
  const line = 'x'.repeat(299);
  for (let run = 0; run < 6; run++)
    expect(
      await log.run(
        () => log.write(line),
        () => log.write('\n'),
      ),
    ).toBe(line);
  expect(log.notes).toEqual([]);
});

test.each([
  [2, 'b'],
  [4, ''],
  [1, 'ab'],
  [100, 'ab'],
])('continues at the offset %i without a checksum, if a line of the file ends there', async (position, expected) => {
  const log = logFile();
  log.offset = { position };
  expect(await log.run()).toBe(expected);
});

knownBug('a file that was rotated after an offset without a checksum is read from its start', "expected 'e' to be 'cde'", async () => {
  const log = logFile();
  log.offset = { position: 4 };
  log.move();
  log.write('c\nd\ne\n');
  expect(await log.run()).toBe('cde');
});

test('adds the checksum to an offset without one, and so follows the rotation of a quiet file', async () => {
  const log = logFile();
  log.offset = { position: 4 };
  expect(await log.run()).toBe('');
  log.write('c\n');
  log.move();
  log.write('d\ne\nf\n');
  expect([await log.run(), log.notes]).toEqual(['cdef', []]);
});
