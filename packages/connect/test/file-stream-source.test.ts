import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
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
    notes: [] as string[],
    write,
    move: () => files.rename('/log', '/log.1'),
    truncate: () => files.open('/log', 'truncate').close(),
    /** Runs a task that makes one change in each of its waits, and returns its lines. */
    async run(...changes) {
      const stopping = new AbortController();
      const steps = [...changes, () => {}, () => {}, () => stopping.abort()];
      const context = {
        options: { file: '/log', topic: 't', 'batch.size': 10 },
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
  expect(running.notes).toEqual([]);

  const stopped = logFile();
  await stopped.run();
  stopped[how]();
  stopped.write(text);
  expect(await stopped.run()).toBe(letters(text));
  expect(stopped.notes).toEqual([expect.stringContaining('lines after byte 4')]);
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
  [100, 'ab'],
])('continues at the offset %i without a checksum, if the file is long enough', async (position, expected) => {
  const log = logFile();
  log.offset = { position };
  expect(await log.run()).toBe(expected);
});
