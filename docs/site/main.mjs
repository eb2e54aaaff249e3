/** `npm run docs`: builds the documentation site into docs/site/dist, and fails if a link is dead. With --serve it then serves the site. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { installPackages, npm, timed } from '../../scripts/prepare.mjs';

try {
  const { values } = parseArgs({ options: { serve: { type: 'boolean' }, base: { type: 'string', default: '/' } } });
  if (!/^\/(.+\/)?$/.test(values.base))
    throw new Error(`--base ${values.base}: expected a path that begins and ends with /, such as /millrace/`);
  await installPackages();
  await installSite();
  // Loads VitePress, which may be installed only now.
  const { buildSite, serveSite } = await import('./build.mjs');
  await buildSite(values.base);
  if (values.serve) await serveSite(values.base);
} catch (error) {
  console.error(error.message);
  process.exit(1);
}

async function installSite() {
  const cwd = import.meta.dirname;
  const wanted = readFileSync(join(cwd, 'package-lock.json'), 'utf8');
  const installed = join(cwd, 'node_modules/.installed-lock');
  if (existsSync(installed) && readFileSync(installed, 'utf8') === wanted) return;
  await timed('Installing VitePress', () =>
    npm(['ci', '--include=dev', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'], { cwd }),
  );
  writeFileSync(installed, wanted);
}
