/** Error messages, warnings, tooltips, alerts and the Helm chart send users to pages of the manual, which can move. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '../..');
/** The script is JavaScript without declarations. */
const { anchorsOf } = (await import(/* @vite-ignore */ join(root, 'docs/site/pages.mjs'))) as { anchorsOf(text: string): Set<string> };

/** A page's path from the root, also inside a URL. A `$` shows that the code computes a part of it. */
const link = /(?<![\w.-])(?:(?:docs|packages|connectors|apps|examples|deploy|tests)\/[\w/.${}-]*|CHANGELOG|SECURITY)\.md(?:#[\w$-]*)?/g;

function problemOf(target: string): string | null {
  const [page, anchor] = target.split('#') as [string, string?];
  if (target.includes('$')) return 'write the whole link in one piece, so that this test can follow it';
  if (!existsSync(join(root, page))) return 'no such page';
  return anchor === undefined || anchorsOf(readFileSync(join(root, page), 'utf8')).has(anchor) ? null : 'no such heading';
}

function deadLinksIn(text: string): string[] {
  return (text.match(link) ?? []).flatMap((target) => (problemOf(target) === null ? [] : [`${target}: ${problemOf(target)}`]));
}

test('each page and heading that the product names exists', () => {
  const places = ['packages', 'connectors', 'apps', 'deploy', 'docs/monitoring', 'examples', 'bin', 'scripts', 'Dockerfile'];
  const files = execFileSync('git', ['grep', '-IlF', '.md', '--', ...places, ':!*/test/*', ':!*.md'], { cwd: root, encoding: 'utf8' });
  const dead = files
    .trim()
    .split('\n')
    .flatMap((file) => deadLinksIn(readFileSync(join(root, file), 'utf8')).map((problem) => `${file}: ${problem}`));
  expect(dead).toEqual([]);
});

test('finds a missing page, a missing heading in a URL, and a computed link', () => {
  const text = 'See docs/gone.md, https://example.com/blob/main/docs/README.md#gone, docs/README.md#${name} and docs/README.md.';
  expect(deadLinksIn(text)).toEqual([
    'docs/gone.md: no such page',
    'docs/README.md#gone: no such heading',
    'docs/README.md#$: write the whole link in one piece, so that this test can follow it',
  ]);
});
