/** The requests that an exporter sends to its destination, and its status after failures. */
import type { Timers } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { deleteSubject } from '../src/core/deletes.js';
import {
  createExporter,
  deleteExporter,
  exporterStatus,
  pauseExporter,
  resumeExporter,
  updateExporterProgress,
} from '../src/core/exporter.js';
import { registerSchema } from '../src/core/register-schema.js';
import { DestinationError, type Destination } from '../src/exporters/destination.js';
import { Exporters } from '../src/exporters/exporters.js';
import { ExporterSecrets } from '../src/exporters/secrets.js';
import { RegistryNode } from '../src/registry-node.js';
import { operations } from '../src/store/operation.js';
import { RegistryStore } from '../src/store/registry-store.js';
import { MemoryLog } from './memory-log.js';
import { someRules } from './registry-story.js';

type Step = Parameters<RegistryNode['write']>[1];

const config = { 'schema.registry.url': 'http://127.0.0.1:1' };
const create: Step = (registry) => createExporter(registry, 'e', { contextType: 'NONE', subjects: ['*'], config });
const register =
  (type: string): Step =>
  (registry) =>
    registerSchema(registry, 's', { schema: `"${type}"` });
const remove =
  (permanent: boolean): Step =>
  (registry) =>
    deleteSubject(registry, 's', permanent);
const pause: Step = (registry) => pauseExporter(registry, 'e');
const lateProgress: Step = (registry) => updateExporterProgress(registry, 'e', { state: 'RUNNING', offset: 1, tsMs: 1 });

/** Copies one version, and then takes the steps. The destination always lists nothing, and `failure` hits the chosen requests after that. */
function exported(steps: Step[], failure?: Error, fails = (nth: number) => nth === 1, delays: number[] = []): Promise<object> {
  const simulation = new Simulation(1);
  const { platform } = simulation.node('registry');
  const requests: string[] = [];
  const note = async (request: string): Promise<void> => {
    if (fails(requests.push(request) - 3) && failure !== undefined) throw failure;
  };
  const destination: Destination = {
    list: () => note('list').then(() => new Map()),
    importInto: () => note('import'),
    register: (_, { version }) => note(`register ${version}`),
    delete: ({ version }, permanent) => note(`${permanent ? 'remove' : 'delete'} ${version}`),
    close() {},
  };
  const store = new RegistryStore({ log: new MemoryLog(), platform, rules: someRules, parsedSchemas: 10, timeoutMs: 5_000 });
  const node = new RegistryNode(store, { start: (listener) => listener.onElected(), async stop() {} }, platform);
  const timers: Timers = Object.create(platform.timers);
  timers.schedule = (delayMs, ...rest) => {
    delays.push(delayMs);
    return platform.timers.schedule(delayMs, ...rest);
  };
  node.addLeaderTask(
    new Exporters({ node, platform: { ...platform, timers }, secrets: new ExporterSecrets(null), open: () => destination }),
  );
  const story = async (): Promise<object> => {
    await node.load(5_000);
    await node.elect();
    for (const step of [register('int'), create, ...steps]) {
      await node.write(operations.exporters, step);
      await new Promise<void>((resolve) => simulation.after(3_000, resolve));
    }
    await node.stop();
    const { state, trace } = exporterStatus(node.registry, 'e');
    expect(requests.splice(0, 3)).toEqual(['list', 'import', 'register 1']);
    return { requests, state, trace };
  };
  return simulation.complete(story());
}

const everything = ['list', 'import', 'register 1', 'register 2'];

test.each<[string, Step[], string[], string]>([
  ['copies only the new version', [register('long')], ['register 2'], 'RUNNING'],
  ['stays paused despite late progress', [pause, lateProgress, register('long')], [], 'PAUSED'],
  ['compares everything when it is resumed', [pause, register('long'), (registry) => resumeExporter(registry, 'e')], everything, 'RUNNING'],
  ['leaves no status when it is deleted', [(registry) => deleteExporter(registry, 'e'), lateProgress, register('long')], [], 'STARTING'],
  [
    'sets the mode again for a removed subject that returns',
    [remove(false), remove(true), register('int')],
    ['delete 1', 'remove 1', 'import', 'register 1'],
    'RUNNING',
  ],
])('%s', async (_, steps, requests, state) => {
  expect(await exported(steps)).toEqual({ requests, state });
});

test.each([
  [503, 503, { requests: ['register 2', ...everything], state: 'RUNNING' }],
  [403, 403, { requests: ['register 2'], state: 'PAUSED', trace: 'refused' }],
  [422, 42206, { requests: ['register 2'], state: 'PAUSED', trace: 'refused' }],
])('the status %i with the code %i leads to %j', async (status, code, expected) => {
  expect(await exported([register('long')], new DestinationError(status, code, 'refused'))).toEqual(expected);
});

test.each([
  [42206, { requests: ['register 2', 'delete 2', 'delete 1', 'delete 2'], state: 'RUNNING' }],
  [42205, { requests: ['register 2', 'delete 2'], state: 'PAUSED', trace: 'refused' }],
])('retries a deletion after the others only if a reference prevents it: the code %i leads to %j', async (code, expected) => {
  const failure = new DestinationError(422, code, 'refused');
  expect(await exported([register('long'), remove(false)], failure, (nth) => nth === 2)).toEqual(expected);
});

test('keeps running and shows the reason while the destination is unavailable', async () => {
  const failure = new DestinationError(503, 503, 'unavailable');
  expect(await exported([register('long')], failure, (nth) => nth > 0)).toMatchObject({ state: 'RUNNING', trace: 'unavailable' });
});

test('compares a small registry without pauses', async () => {
  const delays: number[] = [];
  await exported([register('long')], undefined, undefined, delays);
  expect(delays).not.toEqual([]);
  expect(delays).not.toContain(0);
});
