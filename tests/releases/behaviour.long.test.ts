/** The same seeded programs run on earlier releases and on today's code. Each difference must be listed in behaviour/corrections. */
import { expect, onTestFinished, test } from 'vitest';
import { startRegistry } from '@millrace/schema-registry';
import { titled } from '../compatibility/foreign-programs.js';
import { testDirectory } from '../connect/worker-process.js';
import { bundleProgram } from '../processes/program.js';
import { seeds } from '../settings/seeds.js';
import { generateClients, runClients, smallerClients } from './behaviour/client-programs.js';
import { Comparison, printed } from './behaviour/comparison.js';
import * as clients from './behaviour/corrections/clients.js';
import * as serializers from './behaviour/corrections/serializers.js';
import * as streams from './behaviour/corrections/streams.js';
import { generateSerializers, printSerializers, runSerializers, smallerSerializers, Subjects } from './behaviour/serializer-programs.js';
import { generateStreams, printStreams, runStreams, smallerStreams } from './behaviour/streams-programs.js';
import { librariesOf, missingCommit, comparedReleases } from './earlier-release.js';
import { addressesOf, call, startNodes } from './installation.js';

const missing = comparedReleases.map(missingCommit).find((reason) => reason !== null) ?? null;
const versions = comparedReleases.map(({ version }) => version);
const hasOwnSeeds = Boolean(process.env['MILLRACE_SEED'] || process.env['MILLRACE_SEEDS']);

async function expectNoDifference(area, counts: { short: number; full: number }): Promise<void> {
  const comparison = new Comparison(area);
  const differences = await comparison.differences(versions, seeds(counts));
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

test.skipIf(missing !== null)(titled('Streams gives the results of earlier releases', missing), async () => {
  const run = async (version, program) => runStreams(await librariesOf(version), program);
  const area = { generate: generateStreams, run, print: printStreams, smaller: smallerStreams, ...streams };
  await expectNoDifference(area, { short: 2_000, full: 20_000 });
});

test.skipIf(missing !== null)(titled('serializers give the results of earlier releases', missing), async () => {
  const properties = { 'kafkastore.timeout.ms': '60000', 'millrace.log.level': 'silent' };
  const registry = await startRegistry({ bootstrapServers: await startServers(), properties });
  onTestFinished(() => registry.stop());
  await call(`${registry.url}/config`, 'PUT', { compatibility: 'NONE' });
  const subjects = new Subjects(registry.url);
  const run = async (version, program) => runSerializers(await librariesOf(version), subjects, program);
  const area = { generate: generateSerializers, run, print: printSerializers, smaller: smallerSerializers, ...serializers };
  await expectNoDifference(area, { short: 500, full: 5_000 });
});

test.skipIf(missing !== null)(titled('clients give the results of earlier releases', missing), async () => {
  const servers = await startServers();
  const run = async (version, program) => runClients(await librariesOf(version), servers, program);
  const area = { generate: generateClients, run, print: printed, smaller: smallerClients, ...clients };
  await expectNoDifference(area, { short: 24, full: 200 });
});
