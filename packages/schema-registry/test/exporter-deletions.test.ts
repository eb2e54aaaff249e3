/** An exporter between two registries in memory, with random changes, pauses, lost responses, compaction and restarts. */
import { Simulation } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { deleteSubject, deleteVersion } from '../src/core/deletes.js';
import { createExporter, deleteExporter, exporterStatus, pauseExporter, resumeExporter } from '../src/core/exporter.js';
import { registerSchema } from '../src/core/register-schema.js';
import type { Registry } from '../src/core/registry.js';
import { RegistryError } from '../src/core/registry-error.js';
import type { Decision } from '../src/core/registry-record.js';
import { DestinationError, type Destination } from '../src/exporters/destination.js';
import { copyKey } from '../src/exporters/export-steps.js';
import { Exporters } from '../src/exporters/exporters.js';
import { ExporterSecrets } from '../src/exporters/secrets.js';
import { RegistryNode } from '../src/registry-node.js';
import { operations } from '../src/store/operation.js';
import { RegistryStore } from '../src/store/registry-store.js';
import { MemoryLog, MemoryTopic } from './memory-log.js';
import { RegistryStory, someRules } from './registry-story.js';

/** `shared` is only exported if another subject refers to it. */
const subjects = ['out-a', 'out-b', 'shared'];
const exporter = { contextType: 'NONE', subjects: ['out-*'], config: { 'schema.registry.url': 'http://127.0.0.1:1' } } as const;

const versionsOf = ({ state }: Registry) => state.subjects.flatMap((subject) => state.versions(subject));
const linesOf = (registry: Registry) =>
  versionsOf(registry).map(({ subject, version, id, content }) => `${subject} ${version} ${id} ${content.schema}`);

function destinationOf(story: RegistryStory, losesResponse: () => boolean): Destination {
  const apply = async (decide: () => Decision<unknown>, harmless: number[] = []) => {
    try {
      story.apply(decide());
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error;
      if (!harmless.includes(error.code)) throw new DestinationError(error.httpStatus, error.code, error.message);
    }
    if (losesResponse()) throw new DestinationError(null, null, 'no response');
  };
  return {
    list: async () => new Map(versionsOf(story.registry).map((stored) => [copyKey(stored), stored])),
    importInto: (subject) => apply(() => ({ records: [{ keytype: 'MODE', subject, value: 'IMPORT' }], response: null })),
    register: (subject, body) => apply(() => registerSchema(story.registry, subject, body as never)),
    delete: ({ subject, version }, permanent) =>
      apply(() => deleteVersion(story.registry, subject, version, permanent), [40401, 40402, 40406]),
    close: () => {},
  };
}

function compacted({ entries }: MemoryTopic): MemoryTopic {
  const topic = new MemoryTopic();
  const last = new Map(entries.map((entry) => [entry.key, entry]));
  for (const entry of entries) if (last.get(entry.key) === entry && entry.value !== null) topic.append([entry as never], entry.writer);
  return topic;
}

test.each(seeds({ short: 40, full: 2_000 }))('the destination ends with the versions of the source and its own: seed %i', async (seed) => {
  const simulation = new Simulation(seed);
  const { random } = simulation;
  const { platform } = simulation.node('source');
  const target = new RegistryStory();
  // This version matches the exporter's subjects, but is not a copy.
  target.apply({ records: [{ keytype: 'MODE', subject: 'out-own', value: 'IMPORT' }], response: null });
  target.register('out-own', { schema: '"int"', id: 9_000, version: 1 });
  const own = linesOf(target.registry);
  let isCalm = false;
  const destination = destinationOf(target, () => !isCalm && random.below(8) === 0);
  let topic = new MemoryTopic();
  const start = async () => {
    const store = new RegistryStore({ log: new MemoryLog(topic), platform, rules: someRules, parsedSchemas: 50, timeoutMs: 400 });
    const started = new RegistryNode(store, { start: (listener) => listener.onElected(), stop: async () => {} }, platform);
    started.addLeaderTask(new Exporters({ node: started, platform, secrets: new ExporterSecrets(null), open: () => destination }));
    await started.load(1_000);
    await started.elect();
    return started;
  };
  let node = await start();
  const write = (decide: (registry: Registry) => Decision<unknown>) =>
    node.write(operations.register, decide).catch((error: Error) => expect(error).toBeInstanceOf(RegistryError));
  const pass = async (timeMs: number) => {
    simulation.after(timeMs, () => {});
    await simulation.run({ maxTimeMs: timeMs });
  };
  await write((registry) => createExporter(registry, 'e', exporter));

  for (let step = 0; step < 60; step++) {
    const subject = subjects[random.below(subjects.length)]!;
    const existing = versionsOf(node.registry);
    const some = existing.length === 0 ? undefined : existing[random.below(existing.length)];
    const action = random.below(12);
    if (action < 4) {
      const schema = JSON.stringify({ type: 'fixed', name: `F${random.below(12)}`, size: 1 });
      const references = some && random.below(2) === 0 ? [{ name: 'other', subject: some.subject, version: some.version }] : [];
      await write((registry) => registerSchema(registry, subject, { schema, references, force: true }));
    } else if (action < 6 && some) {
      for (const permanent of [false, true]) await write((registry) => deleteVersion(registry, some.subject, some.version, permanent));
    } else if (action === 6) {
      for (const permanent of [false, true]) await write((registry) => deleteSubject(registry, subject, permanent));
    } else if (action === 7) {
      const isPaused = exporterStatus(node.registry, 'e').state === 'PAUSED';
      await write((registry) => (isPaused ? resumeExporter(registry, 'e') : pauseExporter(registry, 'e')));
    } else if (action === 8) {
      await node.stop();
      topic = compacted(topic);
      node = await start();
    } else {
      await pass(1_500);
    }
  }

  isCalm = true;
  await write((registry) => resumeExporter(registry, 'e'));
  await pass(120_000);
  expect(exporterStatus(node.registry, 'e').trace).toBeUndefined();
  const source = linesOf(node.registry);
  const copies = linesOf(target.registry);
  expect(copies.filter((line) => !source.includes(line))).toEqual(own);
  expect(source.filter((line) => line.startsWith('out-') && !copies.includes(line))).toEqual([]);
  // Only versions that still exist wait for their deletion, and nothing of a deleted exporter stays in the topic.
  expect(node.registry.state.exporterDeletions.size).toBeLessThanOrEqual(source.length);
  await write((registry) => deleteExporter(registry, 'e'));
  expect(compacted(topic).entries.filter(({ key }) => key?.includes('EXPORTER'))).toEqual([]);
  await node.stop();
});
