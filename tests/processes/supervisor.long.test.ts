/** `millrace-broker --processes` with real processes. */
import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { Admin, type AdminOptions } from '@millrace/admin';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { freePort } from './free-port.js';
import { bundleProgram, type Program } from './program.js';
import { SupervisedMachine } from './supervised-machine.js';
import { allowLoggedErrors } from '../settings/logged-errors.js';

const SERVE = 'all processes serve';
const MOVED = 'the data has moved';
const PARTITIONS = 6;

let program: Program;
beforeAll(() => void (program = bundleProgram('millrace-broker')));
afterAll(() => program.remove());

type Access = Pick<AdminOptions, 'securityProtocol' | 'ssl' | 'sasl'>;

/** The topic `orders`, and what was acknowledged in it. */
function ordersOf({ bootstrapServers }: SupervisedMachine, access: Access = {}) {
  const options = { bootstrapServers, logLevel: 'silent', ...access } as const;
  const admin = new Admin(options);
  const producer = new Producer(options);
  onTestFinished(async () => void (await Promise.all([admin.close(), producer.close()])));
  const written: string[] = [];
  const write = async (valueBytes = 0): Promise<void> => {
    const keys = Array.from({ length: PARTITIONS }, (_, at) => String(written.length + at));
    await Promise.all(keys.map((key, partition) => producer.send({ topic: 'orders', partition, key, value: 'x'.repeat(valueBytes) })));
    written.push(...keys);
  };
  const replicas = async (): Promise<(readonly number[])[]> =>
    (await admin.describeTopics(['orders']))[0]!.partitions.map((one) => one.replicas);
  return {
    admin,
    write,
    replicas,
    async create(replicationFactor = 1): Promise<void> {
      expect(await admin.createTopics([{ topic: 'orders', partitions: PARTITIONS, replicationFactor }])).toMatchObject([{ error: null }]);
      await write();
    },
    /** Writes until the promise has settled. */
    async writeDuring(work: Promise<unknown>): Promise<void> {
      const state = { isDone: false };
      const done = work.finally(() => (state.isDone = true));
      const writing = async (): Promise<void> => {
        while (!state.isDone) await write().then(() => new Promise((resolve) => setTimeout(resolve, 20)));
      };
      await Promise.all([done, writing()]);
    },
    holders: async (): Promise<number[]> => [...new Set((await replicas()).flat())].sort((a, b) => a - b),
    brokers: async (): Promise<number[]> =>
      (await admin.describeCluster({ includeFencedBrokers: true })).brokers.map(({ nodeId }) => nodeId).sort((a, b) => a - b),
    /** Reads up to a last record in each partition, and expects every acknowledged one once. */
    async expectAll(): Promise<void> {
      await write();
      const last = new Set(written.slice(-PARTITIONS));
      const consumer = new Consumer({ ...options, groupId: `reader-${written.length}`, autoOffsetReset: 'earliest' });
      const keys: string[] = [];
      consumer.subscribe('orders');
      for await (const { keyText } of consumer) {
        keys.push(keyText!);
        if (last.delete(keyText!) && last.size === 0) break;
      }
      await consumer.close();
      expect(keys.sort((a, b) => Number(a) - Number(b))).toEqual(written);
    },
  };
}

const isClean = (directory: string): boolean => existsSync(join(directory, '.kafka_cleanshutdown'));

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    // Nobody may collect an orphan that has ended.
    return !existsSync('/proc') || !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'latin1'));
  } catch {
    return false;
  }
}

