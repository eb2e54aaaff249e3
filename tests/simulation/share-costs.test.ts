/** What a job costs in a queue that is mostly idle: its requests, its disk operations and its time from the send to the handler. */
import { expect, test, vi } from 'vitest';
import { inScene, type Scene } from './run-scene.js';

const JOBS = 100;
const INTERVAL_MS = 20;
const NETWORK_MS = 0.25;
const SYNC_MS = 2;

function requestsOf({ simulation }: Scene, api: string): number {
  return simulation
    .node('broker')
    .platform.metrics.snapshot()
    .filter(({ name, attribute }) => name.includes(`name=RequestsPerSec,request=${api},`) && attribute === 'Count')
    .reduce((sum, { value }) => sum + Number(value), 0);
}

test('at 50 jobs per second, a job takes two requests, and waits for one sync and no timer', () =>
  inScene(
    {},
    async (scene) => {
      const { simulation, kafka } = scene;
      const { disk } = simulation.node('broker');
      simulation.network.faults.delayMs = [NETWORK_MS, NETWORK_MS];
      disk.faults.syncMs = [SYNC_MS, SYNC_MS];
      disk.faults.callMs = [0, 0];
      const latenciesMs: number[] = [];
      const worker = await scene.worker({}, 'out');
      void worker.run({
        recordsConcurrentlyProcessed: 100,
        eachMessage: ({ message }) => void latenciesMs.push(simulation.timeMs - Number(message.valueText)),
      });
      const producer = kafka.producer();
      const sendJobs = async (): Promise<void> => {
        for (let count = 0; count < JOBS; count++) {
          void producer.send({ topic: 'out', value: String(simulation.timeMs) });
          await scene.wait(INTERVAL_MS);
        }
      };
      const requests = (): number[] => ['Produce', 'ShareFetch', 'ShareAcknowledge'].map((api) => requestsOf(scene, api));

      await sendJobs();
      expect(latenciesMs.splice(0)).toHaveLength(JOBS);
      const before = requests();
      const check = vi.spyOn(disk, 'check');
      await sendJobs();

      const operations = (name: string, path: string): number =>
        check.mock.calls.filter((call) => call[0].startsWith(name) && call[1].includes(path)).length;
      expect(requests().map((count, index) => count - before[index]!)).toEqual([JOBS, JOBS, 0]);
      expect(operations('read', '/out-0/'), 'reads of the jobs').toBe(0);
      const stateWrites = operations('write', '/__share_group_state-0/');
      expect(stateWrites, 'writes of acknowledgements').toBeLessThanOrEqual(JOBS / 5);
      // The journal doubles once in this time, and syncs its new sectors.
      const [, journal] = check.mock.calls.find((call) => call[1].endsWith('sync-journal'))!;
      expect(simulation.node('broker').platform.files.stat(journal)!.size).toBe(2 * 65_536);
      expect(operations('sync', 'journal')).toBe(JOBS + stateWrites + 1);
      expect(latenciesMs).toHaveLength(JOBS);
      const delayed = latenciesMs.filter((ms) => ms > 2 * NETWORK_MS + SYNC_MS + 0.01);
      // The producer lingers now and then, to find out whether that would gain records.
      expect(delayed.length).toBeLessThanOrEqual(1);
    },
    { 'millrace.sync.unreplicated.enable': 'true' },
  ));
