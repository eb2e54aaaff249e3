/** `npm run release`: `version` makes the commit and the tag of a release, and `publish` sends it to npm. See docs/internals/releasing.md. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { installPackages, npmCommand, root } from '../prepare.mjs';
import { publishedPackages } from './published-packages.mjs';
import { repositoryUrl } from './repository.mjs';
import { setVersion } from './set-version.mjs';
import { pack } from './tarballs.mjs';

const USAGE = 'usage: npm run release -- version <x.y.z> [--dry-run]\n       npm run release -- publish [--dry-run] [--no-provenance]';

const scratch = mkdtempSync(join(tmpdir(), 'millrace-release-'));
try {
  const options = { 'dry-run': { type: 'boolean', default: false }, 'no-provenance': { type: 'boolean', default: false } };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  if (!/^(version \d+\.\d+\.\d+(-[\da-z.]+)?|publish)$/.test(positionals.join(' '))) throw new Error(USAGE);
  const [step, next] = positionals;
  // npm takes the flag for itself if `--` is missing. That mistake must not cause a real release.
  const isDryRun = values['dry-run'] || process.env['npm_config_dry_run'] === 'true';
  if (!isDryRun && output('git', 'status', '--porcelain') !== '')
    throw new Error('there are uncommitted changes; commit or stash them first');
  await installPackages();
  if (step === 'version') version(next, { isDryRun });
  else await publish({ isDryRun, hasProvenance: !values['no-provenance'] });
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

function version(next, { isDryRun }) {
  const current = currentVersion();
  const tag = `v${next}`;
  if (output('git', 'tag', '--list', tag) !== '') throw new Error(`the tag ${tag} exists already`);
  console.log(next === current ? `The packages have the version ${next} already.` : `The version changes from ${current} to ${next}.`);
  if (isDryRun) return;
  if (next !== current) {
    setVersion(root, current, next);
    run('npm', 'install', '--package-lock-only', '--omit-lockfile-registry-resolved', '--loglevel=error');
    run('npm', 'run', '-s', 'format');
  }
  run('git', 'commit', '--all', '--allow-empty', '--quiet', '--message', `release: publish ${next}`);
  run('git', 'tag', '--annotate', '--message', `Millrace ${next}`, tag);
  console.log(`Committed and tagged. To publish it: git push --atomic origin main ${tag}`);
}

async function publish({ isDryRun, hasProvenance }) {
  const repository = repositoryUrl();
  if (repository === null)
    throw new Error('the packages need the address of the repository; add the remote origin, or set MILLRACE_REPOSITORY');
  const current = currentVersion();
  if (!isDryRun && !output('git', 'tag', '--points-at', 'HEAD').split('\n').includes(`v${current}`))
    throw new Error(`this commit does not have the tag v${current}; run \`npm run release -- version ${current}\` first`);
  if (!isDryRun && hasProvenance && process.env['GITHUB_ACTIONS'] !== 'true')
    throw new Error('provenance requires the release workflow; push the tag, or pass --no-provenance');

  const tarballs = await pack(scratch, { repository, isThin: true, isForRegistry: true });
  await lint(tarballs);
  const flags = [isDryRun ? '--dry-run' : `--provenance=${hasProvenance}`, `--tag=${current.includes('-') ? 'next' : 'latest'}`];
  for (const { name, version: number, file } of tarballs) {
    // A release that has failed halfway continues when it runs again.
    if (isPublished(`${name}@${number}`)) console.log(`${name}@${number} is published already`);
    else run('npm', 'publish', file, ...flags, '--loglevel=error');
  }
  console.log(isDryRun ? `Dry run: ${tarballs.length} packages are ready, and none was published.` : `Millrace ${current} is published.`);
}

function currentVersion() {
  return publishedPackages().find(({ manifest }) => manifest.name === 'millrace').manifest.version;
}

async function lint(tarballs) {
  const [{ publint }, { formatMessage }] = await Promise.all([import('publint'), import('publint/utils')]);
  const problems = [];
  for (const { name, file } of tarballs) {
    const { messages, pkg } = await publint({ pack: { tarball: new Uint8Array(readFileSync(file)).buffer }, level: 'warning' });
    problems.push(...messages.map((message) => `${name}: ${formatMessage(message, pkg)}`));
  }
  if (problems.length > 0) throw new Error(problems.join('\n'));
}

function isPublished(spec) {
  return spawnSync(...npmCommand(['view', spec, 'version']), { cwd: root, encoding: 'utf8' }).stdout.trim() !== '';
}

function run(command, ...args) {
  execFileSync(...(command === 'npm' ? npmCommand(args) : [command, args]), { cwd: root, stdio: 'inherit' });
}

function output(command, ...args) {
  return execFileSync(command, args, { cwd: root, encoding: 'utf8' }).trim();
}
