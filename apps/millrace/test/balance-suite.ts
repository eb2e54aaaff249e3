/** One story of the commands that move replicas, for any cluster of three brokers in which broker 3 is no controller. */
import { Admin } from '@millrace/admin';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';

/** A throttle lets the first fetch pass, so that one must not copy a whole partition. */
export const suiteSettings = {
  'replica.fetch.max.bytes': '65536',
  'broker.heartbeat.interval.ms': '500',
  'replica.fetch.backoff.ms': '100',
};

const RECORDS = 1_200;
const LEADER_LIST = 'leader.replication.throttled.replicas';
/** An operator's own throttle, which must outlast all commands. */
const untouched = [`${LEADER_LIST}=0:1`];

export function balanceSuite(bootstrapServers: () => string, stopBroker3: () => Promise<void>, { mayCopyNothing = false } = {}): void {
  let admin: Admin;
  const client = () => ({ bootstrapServers: bootstrapServers(), logLevel: 'silent' as const });
  const begin = (line: string) => {
    const progress: string[] = [];
    const io = { ...fakeIo({ nowMs: () => performance.now() * 10 }), progress: (text: string) => void progress.push(text) };
    const args = [...line.split(' '), '--bootstrap-server', bootstrapServers()];
    return { io, progress, ended: runTool(args, io).then((code) => ({ code, out: io.printed(), err: io.complaints.join('\n') })) };
  };
  const run = async (line: string) => {
    const { code, out, err } = await begin(line).ended;
    expect(code, err).toBe(0);
    return out;
  };
  const beginSlowly = async (line: string, moves: number) => {
    const command = begin(`${line} --throttle 1`);
    const progress = new RegExp(`Finished \\d of ${moves} partitions, copied [\\d.]+ ${mayCopyNothing ? '(Ki)?B' : 'KiB'} of [\\d.]+ MiB`);
    await expect.poll(() => command.progress.join('\n')).toMatch(progress);
    await expect.poll(() => admin.listPartitionReassignments()).toHaveLength(moves);
    // The command must have seen its moves run before a test disturbs them.
    const lines = command.progress.length;
    await expect.poll(() => command.progress.length).toBeGreaterThan(lines + 1);
    return command;
  };
  const fails = async (line: string, text: string) =>
    expect(await begin(line).ended).toMatchObject({ code: 1, err: expect.stringContaining(text) });
  const partitions = async (topic = 'orders') => (await admin.describeTopics([topic]))[0]!.partitions;
  const counts = (ids: readonly unknown[]) => [1, 2, 3].map((id) => ids.filter((one) => one === id).length);
  const replicas = async () => counts((await partitions()).flatMap((one) => one.replicas));
  const throttles = async () =>
    (
      await admin.describeConfigs([
        { type: 'topic', name: 'orders' },
        { type: 'broker', name: '' },
      ])
    )
      .flatMap(({ configs }) => configs.filter(({ name, source }) => /throttled|io\.max/.test(name) && source.startsWith('DYNAMIC')))
      .map(({ name, value }) => `${name}=${value}`);
  const isCordoned = async () => (await admin.describeLogDirs([3]))[0]!.isCordoned;

  beforeAll(async () => {
    admin = new Admin(client());
    await vi.waitUntil(async () => (await admin.describeCluster()).brokers.length === 3, { timeout: 300_000 });
    await run(`topics --create --topic orders --replica-assignment 1,1,1,1,1,1 --config min.insync.replicas=1 --config ${untouched[0]}`);
    await using producer = new Producer({ ...client(), batchSize: 16_384 });
    await Promise.all(
      Array.from({ length: RECORDS }, (_, index) =>
        producer.send({ topic: 'orders', partition: index % 6, value: String(index).padEnd(5_000) }),
      ),
    );
  });
  afterAll(() => admin?.close());

  test('--dry-run prints the plan and changes nothing', async () => {
    expect(await run('cluster balance --dry-run')).toMatch(
      /orders-\d +1 +3 [^]*\n1 +6 -> 2 +6 -> 2 [^]*The plan changes 4 partitions and copies 3\.8 MiB/,
    );
    expect(JSON.parse(await run('cluster drain --id 1 --dry-run --json')).moves).toHaveLength(6);
    expect([await replicas(), await throttles()]).toEqual([[6, 0, 0], untouched]);
  });

  test('--cancel takes back the moves, ends the command that waits for them, and removes the throttles', async () => {
    const { ended } = await beginSlowly('topics --alter --topic orders --replication-factor 2', 6);
    await expect.poll(throttles).toHaveLength(5);
    expect(await run('topics --alter --topic orders --replication-factor 2 --cancel')).toBe('Cancelled the moves of 6 partitions.\n');
    expect(await ended).toMatchObject({ code: 1, err: expect.stringContaining('Somebody has cancelled') });
    await expect.poll(replicas).toEqual([6, 0, 0]);
    await expect.poll(throttles).toEqual(untouched);
  });

  test('a balance continues after an interruption, with another throttle', async () => {
    const { io, ended } = await beginSlowly('cluster balance', 4);
    io.interrupt();
    expect((await ended).code).toBe(130);
    expect(await run('cluster balance --throttle 100000000')).toContain('The moves of 4 partitions are running already.');
    await expect.poll(replicas).toEqual([2, 2, 2]);
    await expect.poll(throttles).toEqual(untouched);
    expect(await run('cluster balance --traffic-seconds 1')).toMatch(/TRAFFIC[^]*There is nothing to move/);
  });

  test('raises and lowers the replication factor, and refuses what the brokers cannot hold', async () => {
    await run('topics --alter --topic orders --replication-factor 3');
    await expect.poll(replicas).toEqual([6, 6, 6]);
    await fails('topics --alter --topic orders --replication-factor 4', 'a replication factor of 4 needs as many brokers');
    await fails('cluster drain --id 3', 'a replication factor of 3 needs as many brokers');
    expect(await isCordoned()).toBe(false);
    await run('topics --alter --topic orders --replication-factor 2');
    await expect.poll(replicas).toEqual([4, 4, 4]);
  });

  test('a cancelled drain lifts its cordon', async () => {
    const { io, ended } = begin('cluster drain --id 3 --throttle 1');
    await expect.poll(() => admin.listPartitionReassignments()).toHaveLength(4);
    await expect.poll(isCordoned).toBe(true);
    io.interrupt();
    await ended;
    await run('cluster drain --id 3 --cancel');
    await expect.poll(replicas).toEqual([4, 4, 4]);
    await expect.poll(isCordoned).toBe(false);
  });

  test('a drained broker stays empty until a balance names it', async () => {
    await run('cluster drain --id 3');
    await run('cluster balance');
    await expect.poll(replicas).toEqual([6, 6, 0]);
    await run('cluster balance --id 3');
    await expect.poll(replicas).toEqual([4, 4, 4]);
    await expect.poll(async () => counts((await partitions()).map(({ leader }) => leader?.nodeId))).toEqual([2, 2, 2]);
  });

  test('keeps a rate that an operator has set, and refuses a throttle that it would override', async () => {
    const rate = 'follower.replication.throttled.rate';
    await run(`configs --alter --broker-defaults --add-config ${rate}=900000000`);
    await expect.poll(throttles).toHaveLength(2);
    await expect
      .poll(async () => (await begin('cluster drain --id 3 --throttle 5 --dry-run').ended).err)
      .toContain(`${rate} of all brokers`);
    await run('topics --alter --topic orders --replication-factor 3');
    await run('topics --alter --topic orders --replication-factor 2');
    await expect.poll(throttles).toEqual([...untouched, expect.stringContaining(rate)]);
    await run(`configs --alter --broker-defaults --delete-config ${rate}`);
  });

  test('drains a dead broker, and names the partitions that only it has', async () => {
    await run('topics --create --topic single --replica-assignment 3');
    await stopBroker3();
    await expect.poll(async () => (await admin.describeCluster()).brokers.length).toBe(2);
    await fails('cluster balance', 'Broker 3 has replicas and does not respond');
    await fails('cluster drain --id 3', 'Everything has moved except single-0');
    await expect.poll(replicas).toEqual([6, 6, 0]);
    await expect.poll(throttles).toEqual(untouched);
    await admin.deleteTopics(['single']);
    await expect.poll(() => run('cluster drain --id 3')).toContain('Broker 3 has no replicas.');
  });

  test('each record is still there once', async () => {
    await using consumer = new Consumer({ ...client(), autoOffsetReset: 'earliest', enableAutoCommit: false });
    consumer.assign((await partitions()).map(({ partition }) => ({ topic: 'orders', partition })));
    const read: number[] = [];
    while (read.length < RECORDS) for (const { valueText } of await consumer.poll({ timeoutMs: 1_000 })) read.push(Number(valueText));
    expect(read.sort((a, b) => a - b)).toEqual([...Array(RECORDS).keys()]);
  });
}
