/** Locks between processes on systems that lack some of the native modules. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';

const directory = mkdtempSync(join(tmpdir(), 'millrace-locks-'));
afterAll(() => rmSync(directory, { recursive: true }));
const file = join(directory, '.lock');

const contents = `import { lockFile } from '../src/node/node-locks.js';
  try {
    const lock = lockFile(process.argv.at(-1));
    console.log(lock === null ? 'refused' : 'locked');
    process.stdin.on('data', () => (lock.release(), console.log('released')));
  } catch (error) {
    console.log(error.message);
  }`;
const stdin = { contents, resolveDir: import.meta.dirname };
const program = buildSync({ stdin, bundle: true, format: 'esm', platform: 'node', write: false }).outputFiles[0].text;

/** By this file, the loader of fs-native-extensions knows that it needs a binary for musl. */
const onAlpine = `import fs from 'node:fs'; const { existsSync } = fs; fs.existsSync = (path) => path === '/etc/alpine-release' || existsSync(path);`;
const systems = {
  glibc: { flags: [], PATH: '' },
  Alpine: { flags: [`--import=data:text/javascript,${encodeURIComponent(onAlpine)}`], PATH: '' },
  'no native modules': { flags: ['--no-addons'], PATH: process.env['PATH'] },
  Deno: { flags: [], PATH: '', isDeno: true },
};

const deno = join(import.meta.dirname, '../../../tests/.cache/deno/deno');
const script = join(directory, 'lock.mjs');
writeFileSync(script, program);

async function lockOn({ flags, PATH, isDeno = false }) {
  const options = { cwd: import.meta.dirname, env: { PATH, DENO_DIR: join(directory, 'cache'), DENO_NO_UPDATE_CHECK: '1' } };
  const child = isDeno
    ? spawn(deno, ['run', '--no-config', '--no-lock', '--allow-all', script, file], options)
    : spawn(process.execPath, [...flags, '--input-type=module', '-e', program, file], options);
  const nextLine = async () => String((await once(child.stdout, 'data'))[0]).trim();
  const kill = async () => void (child.kill('SIGKILL') && (await once(child, 'exit')));
  onTestFinished(kill);
  return { result: await nextLine(), kill, release: () => (child.stdin.write('\n'), nextLine()) };
}

describe.runIf(process.platform === 'linux' && spawnSync('flock').error === undefined)('on Linux', () => {
  test.for([
    ['Alpine', 'Alpine'],
    ['Alpine', 'glibc'],
    ['glibc', 'Alpine'],
    ['glibc', 'no native modules'],
    ['no native modules', 'glibc'],
    ['no native modules', 'no native modules'],
    ['Deno', 'glibc'],
    ['glibc', 'Deno'],
    ['Deno', 'Deno'],
  ])('a lock with %s excludes one with %s until a kill or a release', async ([first, second], { skip }) => {
    skip([first, second].includes('Deno') && !existsSync(deno), 'missing: Deno, which .ci/install fetches');
    const holder = await lockOn(systems[first]);
    expect([holder.result, (await lockOn(systems[second])).result]).toEqual(['locked', 'refused']);
    await holder.kill();
    const next = await lockOn(systems[second]);
    expect([next.result, await next.release(), (await lockOn(systems[first])).result]).toEqual(['locked', 'released', 'locked']);
  });

  test('fs-native-extensions has no binary for the simulated Alpine', () => {
    const { stderr } = spawnSync(process.execPath, [...systems.Alpine.flags, '-e', "require('fs-native-extensions')"], {
      cwd: import.meta.dirname,
    });
    expect(String(stderr)).toContain('-musl');
  });
});

test('names what to install if nothing can lock', async () => {
  expect((await lockOn({ flags: ['--no-addons'], PATH: directory })).result).toBe(
    `lock ${file}: locks need the package fs-native-extensions with a binary for this system, or the command flock; install one (MODULE_NOT_FOUND)`,
  );
});
