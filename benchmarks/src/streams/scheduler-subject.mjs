/**
 * Runs a scheduler until all records are pending. With a jump of its clock, it then delivers them. Arguments: the servers, the topic, the
 * state directory or '', the number of records, and the jump in milliseconds. It is JavaScript, because a loader for TypeScript would add
 * to the memory.
 */
import { setTimeout } from 'node:timers/promises';
import { nodePlatform } from '@millrace/platform';
import { Scheduler } from '@millrace/streams';

const [bootstrapServers = '', topic = '', stateDir = '', count = '', jumpMs = ''] = process.argv.slice(2);
let aheadMs = 0;
const node = nodePlatform();
const platform = { ...node, clock: { now: () => node.clock.now() + aheadMs, monotonic: () => node.clock.monotonic() } };
const scheduler = new Scheduler({ bootstrapServers, topic, platform, ...(stateDir !== '' && { stateDir }) });
const steps = [];

async function measure(name, pending, begin) {
  const [startMs, usage] = [performance.now(), process.cpuUsage()];
  await begin();
  while (platform.metrics.snapshot().find(({ attribute }) => attribute === 'pending-records')?.value !== pending) await setTimeout(100);
  const { user, system } = process.cpuUsage(usage);
  const seconds = (performance.now() - startMs) / 1e3;
  steps.push({ name, seconds, cpuSeconds: (user + system) / 1e6, residentBytes: 1024 * process.resourceUsage().maxRSS });
}

await measure(jumpMs === '0' ? 'read the requests' : 'restore', Number(count), () => scheduler.start());
if (jumpMs !== '0') await measure('deliver', 0, () => (aheadMs = Number(jumpMs)));
await scheduler.close();
console.log(JSON.stringify(steps));
