/** The services of the guides lose nothing and keep up, whichever circumstances the seed chooses. */
import { test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { runInCircumstances, services } from './recipes/circumstances.js';

const cases = seeds({ ci: services.length, short: 4 * services.length, full: 1_000, failedOnce: [8, 19, 21, 29, 551] }).map((seed) => {
  const service = services[seed % services.length]!;
  return [service.name, seed, service] as const;
});

test.each(cases)('%s: seed %i', (_name, seed, service) => runInCircumstances(seed, service));
