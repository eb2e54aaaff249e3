/**
 * `npm start`: installs what the broker needs, bundles it when its sources have changed, and runs a single-node broker on ./data
 * with the web console.
 * Type checks and the development tools are left to `npm run build` and `npm test`.
 */
import { spawn } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { installPackages, root, timed } from './prepare.mjs';

const app = join(root, 'apps/millrace');
const launcher = join(app, 'dist/millrace.js');

try {
  await installPackages(['apps/millrace', 'apps/console']);
  if (isOutdated()) {
    // Loads esbuild, which is installed only now.
    const [{ bundle }, { bundlePages }] = await Promise.all([import('./bundle.mjs'), import('./bundle-pages.mjs')]);
    await timed('Building the broker', async () => {
      // The program last: its time says whether all of this is up to date.
      await bundlePages(join(app, 'dist/pages'));
      await bundle(app);
    });
  }
} catch (error) {
  console.error(error.message);
  process.exit(1);
}

const args = process.argv.slice(2);
// The tool refuses a flag that is given twice.
const ports = ['--console-port=8080', '--metrics-port=9404'].filter((port) => !args.some((arg) => arg.startsWith(port.split('=')[0])));
const broker = spawn(process.execPath, [launcher, 'start', ...ports, ...args], { cwd: root, stdio: 'inherit' });

// Ctrl-C reaches the whole group by itself. A SIGTERM to this process alone must be passed on.
process.on('SIGINT', () => {});
process.on('SIGTERM', () => broker.kill('SIGTERM'));
broker.on('exit', (code, signal) => {
  if (signal === 'SIGKILL') console.error('The broker was killed (SIGKILL).');
  process.exitCode = code ?? (signal === null ? 1 : 128);
});

/** Whether any source file or the lock file is newer than the bundle. */
function isOutdated() {
  if (!existsSync(launcher)) return true;
  const builtMs = statSync(launcher).mtimeMs;
  const isNewer = (path) => statSync(path).mtimeMs > builtMs;
  const sources = ['packages', 'connectors', 'apps']
    .flatMap((group) => readdirSync(join(root, group)).map((name) => join(root, group, name, 'src')))
    .filter((directory) => existsSync(directory))
    .flatMap((directory) => readdirSync(directory, { recursive: true }).map((name) => join(directory, name)));
  return [join(root, 'package-lock.json'), join(root, 'scripts/bundle.mjs'), join(root, 'scripts/bundle-pages.mjs'), ...sources].some(
    isNewer,
  );
}
