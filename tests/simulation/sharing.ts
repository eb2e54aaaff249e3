/**
 * Members of a share group process the records of a cluster whose nodes crash, lose their power and hand over their partitions. At the end
 * every record was accepted, and none was delivered and accepted again: an acknowledgement that was confirmed is never forgotten.
 * Members also acknowledge after their locks have expired, leave with open records, and reject some, which must reach the dead-letter topic.
 */
import { Admin } from '@millrace/admin';
import { resultsOf } from '@millrace/admin/internal';
import type { RunningNode } from '@millrace/broker';
import { Consumer, type ConsumerRecord, ShareConsumer, type AcknowledgementResult } from '@millrace/consumer';
import type { Platform } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol';
import { seededRandom, Simulation, type SimulatedNode } from '@millrace/platform/simulated';
import { allowLoggedErrors } from '../settings/logged-errors.js';
import { responseOrNull } from './administering.js';
import { BrokerHost } from './broker-host.js';
import { type ClusterWorld, notWhole } from './cluster.js';
import { ClusterChaos } from './cluster-chaos.js';
import { bootstrapServersOf, clusterProperties, clusterShapes, hostOf } from './cluster-shape.js';
import { ClusterWatch } from './cluster-watch.js';
import { GroupLedger } from './group-ledger.js';
import type { StoryOptions } from './one-broker.js';
import { PartitionLedger } from './partition-ledger.js';
import { produceFrom, type Producing } from './producing.js';
import { TopicsLedger } from './topics-ledger.js';
import { warmUp } from './warm-up.js';
import { clientNode, go, pause, type World } from './world.js';

const TOPIC = 'jobs';
const PARTITION_COUNT = 3;
const MEMBER_COUNT = 5;
const GROUP_ID = 'workers';
const DEAD_LETTER_TOPIC = `dlq.${GROUP_ID}`;
/** Every member rejects the offsets that are multiples of this. */
const REJECT_EVERY = 17;
const LOCK_MS = 3_000;
const CHAOS_MS = 15_000;
const MAX_CALM_MS = 240_000;
const MAX_EVENTS = 1_500_000;
const shape = clusterShapes.three;

export interface Shared {
  readonly accepted: number;
  /** Records that were delivered more than once. */
  readonly repeated: number;
  readonly faults: number;
  readonly traceHash: string;
}

export async function runSharing(seed: number, options: StoryOptions = {}): Promise<Shared> {
  const { wrap = (platform) => platform, onStarted = () => {}, onEnd } = options;
  await warmUp();
  // The faults can take the dead-letter topic away for a while. The end of the run checks that each rejected record has arrived there.
  allowLoggedErrors(/^holding \d+ records of .* \(Check the replicas of the topic\)/);
  const simulation = new Simulation(seed);
  const random = seededRandom(simulation.random.uint32());
  const variant = random.below(3);
  const hosts = shape.nodes.map(({ id }): BrokerHost => {
    const host: BrokerHost = new BrokerHost(simulation, {
      name: hostOf(id),
      properties: { ...clusterProperties(shape, id, variant), ...shareProperties },
      observer: {
        onStarted: (running) => {
          onStarted(running);
          restartIfFailed(host, running);
        },
      },
      planRestart: () => chaos.planRestart(hostOf(id)),
      wrap,
      initialVoters: 'none',
    });
    return host;
  });
  const ledgers = Array.from(
    { length: PARTITION_COUNT },
    (_, index) => new PartitionLedger(`${TOPIC}-${index}`, { isDurable: false, mayLoseStart: false }),
  );
  const world: ClusterWorld = {
    simulation,
    random,
    hosts,
    bootstrapServers: bootstrapServersOf(shape),
    replicationFactor: 3,
    partitions: new Map(ledgers.map((ledger) => [ledger.name, ledger])),
    group: new GroupLedger(GROUP_ID),
    chaosEndsMs: CHAOS_MS,
    isCalmedDown: false,
    clients: [],
    failure: null,
    isWhole: () => notWhole(hosts) === null,
  };
  const members = Array.from({ length: MEMBER_COUNT }, (_, index) => `worker-${index}`);
  const chaos = new ClusterChaos(world, members);
  const watch = new ClusterWatch(world.partitions, new TopicsLedger());
  const sharing = new Sharing(world);
  const producing: Producing = { sent: 0, acknowledged: 0, finished: 0 };
  simulation.afterEvent((node) => {
    if (world.failure !== null) throw world.failure;
    for (const host of hosts) {
      if (node !== null && node !== host.node.name) continue;
      host.endIfFailed();
      watch.check(host);
    }
  });
  const missing = (): string | null => {
    if (!world.isCalmedDown) return 'the faults have not ended';
    if (producing.finished === 0) return 'the producer is not done';
    for (const ledger of ledgers) {
      const offset = sharing.missing(ledger);
      if (offset !== null) return `${ledger.name}: no member has accepted offset ${offset}`;
    }
    const [place] = sharing.missingDeadLetters;
    return place === undefined ? null : `${place} was rejected, and has no dead letter`;
  };
  try {
    for (const host of hosts) host.start();
    sharing.begin(members, () => produceFrom(world, 'producer', new Map([[TOPIC, PARTITION_COUNT]]), producing, {}));
    chaos.begin();
    await simulation.run({ maxTimeMs: CHAOS_MS + MAX_CALM_MS, maxEvents: MAX_EVENTS, until: () => missing() === null });
    if (missing() !== null) throw new Error(`after ${(simulation.timeMs / 1000).toFixed(0)} s: ${missing()}`);
    sharing.isOver = true;
    for (const host of hosts) await simulation.complete(host.stop(), { maxTimeMs: MAX_CALM_MS, maxEvents: MAX_EVENTS });
  } catch (error) {
    throw new Error(`a share group, seed ${seed}: ${(error as Error).message}`, { cause: error });
  } finally {
    onEnd?.(hosts.flatMap(({ node }) => node.logger.lines.map((line) => `${node.name} ${line}`)));
  }
  const { crashes, fileErrors, resets, partitions } = simulation.faults;
  return {
    accepted: sharing.accepted.size,
    repeated: sharing.repeated,
    faults: crashes + fileErrors + resets + partitions,
    traceHash: simulation.traceHash,
  };
}

