/** Compares registries with the model of access, for combinations of TLS mode, authentication method, roles, grants and forwarding. */
import { startRegistry } from '@millrace/schema-registry';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { hasOpenssl } from './certificates.js';
import { accessOf, allSetups, callers } from './schema-registry-access-model.js';
import { AccessBench } from './schema-registry-access.js';

const setups = [...allSetups()];
/** It shares no factor with the number of setups, so a few seeds spread over them, and as many seeds as setups reach each one. */
const STEP = 37;
const forged = { 'millrace-caller-roles': 'role=admins', 'millrace-caller': `name=admins&signature=${'A'.repeat(86)}` };

describe.skipIf(!hasOpenssl)('a leader and its follower give each caller the access of the model', () => {
  let bench: AccessBench;
  beforeAll(async () => {
    bench = await AccessBench.start();
  });
  afterAll(() => bench.stop());

  test.each(seeds({ short: 8, full: setups.length }))('seed %i', async (seed) => {
    const setup = setups[(seed * STEP) % setups.length]!;
    await using pair = await bench.pair(setup, { startLeader: startRegistry, startFollower: startRegistry });
    const differences: string[] = [];
    for (const caller of callers) {
      const expected = accessOf(setup, caller);
      for (const instance of ['leader', 'follower'] as const) {
        const found = await bench.access(pair[instance], caller);
        if (found !== expected) differences.push(`${instance} ${JSON.stringify(caller)}: ${found} instead of ${expected}`);
        if (caller.login !== null || expected === 'everything') continue;
        // The headers of forwarded requests add no permission. A client that sends them without a valid signature has no role.
        const claimed = await bench.access(pair[instance], caller, forged);
        if (claimed !== (expected === 'own subjects' ? 'nothing' : expected))
          differences.push(`${instance} ${JSON.stringify(caller)} with forged headers: ${claimed}`);
      }
    }
    expect(differences, JSON.stringify(setup)).toEqual([]);
  });
});
