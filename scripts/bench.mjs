/** `npm run bench -- [name] [option …]`: installs and builds what a benchmark measures, and runs it. Without a name it measures the broker. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildPackages } from './build-packages.mjs';
import { installPackages, npm, root } from './prepare.mjs';
import { buildProgram } from './programs.mjs';

/** These measure the built libraries, as users run them. The others run libraries from their sources. */
const onBuiltLibraries = ['clients', 'restore', 'scale', 'serde', 'streams'];

const { scripts } = JSON.parse(readFileSync(join(root, 'benchmarks/package.json'), 'utf8'));
const names = ['broker', ...Object.keys(scripts).flatMap((script) => /^bench:(.+)/.exec(script)?.[1] ?? [])];
const args = process.argv.slice(2);
const name = args.length === 0 || args[0].startsWith('-') ? 'broker' : args.shift();

try {
  if (!names.includes(name)) throw new Error(`unknown benchmark ${name}: expected one of ${names.join(', ')}`);
  await installPackages();
  if (name === 'broker' && args.includes('--help')) console.log(`npm run bench -- <name>, where the name is one of ${names.join(', ')}\n`);
  else if (!args.includes('--source')) {
    if (onBuiltLibraries.includes(name)) await buildPackages(['@millrace/benchmarks']);
    await buildProgram('millrace-broker');
    if (name === 'registry') await buildProgram('millrace-schema-registry');
    if (name === 'mysql' || name === 'mongodb') await buildProgram('millrace-connect');
  }
} catch (error) {
  console.error(error.message);
  process.exit(1);
}
// A benchmark that fails has printed the reason.
await npm(['run', '-s', name === 'broker' ? 'bench' : `bench:${name}`, '-w', 'benchmarks', '--', ...args]).catch(() => process.exit(1));
