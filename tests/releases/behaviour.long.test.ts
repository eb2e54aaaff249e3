/** The same seeded programs run on the last release and on today's code. Each difference must be listed in behaviour/changes.ts. */
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startRegistry } from '@millrace/schema-registry';
import { titled } from '../compatibility/foreign-programs.js';
import { missingPostgres, PostgresServer } from '../connect/postgres-server.js';
import { testDirectory } from '../connect/worker-process.js';
import { bundleProgram } from '../processes/program.js';
import { seeds, type SeedOptions } from '../settings/seeds.js';
import * as changes from './behaviour/changes.js';
import { generateClients, runClients, smallerClients } from './behaviour/client-programs.js';
import { Comparison, printed } from './behaviour/comparison.js';
import { generateHandler, runHandler, smallerHandlers } from './behaviour/handler-programs.js';
import { generatePipeline, runPipeline, smallerPipelines } from './behaviour/pipeline-programs.js';
import { generateRunEnd, runToEnd } from './behaviour/run-end-programs.js';
import { generateSerializers, printSerializers, runSerializers, smallerSerializers, Subjects } from './behaviour/serializer-programs.js';
import { generateStreams, printStreams, runStreams, smallerStreams } from './behaviour/streams-programs.js';
import { upgradedLibraries } from './behaviour/upgraded-libraries.js';
import { generateZod, runZod, smallerZod } from './behaviour/zod-programs.js';
import { connectOf, missingRelease } from './earlier-release.js';
import { addressesOf, call, startNodes, startWorker } from './installation.js';

const missing = missingRelease();
const versions = ['today', 'earlier'] as const;
const hasOwnSeeds = Boolean(process.env['MILLRACE_SEED'] || process.env['MILLRACE_SEEDS']);

async function expectNoDifference(area, counts: SeedOptions): Promise<void> {
  const comparison = new Comparison(area);
  const differences = await comparison.differences(seeds(counts));
  if (differences.length > 0) expect.fail(differences.join('\n\n'));
  // An entry that nothing needs is out of date, or the generator has stopped reaching its case.
  if (!hasOwnSeeds) expect(comparison.unused).toEqual([]);
}

/** The libraries of both versions talk to today's broker. */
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

test('each deliberate difference has its entry in the changelog', () => {
  const changelog = readFileSync(new URL('../../CHANGELOG.md', import.meta.url), 'utf8');
  const { optionSteps, ...areas } = changes;
  const listed = [...optionSteps, ...Object.values(areas).flatMap(({ steps, corrections }) => [...steps, ...corrections])];
  expect(listed.map(({ entry }) => entry).filter((entry) => !changelog.includes(entry))).toEqual([]);
});

test.skipIf(missing !== null)(titled('Streams gives the results of the last release', missing), async () => {
  const run = async (version, program) => runStreams(await upgradedLibraries(version), program);
  const area = { generate: generateStreams, run, print: printStreams, smaller: smallerStreams, ...changes.streams };
  await expectNoDifference(area, { short: 2_000, full: 20_000 });
});

test.skipIf(missing !== null)(titled('serializers give the results of the last release', missing), async () => {
  const subjects = new Subjects(await startLenientRegistry());
  const run = async (version, program) => runSerializers(await upgradedLibraries(version), subjects, program);
  const area = { generate: generateSerializers, run, print: printSerializers, smaller: smallerSerializers, ...changes.serializers };
  await expectNoDifference(area, { short: 500, full: 5_000, failedOnce: [2_589] });
});

test.skipIf(missing !== null)(titled('clients give the results of the last release', missing), async () => {
  const servers = await startServers();
  const run = async (version, program) => runClients(await upgradedLibraries(version), servers, program);
  const area = { generate: generateClients, run, print: printed, smaller: smallerClients, ...changes.clients };
  await expectNoDifference(area, { short: 24, full: 200 });
});

test.skipIf(missing !== null)(titled('zod schemas give the records of the last release', missing), async () => {
  // Most of these programs get a warning, which would bury a difference in the log.
  const warnings = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => warnings.mockRestore());
  const url = await startLenientRegistry();
  const run = async (version, program) => runZod(await upgradedLibraries(version), url, program);
  const area = { generate: generateZod, run, print: printed, smaller: smallerZod, ...changes.zod };
  await expectNoDifference(area, { ci: 60, short: 200, full: 3_000, failedOnce: [2, 18, 19, 237] });
});

test.skipIf(missing !== null)(titled('handlers whose send is rejected give the results of the last release', missing), async () => {
  const servers = await startServers();
  const run = async (version, program) => runHandler(await upgradedLibraries(version), servers, program);
  const area = { generate: generateHandler, run, print: printed, smaller: smallerHandlers, ...changes.handlers };
  await expectNoDifference(area, { ci: 4, short: 20, full: 200, failedOnce: [5, 9] });
});

test.skipIf(missing !== null)(titled('calls after the end of a run give the results of the last release', missing), async () => {
  const servers = await startServers();
  const run = async (version, program) => runToEnd(await upgradedLibraries(version), servers, program);
  const area = { generate: generateRunEnd, run, concurrency: 12, print: printed, smaller: () => [], ...changes.runEnds };
  await expectNoDifference(area, { ci: 12, short: 24, full: 240, failedOnce: [5, 9, 30, 40, 65, 67, 71, 75, 92] });
});

const missingForPipelines = missing ?? missingPostgres;

test.skipIf(missingForPipelines !== null)(titled('pipelines give the records of the last release', missingForPipelines), async () => {
  const bootstrapServers = await startServers();
  const postgres = await PostgresServer.start();
  onTestFinished(() => postgres.remove());
  // Bundling blocks the event loop, so a worker that ran meanwhile would lose its session.
  for (const version of versions) await connectOf(version);
  const urls = new Map<string, string>();
  for (const version of versions) {
    const libraries = await connectOf(version);
    const { postgresCdcSource, debeziumPostgresSource } = libraries.postgres;
    const worker = await startWorker(libraries, bootstrapServers, [postgresCdcSource, debeziumPostgresSource], `connect-${version}`);
    onTestFinished(() => worker.stop());
    urls.set(version, worker.url);
  }
  const run = (version, program) => runPipeline({ bootstrapServers, postgres, workerUrl: urls.get(version)! }, program);
  const area = { generate: generatePipeline, run, print: printed, smaller: smallerPipelines, ...changes.pipelines };
  await expectNoDifference(area, { ci: 2, short: 6, full: 60, failedOnce: [1] });
});
