/**
 * Runs one seed: a broker, idempotent producers, a group and an administrator, first with faults for some virtual seconds and
 * then without, until everything is acknowledged and read. The invariants are checked after each event.
 */
import type { RunningNode } from '@millrace/broker';
import type { Platform } from '@millrace/platform';
import { type Faults, seededRandom, Simulation } from '@millrace/platform/simulated';
import { administerFrom, TRIMMED_TOPIC, type Administering } from './administering.js';
import { BrokerHost, BROKER_HOST, BROKER_PORT, DATA_DIRECTORY } from './broker-host.js';
import { planRestart, unleash } from './chaos.js';
import { consumeOn, type Consuming } from './consuming.js';
import { type DiskRecord, recordsOfLog } from './disk-image.js';
import { GroupLedger } from './group-ledger.js';
import { PartitionLedger } from './partition-ledger.js';
import { produceFrom, type Producing } from './producing.js';
import { readBack } from './reading-back.js';
import { TopicsLedger } from './topics-ledger.js';
import { warmUp } from './warm-up.js';
import type { World } from './world.js';

export interface OneBrokerWorld extends World {
  readonly broker: BrokerHost;
}

export interface Outcome {
  readonly seed: number;
  readonly traceHash: string;
  readonly events: number;
  readonly virtualMs: number;
  readonly acknowledged: number;
  readonly commits: number;
  readonly reads: number;
  readonly starts: number;
  readonly topicsMade: number;
  readonly faults: number;
  readonly faultsByKind: Faults;
}

/** Sums up a run. `starts` counts the starts of all brokers. */
export function outcomeOf(
  seed: number,
  { simulation, group }: World,
  { producing, consuming, administering }: { producing: Producing; consuming: Consuming; administering: Administering },
  starts: number,
): Outcome {
  const { faults, events, timeMs, traceHash } = simulation;
  return {
    seed,
    traceHash,
    events,
    virtualMs: timeMs,
    acknowledged: producing.acknowledged,
    commits: group.commits,
    reads: consuming.reads,
    starts,
    topicsMade: administering.topics.created,
    faults: faults.crashes + faults.fileErrors + faults.shortWrites + faults.resets + faults.partitions + faults.refusals,
    faultsByKind: { ...faults },
  };
}

export interface StoryOptions {
  /** Wraps the platform of the broker, so that a planted bug can change files or time. */
  readonly wrap?: (platform: Platform) => Platform;
  /** Called first when the broker is ready, for planted bugs. */
  readonly onStarted?: (running: RunningNode) => void;
  /** Receives the broker's log lines, to analyse a failure. */
  readonly onEnd?: (lines: readonly string[]) => void;
}

const topics = new Map([
  ['orders', 3],
  ['payments', 2],
  [TRIMMED_TOPIC, 1],
]);
const CHAOS_MS = 18_000;
const LONGEST_CALM_MS = 180_000;
const MOST_EVENTS = 600_000;

export async function runOneBroker(seed: number, options: StoryOptions = {}): Promise<Outcome> {
  await warmUp();
  const simulation = new Simulation(seed);
  const story = new Story(simulation, seed, options);
  try {
    await story.run();
  } catch (error) {
    throw new Error(`${(error as Error).message}\n  ${rerunCommand(seed)}`, { cause: error });
  } finally {
    options.onEnd?.(simulation.node(BROKER_HOST).logger.lines);
  }
  return story.outcome();
}

/** The command that repeats a failure. */
export function rerunCommand(seed: number): string {
  return `npm run simulate -- 1 ${seed} one-broker`;
}

class Story {
  readonly #simulation: Simulation;
  readonly #seed: number;
  readonly #world: OneBrokerWorld;
  readonly #isDurable: boolean;
  readonly #producing: Producing = { sent: 0, acknowledged: 0, finished: 0 };
  readonly #consuming: Consuming = { reads: 0, returns: 0, isOver: false };
  readonly #administering: Administering = { topics: new TopicsLedger(), calls: 0, hasBegun: false, isOver: false };
  readonly #members: string[];
  readonly #producers: string[];
  /** High watermarks since the last start, by log. */
  #highWatermarks: Map<object, number> = new Map();

