import { seeds } from '@millrace/tests/settings/seeds.js';
import { test } from 'vitest';
import { checkEntries } from './entries-model.js';
import { checkStore } from './store-model.js';

test.each(seeds({ short: 20, full: 2_000 }))('a store has what was written to it, across crashes and retentions: seed %i', checkStore);

test.each(seeds({ short: 6, full: 500 }))('entries and their open scans agree with a Map: seed %i', checkEntries);
