/** Runs before Helm changes anything: refuses what a running cluster cannot follow, and drains the brokers that the upgrade removes. */
import { lookup } from 'node:dns/promises';
import { existsSync, readFileSync } from 'node:fs';
import { drain, registeredBrokers, setMinInSyncReplicas, setScramUsers, tool } from './admin.mjs';
import { cluster, hostOf, MOUNTS, own, run } from './pod.mjs';

await run(async () => {
  const path = `${MOUNTS}/installed/settings.json`;
  if (!existsSync(path)) return console.log('No cluster is installed yet.');
  const installed = JSON.parse(readFileSync(path, 'utf8')).cluster;
  refuseChanges(installed);
  const brokers = await registeredBrokers().catch(withoutCluster);
  if (brokers === null) return;
  const removed = brokers.map(({ id }) => id).filter((id) => id >= own.brokers);
  // The plan fails at once if the replicas do not fit the remaining brokers.
  if (removed.length > 0) await tool(['cluster', 'drain', `--id=${removed.join()}`, '--dry-run']);
  // The pods of this upgrade may need new users to become ready.
  await setScramUsers();
  if (removed.length > 0) await drain(removed);
  // A lower value can be what lets the pods restart. The Job after the upgrade sets a higher one.
  if (cluster.minInSyncReplicas < installed.minInSyncReplicas) await setMinInSyncReplicas();
});

/** @param {typeof cluster} installed */
function refuseChanges(installed) {
  const reinstall = 'Restarted nodes could not reach the others. Run helm uninstall, which keeps the volumes, and install again.';
  const another = 'That needs a new cluster.';
  /** @type {[name: string, valueOf: (values: typeof cluster) => string | boolean, advice: string][]} */
  const fixed = [
    ['controllers.separate', ({ controllers }) => controllers.separate, another],
    ['clusterId', ({ clusterId }) => clusterId || 'the default', another],
    ['clusterDomain', ({ domain }) => domain, another],
    ['tls', ({ tls }) => (tls ? 'on' : 'off'), reinstall],
    ['sasl', ({ sasl }) => (sasl ? 'on' : 'off'), reinstall],
  ];
  for (const [name, valueOf, advice] of fixed) {
    const [before, after] = [valueOf(installed), valueOf(cluster)];
    if (before !== after) throw new Error(`${name} cannot change from ${before} to ${after}. ${advice}`);
  }
  const [before, after] = [installed.controllers.replicas, cluster.controllers.replicas];
  if (after < before) throw new Error(`controllers.replicas cannot shrink from ${before} to ${after}: the quorum could lose its majority.`);
}

/** An upgrade must be able to repair a cluster that is down, unless it removes a broker. @type {(error: Error) => Promise<null>} */
async function withoutCluster(error) {
  const hasSurplus = await lookup(hostOf('broker', own.brokers)).then(
    () => true,
    ({ code }) => code !== 'ENOTFOUND',
  );
  if (hasSurplus) throw new Error(`Cannot drain broker ${own.brokers}. Repair the cluster before you scale it down. ${error.message}`);
  console.log(`The cluster does not respond. The upgrade goes on, because it removes no running broker. ${error.message}`);
  return null;
}
