/** During a rolling upgrade of the registry, no caller gains access through forwarding, and none loses what both releases give it. */
import { startRegistry } from '@millrace/schema-registry';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { hasOpenssl } from '../end-to-end/certificates.js';
import { accessOf, allSetups, callers, type AccessSetup } from '../end-to-end/schema-registry-access-model.js';
import { AccessBench } from '../end-to-end/schema-registry-access.js';
import { seeds } from '../settings/seeds.js';
import { missingCommit, registryOf, comparedReleases } from './earlier-release.js';

const release = comparedReleases.find(({ version }) => version === '0.4')!;
/** With the first listener of these setups, 0.4 can forward only over https. */
const setups = [...allSetups()].filter((setup) => setup.interInstanceProtocol === 'https' && setup.clientAuthentication !== 'NONE');
/** It shares no factor with the number of setups. */
const STEP = 47;
const ranks: Readonly<Record<string, number>> = { 'no connection': 0, unauthorized: 0, nothing: 0, 'own subjects': 1, everything: 2 };

describe.skipIf(!hasOpenssl || missingCommit(release) !== null)('writes between a registry of 0.4 and one of today', () => {
  let bench: AccessBench;
  let startEarlier: typeof startRegistry;
  beforeAll(async () => {
    bench = await AccessBench.start();
    startEarlier = (await registryOf(release.version)).startRegistry;
  });
  afterAll(() => bench.stop());

  async function accessThroughFollower(setup: AccessSetup, startLeader: typeof startRegistry, startFollower: typeof startRegistry) {
    // Release 0.4 needs a grant for the certificate of a follower.
    await using pair = await bench.pair(setup, { startLeader, startFollower, grantsInstances: true });
    const found: string[] = [];
    for (const caller of callers) found.push(await bench.access(pair.follower, caller));
    return found;
  }

  test.each(seeds({ short: 2, full: setups.length }))('seed %i', async (seed) => {
    const setup = setups[(seed * STEP) % setups.length]!;
    const earlier = await accessThroughFollower(setup, startEarlier, startEarlier);
    const mixed = {
      'earlier leader': await accessThroughFollower(setup, startEarlier, startRegistry),
      'earlier follower': await accessThroughFollower(setup, startRegistry, startEarlier),
    };
    for (const [index, caller] of callers.entries()) {
      const today = ranks[accessOf(setup, caller)]!;
      for (const [name, found] of Object.entries(mixed)) {
        const where = `${name} ${JSON.stringify(setup)} ${JSON.stringify(caller)}: ${found[index]}`;
        expect(ranks[found[index]!], where).toBeLessThanOrEqual(today);
        expect(ranks[found[index]!], where).toBeGreaterThanOrEqual(Math.min(today, ranks[earlier[index]!]!));
      }
    }
  });
});
