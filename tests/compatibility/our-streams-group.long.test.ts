/** Our Kafka Streams as a streams group on our broker. */
import { startBroker } from '@millrace/broker';
import { describe, expect, test, vi } from 'vitest';
import { Counting, streamsGroupSettings, testStreamsGroups } from './streams-group-suite.js';

type Offsets = ReadonlyMap<string, Record<'offsets' | 'endOffsets', ReadonlyMap<string, number>>>;
type Assign = (members: unknown, subtopologies: unknown, offsets: Offsets, replicas: number) => Map<string, { standby: Set<string> }>;

// The assignor never chooses warm-up tasks, as in Apache Kafka 4.4. This one can choose them instead of standby tasks.
const assignor = vi.hoisted(() => ({ warmsUp: false, offsets: new Map() as Offsets }));
vi.mock('../../packages/coordinator/src/group/streams/sticky-assignor.js', async (importOriginal) => {
  const original = await importOriginal<{ assignTasks: Assign }>();
  const assignTasks: Assign = (...given) => {
    const targets = original.assignTasks(...given);
    assignor.offsets = given[2];
    if (!assignor.warmsUp) return targets;
    return new Map([...targets].map(([member, tasks]) => [member, { ...tasks, standby: new Set(), warmup: tasks.standby }]));
  };
  return { ...original, assignTasks };
});

const start = () => startBroker({ properties: streamsGroupSettings });

describe('streams groups on our broker', () => {
  testStreamsGroups(start);
});

test('a warm-up task copies the state, reports its offsets, and becomes active', async () => {
  assignor.warmsUp = true;
  const broker = await start();
  const counting = new Counting(broker.bootstrapServers, 'warming');
  await counting.createTopics();
  const first = await counting.start();
  // The start has waited for the delayed first assignment.
  expect(first.metadataForAllStreamsClients()[0]?.active).toHaveLength(8);
  await counting.countRound();
  const second = await counting.start();
  await counting.untilCopied(second);
  const member = { assignment: { standbyTasks: [], warmupTasks: [{ subtopologyId: '1' }] } };
  await expect
    .poll(() => counting.admin.describeStreamsGroups(['warming']))
    .toMatchObject([{ state: 'Stable', members: [member, member] }]);

  const ends = await counting.admin.listOffsets(
    [0, 1, 2, 3].map((partition) => ({ topic: 'warming-counts-changelog', partition, at: 'latest' })),
  );
  let changes = 0;
  const reported = async (kind: 'offsets' | 'endOffsets'): Promise<unknown> => {
    // The assignor only runs after a change. With two members, both values give the same assignment.
    const change = { name: 'streams.num.standby.replicas', value: String(1 + (changes++ % 2)) };
    await counting.admin.alterConfigs([{ type: 'group', name: 'warming', changes: [change] }]);
    return Object.fromEntries([...assignor.offsets.values()].flatMap((offsets) => [...offsets[kind]]));
  };
  for (const kind of ['offsets', 'endOffsets'] as const)
    await expect.poll(() => reported(kind)).toEqual(Object.fromEntries(ends.map(({ partition, offset }) => [`1_${partition}`, offset])));

  await first.close();
  await counting.countRound();
  await counting.close();
  await broker.stop();
});
