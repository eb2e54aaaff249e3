/** What every command needs first: installed packages. Uses only Node's own modules, because nothing may be installed yet. */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { removeUnfinished, whileLocked } from './installation-guard.mjs';
import { packagesOf, selectedPackages } from './lock-file.mjs';

export const root = join(import.meta.dirname, '..');

/** Installs the packages of all workspaces, the development tools included, unless they are installed. */
export function installPackages() {
  return install(null);
}

/** Installs what the workspaces at these paths need at run time, the bundler, and these further development tools. */
export function installToRun(workspaces, tools = []) {
  return install({ workspaces, tools: ['esbuild', ...tools], isWithDev: false });
}

/** Installs what it takes to compile and pack the workspaces at these paths. */
export function installToBuild(workspaces) {
  return install({
    workspaces,
    tools: ['@types/node', 'esbuild', 'rolldown', 'tar-stream', 'ts-morph', 'turbo', 'typescript'],
    isWithDev: true,
  });
}

/** Other packages stay installed, because a running broker may still load modules from them. */
async function install(part) {
  if (planFor(part) === null) return;
  await whileLocked(root, async () => {
    // Another command may have installed the packages while this one waited.
    const plan = planFor(part);
    if (plan === null) return;
    removeUnfinished(root);
    // Vitest would remove its cache itself after an installation, and then fail to write into the missing directory.
    rmSync(join(root, 'node_modules/.experimental-vitest-cache'), { recursive: true, force: true });
    await timed(`Installing ${plan.count} packages`, () => npm(plan.args));
  });
}

/** Returns the number of missing packages and the arguments of npm that install them, or null if none is missing. */
function planFor(part) {
  const wanted = packagesOf(join(root, 'package-lock.json'));
  const installed = packagesOf(join(root, 'node_modules/.package-lock.json'));
  const missingOf = (selection) =>
    selectedPackages(wanted, selection).filter((path) => !(path in installed) || installed[path].version !== wanted[path].version);
  // npm may leave out an optional package, which must not cause an installation at each start.
  if (missingOf(part).every((path) => wanted[path].optional === true)) return null;
  // Updating only a part of a complete installation would remove development tools.
  const selection = 'node_modules/vitest' in installed ? null : part;
  const command = selection === null && !existsSync(join(root, 'node_modules')) ? ['ci'] : ['install', '--no-save'];
  // No package needs its install script, and npm 12 warns of each one that it blocks.
  const flags = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];
  return { count: missingOf(selection).length, args: [...command, ...flags, ...selectionFlags(selection)] };
}

function selectionFlags(selection) {
  if (selection === null) return ['--include=dev'];
  const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return [
    selection.isWithDev ? '--include=dev' : '--omit=dev',
    ...selection.workspaces.map((path) => `--workspace=${path}`),
    // npm installs either all development tools of the root or none, so these are added by name.
    ...selection.tools.map((name) => `${name}@${devDependencies[name]}`),
  ];
}

/** Prints what is done, and how long it took. */
export async function timed(what, work) {
  const startMs = performance.now();
  process.stdout.write(`${what} …\n`);
  await work();
  process.stdout.write(`  done in ${((performance.now() - startMs) / 1000).toFixed(1)} s\n`);
}

/** The program and the arguments that run npm. On Windows `npm` is a batch file, which needs a shell, and a shell would split paths at spaces. */
export function npmCommand(args) {
  const scripts = [process.env['npm_execpath'] ?? '', join(dirname(process.execPath), 'node_modules/npm/bin/npm-cli.js')];
  const script = scripts.find((path) => path.endsWith('npm-cli.js') && existsSync(path));
  return script === undefined ? ['npm', args] : [process.execPath, [script, ...args]];
}

export function npm(args, { cwd = root, output = 'inherit' } = {}) {
  // Turborepo would otherwise report each build to its maker, and ask for its newest version.
  const env = { ...process.env, TURBO_TELEMETRY_DISABLED: '1', TURBO_NO_UPDATE_NOTIFIER: '1' };
  const child = spawn(...npmCommand(args), { cwd, env, stdio: ['ignore', output, 'inherit'] });
  // Ctrl-C reaches the child by itself. A SIGTERM to this process alone must be passed on.
  const passOn = () => child.kill('SIGTERM');
  process.on('SIGTERM', passOn);
  // After Ctrl-C, npm removes what it has unpacked. If this process ended first, npm would remove the next command's packages too.
  let isStopping = false;
  const keepWaiting = () => {
    if (!isStopping) console.error('Waiting for npm to stop …');
    isStopping = true;
  };
  process.on('SIGINT', keepWaiting);
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code, signal) => {
      process.off('SIGTERM', passOn);
      process.off('SIGINT', keepWaiting);
      if (code === 0) resolve();
      else if (signal !== null) reject(new Error(`npm ${args[0]} was stopped by ${signal}`));
      else reject(new Error(`npm ${args.join(' ')} failed with exit code ${code}`));
    });
  });
}
