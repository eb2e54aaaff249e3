/** Gives some seeds the disks of Windows or macOS, and a user who does what is hard there. */
import { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import type { OperatingSystem } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { ErrorCode } from '@millrace/protocol';
import { responseOrNull } from '../administering.js';
import { isCalm, pause } from '../world.js';
import { clientOf, type MixedWorld } from './mixed-world.js';
import { oneOf } from './plan.js';

const twins = ['scratch', 'Scratch', 'SCRATCH'];
const refusals: ReadonlySet<number> = new Set([ErrorCode.BROKER_NOT_AVAILABLE]);

/** A third of the seeds has Windows, and a sixth macOS. It takes no random number, so the other choices of a seed do not depend on it. */
export function systemOf(seed: number): OperatingSystem {
  if (seed % 3 === 0) return 'windows';
  return seed % 6 === 1 ? 'macos' : 'linux';
}

/** Creates topics that differ only by case, and deletes them while they are written. Each replica that is left must hold its own topic. */
export async function churnTopics(world: MixedWorld): Promise<void> {
  const { random, replicationFactor } = world;
  const client = clientOf(world, 'churner');
  const admin = new Admin({ ...client, defaultApiTimeoutMs: 2_000 });
  const producer = new Producer({ ...client, lingerMs: 0, allowAutoCreateTopics: false, maxBlockMs: 500 });
  const configs = { 'flush.messages': '1' };
  while (!isCalm(world)) {
    const wanted = twins.map((topic) => ({ topic, partitions: 1, replicationFactor, configs }));
    await responseOrNull(() => resultsOf(admin.createTopics(wanted)), refusals);
    const topic = oneOf(random, ...twins);
    const deletion = pause(client.platform, 10 + random.below(20)).then(() =>
      responseOrNull(() => resultsOf(admin.deleteTopics([topic])), refusals),
    );
    for (let count = 0; count < 10; count++) {
      // The topic may be gone.
      producer.send({ topic, partition: 0, value: topic }).catch(() => {});
      await pause(client.platform, 3);
    }
    await deletion;
    await pause(client.platform, 1_000 + random.below(3_000));
  }
  await producer.close({ timeoutMs: 0 });
  await admin.close();
  world.finalChecks.push(() => checkTwins(world));
}

function checkTwins({ hosts }: MixedWorld): void {
  for (const { node, running } of hosts) {
    const { image, logs } = running!.node;
    const directories = new Set<string>();
    for (const name of twins) {
      const topic = image.topicByName(name);
      if (topic?.partitions[0]!.replicas.includes(running!.nodeId) !== true) continue;
      const log = logs.get(name, 0);
      if (log?.topicId !== topic.id) throw new Error(`${name}: ${node.name} has no log`);
      if (directories.has(log.directory.toLowerCase())) throw new Error(`${name}: ${node.name} shares ${log.directory}`);
      directories.add(log.directory.toLowerCase());
    }
  }
}
