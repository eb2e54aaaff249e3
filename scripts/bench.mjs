/** `npm run bench -- [name] [option …]`: installs and builds what a benchmark measures, and runs it. Without a name it measures the broker. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildPackages } from './build-packages.mjs';
import { installPackages, installToRun, root } from './prepare.mjs';
import { buildProgram } from './programs.mjs';

/** These measure the built libraries, as users run them. The others run libraries from their sources. */
const onBuiltLibraries = ['clients', 'queues', 'restore', 'scale', 'scheduler', 'serde', 'streams'];
/** These need none of the libraries that the others compare Millrace with. */
const withFewPackages = ['broker', 'processes', 'report', 'sizing'];

const { scripts } = JSON.parse(readFileSync(join(root, 'benchmarks/package.json'), 'utf8'));
const names = ['broker', ...Object.keys(scripts).flatMap((script) => /^bench:(.+)/.exec(script)?.[1] ?? [])];
const args = process.argv.slice(2);
const name = args.length === 0 || args[0].startsWith('-') ? 'broker' : args.shift();
const has = (flag) => args.some((arg) => arg.split('=')[0] === flag);

try {
  if (!names.includes(name)) throw new Error(`unknown benchmark ${name}: expected one of ${names.join(', ')}`);
  if (withFewPackages.includes(name) && !has('--chart')) await installToRun(['apps/millrace-broker', 'benchmarks'], ['tsx']);
  else await installPackages();
  if (name === 'broker' && args.includes('--help')) console.log(`npm run bench -- <name>, where the name is one of ${names.join(', ')}\n`);
  else if (!has('--source') && !(name === 'broker' && has('--bootstrap-server')) && name !== 'report') {
    if (onBuiltLibraries.includes(name)) await buildPackages(['@millrace/benchmarks']);
    await buildProgram('millrace-broker');
    if (name === 'registry' || name === 'serde') await buildProgram('millrace-schema-registry');
    if (name === 'mysql' || name === 'mongodb') await buildProgram('millrace-connect');
  }
} catch (error) {
  console.error(error.message);
  process.exit(1);
}

// Another npm with its shell would lose the user's directory, and would not wait for the cleanup after a signal.
const [, ...nodeArguments] = scripts[name === 'broker' ? 'bench' : `bench:${name}`].split(' ');
const env = { INIT_CWD: process.cwd(), ...process.env };
const benchmark = spawn(process.execPath, [...nodeArguments, ...args], { cwd: join(root, 'benchmarks'), env, stdio: 'inherit' });
// On Windows, `kill` ends a process at once, and Ctrl-C reaches the benchmark by itself.
process.on('SIGINT', () => process.platform !== 'win32' && benchmark.kill('SIGINT'));
process.on('SIGTERM', () => benchmark.kill('SIGTERM'));
// A benchmark that fails has printed the reason.
benchmark.on('exit', (code) => (process.exitCode = code ?? 1));