test('takes over a single node, grows, shrinks and grows again under load, and returns to a single node with every record', async () => {
  const machine = await SupervisedMachine.create(program);
  const orders = ordersOf(machine);
  const single = await machine.launch(null).logs('INFO started');
  await orders.create();
  await orders.expectAll();
  expect(await single.signal('SIGTERM')).toBe(0);

  for (const nodeIds of [[1, 1001, 2001], [1, 1001], [1, 1001, 2001], [1]]) {
    const run = await machine.launch(nodeIds.length).logs(SERVE);
    await orders.writeDuring(run.logs(MOVED));
    await expect.poll(orders.holders).toEqual(nodeIds);
    await expect.poll(orders.brokers).toEqual(nodeIds);
    expect(await machine.page('/metrics')).toContain('\nmillrace_processes_resizing 0.0\n');
    expect(await run.signal('SIGTERM')).toBe(0);
    expect(run.problems.filter((line) => /ERROR|ignoring a directory|keeping logs/.test(line))).toEqual([]);
    if (nodeIds.length === 2) {
      expect(readdirSync(join(machine.data, 'millrace.processes'))).toEqual(['1001', 'state.json']);
      expect(await machine.launch(null).refusal()).toContain('millrace.processes has the data of further broker processes');
    }
  }

  const again = await machine.launch(null).logs('INFO started');
  await orders.expectAll();
  expect(again.problems).toEqual([]);
});

