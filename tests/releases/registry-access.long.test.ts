/** During a rolling upgrade of the registry, a forwarded write has exactly the access of its caller. */
import { startRegistry } from '@millrace/schema-registry';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { hasOpenssl } from '../end-to-end/certificates.js';
import { accessOf, allSetups, callers } from '../end-to-end/schema-registry-access-model.js';
import { AccessBench } from '../end-to-end/schema-registry-access.js';
import { seeds } from '../settings/seeds.js';
import { missingRelease, registryOf } from './earlier-release.js';

const setups = [...allSetups()];
/** It shares no factor with the number of setups. */
const STEP = 47;

describe.skipIf(!hasOpenssl || missingRelease() !== null)('writes between a registry of the last release and one of today', () => {
  let bench: AccessBench;
  let startEarlier: typeof startRegistry;
  beforeAll(async () => {
    bench = await AccessBench.start();
    startEarlier = (await registryOf('earlier')).startRegistry;
  });
  afterAll(() => bench.stop());

  test.each(seeds({ short: 2, full: 40 }))('seed %i', async (seed) => {
    const setup = setups[(seed * STEP) % setups.length]!;
    for (const [name, instances] of Object.entries({ leader: { startLeader: startEarlier }, follower: { startFollower: startEarlier } })) {
      await using pair = await bench.pair(setup, { startLeader: startRegistry, startFollower: startRegistry, ...instances });
      for (const caller of callers)
        expect(await bench.access(pair.follower, caller), `earlier ${name} ${JSON.stringify({ setup, caller })}`).toBe(
          accessOf(setup, caller),
        );
    }
  });
});
