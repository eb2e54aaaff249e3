/** The parts of `npm run docs` and `npm run release` that need no build. `.ci/run` builds the site, and fresh-clone.long.test.ts packs. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';

const root = join(import.meta.dirname, '../..');
/** The scripts are JavaScript without declarations. */
const load = <Module>(path: string): Promise<Module> => import(/* @vite-ignore */ join(root, path)) as Promise<Module>;

type Pages = Map<string, string>;
const { sitePages } = await load<{
  sitePages(sources: Pages, exists: (path: string) => boolean, repository: string | null): { pages: Pages; deadLinks: string[] };
}>('docs/site/pages.mjs');
const { sidebarOf } = await load<{ sidebarOf(sources: Pages): { text: string; items: object[] }[] }>('docs/site/navigation.mjs');
const { repositoryUrl } = await load<{ repositoryUrl(): string | null }>('scripts/packaging/repository.mjs');
const { publishedPackages } = await load<{ publishedPackages(): { manifest: { name: string; dependencies?: object } }[] }>(
  'scripts/packaging/published-packages.mjs',
);
const { setVersion } = await load<{ setVersion(root: string, from: string, to: string): void }>('scripts/packaging/set-version.mjs');

describe('the site', () => {
  const convert = (text: string, repository: string | null = null) => {
    const sources = new Map([
      ['docs/a.md', text],
      ['packages/b/README.md', "# B\n\n## Kafka's `log.dirs`\n\n```sh\n# comment\n```\n"],
    ]);
    const { pages, deadLinks } = sitePages(sources, (path) => path === 'packages/b/index.ts', repository);
    return { text: pages.get('docs/a.md'), deadLinks };
  };

  test('names each dead link and anchor with its line', () => {
    expect(convert('[a](gone.md)\n[b](../packages/b#comment) `[c](code)`\n![d](gone.svg)').deadLinks).toEqual([
      'docs/a.md:1: docs/gone.md does not exist',
      'docs/a.md:2: packages/b/README.md has no heading #comment',
      'docs/a.md:3: docs/gone.svg does not exist',
    ]);
  });

  test('links to pages on the site, and to other files in the repository', () => {
    const text = '[`b`](../packages/b#kafkas-logdirs) [code](../packages/b/index.ts)';
    expect(convert(text)).toEqual({ text: '[`b`](/packages/b/#kafkas-logdirs) code', deadLinks: [] });
    expect(convert(text, 'https://example.com/r').text).toContain('[code](https://example.com/r/blob/main/packages/b/index.ts)');
  });

  test('keeps placeholders in angle brackets as text', () => {
    expect(convert('<name> `<name>` <br>').text).toBe('&lt;name> `<name>` <br>');
  });

  test.each([
    ['docs/guides/new.md', 'Build a service'],
    ['docs/new.md', 'Operate'],
    ['docs/reference/api/new.md', 'Reference > API'],
    ['connectors/connect-new/README.md', 'Streams and Connect > Connectors'],
    ['NEW.md', 'Internals'],
  ])('lists the new page %s under %s', (path, section) => {
    const placesOf = ({ text, items }) => items?.flatMap(placesOf).map((place) => `${text} > ${place}`) ?? [text];
    expect(sidebarOf(new Map([[path, '# New\n']])).flatMap(placesOf)).toEqual([`${section} > New`]);
  });

  test('has the sections of docs/README.md in its sidebar', () => {
    const index = readFileSync(join(root, 'docs/README.md'), 'utf8');
    expect(sidebarOf(new Map()).map(({ text }) => `## ${text}`)).toEqual(index.match(/^## .+/gm));
  });
});

describe('a release', () => {
  afterEach(() => vi.unstubAllEnvs());

  test.each(['git@example.com:owner/name.git', 'ssh://git@example.com/owner/name', 'https://user:token@example.com/owner/name.git'])(
    'gives %s as a public address',
    (remote) => {
      vi.stubEnv('MILLRACE_REPOSITORY', remote);
      expect(repositoryUrl()).toBe('https://example.com/owner/name');
    },
  );

  test('publishes each package after those that it depends on', () => {
    const manifests = publishedPackages().map(({ manifest }) => manifest);
    const names = manifests.map(({ name }) => name);
    expect(names).toContain('millrace');
    for (const [index, { dependencies = {} }] of manifests.entries())
      expect(names.slice(0, index)).toEqual(
        expect.arrayContaining(Object.keys(dependencies).filter((name) => name.startsWith('@millrace/'))),
      );
  });

  test('sets the version in manifests, dependencies and docs, and keeps the kafkajs package at 2.x', () => {
    const json = (manifest: object): string => `${JSON.stringify(manifest, null, 2)}\n`;
    const filesOf = (version: string, kafkajs: string): Record<string, string> => ({
      'package.json': json({ version: '0.0.0', workspaces: ['packages/*'] }),
      'packages/a/package.json': json({ name: 'a', version, devDependencies: { '@millrace/kafkajs': kafkajs, other: '0.1.0' } }),
      'packages/a/template/package.json': json({ name: 'template', version: '0.1.0' }),
      'packages/kafkajs/package.json': json({ name: '@millrace/kafkajs', version: kafkajs, dependencies: { a: version } }),
      'packages/config/src/version.ts': `'${version}'`,
      'deploy/helm/millrace/Chart.yaml': `version: ${version}`,
      'README.md': `/releases/download/v${version}/millrace-${version}.tgz millrace-kafkajs-${kafkajs}.tgz since 0.1.0`,
      'docs/upgrading.md': 'millrace-0.1.0.tgz',
    });
    const directory = mkdtempSync(join(tmpdir(), 'millrace-version-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    for (const [path, text] of Object.entries(filesOf('0.1.0', '2.6.9'))) {
      mkdirSync(dirname(join(directory, path)), { recursive: true });
      writeFileSync(join(directory, path), text);
    }
    execFileSync('git', ['init', '--quiet'], { cwd: directory });
    execFileSync('git', ['add', '--all'], { cwd: directory });
    setVersion(directory, '0.1.0', '0.2.0');
    for (const [path, text] of Object.entries(filesOf('0.2.0', '2.6.10'))) expect(readFileSync(join(directory, path), 'utf8')).toBe(text);
  });

  test.each(['now', 'version', 'version v1'])('refuses the step "%s"', (step) => {
    const ended = spawnSync(process.execPath, ['scripts/run.cjs', 'release', ...step.split(' ')], { cwd: root, encoding: 'utf8' });
    expect(ended).toMatchObject({ status: 1, stderr: expect.stringContaining('usage: npm run release') as string });
  });
});