  constructor(simulation: Simulation, seed: number, { wrap = (platform) => platform, onStarted = () => {} }: StoryOptions) {
    this.#simulation = simulation;
    this.#seed = seed;
    const random = seededRandom(simulation.random.uint32());
    // Half of the seeds have the default, and sync all topics before they acknowledge. The others sync only one, with flush.messages=1.
    this.#isDurable = random.below(2) === 0;
    this.#members = Array.from({ length: 2 + random.below(2) }, (_, index) => `member-${index}`);
    this.#producers = Array.from({ length: 2 + random.below(2) }, (_, index) => `producer-${index}`);
    const isCalm = (): boolean => simulation.timeMs >= CHAOS_MS;
    const broker = new BrokerHost(simulation, {
      name: BROKER_HOST,
      properties: brokerProperties(this.#isDurable, random.below(3)),
      observer: {
        onStarted: (running, powerLost) => {
          onStarted(running);
          this.#started(running, powerLost);
        },
      },
      planRestart: () => planRestart(random, isCalm),
      wrap,
      initialVoters: 'standalone',
    });
    this.#world = {
      simulation,
      random,
      broker,
      bootstrapServers: `${BROKER_HOST}:${BROKER_PORT}`,
      replicationFactor: 1,
      partitions: this.#ledgers(),
      group: new GroupLedger('group'),
      chaosEndsMs: CHAOS_MS,
      isCalmedDown: false,
      clients: [],
      failure: null,
    };
  }

