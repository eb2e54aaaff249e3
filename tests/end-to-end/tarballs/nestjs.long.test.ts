/** Runs examples/nestjs-events from tarballs, outside of the checkout. */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { blocksOf, blockWith, edited } from '../samples/page-samples.js';
import { INSTALLATION_MS } from './installation.js';
import { Project, tarballOf } from './project.js';

vi.setConfig({ hookTimeout: INSTALLATION_MS, testTimeout: INSTALLATION_MS });

const root = join(import.meta.dirname, '../../..');
const home = mkdtempSync(join(tmpdir(), 'millrace-nestjs-'));
const read = (path: string): string => readFileSync(join(root, 'examples', path), 'utf8');
/** The blocks of the guide whose first line names their file. */
const guideFiles = new Map(
  blocksOf('docs/guides/nestjs.md').flatMap(({ code }) => {
    const [line, file] = /^\/\/ (\S+\.ts)\n/.exec(code) ?? [];
    return line === undefined ? [] : [[file, code.slice(line.length)] as const];
  }),
);

beforeAll(() => promisify(execFile)('npm', ['run', 'pack', '--', home, 'nestjs', 'broker'], { cwd: root }));
afterAll(() => rm(home, { recursive: true, force: true }));

async function installed(name: string, libraries: object): Promise<Project> {
  const project = new Project(home, name);
  cpSync(join(root, 'examples/nestjs-events'), project.directory, { recursive: true });
  const manifest = JSON.parse(read('nestjs-events/package.json'));
  for (const ours of ['nestjs', 'broker']) manifest.dependencies[`@millrace/${ours}`] = project.vendor(tarballOf(home, `millrace-${ours}`));
  await project.install({ ...manifest, dependencies: { ...manifest.dependencies, ...libraries } });
  // The reference's lines for a service without HTTP must compile too.
  const imports = `import { MillraceServer } from '@millrace/nestjs';
    import { NestFactory } from '@nestjs/core';
    import type { AsyncMicroserviceOptions } from '@nestjs/microservices';
    class ShopModule {}`;
  project.write(
    'src/without-http.ts',
    `${imports}\nasync function main() { ${blockWith('docs/reference/nestjs.md', 'AsyncMicroserviceOptions').code} }`,
  );
  return project;
}

/** Expects the example's own tests to pass, and the promises of the guide about outages to hold. */
async function checkExample(project: Project): Promise<void> {
  expect(await project.run('npm', 'test')).toMatch(/^\S+ pass 2$/m);
  expect(JSON.parse(await project.node(join(import.meta.dirname, 'nestjs-outages.mjs')))).toEqual({
    duringOutage: 0,
    charges: [1, 2, 3, 4],
    letters: [...[1, 3, 4, 5].map((offset) => [offset, 'BadRequestException', 1]), [7, 'ForbiddenException', 1]],
    // This is `stopTimeoutMs`, and `closeTimeoutMs` for the consumer and two producers.
    closeSeconds: 17,
    abandoned: [expect.stringContaining('topic="order.placed" events=1')],
  });
}

test('the guide shows the files of the examples', () => {
  const files = ['orders', 'ledger', 'shop', 'main', 'checks', 'health'].map((name) => `src/${name}.ts`);
  expect([...guideFiles.keys()]).toEqual([...files, 'test/shop.e2e-spec.ts']);
  for (const file of files) expect(guideFiles.get(file), file).toBe(read(`nestjs-events/${file}`));
  expect(blockWith('docs/reference/nestjs.md', 'startOrders').code).toBe(read('nestjs/src/orders.ts'));
  const withoutHttp = blockWith('docs/reference/nestjs.md', 'AsyncMicroserviceOptions');
  expect(blocksOf('packages/nestjs/README.md').map(({ code }) => code)).toEqual([withoutHttp.code]);
});

test('the example passes with NestJS 11, also in the sandbox of Jest', async () => {
  const project = await installed('eleven', { jest: '29.7.0' });
  await checkExample(project);
  const compiled = readFileSync(join(project.directory, 'dist/shop.test.js'), 'utf8');
  const forJest = {
    'require("node:test")': '{ test, before: beforeAll, beforeEach, afterEach, after: afterAll }',
  };
  project.write('dist/shop.spec.js', edited(compiled, forJest));
  const report = await project.node(
    'node_modules/jest/bin/jest.js',
    '--no-cache',
    '--json',
    '--useStderr',
    '--outputFile=report.json',
    '--testTimeout=400000',
    'shop.spec',
  );
  expect(JSON.parse(readFileSync(join(project.directory, 'report.json'), 'utf8')), report).toMatchObject({ numPassedTests: 2 });
});

test('the example passes with NestJS 12, which is made of ES modules', async () => {
  const nest = ['common', 'core', 'microservices', 'platform-express'].map((name) => [`@nestjs/${name}`, '12.6.3']);
  const forTests = { '@nestjs/testing': '12.6.3', supertest: '7.3.2', '@types/supertest': '7.2.1', vitest: '4.1.12' };
  const project = await installed('twelve', { ...Object.fromEntries(nest), '@nestjs/terminus': '12.2.0', ...forTests });
  await checkExample(project);
  // As in a project of `nest new`, the guide's files are ES modules here, and its test uses the globals of Vitest.
  for (const [file, code] of guideFiles) project.write(`guide/${file}`, code);
  project.write('guide/package.json', '{"type":"module"}');
  const compilerOptions = { rootDir: '.', outDir: 'out', isolatedModules: true, types: ['vitest/globals', 'node'] };
  project.write('guide/tsconfig.json', JSON.stringify({ extends: '../tsconfig.json', compilerOptions }));
  project.write('guide/vitest.config.mjs', "export default { test: { globals: true, include: ['out/**/*.e2e-spec.js'] } };");
  await project.node('node_modules/typescript/bin/tsc', '-p', 'guide');
  const report = await project.node('node_modules/vitest/vitest.mjs', 'run', '--root', 'guide', '--reporter=tap-flat');
  expect(report.match(/^ok /gm), report).toHaveLength(2);
});
