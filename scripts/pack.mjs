/** `npm run pack -- <directory>`: builds all published packages and packs them into one directory, from which they install without a registry. */
import { resolve } from 'node:path';
import { repositoryUrl } from './repository.mjs';
import { pack } from './tarballs.mjs';

const [target] = process.argv.slice(2);
if (target === undefined) {
  console.error('usage: npm run pack -- <directory>');
  process.exit(1);
}

// npm runs scripts in the root, and the user may have given a path relative to another directory.
await pack(resolve(process.env['INIT_CWD'] ?? '.', target), { repository: repositoryUrl(), isLinked: true });
