/** How long our clients pause when the active controller's node ends or freezes. Nodes and clients have their default timeouts. */
import { join } from 'node:path';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { addressText } from '@millrace/text/address';
import { fromBeginning } from '../consumer-options.js';
import type { RunningBroker } from '../macro/millrace-process.js';
import { inTurns } from '../macro/target.js';
import { row, type Row } from '../rows.js';
import { until, untilInSync, untilServed } from './cluster-topic.js';
import { type ClusterProgram, NODES, type RunningCluster, startCluster } from './three-nodes.js';

type Failure = (node: RunningBroker) => Promise<void>;

const failures: Readonly<Record<string, Failure>> = {
  'shuts down': (node) => node.stop(),
  'is killed': (node) => node.kill(),
  // Its connections stay open, as those of a host that has vanished.
  freezes: async ({ pid }) => void process.kill(pid, 'SIGSTOP'),
};

const TOPIC = 'failover';
const SEND_INTERVAL_MS = 20;
/** The load runs this long before the failure, and again after the clients have caught up. */
const CALM_MS = 3000;
const ids = Array.from({ length: NODES }, (_, index) => index + 1);
/** The names of the groups differ in their last digit, so each node coordinates one of them. */
const settings = [`offsets.topic.num.partitions=${NODES}`];

export async function measureFailover(
  programs: readonly ClusterProgram[],
  directory: string,
  rounds: number,
  progress: (text: string) => void,
): Promise<Row[]> {
  const rows: Row[] = [];
  for (const [what, failure] of Object.entries(failures)) {
    const name = `a node ${what}`;
    progress(name);
    const outcomes = await inTurns(programs, rounds, (program) => measure(program, join(directory, 'failover'), failure));
    for (const value of ['writes', 'reads']) rows.push(row('failover', `${name}: longest pause of ${value}`, 'ms', null, outcomes, value));
  }
  return rows;
}

async function measure(program: ClusterProgram, directory: string, failure: Failure): Promise<Record<string, number>> {
  const cluster = await startCluster(program, directory, settings);
  try {
    await createTopic(cluster);
    const victim = cluster.node((await cluster.admin.describeMetadataQuorum()).leaderId);
    const load = new Load(ids.map((id) => addressText(cluster.node(id).address)));
    try {
      await load.untilRead(0);
      await load.untilRead(CALM_MS);
      load.takePauses();
      await failure(victim);
      await load.untilRead(0);
      await load.untilRead(CALM_MS);
      return load.takePauses();
    } finally {
      // The clients would wait for a frozen node when they close.
      await victim.kill();
      await load.close();
    }
  } finally {
    await cluster.stop();
  }
}

/** Each node leads one partition. */
async function createTopic({ admin }: RunningCluster): Promise<void> {
  await until('all nodes are registered', async () => (await admin.describeCluster()).brokers.length === NODES);
  const assignments = ids.map((_, first) => [...ids.slice(first), ...ids.slice(0, first)]);
  const [created] = await admin.createTopics([{ topic: TOPIC, assignments, configs: { 'min.insync.replicas': '2' } }]);
  if (created!.error !== null) throw created!.error;
  await untilInSync(admin, TOPIC, NODES);
  await untilServed(admin, TOPIC, NODES);
}

/** The records of each partition that one client has written or read, and the longest time between two of them. */
class Progress {
  readonly counts: number[] = ids.map(() => 0);
  readonly #lastMs: number[] = ids.map(() => performance.now());
  longestPauseMs = 0;

  note(partition: number, offset: number): void {
    // A record that is delivered again is no progress.
    if (offset < this.counts[partition]!) return;
    this.counts[partition] = offset + 1;
    this.longestPauseMs = Math.max(this.longestPauseMs, performance.now() - this.#lastMs[partition]!);
    this.#lastMs[partition] = performance.now();
  }
}

/** One producer writes to all partitions at a fixed rate, and a group for each node reads them. */
class Load {
  readonly #writes = new Progress();
  readonly #reads = ids.map(() => new Progress());
  readonly #clients: (Producer | Consumer)[];
  readonly #timer: NodeJS.Timeout;
  #sent = 0;
  #error: Error | null = null;

  constructor(bootstrapServers: string[]) {
    const fail = (error: Error): void => void (this.#error ??= error);
    const producer = new Producer({ bootstrapServers, logLevel: 'error' });
    this.#timer = setInterval(() => {
      this.#sent++;
      for (const partition of ids.keys())
        producer.send({ topic: TOPIC, partition, value: 'tick' }).then(({ offset }) => this.#writes.note(partition, offset), fail);
    }, SEND_INTERVAL_MS);
    const consumers = this.#reads.map((reads, index) => {
      const consumer = new Consumer({ bootstrapServers, groupId: `reader-${index}`, ...fromBeginning, logLevel: 'error' });
      consumer.subscribe(TOPIC);
      consumer.run({ eachMessage: ({ partition, message }) => reads.note(partition, message.offset) }).catch(fail);
      return consumer;
    });
    this.#clients = [producer, ...consumers];
  }

  /** Waits until all clients have the record that is sent this long from now. @throws the first error of a client */
  async untilRead(aheadMs: number): Promise<void> {
    const count = this.#sent + 1 + aheadMs / SEND_INTERVAL_MS;
    await until('all clients have caught up', async () => {
      if (this.#error !== null) throw this.#error;
      return [this.#writes, ...this.#reads].every(({ counts }) => Math.min(...counts) >= count);
    });
  }

  /** Returns the longest pauses since the last call. That of the reads includes that of the writes. */
  takePauses(): Record<string, number> {
    const pauses = { writes: this.#writes.longestPauseMs, reads: Math.max(...this.#reads.map((reads) => reads.longestPauseMs)) };
    for (const progress of [this.#writes, ...this.#reads]) progress.longestPauseMs = 0;
    return pauses;
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#clients.map((client) => client.close()));
  }
}
