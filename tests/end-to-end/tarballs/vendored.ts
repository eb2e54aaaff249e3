/** Tarballs in `vendor/`, with each package manager. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { expect, test } from 'vitest';
import { blockWith } from '../samples/page-samples.js';
import { managers, Project, tarballOf } from './project.js';

const root = join(import.meta.dirname, '../../..');

/** `packed` gets the tarballs before these tests run. */
export function testVendored(packed: string, home: string): void {
  test.each(managers)('install elsewhere from the lock file of %s, and work together', async (manager) => {
    const project = new Project(home, 'vendored', manager);
    const vendor = (name: string) => project.vendor(tarballOf(packed, `millrace-${name}`));
    const ours = ['client', 'producer', 'consumer', 'serde', 'broker'].map((name) => [`@millrace/${name}`, vendor(name)]);
    project.write('package/package.json', '{ "name": "library", "version": "1.0.0", "dependencies": { "kafkajs": "2.2.4" } }');
    project.write('package/index.js', "module.exports = require('kafkajs');");
    await project.run('tar', '-czf', 'library.tgz', 'package');
    await project.install({
      ...JSON.parse(blockWith('docs/migrating-from-kafkajs.md', '"overrides"').code),
      dependencies: { ...Object.fromEntries(ours), kafkajs: vendor('kafkajs'), library: 'file:./library.tgz' },
    });
    await project.installElsewhere();

    const source = readFileSync(join(import.meta.dirname, 'programs/together.mts.txt'), 'utf8');
    project.write('together.mjs', transformSync(source, { loader: 'ts' }).code);
    // The copy that is loaded first serves all, and those of the clients lack some messages.
    for (const first of ['client', 'producer', 'serde', 'broker']) {
      rmSync(join(project.directory, 'data'), { recursive: true, force: true });
      const output = await project.node('--import', `@millrace/${first}`, 'together.mjs');
      expect(JSON.parse(output), first).toEqual({ value: { item: 'lamp' }, isCommitted: true, isSerdeError: true, differing: [] });
    }
    project.write('alias.cjs', "console.log(require('library') === require('kafkajs'), require('kafkajs/package.json').name);");
    expect(await project.node('alias.cjs')).toBe('true @millrace/kafkajs\n');
    if (manager !== 'npm' && manager !== 'pnpm') return;
    project.write('typed.mts', source);
    const flags = ['--strict', '--noEmit', '--module', 'nodenext', '--types', 'node', '--typeRoots', join(root, 'node_modules/@types')];
    expect(await project.node(join(root, 'node_modules/typescript/bin/tsc'), ...flags, 'typed.mts')).toBe('');
  });
}
