/** Many commands in the docs cannot run in a test, because they name other machines. Their tools, actions, flags and scripts must exist. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseReassignments } from '../src/tools/reassign/reassignment-json.js';
import { tools } from '../src/tools/table.js';
import { fakeIo } from './fake-io.js';

const root = join(import.meta.dirname, '../../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const pages = execFileSync('git', ['ls-files', '*.md', ':!*CHANGELOG.md', ':!*/template/*'], {
  cwd: root,
  encoding: 'utf8',
})
  .trim()
  .split('\n');

/** The lines of the code blocks of a page and its inline code, without comments and quoted text. */
function codeOf(text: string): string[] {
  return [...text.matchAll(/^```(\w*)\n([^]*?)^```$|`([^`]+)`/gm)]
    .flatMap(([, language = '', block = '', inline]) => {
      if (inline !== undefined) return [inline.replaceAll('\n', ' ')];
      return ['', 'sh', 'shell'].includes(language) ? block.replaceAll('\\\n', ' ').split('\n') : [];
    })
    .map((line) => line.replaceAll(/'[^']*'|"[^"]*"/g, 'text').replace(/(^|\s)#.*/, ''));
}

async function mistakesIn(line: string): Promise<string[]> {
  const command = line.replace(/^npm start -- |millrace cluster (?=--nodes)/, 'millrace start ');
  const [, name, rest = ''] = /(?:^|[|&] |npx |-- )millrace ([a-z][\w-]*)([^|&>]*)/.exec(command) ?? [];
  if (name === undefined) return [];
  if (!Object.hasOwn(tools, name)) return [`no tool ${name}`];
  const commands = (await tools[name]!.load()).commands(fakeIo());
  const words = rest.trim().split(/\s+/);
  const action = words.find((word) => word !== '' && Object.hasOwn(commands, word));
  const flags = words.filter((word) => /^--?[a-z]/.test(word) && word !== '--help').map((word) => word.replace(/=.*/, ''));
  const known = commands[action ?? '']!.options.flatMap(({ long, short }) => [long, short]);
  return flags.filter((flag) => !known.includes(flag)).map((flag) => `no flag ${flag}`);
}

test('the docs name only tools and flags that exist', async () => {
  expect(await mistakesIn(codeOf('```shell\nnpx millrace topics --list \\\n --lost # --last\n```')[0]!)).toEqual(['no flag --lost']);
  const mistakes: string[] = [];
  for (const page of pages)
    for (const line of codeOf(read(page))) mistakes.push(...(await mistakesIn(line)).map((mistake) => `${page}: ${line}: ${mistake}`));
  expect(mistakes).toEqual([]);
});

test('the docs name only scripts that exist', () => {
  const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> };
  const named = pages.flatMap((page) => codeOf(read(page)).flatMap((line) => /npm run (?:-s )?([\w:-]+)(?!.* -w )/.exec(line)?.[1] ?? []));
  expect(named).toContain('pack');
  expect(named.filter((name) => !(name in scripts))).toEqual([]);
});

// npx would look for a package with the name of the program, and that is not ours.
test('a page that starts a program with npx names its package', () => {
  const mistakes = pages.flatMap((page) => {
    const text = read(page);
    const programs = Array.from(text.matchAll(/^(?:\w+=\S+ )?npx millrace-([\w-]+)/gm), ([, name]) => name);
    return programs.filter((name) => !text.includes(`@millrace/${name}-cli`)).map((name) => `${page}: millrace-${name}`);
  });
  expect(mistakes).toEqual([]);
});

test('no command installs one of our names from a registry, where they are not ours', () => {
  const byName =
    /\b(?:npm|pnpm|yarn|bun|deno) (?:i|install|add|create|dlx) (?:.* )?(?:npm:)?(?:@millrace\/|(?:create-)?millrace[\w-]*(?: |$))/;
  expect(
    ['npm install millrace', 'pnpm add -D @millrace/broker', 'npm create millrace-connector x'].filter((line) => !byName.test(line)),
  ).toEqual([]);
  expect(pages.flatMap((page) => codeOf(read(page)).flatMap((line) => (byName.test(line) ? [`${page}: ${line}`] : [])))).toEqual([]);
});

test('the installation in docs/operations.md provides the program, user and settings of the systemd unit', () => {
  const [, user, prefix, settings] = /User=(\w+)[^]*ExecStart=(\S+)\/node_modules\/.bin\/millrace-broker (\S+)/.exec(
    read('deploy/millrace.service'),
  )!;
  const lines = ['docs/operations.md', 'docs/security.md'].flatMap((page) => codeOf(read(page)));
  const [, version] = /millrace-broker-cli-(\S+)\.tgz/.exec(read('docs/installation.md'))!;
  // Without the leading dot, npm takes these paths for repositories on GitHub.
  const tarballs = ['millrace', 'millrace-broker-cli'].map((name) => `./millrace-packages/${name}-${version}.tgz`);
  expect(lines).toContain(`npm install --prefix ${prefix} ${tarballs.join(' ')}`);
  expect(lines).toContain(`useradd --system ${user}`);
  const formats = lines.filter((line) => line.includes('storage format') && line.includes(settings!));
  expect(formats.map((line) => line.split(' -- ')[0])).toEqual([`runuser -u ${user}`, `runuser -u ${user}`]);
});

test('the three-node configuration in docs/operations.md equals deploy/server.properties', () => {
  const [, text = ''] = /server\.properties <<END\n([^]*?)END\n/.exec(read('docs/operations.md')) ?? [];
  expect(text.replaceAll('$NODE', '1')).toBe(read('deploy/server.properties').replace(/^#.*\n/, ''));
});

test('reassign-partitions accepts the file of docs/operations.md', () => {
  const [, text = ''] = /```json\n([^]*?)```/.exec(read('docs/operations.md')) ?? [];
  expect(parseReassignments('move.json', text)).toMatchObject([{ topic: 'orders', logDirs: ['/disk2/kafka', null] }]);
});
