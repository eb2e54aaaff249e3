/** The same seeded programs run on earlier releases and on today's code. Each difference must be listed in behaviour/corrections. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { startRegistry } from '@millrace/schema-registry';
import { titled } from '../compatibility/foreign-programs.js';
import { missingPostgres, PostgresServer } from '../connect/postgres-server.js';
import { testDirectory } from '../connect/worker-process.js';
import { bundleProgram } from '../processes/program.js';
import { seeds, type SeedOptions } from '../settings/seeds.js';
import { generateClients, runClients, smallerClients } from './behaviour/client-programs.js';
import { Comparison, printed } from './behaviour/comparison.js';
import * as clients from './behaviour/corrections/clients.js';
import * as handlers from './behaviour/corrections/handlers.js';
import * as pipelines from './behaviour/corrections/pipelines.js';
import * as runEnds from './behaviour/corrections/run-ends.js';
import * as serializers from './behaviour/corrections/serializers.js';
import * as streams from './behaviour/corrections/streams.js';
import * as zod from './behaviour/corrections/zod.js';
import { generateHandler, handlerRunsOn, runHandler, smallerHandlers } from './behaviour/handler-programs.js';
import { generatePipeline, pipelineRunsOn, runPipeline, smallerPipelines } from './behaviour/pipeline-programs.js';
import { generateRunEnd, runToEnd } from './behaviour/run-end-programs.js';
import { generateSerializers, printSerializers, runSerializers, smallerSerializers, Subjects } from './behaviour/serializer-programs.js';
import { generateStreams, printStreams, runStreams, smallerStreams } from './behaviour/streams-programs.js';
import { generateZod, runZod, smallerZod, zodRunsOn } from './behaviour/zod-programs.js';
import { connectOf, librariesOf, missingCommit, comparedReleases } from './earlier-release.js';
import { addressesOf, call, startNodes, startWorker } from './installation.js';

const missing = comparedReleases.map(missingCommit).find((reason) => reason !== null) ?? null;
const versions = comparedReleases.map(({ version }) => version);
const recentVersions = versions.slice(versions.indexOf('0.4'));
const hasOwnSeeds = Boolean(process.env['MILLRACE_SEED'] || process.env['MILLRACE_SEEDS']);

async function expectNoDifference(area, counts: SeedOptions, compared = versions): Promise<void> {
  const comparison = new Comparison(area);
  const differences = await comparison.differences(compared, seeds(counts));
  if (differences.length > 0) expect.fail(differences.join('\n\n'));
  // An entry that nothing needs is out of date, or the generator has stopped reaching its case.
  if (!hasOwnSeeds) expect(comparison.unused).toEqual([]);
}

/** The libraries of all releases talk to today's broker. */
async function startServers(): Promise<string> {
  const program = bundleProgram('millrace-broker');
  onTestFinished(() => program.remove());
  const nodes = await startNodes(program, testDirectory(), { nodes: 1, isComplete: true });
  onTestFinished(() => nodes[0].kill());
  return addressesOf(nodes);
}

async function startLenientRegistry(): Promise<string> {
  const properties = { 'kafkastore.timeout.ms': '60000', 'millrace.log.level': 'silent' };
  const registry = await startRegistry({ bootstrapServers: await startServers(), properties });
  onTestFinished(() => registry.stop());
  await call(`${registry.url}/config`, 'PUT', { compatibility: 'NONE' });
  return registry.url;
}

test.skipIf(missing !== null)(titled('Streams gives the results of earlier releases', missing), async () => {
  const run = async (version, program) => runStreams(await librariesOf(version), program);
  const area = { generate: generateStreams, run, print: printStreams, smaller: smallerStreams, ...streams };
  await expectNoDifference(area, { short: 2_000, full: 20_000 });
});

test.skipIf(missing !== null)(titled('serializers give the results of earlier releases', missing), async () => {
  const subjects = new Subjects(await startLenientRegistry());
  const run = async (version, program) => runSerializers(await librariesOf(version), subjects, program);
  const area = { generate: generateSerializers, run, print: printSerializers, smaller: smallerSerializers, ...serializers };
  await expectNoDifference(area, { short: 500, full: 5_000, failedOnce: [2_589] });
});

test.skipIf(missing !== null)(titled('clients give the results of earlier releases', missing), async () => {
  const servers = await startServers();
  const run = async (version, program) => runClients(await librariesOf(version), servers, program);
  const area = { generate: generateClients, run, print: printed, smaller: smallerClients, ...clients };
  await expectNoDifference(area, { short: 24, full: 200 });
});

test.skipIf(missing !== null)(titled('zod schemas give the records of earlier releases', missing), async () => {
  // Most of these programs get a warning, which would bury a difference in the log.
  const warnings = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => warnings.mockRestore());
  const url = await startLenientRegistry();
  const run = async (version, program) => runZod(await librariesOf(version), url, program);
  const area = { generate: generateZod, run, runsOn: zodRunsOn, print: printed, smaller: smallerZod, ...zod };
  await expectNoDifference(area, { ci: 60, short: 200, full: 3_000, failedOnce: [2, 18, 19, 237] }, recentVersions);
});

test.skipIf(missing !== null)(titled('handlers whose send is rejected give the results of earlier releases', missing), async () => {
  const servers = await startServers();
  const run = async (version, program) => runHandler(await librariesOf(version), servers, program);
  const area = { generate: generateHandler, run, runsOn: handlerRunsOn, print: printed, smaller: smallerHandlers, ...handlers };
  await expectNoDifference(area, { ci: 4, short: 20, full: 200, failedOnce: [5, 9] }, recentVersions);
});

test.skipIf(missing !== null)(titled('calls after the end of a run give the results of earlier releases', missing), async () => {
  const servers = await startServers();
  const run = async (version, program) => runToEnd(await librariesOf(version), servers, program);
  const area = { generate: generateRunEnd, run, concurrency: 12, print: printed, smaller: () => [], ...runEnds };
  await expectNoDifference(area, { ci: 12, short: 24, full: 240, failedOnce: [5, 9, 30, 40, 65, 67, 71, 75, 92] }, recentVersions);
});

const missingForPipelines = missing ?? missingPostgres;

test.skipIf(missingForPipelines !== null)(titled('pipelines give the records of earlier releases', missingForPipelines), async () => {
  const bootstrapServers = await startServers();
  const postgres = await PostgresServer.start();
  onTestFinished(() => postgres.remove());
  // Bundling blocks the event loop, so a worker that ran meanwhile would lose its session.
  for (const version of ['today', ...recentVersions]) await connectOf(version);
  const urls = new Map<string, string>();
  for (const version of ['today', ...recentVersions]) {
    const libraries = await connectOf(version);
    const { postgresCdcSource, debeziumPostgresSource } = libraries.postgres;
    const worker = await startWorker(libraries, bootstrapServers, [postgresCdcSource, debeziumPostgresSource], `connect-${version}`);
    onTestFinished(() => worker.stop());
    urls.set(version, worker.url);
  }
  const run = (version, program) => runPipeline({ bootstrapServers, postgres, workerUrl: urls.get(version)! }, program);
  const area = { generate: generatePipeline, run, runsOn: pipelineRunsOn, print: printed, smaller: smallerPipelines, ...pipelines };
  await expectNoDifference(area, { ci: 2, short: 6, full: 60, failedOnce: [1] }, recentVersions);
});
