/** `npm run bench`: measures this machine and a broker on it, clusters of three nodes, or the user's cluster. */
import { ArgumentError, type BenchOptions, parseArguments, usage } from './arguments.js';
import { runClusterBench } from './cluster/run-cluster-bench.js';
import { interruption } from './interruption.js';
import { runBench } from './run-bench.js';
import { runOnUsersCluster } from './workloads/users-cluster.js';

try {
  const options = parseArguments(process.argv.slice(2));
  if (options.help) console.log(usage);
  else if ((await run(options)) !== 0) process.exitCode = 1;
} catch (error) {
  if (!interruption.aborted) console.error(error instanceof ArgumentError ? `bench: ${error.message}` : error);
  process.exitCode = 1;
}
if (interruption.aborted) process.exitCode = 130;

function run(options: BenchOptions): Promise<number> {
  if (options.bootstrapServer !== null) return runOnUsersCluster(options, options.bootstrapServer);
  return (options.cluster === null ? runBench : runClusterBench)(options, console.log, console.error);
}