  async run(): Promise<void> {
    const world = this.#world;
    this.#simulation.afterEvent(() => this.#check());
    world.broker.start();
    this.#tellStories();
    unleash(world, this.#members);
    await this.#simulation.run({ maxTimeMs: CHAOS_MS + LONGEST_CALM_MS, maxEvents: MOST_EVENTS, until: () => this.#isTold() });
    if (!this.#isTold())
      throw new Error(`seed ${this.#seed}: after ${(this.#simulation.timeMs / 1000).toFixed(0)} s it is not over: ${this.#missing()}`);
    await this.#simulation.complete(this.#finish(), { maxTimeMs: LONGEST_CALM_MS, maxEvents: MOST_EVENTS });
  }

  outcome(): Outcome {
    const parts = { producing: this.#producing, consuming: this.#consuming, administering: this.#administering };
    return outcomeOf(this.#seed, this.#world, parts, this.#world.broker.starts);
  }

  #ledgers(): ReadonlyMap<string, PartitionLedger> {
    const ledgers = [...topics].flatMap(([topic, count]) =>
      Array.from({ length: count }, (_, partition) => {
        const name = `${topic}-${partition}`;
        return new PartitionLedger(name, { isDurable: this.#isDurable || topic === 'payments', mayLoseStart: topic === TRIMMED_TOPIC });
      }),
    );
    return new Map(ledgers.map((ledger) => [ledger.name, ledger]));
  }

  #tellStories(): void {
    const world = this.#world;
    const { random } = world;
    administerFrom(world, 'admin', this.#administering, topics);
    const compressions = ['none', 'none', 'gzip', 'lz4', 'snappy'] as const;
    for (const name of this.#producers)
      produceFrom(world, name, topics, this.#producing, {
        compression: compressions[random.below(compressions.length)]!,
        // Below the smallest segment that the administrator sets.
        batchSize: Math.min(3_900, 200 + random.below(4_000)),
      });
    const isStatic = random.below(3) === 0;
    // A static member that comes back between the two rounds of a cooperative rebalance ends it half way (also in Kafka).
    const assignors = isStatic || random.below(2) === 0 ? (['range'] as const) : (['cooperative-sticky'] as const);
    for (const name of this.#members)
      consumeOn(
        world,
        { name, topics: [...topics.keys()], assignors, isStatic, mayBegin: () => this.#administering.hasBegun },
        this.#consuming,
      );
  }

  /** Cheap, since it is asked after every event. */
  #check(): void {
    const { broker, partitions, failure } = this.#world;
    if (failure !== null) throw failure;
    const { running } = broker;
    if (running === null) return;
    broker.endIfFailed();
    for (const { topic, index, log } of running.node.partitions.all()) {
      const before = this.#highWatermarks.get(log) ?? 0;
      if (log.highWatermark < before)
        throw new Error(`${topic}-${index}: the high watermark went back from ${before} to ${log.highWatermark}`);
      if (log.highWatermark > before) this.#highWatermarks.set(log, log.highWatermark);
      partitions.get(`${topic}-${index}`)?.observe(log);
    }
  }

  #started(running: RunningNode, powerLost: boolean): void {
    this.#highWatermarks = new Map();
    try {
      const { image, partitions } = running.node;
      this.#administering.topics.check(image);
      this.#administering.topics.checkLogs((topicId) => partitions.get(topicId, 0)?.log);
      this.#compareDisk(running, powerLost);
    } catch (error) {
      this.#world.failure ??= error as Error;
    }
    this.#world.group.restarted();
    if (powerLost && !this.#isDurable) this.#world.group.forget();
  }

  #compareDisk(running: RunningNode, powerLost: boolean): void {
    const { broker, partitions, simulation } = this.#world;
    for (const [topic, count] of topics) {
      if (!this.#administering.topics.has(topic)) continue;
      for (let index = 0; index < count; index++) {
        const name = `${topic}-${index}`;
        const partition = running.node.partitions.get(running.node.image.topicByName(topic)!.id, index);
        if (partition === undefined) throw new Error(`${name} is not served`);
        const { log } = partition;
        partitions.get(name)!.verify(recordsOfLog(broker.node.disk, log), log, powerLost, simulation.timeMs);
      }
    }
  }

  #onDisk(topic: string, partition: number): DiskRecord[] {
    const { node, running } = this.#world.broker;
    const { image, partitions } = running!.node;
    return recordsOfLog(node.disk, partitions.get(image.topicByName(topic)!.id, partition)!.log);
  }

  #isTold(): boolean {
    return this.#missing() === null;
  }

  /** Lists what is still missing. */
  #missing(): string | null {
    const { broker, partitions, group, isCalmedDown } = this.#world;
    if (!isCalmedDown) return 'faults go on';
    if (this.#producing.finished < this.#producers.length)
      return `${this.#producing.finished} of ${this.#producers.length} producers are done`;
    if (!this.#administering.isOver) return 'the administrator is not done';
    if (!broker.isServing) return 'the broker does not serve';
    for (const ledger of partitions.values()) {
      const offset = group.missing(ledger);
      if (offset !== null) return `${ledger.name}: offset ${offset} was given to no member`;
    }
    return null;
  }

  /** After the faults: the records that are read, the records on disk and the responses must agree. */
  async #finish(): Promise<void> {
    const world = this.#world;
    this.#compareDisk(world.broker.running!, false);
    await readBack(world, topics, (topic, partition) => this.#onDisk(topic, partition));
    this.#consuming.isOver = true;
    await world.broker.stop();
  }
}

export function brokerProperties(isDurable: boolean, variant: number): Record<string, string> {
  return {
    'process.roles': 'broker,controller',
    'node.id': '1',
    listeners: `PLAINTEXT://:${BROKER_PORT},CONTROLLER://:9093`,
    'advertised.listeners': `PLAINTEXT://${BROKER_HOST}:${BROKER_PORT}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': `${BROKER_HOST}:9093`,
    'log.dirs': DATA_DIRECTORY,
    'offsets.topic.replication.factor': '1',
    'offsets.topic.num.partitions': '2',
    'group.initial.rebalance.delay.ms': variant === 0 ? '0' : '500',
    'group.min.session.timeout.ms': '1000',
    'auto.create.topics.enable': 'false',
    'log.roll.ms': variant === 1 ? '2000' : '9000',
    'log.flush.offset.checkpoint.interval.ms': variant === 2 ? '700' : '5000',
    'log.flush.start.offset.checkpoint.interval.ms': variant === 1 ? '5000' : '700',
    'log.segment.delete.delay.ms': '500',
    'metadata.log.max.record.bytes.between.snapshots': variant === 0 ? '2000' : '20000',
    'metadata.max.retention.bytes': '0',
    ...(!isDurable && {
      'millrace.sync.unreplicated.enable': 'false',
      'log.flush.scheduler.interval.ms': '1500',
      'log.flush.interval.ms': '3000',
    }),
  };
}
