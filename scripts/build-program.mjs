/** Installs and bundles one program of apps/, for the scripts in bin/: `npm start` builds only the tools. */
import { join } from 'node:path';
import { installPackages, root, timed } from './prepare.mjs';

const name = process.argv[2];
const app = join(root, 'apps', name);

try {
  await installPackages([`apps/${name}`, ...(name === 'millrace' ? ['apps/console'] : [])]);
  // Loads esbuild, which is installed only now.
  const [{ bundle }, { bundlePages }] = await Promise.all([import('./bundle.mjs'), import('./bundle-pages.mjs')]);
  await timed(`Building ${name}`, async () => {
    if (name === 'millrace') await bundlePages(join(app, 'dist/pages'));
    await bundle(app);
  });
} catch (error) {
  console.error(error.message);
  process.exit(1);
}
