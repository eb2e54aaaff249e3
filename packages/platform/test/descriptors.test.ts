import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { type File, nodeFiles } from '../src/index.js';
import { descriptors } from '../src/node/descriptors.js';

describe.skipIf(!fs.existsSync('/proc/self/fd'))('files that are open beyond the limit (needs Linux)', () => {
  const files = nodeFiles();
  let root: string;
  let opened: File[];
  const textOf = (file: File) =>
    Buffer.alloc(file.size())
      .map((_, at, bytes) => (file.readSync(bytes, at, 1, at), bytes[at]!))
      .toString();
  const inUse = () =>
    fs
      .readdirSync('/proc/self/fd')
      .filter((name) => fs.existsSync(`/proc/self/fd/${name}`) && fs.readlinkSync(`/proc/self/fd/${name}`).startsWith(root)).length;

  beforeEach(() => {
    vi.spyOn(descriptors, 'budget', 'get').mockReturnValue(4);
    root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'millrace-descriptors-')));
    files.makeDirectory(`${root}/real/a`);
    fs.symlinkSync(`${root}/real`, `${root}/link`);
    opened = Array.from({ length: 20 }, (_, index) => {
      const file = files.open(`${root}/link/a/${index}`, 'truncate');
      file.writevSync([Buffer.from(String(index))], 0);
      return file;
    });
  });

  afterEach(() => {
    for (const file of opened) file.close();
    expect(inUse()).toBe(0);
    vi.restoreAllMocks();
    fs.rmSync(root, { recursive: true });
  });

  test('share the descriptors, also while all of them are written and synced at once', async () => {
    let most = 0;
    await Promise.all(
      opened.map(async (file) => {
        await file.writev([Buffer.from('!')], file.size());
        most = Math.max(most, inUse());
        await file.sync();
        most = Math.max(most, inUse());
      }),
    );
    expect(opened.map(textOf)).toEqual(opened.map((_, index) => `${index}!`));
    expect(most).toBeLessThanOrEqual(5);
  });

  test.each<[string, (path: string) => unknown]>([
    ['renamed', (path) => files.rename(`${path}/0`, `${path}/other`)],
    ['renamed in the thread pool', (path) => files.renameAsync(`${path}/0`, `${path}/other`)],
    ['moved with their directory', (path) => files.rename(path, `${path}-moved`)],
    ['renamed over each other', (path) => files.rename(`${path}/0`, `${path}/1`)],
    ['replaced', (path) => files.replace(`${path}/0`, Buffer.from('new'))],
    ['removed', (path) => (files.removeSync(`${path}/0`), files.remove(`${path}/1`))],
    ['removed with their directory', (path) => files.removeDirectory(path)],
  ])('keep their content when they are %s', async (_what, change) => {
    const changing = change(`${root}/link/a`);
    for (const file of opened.slice(2)) file.size();
    await changing;
    expect(opened.map(textOf)).toEqual(opened.map((_, index) => String(index)));
  });

  test('fail if another program has replaced them', () => {
    fs.writeFileSync(`${root}/other`, 'other');
    fs.renameSync(`${root}/other`, `${root}/real/a/0`);
    expect(() => opened[0]!.size()).toThrow(expect.objectContaining({ code: 'EIO' }));
  });
});
