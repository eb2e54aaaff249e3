import { expect, test } from 'vitest';
// @boundaries-ignore The scripts are not a package.
import { selectedPackages } from '../../scripts/lock-file.mjs';

test('counts a run-time package of another workspace that only a development dependency leads to', () => {
  const packages = {
    'node_modules/app': { link: true, resolved: 'apps/app' },
    'apps/app': { devDependencies: { types: '1' } },
    'node_modules/types': { dev: true, dependencies: { shared: '1' } },
    'node_modules/shared': {},
    'node_modules/bundler': { dev: true },
  };
  const selected = selectedPackages(packages, { workspaces: ['apps/app'], tools: ['bundler'], isWithDev: false });
  expect(new Set(selected)).toEqual(new Set(['node_modules/app', 'node_modules/bundler', 'node_modules/shared']));
});
