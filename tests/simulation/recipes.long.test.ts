/** The recipes of the guides keep their promises under faults. Consecutive seeds go through all recipes with each rebalance protocol. */
import { test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { protocols, runRecipe, runUnawaitedSends } from './recipes/deployment.js';
import { recipes } from './recipes/recipes.js';
import { allowLoggedErrors } from '../settings/logged-errors.js';

// Handlers fail on purpose, and an abandoned one still sends to its aborted transaction.
allowLoggedErrors('a record could not be processed', /nobody awaited them.*(the producer is closed|the transaction has ended)/);

const names = Object.keys(protocols) as (keyof typeof protocols)[];
const all = seeds({ ci: recipes.length, short: recipes.length * names.length, full: 1_000, failedOnce: [384] });
const cases = all.map((seed) => {
  const recipe = recipes[seed % recipes.length]!;
  const protocol = names[Math.floor(seed / recipes.length) % names.length]!;
  return [recipe.name, recipe.isShared === true ? 'share' : protocol, seed, () => runRecipe(seed, recipe, protocol)] as const;
});

test.each(cases)('%s, with the %s protocol: seed %i', (_name, _protocol, _seed, run) => run());

test.each(all.filter((seed) => seed % recipes.length === 0))('reports each failed record before flush resolves: seed %i', (seed) =>
  runUnawaitedSends(seed),
);
