/** `npm run example <name>`: bundles an example with the current sources and runs it. Needs no build and no development tools. */
import { spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { installPackages, installToRun, root } from './prepare.mjs';

const examples = join(root, 'examples');
const [name = ''] = process.argv.slice(2);
const names = readdirSync(examples).filter((entry) => existsSync(join(examples, entry, 'index.ts')));
if (!names.includes(name)) {
  console.error(`usage: npm run example <name>, where the name is one of ${names.join(', ')}`);
  process.exit(1);
}

const source = readFileSync(join(examples, name, 'index.ts'), 'utf8');
const imported = [...source.matchAll(/from '@millrace\/([\w-]+)/g)].map(
  ([, one]) => `${one.startsWith('connect-') ? 'connectors' : 'packages'}/${one}`,
);
// The driver of SQLite is a development dependency, because its package contains a copy. So is kafkajs.
if (imported.includes('connectors/connect-sqlite') || source.includes("from 'kafkajs'")) await installPackages();
else await installToRun(imported);
// Loads esbuild, which may be installed only now.
const { bundleProgram } = await import('./bundle.mjs');
// Inside node_modules, so that the program finds the packages that are not in the bundle.
const outdir = join(root, 'node_modules/.cache/examples', name);
await bundleProgram({ [name]: join(examples, name, 'index.ts') }, outdir);
const program = spawn(process.execPath, [join(outdir, `${name}.js`)], { stdio: 'inherit' });
program.on('exit', (code) => {
  process.exitCode = code ?? 1;
});
