/** The preStop hook of a node: waits until the cluster can do without it, for at most the seconds in its argument. */
import { lookup } from 'node:dns/promises';
import { setTimeout } from 'node:timers/promises';
import { cluster, nodesService, ports, run } from './pod.mjs';

/** One failed lookup can be a fault of DNS. */
const MISSES_OF_REMOVED_SERVICE = 5;

/** The reasons of /can-stop against which waiting does not help. The hook waits for any other. */
const accepted = [
  // A node that has not started serves nobody, and an upgrade must be able to replace it.
  'not-running',
  // The pod stops in any case, and its successor may have the repaired settings.
  'lockout',
  'no-spare-replica',
  // While a voter is replaced, a quorum of three has two, and then waiting does help.
  ...(cluster.controllers.replicas > 1 ? [] : ['no-spare-voter']),
];

await run(async () => {
  const seconds = Number(process.argv[2]);
  for (let misses = 0; misses < MISSES_OF_REMOVED_SERVICE; await setTimeout(1000)) {
    const problem = await whyNodeMustStay();
    if (problem === null) return;
    // Kubernetes shows the message of a failed hook as an event.
    if (process.uptime() >= seconds) throw new Error(`Stopping after safeStopTimeoutSeconds=${seconds}, in spite of "${problem}".`);
    // After `helm uninstall` the other nodes never come back.
    misses = (await isServiceRemoved()) ? misses + 1 : 0;
  }
});

/** @returns {Promise<string | null>} */
export async function whyNodeMustStay() {
  try {
    const response = await fetch(`http://127.0.0.1:${ports.metrics}/can-stop`, { signal: AbortSignal.timeout(10_000) });
    const text = await response.text();
    const reasons = response.headers.get('millrace-reasons')?.split(', ') ?? ['unknown'];
    return response.ok || reasons.every((reason) => accepted.includes(reason)) ? null : text.trim();
  } catch (error) {
    return error.cause?.code === 'ECONNREFUSED' ? null : `the node does not respond: ${error.message}`;
  }
}

/** @returns {Promise<boolean>} */
function isServiceRemoved() {
  return lookup(nodesService).then(
    () => false,
    (error) => error.code === 'ENOTFOUND',
  );
}
