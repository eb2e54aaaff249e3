import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { install } from './installation.js';

const description = JSON.stringify({
  name: 'left',
  'dist-tags': { latest: '1.0.0' },
  versions: { '1.0.0': { name: 'left', version: '1.0.0', dist: { tarball: 'http://127.0.0.1:1/left.tgz' } } },
});

async function installFrom(answer: (response: ServerResponse) => void, silenceMs?: number): Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), 'millrace-installation-'));
  const registry = createServer((_, response) => answer(response));
  onTestFinished(() => {
    registry.closeAllConnections();
    registry.close();
    rmSync(cwd, { recursive: true, force: true });
  });
  await new Promise<void>((resolve) => registry.listen(0, '127.0.0.1', resolve));
  writeFileSync(join(cwd, 'package.json'), '{"dependencies":{"left":"1.0.0"}}');
  const flags = ['--package-lock-only', '--no-audit', '--no-update-notifier', '--cache=.cache'];
  const url = `http://127.0.0.1:${registry.address().port}`;
  return install('npm', ['install', ...flags, `--registry=${url}`], {
    cwd,
    env: { ...process.env, npm_config_loglevel: 'silent' },
    silenceMs,
    pauseMs: 0,
  });
}

test('an installation outlasts a response that stalls in its body', async () => {
  let hasStalled = false;
  const output = await installFrom((response) => {
    if (hasStalled) response.end(description);
    else response.write(description.slice(0, 20));
    hasStalled = true;
  }, 5000);
  expect(output).toContain('up to date');
});

test('an installation that keeps failing gives the cause of each attempt', async () => {
  const failure = await installFrom((response) => response.writeHead(404).end('{}')).catch((error) => error.message);
  expect(failure.match(/code E404/g)).toHaveLength(3);
});

test('an attempt finds nothing of a killed one', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'millrace-installation-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const manager = '[ -e tried ] || { touch tried; mkdir -p node_modules/half; kill -9 $$; }; ls';
  expect(await install('sh', ['-c', manager], { cwd, env: process.env, pauseMs: 0 })).toBe('tried\n');
});
