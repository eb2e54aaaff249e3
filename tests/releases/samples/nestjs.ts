/** The NestJS projects and their guide. The release tested them from tarballs, which takes minutes, so here they use this checkout. */
import { execFile } from 'node:child_process';
import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import type { Block } from '../../end-to-end/samples/page-samples.js';
import { install } from '../../end-to-end/tarballs/installation.js';
import { root, type ReleasedTree } from './released-tree.js';

const EVENTS = 'examples/nestjs-events';
const REQUESTS = 'examples/nestjs';

export function testNestjs(tree: ReleasedTree, guide: readonly Block[]): void {
  async function node(project: string, ...args: string[]): Promise<string> {
    // NestJS requires the validator from its own directory.
    const env = { ...process.env, NODE_PATH: tree.path(`${project}/node_modules`) };
    const running = promisify(execFile)(process.execPath, args, { cwd: tree.path(project), env, timeout: 120_000 });
    const { stdout } = await running.catch((error) => expect.unreachable(`${error.message}\n${error.stdout}`));
    return stdout;
  }
  const compile = (project: string) => node(project, join(root, 'node_modules/typescript/bin/tsc'), '-p', '.');
  const guideFile = (has: string): string => guide.find(({ code }) => code.includes(has))!.code;

  test(`${REQUESTS} and docs/guides/nestjs.md, on the kafkajs package`, async () => {
    // NestJS requires `kafkajs` from its own directory, and the one of this checkout is the original.
    for (const name of ['@nestjs/core', '@nestjs/microservices'])
      cpSync(join(root, 'node_modules', name), tree.path(`${REQUESTS}/node_modules/${name}`), { recursive: true });
    symlinkSync(join(root, 'packages/kafkajs'), tree.path(`${REQUESTS}/node_modules/kafkajs`), 'junction');
    expect(guideFile('startOrders'), 'patch the guide and the example alike').toBe(tree.read(`${REQUESTS}/src/orders.ts`));
    await compile(REQUESTS);
    expect(await node(REQUESTS, '--test', 'dist/orders.test.js')).toMatch(/^\S+ pass 1$/m);
  });

  test(`${EVENTS} and docs/guides/nestjs.md, on the NestJS transport`, async () => {
    // The rest comes from this checkout, because the transport and the application must share one copy of NestJS.
    const { dependencies } = JSON.parse(tree.read(`${EVENTS}/package.json`));
    const missing = ['@nestjs/terminus', 'class-transformer', 'class-validator'].map((name) => `${name}@${dependencies[name]}`);
    missing.push(`@nestjs/testing@${dependencies['@nestjs/core']}`, 'supertest@7.3.2', '@types/supertest@7.2.1');
    tree.write(`${EVENTS}/package.json`, '{}');
    const flags = ['--no-save', '--legacy-peer-deps', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund'];
    await install('npm', ['install', '--prefix=.', ...flags, ...missing], { cwd: tree.path(EVENTS), env: process.env });

    for (const { code } of guide) {
      const [line, file] = /^\/\/ (src\/\S+)\n/.exec(code) ?? [];
      if (line !== undefined) expect(code, 'patch the guide and the example alike').toBe(line + tree.read(`${EVENTS}/${file}`));
    }
    const imports = `import { MillraceServer } from '@millrace/nestjs';
      import { NestFactory } from '@nestjs/core';
      import type { AsyncMicroserviceOptions } from '@nestjs/microservices';
      import { ShopModule } from './shop.js';`;
    tree.write(`${EVENTS}/src/without-http.ts`, `${imports}\nasync function main() { ${guideFile('AsyncMicroserviceOptions')} }`);
    const globals = '/// <reference types="vitest/globals" />\n';
    tree.write(`${EVENTS}/src/shop.e2e-spec.ts`, globals + guideFile('e2e-spec').replaceAll('../src/', './'));
    await compile(EVENTS);
    expect(await node(EVENTS, '--test', 'dist/shop.test.js')).toMatch(/^\S+ pass 2$/m);
    tree.write(`${EVENTS}/vitest.config.mjs`, "export default { test: { globals: true, include: ['dist/*.e2e-spec.js'] } };");
    const report = await node(EVENTS, join(root, 'node_modules/vitest/vitest.mjs'), 'run', '--reporter=tap-flat', '--hookTimeout=120000');
    expect(report.match(/^ok /gm), report).toHaveLength(2);
  });
}
