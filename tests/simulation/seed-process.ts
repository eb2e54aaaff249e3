/** Runs the jobs that `SeedProcesses` sends, one at a time. */
import { forgetExpectedErrors, withCheckedLog } from '../settings/logged-errors.js';
import { runBalancing } from './balancing.js';
import { runClientCalls } from './client-calls/run.js';
import { runCluster } from './cluster.js';
import { runExactlyOnce } from './exactly-once.js';
import { runMixed } from './mixed/mixed.js';
import { runOneBroker } from './one-broker.js';
import { plantedBalancingBugs } from './planted-balancing-bugs.js';
import { firstFailure, plantedBugs } from './planted-bugs.js';
import { plantedClusterBugs } from './planted-cluster-bugs.js';
import { plantedProgressBugs } from './planted-progress-bugs.js';
import { plantedTransactionBugs } from './planted-transaction-bugs.js';
import { runQuietGroup } from './quiet-groups.js';
import { runRebalances } from './rebalances.js';
import { checkEnough } from './seeds.js';
import { runSharing } from './sharing.js';
import { runSteadyLoad } from './steady-load.js';
import { runStreams } from './streams.js';

/** Each takes a seed, or the index of a planted bug. */
const jobs = {
  'one-broker': async (seed: number) => checkEnough(await runOneBroker(seed)),
  clusters: async (seed: number) => checkEnough(await runCluster(seed)),
  'exactly-once': (seed: number) => runExactlyOnce(seed),
  'steady-load': (seed: number) => runSteadyLoad(seed),
  mixed: (seed: number) => runMixed(seed),
  balancing: (seed: number) => runBalancing(seed),
  streams: (seed: number) => runStreams(seed),
  rebalances: (seed: number) => runRebalances(seed),
  sharing: (seed: number) => runSharing(seed),
  'client-calls': (seed: number) => runClientCalls(seed),
  'quiet-groups': (seed: number) => runQuietGroup(seed),
  'streams-without-logging': (seed: number) => runStreams(seed, { logging: false }),
  'streams-at-least-once': (seed: number) => runStreams(seed, { processingGuarantee: 'at_least_once' }),
  'one-broker-bug': (index: number) =>
    firstFailure(plantedBugs[index]!, runOneBroker, plantedBugs[index]!.takesManySeeds === true ? 100 : 25),
  'cluster-bug': (index: number) => firstFailure(plantedClusterBugs[index]!, runCluster, 60),
  'progress-bug': (index: number) => firstFailure(plantedProgressBugs[index]!, runSteadyLoad, 10),
  'balancing-bug': (index: number) => firstFailure(plantedBalancingBugs[index]!, runBalancing, 4),
  'transaction-bug': (index: number) => firstFailure(plantedTransactionBugs[index]!, runExactlyOnce, 25),
};

export type Job = keyof typeof jobs;
export type ResultOf<J extends Job> = Awaited<ReturnType<(typeof jobs)[J]>>;
export type Reply = { readonly result: unknown } | { readonly failure: string };

process.on('message', ([job, seed]: [Job, number]) => {
  const reply = (message: Reply): void => void process.send!(message);
  forgetExpectedErrors();
  withCheckedLog<unknown>(`${job}, seed ${seed}`, () => jobs[job](seed)).then(
    (result) => reply({ result }),
    (error: Error) => reply({ failure: error.message }),
  );
});
