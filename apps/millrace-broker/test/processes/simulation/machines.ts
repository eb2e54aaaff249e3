/**
 * Runs the same operator commands on machines with one process each and on machines with several, and compares what an operator can observe.
 * Nothing fails here, so neither cluster may lose a record, although the producer writes with acks=1.
 */
import { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import { BalanceError, type Goal, moveReplicas } from '@millrace/balancer';
import type { RunningNode } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { ConnectionPool } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { Producer } from '@millrace/producer';
import { warmUp } from '@millrace/tests/simulation/warm-up.js';
import { pause } from '@millrace/tests/simulation/world.js';
import { type Command, drawScript, JAAS, jaasOf, listenersOf, machineIds, type Script, users } from './commands.js';
import { configOf, formatAndStart, SimulatedMachine } from './simulated-machine.js';

const PARTITIONS = 4;
const WRITE_PAUSE_MS = 120;
const RECORD_AGE_MS = 30 * 86_400_000;
const common = {
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.voters': '9@controller:9093',
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CLIENT:SASL_PLAINTEXT,EXTRA:PLAINTEXT,CONTROLLER:PLAINTEXT',
  'metadata.max.idle.interval.ms': '0',
  'leader.imbalance.check.interval.seconds': '3',
};

type Observation = Record<string, unknown>;

/** Returns the number of acknowledged records. */
export async function runMachines(seed: number): Promise<number> {
  await warmUp();
  const script = drawScript(seed);
  const [single, several] = [new OperatedCluster(seed, script, 1), new OperatedCluster(seed, script, Infinity)];
  const [expected, found] = [await single.run(), await several.run()];
  const problems = new Map([...single.problems, ...several.problems]);
  for (const [step, observation] of found.entries())
    for (const [aspect, value] of Object.entries(observation)) {
      const [one, many, command] = [expected[step]![aspect], value, script.commands[step]].map((part) => JSON.stringify(part));
      if (one !== many && !problems.has(aspect)) problems.set(aspect, `after ${command}: ${one} with one process, ${many} with several`);
    }
  if (problems.size > 0) throw new Error([`machines, seed ${seed}`, ...Array.from(problems, (entry) => entry.join(': '))].join('\n  '));
  return single.acknowledged.size + several.acknowledged.size;
}

class OperatedCluster {
  /** The command during which each value was written. */
  readonly acknowledged = new Map<string, string>();
  readonly problems = new Map<string, string>();
  readonly #simulation: Simulation;
  readonly #script: Script;
  readonly #maxProcesses: number;
  readonly #machines: SimulatedMachine[];
  readonly #client: { platform: Platform; bootstrapServers: string[]; enableMetricsPush: boolean };
  readonly #admin: Admin;
  readonly #drained = new Set<number>();
  #controller!: RunningNode;
  #sent = 0;

  constructor(seed: number, script: Script, maxProcesses: number) {
    const simulation = (this.#simulation = new Simulation(seed));
    this.#script = script;
    this.#maxProcesses = maxProcesses;
    this.#machines = machineIds.map((id) => {
      for (const other of machineIds) simulation.network.setDistance(`machine-${id}`, `machine-${other}`, script.distanceMs);
      const config = configOf({
        ...common,
        ...(script.hasRacks && { 'broker.rack': `rack-${id % 2}` }),
        'node.id': String(id),
        'process.roles': 'broker',
        listeners: listenersOf(id),
        'log.dirs': script.logDirs,
        'sasl.enabled.mechanisms': 'PLAIN',
        [JAAS]: jaasOf(users.slice(0, 1)),
        'broker.heartbeat.interval.ms': '500',
        'replica.fetch.backoff.ms': '100',
        'log.initial.task.delay.ms': '1000',
        'log.retention.check.interval.ms': '2000',
      });
      return new SimulatedMachine(simulation.node(`machine-${id}`), config);
    });
    const bootstrapServers = machineIds.map((id) => `machine-${id}:9092`);
    this.#client = { platform: simulation.node('operator').platform, bootstrapServers, enableMetricsPush: false };
    this.#admin = new Admin(this.#client);
  }

  async run(): Promise<Observation[]> {
    try {
      return await this.#simulation.complete(this.#operate(), { maxTimeMs: 300_000 });
    } catch (error) {
      const warnings = this.#machines.flatMap(({ host }) => host.logger.lines.filter((line) => /WARN|ERROR/.test(line)).slice(-2));
      throw new Error([`machines, seed ${this.#simulation.seed}: ${(error as Error).message}`, ...warnings].join('\n  '), { cause: error });
    }
  }

  async #operate(): Promise<Observation[]> {
    const own = { 'node.id': '9', 'process.roles': 'controller', listeners: 'CONTROLLER://controller:9093', 'log.dirs': '/a' };
    this.#controller = await formatAndStart(this.#simulation.node('controller').platform, configOf({ ...common, ...own }));
    await Promise.all(this.#machines.map((machine, at) => machine.start(Math.min(this.#maxProcesses, this.#script.processes[at]!))));
    await this.#settle();
    await using producer = new Producer({ ...this.#client, acks: 1, enableIdempotence: false, lingerMs: 0 });
    const observations: Observation[] = [];
    for (const command of this.#script.commands) {
      const isQuiet = command.type === 'set' || command.type === 'create';
      const result = await (isQuiet ? this.#carryOut(command) : this.#underLoad(producer, command));
      await this.#settle();
      observations.push({ result, ...(await this.#observe()) });
    }
    await this.#readBack();
    return observations;
  }

  async #underLoad(producer: Producer, command: Command): Promise<unknown> {
    const { platform } = this.#client;
    const done = new AbortController();
    const writers = Array.from({ length: PARTITIONS }, async (_, partition) => {
      while (!done.signal.aborted) {
        const value = String(this.#sent++);
        await producer.send({ topic: 'topic-0', partition, value, timestamp: platform.clock.now() - RECORD_AGE_MS });
        this.acknowledged.set(value, command.type);
        await pause(platform, platform.random.below(2 * WRITE_PAUSE_MS));
      }
    });
    await pause(platform, 200);
    const [result] = await Promise.all([this.#carryOut(command).finally(() => done.abort()), ...writers]);
    return result;
  }

  async #carryOut(command: Command): Promise<unknown> {
    const admin = this.#admin;
    // Several processes allow more replicas than there are machines, and one process does not.
    const replicationFactor = Math.min('factor' in command ? command.factor : 1, machineIds.length - this.#drained.size);
    switch (command.type) {
      case 'set':
        return check(
          await resultsOf(
            admin.alterConfigs([{ type: 'broker', name: String(command.id), changes: [{ name: command.name, value: command.value }] }]),
          ),
        );
      case 'restart':
        await this.#machines[command.id - 1]!.stop();
        return this.#machines[command.id - 1]!.start(Math.min(this.#maxProcesses, command.processes));
      case 'create':
        return check(await admin.createTopics([{ topic: `topic-${this.#topics().length}`, partitions: PARTITIONS, replicationFactor }]));
      case 'factor':
        return this.#pursue({ type: 'replication-factor', topics: ['topic-0'], replicationFactor });
      case 'drain': {
        const result = await this.#pursue({ type: 'drain', brokerIds: [command.id] });
        if (result === 'done') this.#drained.add(command.id);
        return result;
      }
      case 'refill':
        this.#drained.delete(command.id);
        return this.#pursue({ type: 'balance', brokerIds: [command.id] });
      case 'balance':
        return this.#pursue({ type: 'balance' });
      default: {
        const moves = this.#topics()[0]!.partitions.map(({ replicas }, partition) => ({
          topic: 'topic-0',
          partition,
          replicas: replicas.toReversed(),
        }));
        check(await admin.alterPartitionReassignments(moves));
        // The controller holds the elections by itself after a while.
        if (command.type === 'wait') await pause(this.#client.platform, 3500);
        else
          await resultsOf(
            admin.electLeaders(
              'preferred',
              moves.map(({ topic, partition }) => ({ topic, partition })),
            ),
          );
        if (this.#topics()[0]!.partitions.some(({ leader, replicas }) => leader !== replicas[0]))
          throw new Error('an election was not held');
        return null;
      }
    }
  }

  async #pursue(goal: Goal): Promise<string> {
    try {
      await moveReplicas(this.#admin, goal, { platform: this.#client.platform });
      return 'done';
    } catch (error) {
      if (error instanceof BalanceError && error.message.startsWith('Cannot place')) return 'refused';
      throw error;
    }
  }

  #topics() {
    return [...this.#controller.node.image.topics.byId.values()].sort((a, b) => a.name.localeCompare(b.name));
  }

  async #settle(): Promise<void> {
    do await pause(this.#client.platform, 600);
    while (this.#topics().some(({ partitions }) => partitions.some(({ isr, replicas }) => isr.length < replicas.length)));
  }

  async #observe(): Promise<Observation> {
    /** For each machine, the different results of its processes. */
    const byMachine = (read: (brokerId: number) => Promise<unknown>) =>
      Promise.all(this.#machines.map(async ({ brokerIds }) => [...new Set((await Promise.all(brokerIds.map(read))).map(String))]));
    const names = ['log.retention.ms', 'message.max.bytes', 'leader.replication.throttled.rate', 'cordoned.log.dirs'];
    const machinesOfReplicas = this.#topics().flatMap(({ partitions }) =>
      partitions.map(({ replicas }) => new Set(replicas.map((id) => id % 1000))),
    );
    return {
      settings: await byMachine(async (id) => {
        const [described] = await this.#admin.describeConfigs([{ type: 'broker', name: String(id), names }]);
        return described!.configs.map(({ name, value }) => `${name}=${value}`);
      }),
      listeners: await byMachine(async (id) => this.#listenersOf(id).map(({ name, port }) => `${name}:${port % 100}`)),
      access: await byMachine((id) => Promise.all(users.map((user) => this.#authenticates(id, user)))),
      redundancy: machinesOfReplicas.map(({ size }) => size),
      'drained machines with replicas': [...this.#drained].filter((id) => machinesOfReplicas.some((ids) => ids.has(id))),
    };
  }

  #listenersOf(brokerId: number) {
    return this.#controller.node.image.brokers.get(brokerId)!.listeners;
  }

  async #authenticates(nodeId: number, username: string): Promise<boolean> {
    const { host, port } = this.#listenersOf(nodeId).find(({ name }) => name === 'CLIENT')!;
    const pool = new ConnectionPool({
      platform: this.#client.platform,
      clientId: username,
      requestTimeoutMs: 5000,
      connectTimeoutMs: 5000,
      maxInFlightRequests: 1,
      maxResponseBytes: 65_536,
      reconnectBackoffMs: 50,
      reconnectBackoffMaxMs: 50,
      sasl: { mechanism: 'PLAIN', username, password: 'secret' },
    });
    try {
      await pool.connection({ nodeId, host, port, rack: null });
      return true;
    } catch (error) {
      if ((error as Error).name === 'SASL_AUTHENTICATION_FAILED') return false;
      throw error;
    } finally {
      pool.close();
    }
  }

  async #readBack(): Promise<void> {
    const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: 'topic-0', partition }));
    const missing = new Map(this.acknowledged);
    await using consumer = new Consumer({ ...this.#client, autoOffsetReset: 'earliest' });
    consumer.assign(partitions);
    for (let polls = 0; polls < 50 && missing.size > 0; polls++)
      for (const { value } of (await consumer.poll({ timeoutMs: 200 })).records) missing.delete(Buffer.from(value!).toString());
    if (missing.size === 0) return;
    const starts = await this.#admin.listOffsets(partitions.map((one) => ({ ...one, at: 'earliest' as const })));
    const aspect = starts.some(({ offset }) => offset > 0) ? 'deleted records' : 'lost records';
    this.problems.set(aspect, `${missing.size} of ${this.acknowledged.size}, written during ${[...new Set(missing.values())].join(', ')}`);
  }
}

function check(results: readonly { error: Error | null }[]): void {
  for (const { error } of results) if (error !== null) throw error;
}
