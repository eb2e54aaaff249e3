/** A project with our packed clients and the compiled service, because the time to load a client depends on how it is installed. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';

const root = join(import.meta.dirname, '../../..');
const packages = ['producer', 'consumer', 'kafkajs'];

/** Returns the path of the service's program. The project is below node_modules, so it finds the other libraries. */
export function packedService(): string {
  const directory = join(root, 'node_modules/.cache/millrace-bench');
  rmSync(directory, { recursive: true, force: true });
  execFileSync(process.execPath, [join(root, 'scripts/packaging/pack.mjs'), directory, ...packages], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  for (const name of packages) {
    const tarball = readdirSync(directory).find((file) => file.startsWith(`millrace-${name}-`))!;
    const target = `node_modules/@millrace/${name}`;
    mkdirSync(join(directory, target), { recursive: true });
    execFileSync('tar', ['-xzf', tarball, '-C', target, '--strip-components=1'], { cwd: directory });
  }
  return compiledProgram(join(import.meta.dirname, 'service-process.ts'), join(directory, 'service.mjs'));
}

/** Returns `outfile`, which runs without a loader of TypeScript, and imports the packages that it finds from its directory. */
export function compiledProgram(source: string, outfile: string): string {
  buildSync({ entryPoints: [source], outfile, bundle: true, packages: 'external', format: 'esm', platform: 'node' });
  return outfile;
}
