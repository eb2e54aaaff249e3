import { Admin } from '@millrace/admin';
import { startConsole } from '@millrace/console';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { expect, test, vi } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';
import { startPatientCluster } from './test-cluster.js';
import { expectLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { ofDamagedLogs, ofFullDisks } from '@millrace/tests/settings/storage-errors.js';

test('shows damage without an intact copy in the tool, the metrics and the console, and skips it', async () => {
  expectLoggedErrors(...ofDamagedLogs);
  const properties = { 'millrace.log.scrubber.interval.ms': 100, 'metrics.port': 0, 'metrics.host': '127.0.0.1', 'min.insync.replicas': 1 };
  await using cluster = await startPatientCluster(2, properties);
  const [first, second] = cluster.nodes;
  const client = { bootstrapServers: `127.0.0.1:${first.port}`, logLevel: 'silent' } as const;
  await using admin = new Admin(client);
  await using producer = new Producer(client);
  const tool = async (...args: string[]) => {
    const lines: string[] = [];
    const io = { ...fakeIo(), out: (line) => lines.push(line), err: (line) => lines.push(line) };
    return `${await runTool(['log-damage', '--bootstrap-server', client.bootstrapServers, ...args], io)} ${lines.join('\n')}`;
  };
  await admin.createTopics([{ topic: 'orders', assignments: [[1, 2]] }]);
  for (const value of ['first', 'second', 'third']) await producer.send({ topic: 'orders', value });
  await second.stop();
  const { files, segments } = first.running.node.logs.get('orders', 0);
  const path = segments.active.pathOf('.log');
  const file = files.open(path, 'readWrite');
  file.writeSync(Uint8Array.of(0), 0, 1, Buffer.from(files.readAll(path)).indexOf('second'));
  file.close();

  // No repair can begin while another job has the log.
  const log = first.running.node.logs.get('orders', 0);
  const claim = log.removals.claim();
  log.damage.checkAt(1);
  expect(await tool('--skip', 'orders-0:1-1')).toMatch(/^1 .*still looking for a copy of orders-0:1-1/);
  claim.release();

  await expect.poll(tool, { timeout: 60_000, interval: 300 }).toBe('0 orders-0:1-1 on broker 1: no intact copy');
  expect(await (await fetch(`http://127.0.0.1:${first.running.metricsPort}/metrics`)).text()).toMatch(/unrepairablereplicacount\S* 1/i);
  await using running = await startConsole({ bootstrapServers: client.bootstrapServers, port: 0 });
  const overview = async () => (await fetch(`${running.url}/api/overview`)).text();
  await expect.poll(overview, { timeout: 60_000 }).toContain('offsets 1 to 1 of orders-0 are damaged, and no running replica has them');

  expect(await tool('--skip', 'orders:1')).toMatch(/^1 .*expected topic-partition:first-last/);
  expect(await tool('--skip', 'orders-0:2-2')).toMatch(/^1 .*includes no whole range/);
  expect(await tool('--skip', 'orders-0:1-1')).toMatch(/^1 .*broker 2 is down and may have orders-0:1-1/);
  expect(await tool('--skip', 'orders-0:0-2', '--force')).toBe('0 orders-0:1-1 on broker 1: skipped');
  expect(await tool()).toBe('0 No running broker knows of damage.');
  await using consumer = new Consumer({ ...client, autoOffsetReset: 'earliest' });
  consumer.assign([{ topic: 'orders', partition: 0 }]);
  const offsets = [];
  while (offsets.length < 2) offsets.push(...(await consumer.poll({ timeoutMs: 100 })).records.map(({ offset }) => offset));
  expect(offsets).toEqual([0, 2]);
});

test('asks for the outcome of a transaction whose marker is lost', async () => {
  expectLoggedErrors(...ofDamagedLogs);
  await using cluster = await startPatientCluster(1, {});
  const [node] = cluster.nodes;
  const client = { bootstrapServers: `127.0.0.1:${node.port}`, logLevel: 'silent' } as const;
  await using admin = new Admin(client);
  await using producer = new Producer({ ...client, transactionalId: 'bank' });
  const tool = async (...args: string[]) => {
    const lines: string[] = [];
    const io = { ...fakeIo(), out: (line) => lines.push(line), err: (line) => lines.push(line) };
    return `${await runTool(['log-damage', '--bootstrap-server', client.bootstrapServers, ...args], io)} ${lines.join('\n')}`;
  };
  await admin.createTopics([{ topic: 'orders', partitions: 1 }]);
  await producer.transaction((transaction) => transaction.send({ topic: 'orders', value: 'first' }));
  const log = node.running.node.logs.get('orders', 0);
  await expect.poll(() => log.lastStableOffset).toBe(2);
  const { active } = log.segments;
  const MARKER_BYTES = 78;
  const file = log.files.open(active.pathOf('.log'), 'readWrite');
  file.writeSync(new Uint8Array(MARKER_BYTES), 0, MARKER_BYTES, active.size - MARKER_BYTES);
  file.close();
  // As after a crash, the index cannot say how the transaction ended.
  log.damage.noteWrongIndex(active, { path: active.transactionIndex.path, reason: 'test', isOfTransactions: true });

  await expect.poll(tool, { timeout: 60_000, interval: 300 }).toBe('0 orders-0:1-1 on broker 1: no intact copy');
  const skip = ['--skip', 'orders-0:1-1'];
  expect(await tool('--abort', 'orders-0:0-0')).toMatch(/^1 .*--abort requires --skip/);
  expect(await tool(...skip)).toMatch(/^1 .*transactions with the records orders-0:0-0, .*--commit or --abort/);
  expect(await tool(...skip, '--commit', 'orders-0:0-0', '--abort', 'orders-0:0-0')).toMatch(/^1 .*in both/);
  expect(await tool(...skip, '--abort', 'orders-0:0-0')).toBe('0 orders-0:1-1 on broker 1: skipped');
  expect([log.lastStableOffset, log.collectAborted(0, 2)]).toMatchObject([2, [{ firstOffset: 0 }]]);
});

test('names the replicas that cannot append', async () => {
  expectLoggedErrors(...ofFullDisks);
  await using cluster = await startPatientCluster(1, {});
  const [node] = cluster.nodes;
  const bootstrapServers = `127.0.0.1:${node.port}`;
  await using admin = new Admin({ bootstrapServers, logLevel: 'silent' });
  await admin.createTopics([{ topic: 'orders', partitions: 1 }]);
  await expect.poll(() => node.running.node.logs.get('orders', 0)).toBeDefined();
  const { files, space } = node.running.node.logs.get('orders', 0);
  const freeBytes = vi.spyOn(files, 'freeBytes').mockReturnValue({ total: 2 ** 30, usable: 2 ** 20 });
  const tool = async () => {
    const io = fakeIo();
    return `${await runTool(['log-damage', '--bootstrap-server', bootstrapServers], io)} ${io.printed().trim()}`;
  };
  expect(space.take(2 ** 25, false)).toBe(false);
  expect(await tool()).toBe('0 No running broker knows of damage.\norders-0 on broker 1: cannot append, the disk is full');
  freeBytes.mockRestore();
  await expect.poll(tool, { timeout: 60_000 }).toBe('0 No running broker knows of damage.');
});

test('says that a broker may have more replicas that cannot append than it lists', async () => {
  expectLoggedErrors(...ofFullDisks);
  await using cluster = await startPatientCluster(1, {});
  const { logs } = cluster.nodes[0].running.node;
  await using admin = new Admin({ bootstrapServers: cluster.bootstrapServers, logLevel: 'silent' });
  await admin.createTopics([{ topic: 'orders', partitions: 101 }]);
  await expect.poll(() => Array.from({ length: 101 }, (_, partition) => logs.get('orders', partition))).not.toContain(undefined);
  const { files, space } = logs.get('orders', 0);
  const freeBytes = vi.spyOn(files, 'freeBytes').mockReturnValue({ total: 2 ** 30, usable: 2 ** 20 });
  expect(space.take(2 ** 25, false)).toBe(false);
  const io = fakeIo();
  await runTool(['log-damage', '--bootstrap-server', cluster.bootstrapServers], io);
  freeBytes.mockRestore();
  expect(io.printed().match(/cannot append/g)).toHaveLength(100);
  expect(io.complaints).toEqual([expect.stringContaining('Broker 1 lists only its first 100')]);
});