test('restarts dead processes, has one log, one readiness and one page of metrics, and stops in order on Ctrl-C', async () => {
  allowLoggedErrors(
    /^process ended \(process=(1|1001) reason="signal SIGKILL"/,
    /^process ended \(process=1001 .*the directory is not formatted/,
  );
  const machine = await SupervisedMachine.create(program);
  const orders = ordersOf(machine);
  const [agentPort, rules] = [await freePort(), join(machine.home, 'rules.yaml')];
  writeFileSync(rules, "rules:\n- pattern: 'kafka.server<type=ReplicaManager, name=LeaderCount><>Value'\n  name: leaders\n");
  const run = await machine.launch(2, [], { KAFKA_OPTS: `-javaagent:jmx_exporter.jar=127.0.0.1:${agentPort}:${rules}` }).logs(MOVED);
  await orders.create();
  await expect.poll(() => machine.page('/caught-up')).toBe('200 caught up');
  expect(await machine.page('/metrics', agentPort)).toContain('\nleaders{process="1"} 3.0\nleaders{process="1001"} 3.0\n');
  expect(run.output).toMatch(/INFO started \(process=1 .*INFO started \(process=1001 /s);

  // Without its directory the process cannot return, and must not be formatted again.
  const own = join(machine.data, 'millrace.processes', '1001');
  process.kill(run.pidOf(1001), 'SIGSTOP');
  renameSync(own, `${own}.away`);
  process.kill(run.pidOf(1001), 'SIGKILL');
  await run.logs('process ended (process=1001 reason="signal SIGKILL" restartInMs=100)');
  await run.logs('the directory is not formatted', 2);
  expect(await machine.page('/ready')).toMatch(/^503 not ready: broker 1001: the (process is not running|node is starting)$/);
  expect(await machine.page('/health')).toBe('200 healthy');
  await expect
    .poll(() => machine.page('/metrics'))
    .toContain('\nmillrace_process_up{process="1"} 1.0\nmillrace_process_up{process="1001"} 0.0\n');
  renameSync(`${own}.away`, own);
  await orders.write();

  process.kill(run.pidOf(1), 'SIGKILL');
  await run.logs('INFO started (process=1 ', 2);
  process.kill(run.pidOf(1001), 'SIGTERM');
  await run.logs('process ended (process=1001 reason="exit code 0"');
  await orders.expectAll();
  await expect.poll(() => machine.page('/ready')).toBe('200 ready');
  expect(await machine.page('/metrics')).toContain('\nmillrace_process_restarts_total{process="1"} 1.0\n');

  const before = run.output.length;
  expect(await run.signal('SIGINT', 'group')).toBe(0);
  expect(run.output.slice(before).match(/(shutting down|stopped) \(process=\d+/g)).toEqual([
    'shutting down (process=1001',
    'stopped (process=1001',
    'shutting down (process=1',
    'stopped (process=1',
  ]);
  expect([machine.data, own].map(isClean)).toEqual([true, true]);
});

test('leaves no process behind when the supervisor is killed, and starts neither twice nor without a directory', async () => {
  const machine = await SupervisedMachine.create(program);
  const orders = ordersOf(machine);
  const run = await machine.launch(3).logs(MOVED);
  await orders.create();
  expect(await machine.launch(1, ['--override=metrics.port=0']).refusal()).toBe(
    `Broker 1 did not start: ${machine.data}: another broker is using this directory (it holds the lock)`,
  );
  const pids = [1, 1001, 2001].map((id) => run.pidOf(id));
  await run.signal('SIGKILL');
  await expect.poll(() => pids.filter(isRunning)).toEqual([]);
  const own = join(machine.data, 'millrace.processes', '2001');
  expect([machine.data, own].map(isClean)).toEqual([true, true]);

  renameSync(own, join(machine.home, 'away'));
  expect(await machine.launch(2).refusal()).toContain(`${own} had the data of broker 2001, and is missing`);
  renameSync(join(machine.home, 'away'), own);
  // A larger machine would need more ports than this test has.
  const count = availableParallelism() <= 3 ? 'auto' : 3;
  const next = await machine.launch(count).logs(SERVE);
  expect(await machine.page('/metrics')).toContain('\nmillrace_processes_wanted 3.0\n');
  expect(next.output).toContain('all processes serve (nodeIds=[1,1001,2001])');
  await orders.expectAll();
});

test('keeps a process serving while its replicas cannot move, and continues a drain after a crash', async () => {
  const machine = await SupervisedMachine.create(program);
  const orders = ordersOf(machine);
  const first = await machine.launch(2).logs(MOVED);
  await orders.create();
  await orders.admin.createTopics([{ topic: 'twice', partitions: 1, replicationFactor: 2 }]);
  for (let round = 0; round < 4; round++) await orders.write(500_000);
  // Both processes stop together, so neither can stand in for the other.
  await expect.poll(() => machine.page('/can-stop')).toMatch(/^503 do not stop: broker 1: .*twice-0.*; broker 1001: .*twice-0/);
  expect(await machine.page('/can-stop/skip-unavoidable')).toBe('200 can stop');
  const rate = (value: string | null) =>
    orders.admin.alterConfigs([{ type: 'broker', name: '', changes: [{ name: 'follower.replication.throttled.rate', value }] }]);
  await rate('1000');
  await first.signal('SIGTERM');

  const stuck = await machine.launch(1).logs('Cannot place twice-0: a replication factor of 2 needs as many brokers');
  expect(await machine.page('/ready')).toBe('200 ready');
  expect(await machine.page('/metrics')).toContain('\nmillrace_processes_resizing 1.0\n');
  await orders.write();
  await orders.admin.deleteTopics(['twice']);
  await stuck.logs('reassignment began');
  await stuck.signal('SIGKILL', 'group');
  expect(stuck.output).not.toContain(MOVED);
  expect(await machine.launch(null).refusal()).toContain('has the data of further broker processes');

  const last = await machine.launch(1).logs(SERVE);
  await rate(null);
  await last.logs(MOVED);
  expect(await orders.brokers()).toEqual([1]);
  await orders.expectAll();
});

test('keeps replicas on different machines, and names an ID or a port that is taken', async () => {
  const one = await SupervisedMachine.create(program);
  const two = await SupervisedMachine.create(program, ({ port }) => ({
    'process.roles': 'broker',
    'node.id': '2',
    listeners: `PLAINTEXT://127.0.0.1:${port}`,
    'advertised.listeners': `PLAINTEXT://localhost:${port}`,
    'controller.quorum.bootstrap.servers': `127.0.0.1:${one.ports.controllerPort}`,
  }));
  const waiting = await two.launch(2).logs('starting process');
  expect(await two.page('/ready')).toMatch(/^503 not ready: broker 2: /);
  expect(await waiting.signal('SIGTERM')).toBe(0);

  await one.launch(2).logs(MOVED);
  expect(await two.launch(2, ['--process-id-step=999']).refusal()).toContain(
    `The node ID 1001, which is derived from node.id=2, belongs to the broker at 127.0.0.1:${one.ports.port + 1}.`,
  );
  const other = createServer();
  await new Promise<void>((resolve) => other.listen(two.ports.port + 1, '127.0.0.1', resolve));
  expect(
    await two
      .launch(2)
      .refusal()
      .finally(() => other.close()),
  ).toBe(
    `Cannot listen on 127.0.0.1:${two.ports.port + 1} for listener PLAINTEXT of broker 1002: address already in use. Choose another --process-port-step.`,
  );
  expect(existsSync(join(two.data, 'millrace.processes'))).toBe(false);

  const orders = ordersOf(one);
  const machinesOfReplicas = async () => (await orders.replicas()).map((ids) => ids.map((id) => id % 1000).sort((a, b) => a - b));
  for (const [count, nodeIds] of [
    [2, [1, 2, 1001, 1002]],
    [3, [1, 2, 1001, 1002, 2002]],
    [1, [1, 2, 1001]],
  ] as const) {
    const run = await two.launch(count).logs(MOVED);
    if (count === 2) await orders.create(2);
    await expect.poll(orders.holders).toEqual(nodeIds);
    await expect.poll(machinesOfReplicas).toEqual(Array.from({ length: PARTITIONS }, () => [1, 2]));
    if (count === 1) await orders.expectAll();
    if (count === 3) {
      allowLoggedErrors('process ended (process=1002 reason="signal SIGKILL"');
      // The controller is on the other machine, and would wait for the end of the session.
      process.kill(run.pidOf(1002), 'SIGKILL');
      await run.logs('INFO started (process=1002 ', 2);
    }
    expect(await run.signal('SIGTERM')).toBe(0);
  }
});

test('moves replicas with the certificate and the login of the brokers', async () => {
  const stores = join(import.meta.dirname, '../../packages/key-stores/test/stores');
  const login =
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="broker" password="s3cret" user_broker="s3cret";';
  const machine = await SupervisedMachine.create(program, ({ port, controllerPort }) => ({
    listeners: `INTERNAL://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    'listener.security.protocol.map': 'INTERNAL:SASL_SSL,CONTROLLER:SASL_PLAINTEXT',
    'inter.broker.listener.name': 'INTERNAL',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    'listener.name.internal.plain.sasl.jaas.config': login,
    'listener.name.controller.plain.sasl.jaas.config': login,
    'listener.name.internal.ssl.client.auth': 'required',
    'listener.name.internal.ssl.keystore.type': 'PEM',
    'listener.name.internal.ssl.keystore.location': join(stores, 'server.pem'),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': join(stores, 'ca.pem'),
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:broker',
  }));
  const orders = ordersOf(machine, {
    securityProtocol: 'SASL_SSL',
    sasl: { mechanism: 'PLAIN', username: 'broker', password: 's3cret' },
    ssl: {
      truststoreType: 'PEM',
      truststoreLocation: join(stores, 'ca.pem'),
      keystoreType: 'PEM',
      keystoreLocation: join(stores, 'server.pem'),
    },
  });
  const first = await machine.launch(2).logs(MOVED);
  await orders.create();
  await first.signal('SIGTERM');
  const second = await machine.launch(1).logs(MOVED);
  expect(await orders.holders()).toEqual([1]);
  await orders.expectAll();
  expect(first.output + second.output).not.toContain('s3cret');
});

test('runs from the variables of a container, with a log of JSON', async () => {
  const machine = await SupervisedMachine.create(program);
  const { port, controllerPort } = machine.ports;
  const image = join(import.meta.dirname, '../../deploy/container/server.properties');
  // As a variable, this setting would turn the other settings of the image off.
  const quorum = `--override=controller.quorum.bootstrap.servers=127.0.0.1:${controllerPort}`;
  const run = machine.run(['--format-if-new', `--image-defaults=${image}`, quorum], {
    MILLRACE_PROCESSES: '2',
    MILLRACE_PROCESS_PORT_STEP: '1',
    KAFKA_LISTENERS: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    KAFKA_LOG_DIRS: machine.data,
    KAFKA_MILLRACE_LOG_JSON: 'true',
  });
  await run.logs(MOVED);
  const orders = ordersOf(machine);
  await orders.create();
  expect(await orders.holders()).toEqual([1, 1001]);
  expect(await run.signal('SIGTERM')).toBe(0);
  const lines = run.output
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { msg: string; process?: number });
  expect(lines.filter(({ msg }) => msg === 'started').map((line) => line.process)).toEqual([1, 1001]);
});
