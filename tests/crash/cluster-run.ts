/**
 * Three nodes as real processes, each on a host of its own, under load with acks=all and min.insync.replicas=2. Each round has one
 * fault, chosen by a seed. In the end all acknowledged records must be there, once and in order, and the same on all three nodes.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { memberProperties } from '@millrace/broker/internal';
import type { Random } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';
import type { ProducerOptions } from '@millrace/producer';
import { RecordReader } from '@millrace/protocol';
import { BrokerProcess } from '../processes/broker-program.js';
import { IsolatedHosts } from '../processes/isolated-hosts.js';
import type { Program } from '../processes/program.js';
import { ClusterLoad } from './cluster-load.js';
import { segmentFiles } from './log-files.js';
import { type FoundRecord, PartitionLedger } from './partition-ledger.js';
import { type FoundPartition, readWithConsumer } from './read-partitions.js';

const TOPIC = 'orders';
const PARTITIONS = 6;
const ids = [1, 2, 3] as const;
const CLUSTER_ID = 'AAAAAAAAAAAAAAAAAAAAAA';
/** Long enough for new leaders, and short enough to also end before. */
const LONGEST_FAULT_MS = 3000;

export type FaultName = 'kill -9' | 'clean restart' | 'SIGSTOP' | 'node cut off' | 'link cut';
export const allFaults: readonly FaultName[] = ['kill -9', 'clean restart', 'SIGSTOP', 'node cut off', 'link cut'];

export interface ClusterRunOptions {
  readonly program: Program;
  readonly seed: number;
  readonly producer?: ProducerOptions;
}

/** How long a record waited for its acknowledgement, in one round. */
export interface Blocked {
  readonly cause: FaultName | 'return of a node';
  readonly ms: number;
}

export class ClusterRun {
  readonly blocked: Blocked[] = [];
  readonly #options: ClusterRunOptions;
  readonly #random: Random;
  readonly #directory = mkdtempSync(join(tmpdir(), 'millrace-cluster-'));
  readonly #hosts = new IsolatedHosts(ids.length);
  readonly #nodes = new Map<number, BrokerProcess>();
  readonly #ledgers = Array.from({ length: PARTITIONS }, (_, partition) => new PartitionLedger(`${TOPIC}-${partition}`));
  readonly #admin: Admin;
  readonly #deck: FaultName[] = [];
  #load: ClusterLoad | null = null;
  #round = 0;

  private constructor(options: ClusterRunOptions) {
    this.#options = options;
    this.#random = seededRandom(options.seed);
    this.#admin = new Admin({ bootstrapServers: this.#bootstrapServers, logLevel: 'silent' });
  }

