import { afterAll, expect, test } from 'vitest';
import { startRegistryUnderTest } from '../compatibility/registry-under-test.js';
import { seeds } from '../settings/seeds.js';
import { Evolution } from './schema-evolution.js';

const registry = await startRegistryUnderTest();
afterAll(() => registry.stop());

test.each(seeds({ short: 30, full: 600, failedOnce: [233] }))('reads what the registry calls compatible, seed %i', async (seed) => {
  const { problems, reads } = await new Evolution(registry.url, seed).run();
  expect(problems).toEqual([]);
  expect(reads).toBeGreaterThan(0);
});
