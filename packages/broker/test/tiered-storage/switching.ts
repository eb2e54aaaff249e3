/**
 * One seed of turning tiering off and on, in random orders with changes of the leader, crashes, late metadata and late records to
 * `__remote_log_metadata`. Afterwards every replica must return all records from the start of its log on. In odd seeds the replicas keep
 * their local segments until tiering is on again, and then none of these records may be lost.
 */
import type { Random } from '@millrace/platform';
import { seededRandom } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { expect } from 'vitest';
import { alterPartitionReassignments, electLeaders, incrementalAlterConfigs } from '../apis.js';
import type { Properties } from '../story.js';
import { range, tellTiered, type TieredStory } from './tiered-story.js';

const ROUNDS = 2;
const LATEST_RECORD_MS = 3_000;
const replicas = [2, 3, 4];
/** It has no replica of the tiered partition, and never fails. */
const BYSTANDER = 1;
const quick = { 'broker.session.timeout.ms': '2000', 'broker.heartbeat.interval.ms': '500', 'request.timeout.ms': '4000' };

export function runSwitching(seed: number): Promise<void> {
  return tellTiered(4, quick, (story) => new Switching(story, seededRandom(seed), seed % 2 === 1).run(), seed);
}

class Switching {
  readonly #story: TieredStory;
  readonly #random: Random;
  readonly #keepsLocal: boolean;
  #delaysRecords = false;

  constructor(story: TieredStory, random: Random, keepsLocal: boolean) {
    this.#story = story;
    this.#random = random;
    this.#keepsLocal = keepsLocal;
  }

  async run(): Promise<void> {
    const story = this.#story;
    await story.create({ 'local.retention.bytes': '-2' });
    await story.reassign(replicas);
    for (const id of replicas) this.#delayRecordsOf(id);
    for (let round = 0; round < ROUNDS; round++) {
      await this.#configure({ 'local.retention.bytes': this.#keepsLocal ? '-2' : String(1 + this.#random.below(1_500)) });
      await story.cluster.wait(200);
      await story.produce(20);
      await story.cluster.wait(this.#random.below(3_000));
      const onEveryDisk = Math.max(...replicas.map((id) => story.log(id).localLogStartOffset));
      await this.#switchOffAndOn();
      await this.#settle();
      const { logStartOffset, logEndOffset } = story.log();
      if (this.#keepsLocal) expect(logStartOffset, 'the start of the log').toBeLessThanOrEqual(onEveryDisk);
      for (const id of replicas) {
        const from = story.log(id).logStartOffset;
        expect(await story.values(id, from), `the records of broker ${id}`).toEqual(range(from, logEndOffset));
      }
    }
  }

  async #switchOffAndOn(): Promise<void> {
    const { cluster } = this.#story;
    const away = this.#random.below(3) === 0 ? this.#anyReplica() : null;
    this.#delaysRecords = true;
    if (away !== null) cluster.crash(away, { powerLost: false });
    for (let switches = 1 + this.#random.below(2); switches > 0; switches--) {
      await this.#configure({ 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
      await this.#disturb(away);
      const isLast = switches === 1;
      await this.#configure({ 'remote.storage.enable': 'true', ...(isLast && { 'local.retention.bytes': '1' }) });
      await this.#disturb(away);
    }
    if (away !== null) {
      await cluster.restart(away);
      this.#delayRecordsOf(away);
      await cluster.until(() => this.#story.registration.isr.includes(away));
      await this.#moveLeader(away);
    }
    this.#delaysRecords = false;
  }

  async #disturb(away: number | null): Promise<void> {
    const { cluster } = this.#story;
    for (let steps = this.#random.below(4); steps > 0; steps--) {
      await cluster.wait(this.#random.below(800));
      const id = this.#anyReplica();
      if (id === away) continue;
      // A node that pauses gets several changes of the metadata at once.
      if (this.#random.below(4) === 0) cluster.member(id).host.pause(this.#random.below(1_200));
      else await this.#moveLeader(id);
    }
  }

  /** Waits until all late records have arrived, and the replicas have only their active segment on the disk. */
  async #settle(): Promise<void> {
    const story = this.#story;
    await story.cluster.wait(LATEST_RECORD_MS);
    await story.cluster.until(() => story.leader >= 0 && story.registration.isr.length === replicas.length);
    await story.cluster.until(() => replicas.every((id) => story.log(id).segments.all.length === 1));
    await story.cluster.wait(2_000);
  }

  #anyReplica(): number {
    return replicas[this.#random.below(replicas.length)]!;
  }

  async #moveLeader(id: number): Promise<void> {
    const { cluster } = this.#story;
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [id, ...replicas.filter((other) => other !== id)] }] }];
    await cluster.ask(BYSTANDER, alterPartitionReassignments, { timeoutMs: 5_000, topics });
    await cluster.ask(BYSTANDER, electLeaders, { electionType: 0, topicPartitions: [{ topic: 't', partitions: [0] }], timeoutMs: 5_000 });
  }

  /** Repeats the request while the quorum has no leader. */
  async #configure(settings: Properties): Promise<void> {
    const configs = Object.entries(settings).map(([name, value]) => ({ name, configOperation: 0, value }));
    const request = { resources: [{ resourceType: 2, resourceName: 't', configs }], validateOnly: false };
    for (;;) {
      const { errorCode } = (await this.#story.cluster.ask(BYSTANDER, incrementalAlterConfigs, request)).responses[0]!;
      if (errorCode === ErrorCode.NONE) return;
      expect([ErrorCode.NOT_CONTROLLER, ErrorCode.REQUEST_TIMED_OUT]).toContain(errorCode);
    }
  }

  #delayRecordsOf(id: number): void {
    const { peers, platform } = this.#story.cluster.node(id).node;
    const send = peers.send.bind(peers);
    peers.send = async (leader, api, ...rest) => {
      if (api.name === 'Produce' && this.#delaysRecords && this.#random.below(3) === 0)
        await new Promise<void>((resolve) => platform.timers.schedule(this.#random.below(LATEST_RECORD_MS), resolve));
      return send(leader, api, ...rest);
    };
  }
}