  static async begin(options: ClusterRunOptions): Promise<ClusterRun> {
    const run = new ClusterRun(options);
    try {
      await Promise.all(ids.map((id) => run.#start(id)));
      run.#load = run.#newLoad('steady');
      await run.#load.recovered();
    } catch (error) {
      await run.end();
      throw error;
    }
    return run;
  }

  get acknowledged(): number {
    return this.#ledgers.reduce((sum, ledger) => sum + ledger.acknowledgedOf(''), 0);
  }

  get #bootstrapServers(): string {
    return ids.map((id) => `${this.#hosts.address(id)}:9092`).join();
  }

  #newLoad(sender: string): ClusterLoad {
    // A node that vanishes does not close its connections, so only these times end the wait for it.
    const quick = { requestTimeoutMs: 1500, connectTimeoutMs: 1000, deliveryTimeoutMs: 600_000, maxBlockMs: 600_000 };
    const options = { bootstrapServers: this.#bootstrapServers, ...quick, ...this.#options.producer };
    return new ClusterLoad(options, { topic: TOPIC, sender, ledgers: this.#ledgers });
  }

  async #start(id: number): Promise<void> {
    const members = ids.map((one) => ({ id: one, host: this.#hosts.address(one), brokerPort: 9092, controllerPort: 9093 }));
    const properties = { ...memberProperties(members[id - 1]!, members), 'controller.quorum.bootstrap.servers': '' };
    const node = await BrokerProcess.start(this.#options.program, {
      directory: join(this.#directory, String(id)),
      clusterId: CLUSTER_ID,
      runBy: this.#hosts.command(id),
      properties: {
        ...properties,
        'num.partitions': String(PARTITIONS),
        'advertised.listeners': `PLAINTEXT://${this.#hosts.address(id)}:9092`,
      },
    });
    this.#nodes.set(id, node);
  }

  /** @throws Error that names the seed, the round and the fault */
  async round(fault: FaultName = this.#nextFault(), faultMs: number = this.#random.below(LONGEST_FAULT_MS)): Promise<void> {
    // A producer that begins during the fault must get its ID and metadata from the other nodes.
    let newcomer: ClusterLoad | null = null;
    try {
      const victim = await this.#aLeader();
      await this.#load!.recovered();
      this.#load!.takeLongestMs();
      newcomer = this.#newLoad(`newcomer-${this.#round}`);
      await this.#suffer(fault, victim, faultMs);
      await newcomer.end();
      await this.#untilInSync();
    } catch (error) {
      const output = [...this.#nodes].map(([id, node]) => `node ${id}:\n${node.output}`).join('\n');
      throw new Error(`seed ${this.#options.seed}, round ${this.#round} (${fault}): ${(error as Error).message}\n${output}`, {
        cause: error,
      });
    }
    this.#round++;
  }

  async #suffer(fault: FaultName, victim: number, faultMs: number): Promise<void> {
    const load = this.#load!;
    const node = this.#nodes.get(victim)!;
    const note = (cause: Blocked['cause']): unknown => this.blocked.push({ cause, ms: load.takeLongestMs() });
    if (fault === 'kill -9' || fault === 'clean restart') {
      await (fault === 'kill -9' ? node.kill() : node.stop());
      await load.recovered();
      note(fault);
      await this.#start(victim);
      await load.recovered();
      note('return of a node');
      return;
    }
    if (fault === 'SIGSTOP') node.pause();
    else this.#cut(fault, victim);
    await new Promise((resolve) => setTimeout(resolve, faultMs));
    if (fault === 'SIGSTOP') node.resume();
    else this.#hosts.repair();
    await load.recovered();
    note(fault);
  }

  #cut(fault: FaultName, victim: number): void {
    const others = ids.filter((id) => id !== victim);
    const peers = fault === 'link cut' ? [others[this.#random.below(others.length)]!] : others;
    for (const peer of peers) {
      // Sometimes only one direction.
      const direction = this.#random.below(4);
      if (direction !== 0) this.#hosts.cut(victim, peer);
      if (direction !== 1) this.#hosts.cut(peer, victim);
    }
  }

  #nextFault(): FaultName {
    if (this.#deck.length === 0) this.#deck.push(...allFaults);
    return this.#deck.splice(this.#random.below(this.#deck.length), 1)[0]!;
  }

  /** A node without leaderships would block nobody. */
  async #aLeader(): Promise<number> {
    const [described] = await this.#admin.describeTopics([TOPIC]);
    return described!.partitions[this.#random.below(PARTITIONS)]!.leader!.nodeId;
  }

  /** A node that was cut off still has old metadata, which say that everything is in sync. So wait for the metadata first. */
  async #untilInSync(): Promise<void> {
    const { highWatermark } = await this.#admin.describeMetadataQuorum();
    const hasAll = async (): Promise<boolean> => {
      const { voters } = await this.#admin.describeMetadataQuorum();
      if (!voters.every(({ logEndOffset }) => logEndOffset >= highWatermark)) return false;
      const [described] = await this.#admin.describeTopics([TOPIC]);
      return described!.partitions.every(({ inSyncReplicas }) => inSyncReplicas.length === ids.length);
    };
    while (!(await hasAll())) await new Promise((resolve) => setTimeout(resolve, 50));
  }

  /** Ends the load and returns all records as a consumer reads them. @throws Error if a record failed */
  async read(): Promise<FoundPartition[]> {
    await this.#load!.end();
    await this.#untilInSync();
    const targets = Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: TOPIC, partition }));
    return readWithConsumer(this.#bootstrapServers, targets);
  }

  /** Compares what was read with the history of all producers. */
  problems(found: readonly FoundPartition[]): string[] {
    return found.flatMap(({ records, startOffset, endOffset }, partition) =>
      this.#ledgers[partition]!.problems(records, startOffset, endOffset),
    );
  }

  /** Stops all nodes and compares the log of each on disk with the history, and with each other. */
  async problemsOnDisk(): Promise<string[]> {
    await Promise.all([...this.#nodes.values()].map((node) => node.stop()));
    this.#nodes.clear();
    return this.#ledgers.flatMap((ledger) => {
      const logs = ids.map((id) => {
        const files = segmentFiles(join(this.#directory, String(id), ledger.name));
        return Buffer.concat(files.map(({ path }) => readFileSync(path)));
      });
      const problems = logs.flatMap((log, index) => {
        const records = recordsOf(log);
        return ledger.problems(records, 0, records.length).map((problem) => `node ${ids[index]}: ${problem}`);
      });
      const differs = logs.some((log) => !log.equals(logs[0]!));
      return differs ? [...problems, `${ledger.name}: the logs of the nodes differ`] : problems;
    });
  }

  async end(): Promise<void> {
    // Without nodes the load could only wait for its timeouts.
    await this.#load?.end().catch(() => {});
    await this.#admin.close();
    await Promise.all([...this.#nodes.values()].map((node) => node.kill()));
    this.#hosts.remove();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

function recordsOf(log: Uint8Array): FoundRecord[] {
  const records: FoundRecord[] = [];
  const reader = new RecordReader(log);
  while (reader.nextBatch()) {
    for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord())
      records.push({ offset: record.offset, value: Buffer.from(record.value ?? []).toString() });
  }
  return records;
}