const shareProperties = {
  'share.coordinator.state.topic.num.partitions': '3',
  'share.coordinator.state.topic.replication.factor': '3',
  'share.coordinator.state.topic.min.isr': '2',
  'share.coordinator.snapshot.update.records.per.snapshot': '20',
  'group.share.min.session.timeout.ms': '1000',
  'group.share.session.timeout.ms': '6000',
  'group.share.min.heartbeat.interval.ms': '500',
  'group.share.heartbeat.interval.ms': '1000',
  'group.share.min.record.lock.duration.ms': '1000',
  // After the limit a record is given up, and the faults deliver some records often.
  'group.share.max.delivery.count.limit': '25',
};

/** After these errors the cluster has certainly not stored an acknowledgement. */
const refusals: ReadonlySet<number> = new Set([
  ErrorCode.INVALID_RECORD_STATE,
  ErrorCode.SHARE_SESSION_NOT_FOUND,
  ErrorCode.INVALID_SHARE_SESSION_EPOCH,
]);

/** The node gives up when its metadata log fails; a supervisor then restarts it. */
function restartIfFailed(host: BrokerHost, running: RunningNode): void {
  running.failed.then(
    () => {
      if (host.running === running) host.crash(false);
    },
    () => {},
  );
}

/** Returns a `poll` that also says since when its records can have been delivered. */
function timedPoll(consumer: ShareConsumer, { clock }: Platform, maxPollRecords: number) {
  /** Those whose records `poll` may not have returned yet. */
  let fetches: { readonly startedMs: number; readonly endedMs: number }[] = [];
  consumer.on('request', ({ api, durationMs }) => {
    const endedMs = clock.monotonic();
    if (api === 'ShareFetch') fetches.push({ startedMs: endedMs - durationMs, endedMs });
  });
  return async (): Promise<{ records: readonly ConsumerRecord[]; sinceMs: number }> => {
    const polledMs = clock.monotonic();
    const { records } = await consumer.poll({ timeoutMs: 400 });
    const sinceMs = Math.min(...fetches.map(({ startedMs }) => startedMs));
    // If it returns fewer records than it may, it leaves none for the next time.
    if (records.length < maxPollRecords) fetches = fetches.filter(({ endedMs }) => endedMs >= polledMs);
    return { records, sinceMs };
  };
}

/** What the members do, and which acknowledgements the cluster has confirmed. */
class Sharing {
  /** When a member learned that its acknowledgement is stored. */
  readonly accepted = new Map<string, number>();
  repeated = 0;
  isOver = false;
  /** For each commit, the records whose acknowledgement was neither confirmed nor refused. The cluster may have stored it. */
  readonly #doubtful = new Set<ReadonlySet<string>>();
  /** The rejections that the cluster has confirmed, until their dead letters are read. */
  readonly missingDeadLetters = new Set<string>();
  readonly #deadLetters = new Set<string>();
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  /** A committed offset that no member has accepted; null if there is none. */
  missing(ledger: PartitionLedger): number | null {
    const { group } = this.#world;
    let offset = group.missing(ledger);
    const isDoubtful = (place: string): boolean => [...this.#doubtful].some((places) => places.has(place));
    for (; offset !== null && isDoubtful(`${ledger.name}@${offset}`); offset = group.missing(ledger)) group.saw(ledger.name, offset);
    return offset;
  }

  /** Creates the topic and the settings of the group first. */
  begin(members: readonly string[], onReady: () => void): void {
    const admin = clientNode(this.#world, 'admin');
    go(this.#world, admin, async () => {
      await this.#prepare(admin);
      onReady();
      for (const name of members) this.#join(clientNode(this.#world, name));
      await this.#readDeadLetters(admin);
    });
  }

  async #prepare({ platform }: SimulatedNode): Promise<void> {
    const admin = new Admin({
      bootstrapServers: this.#world.bootstrapServers,
      platform,
      requestTimeoutMs: 3_000,
      defaultApiTimeoutMs: 10_000,
    });
    const changes = Object.entries({
      'share.auto.offset.reset': 'earliest',
      'share.delivery.count.limit': '25',
      'share.record.lock.duration.ms': String(LOCK_MS),
      'share.partition.max.record.locks': '100',
    }).map(([name, value]) => ({ name, value }));
    const topics = [
      { topic: TOPIC, partitions: PARTITION_COUNT, replicationFactor: 3 },
      { topic: DEAD_LETTER_TOPIC, partitions: 1, replicationFactor: 3, configs: { 'errors.deadletterqueue.group.enable': 'true' } },
    ];
    for (let isDone = false; !isDone;) {
      await responseOrNull(() => resultsOf(admin.createTopics(topics)));
      const [altered] = (await responseOrNull(() => resultsOf(admin.alterConfigs([{ type: 'group', name: GROUP_ID, changes }])))) ?? [];
      const described = await responseOrNull(() => admin.describeTopics([TOPIC, DEAD_LETTER_TOPIC]));
      isDone = altered?.error === null && described?.every(({ error }) => error === null) === true;
    }
    await admin.close();
  }

  async #readDeadLetters({ platform }: SimulatedNode): Promise<void> {
    while (!this.#world.isCalmedDown) await pause(platform, 500);
    const consumer = new Consumer({ bootstrapServers: this.#world.bootstrapServers, platform, requestTimeoutMs: 3_000 });
    consumer.assign([{ topic: DEAD_LETTER_TOPIC, partition: 0 }]);
    while (!this.isOver) {
      for (const { headers } of (await consumer.poll({ timeoutMs: 400 })).records) {
        const text = (name: string): string => Buffer.from(headers.find(({ key }) => key === `__dlq.errors.${name}`)!.value!).toString();
        const place = `${text('topic')}-${text('partition')}@${text('offset')}`;
        if (Number(text('offset')) % REJECT_EVERY !== 0) throw new Error(`${place} has a dead letter, but was not rejected`);
        this.#deadLetters.add(place);
        this.missingDeadLetters.delete(place);
      }
    }
    await consumer.close({ timeoutMs: 3_000 });
  }

  #join(node: SimulatedNode): void {
    const run = (): void => go(this.#world, node, () => this.#work(node));
    node.onCrash = () => {
      this.#world.simulation.after(500 + this.#world.random.below(4_000), () => {
        node.restart();
        run();
      });
    };
    run();
  }

  async #work({ platform }: SimulatedNode): Promise<void> {
    const { clock, random } = platform;
    while (!this.isOver) {
      const maxPollRecords = 1 + random.below(40);
      const consumer = new ShareConsumer({
        bootstrapServers: this.#world.bootstrapServers,
        platform,
        groupId: GROUP_ID,
        shareAcknowledgementMode: 'explicit',
        maxPollRecords,
        requestTimeoutMs: 3_000,
        fetchMaxWaitMs: 200,
      });
      const poll = timedPoll(consumer, platform, maxPollRecords);
      consumer.subscribe(TOPIC);
      for (let turns = 10 + random.below(200); turns > 0 && !this.isOver; turns--) {
        const processed = new Set<string>();
        const { records, sinceMs } = await poll();
        if (records.length > 0 && random.below(50) === 0) break;
        for (const record of records) {
          const isFirst = record.deliveryCount === 1;
          if (!isFirst) this.repeated++;
          const isReleased = isFirst && random.below(10) === 0;
          consumer.acknowledge(record, isReleased ? 'release' : record.offset % REJECT_EVERY === 0 ? 'reject' : 'accept');
          if (!isReleased) processed.add(`${record.topic}-${record.partition}@${record.offset}`);
        }
        if (random.below(5) === 0) await pause(platform, random.below(random.below(6) === 0 ? 2 * LOCK_MS : 1_000));
        this.#doubtful.add(processed);
        for (const result of await consumer.commit()) this.#confirmed(result, processed, sinceMs, clock.monotonic());
        if (processed.size === 0) this.#doubtful.delete(processed);
      }
      await consumer.close({ timeoutMs: 3_000 });
    }
  }

  /** @param sinceMs the records were delivered after this time */
  #confirmed(
    { topic: name, partition, offsets, error }: AcknowledgementResult,
    processed: Set<string>,
    sinceMs: number,
    nowMs: number,
  ): void {
    if (error !== null && !refusals.has(error.code)) return;
    for (const { firstOffset, lastOffset } of offsets) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const place = `${name}-${partition}@${offset}`;
        if (!processed.delete(place)) continue;
        if (error !== null) continue;
        // As in Kafka, a member that acknowledges too late gets no error if the group has finished all records up to there.
        const acceptedMs = this.accepted.get(place) ?? Infinity;
        if (sinceMs > acceptedMs) throw new Error(`${place} was accepted twice`);
        this.accepted.set(place, Math.min(acceptedMs, nowMs));
        if (offset % REJECT_EVERY === 0 && !this.#deadLetters.has(place)) this.missingDeadLetters.add(place);
        this.#world.group.saw(`${name}-${partition}`, offset);
      }
    }
  }
}
