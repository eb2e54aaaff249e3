/**
 * Logs that share a journal crash at random file calls, mostly with a loss of power, on disks that also fill up and fail. After each start a
 * log must have everything that was durable, and nothing that a finished truncation or deletion has removed.
 */
import type { Random } from '@millrace/platform';
import { seededRandom, type SimulatedNode, Simulation } from '@millrace/platform/simulated';
import { defaultLogCleanerSettings, formatDirectory, type Log, type LogConfig, LogManager } from '@millrace/storage';
import { allowLoggedErrors } from '@millrace/tests/settings/logged-errors.js';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { ofFailedDisks, ofFullDisks } from '@millrace/tests/settings/storage-errors.js';
import { expect, test } from 'vitest';
import { contentOf, lasting, overwrite, parseBatch, wordsOf } from './simulated-logs.js';

const LIVES = 6;
const STEPS_PER_LIFE = 150;
const JOURNAL = '/data/sync-journal';
const RECOVERY_POINTS = '/data/recovery-point-offset-checkpoint';
const DAMAGED = 'the sync journal is damaged';
const topics = ['plain', 'other', 'compacted'];
const owner = { clusterId: 'cluster', nodeId: 1 };

/** What was appended to one log, as `key=value` at each offset. */
class Model {
  readonly topicId: string;
  records: string[] = [];
  /** The contents before truncations that a crash may still undo. */
  former: string[][] = [];
  truncatedTo = Infinity;
  durable = 0;
  start = 0;
  /** The records before this offset are deleted, and a checkpoint was written since, as DeleteRecords does before it responds. */
  savedStart = 0;
  isDeleted = false;
  /** The highest high watermark so far. A restart can lower that of the log, and a truncation is then like one after an unclean election. */
  committed = 0;
  /** For each key, the offset of a committed record that was truncated. The cleaner may have removed the key's earlier records for it. */
  readonly superseded = new Map<string, number>();

  constructor(topicId: string) {
    this.topicId = topicId;
  }

  observe({ durableOffset, highWatermark }: Log): void {
    this.committed = Math.max(this.committed, highWatermark);
    this.durable = Math.max(this.durable, durableOffset);
    if (durableOffset > this.truncatedTo) this.settle();
  }

  settle(): void {
    this.former = [];
    this.truncatedTo = Infinity;
  }
}

class Story {
  readonly counts = { restored: 0, damaged: 0, failed: 0 };
  readonly #simulation: Simulation;
  readonly #node: SimulatedNode;
  readonly #random: Random;
  readonly #models = new Map<string, Model>();
  readonly #logs = new Map<string, Log>();
  readonly #segmentBytes: number;
  #epoch = 0;
  #values = 0;
  #isDamaged = false;

  constructor(seed: number) {
    this.#simulation = new Simulation(seed);
    this.#node = this.#simulation.node('node', { system: seed % 3 === 0 ? 'windows' : 'linux' });
    this.#random = seededRandom(seed);
    this.#segmentBytes = this.#random.below(2) === 0 ? 6_000 : 1_000_000;
    formatDirectory(this.#node.platform.files, '/data', { version: 1, ...owner, directoryId: 'AAAAAAAAAAAAAAAAAAAAAg' });
    this.#simulation.afterEvent(() => this.#observe());
  }

  #observe(): void {
    for (const [topic, log] of this.#logs) if (log.failure === null) this.#models.get(topic)!.observe(log);
  }

  async run(): Promise<void> {
    const [node, random] = [this.#node, this.#random];
    for (let life = 0; life <= LIVES; life++) {
      const isLast = life === LIVES;
      // A quarter of the crashes come early, so that some interrupt the replay.
      const crashAt = 1 + random.below(random.below(4) === 0 ? 80 : 1_200);
      if (!isLast) node.crashAtFileCall(crashAt, { powerLost: random.below(4) > 0 });
      let isOver = false;
      let failure: unknown = null;
      void this.#live(isLast ? 0 : STEPS_PER_LIFE)
        .catch((error: Error) => (node.crashed && error.name !== 'AssertionError' ? null : (failure = error)))
        .then(() => (isOver = true));
      await this.#simulation.run({ maxTimeMs: 600_000, until: () => isOver || node.crashed });
      if (failure !== null) throw failure as Error;
      expect(isOver || node.crashed, 'the logs make progress').toBe(true);
      if (!node.crashed) node.crash({ powerLost: true });
      this.#logs.clear();
      Object.assign(node.disk.faults, { capacityBytes: Infinity, callMs: [0.005, 0.05] });
      node.disk.forgetFailures();
      node.restart();
      if (random.below(8) === 0) this.#damageJournal();
      else if (random.below(4) === 0 && node.platform.files.exists(RECOVERY_POINTS)) node.platform.files.removeSync(RECOVERY_POINTS);
    }
    const { lines } = node.logger;
    this.counts.restored = lines.filter((line) => line.includes('restored writes')).length;
  }

  #damageJournal(): void {
    const { files } = this.#node.platform;
    const size = files.stat(JOURNAL)?.size ?? 0;
    if (size === 0) return;
    const position = this.#random.below(size);
    const kind = this.#random.below(4);
    if (kind === 0) files.removeSync(JOURNAL);
    else if (kind === 1) overwrite(files, JOURNAL, position - (position % 512), new Uint8Array(512));
    else if (kind === 2) overwrite(files, JOURNAL, position, Uint8Array.of(files.readAll(JOURNAL)[position]! ^ 4));
    else files.replace(JOURNAL, files.readAll(JOURNAL).subarray(0, position));
    this.#isDamaged = true;
    this.#node.logger.lines.length = 0;
  }

  #configOf(topic: string): LogConfig {
    const isCompacted = topic === 'compacted';
    const sizes = { segmentBytes: isCompacted ? 1_500 : this.#segmentBytes, markedSegmentBytes: 2_000, indexIntervalBytes: 300 };
    return { ...lasting, ...sizes, cleanupCompact: isCompacted, minCleanableDirtyRatio: 0, fileDeleteDelayMs: 20 };
  }

  async #live(steps: number): Promise<void> {
    const { platform, logger } = this.#node;
    const manager = await LogManager.open({
      platform,
      directories: ['/data'],
      ...owner,
      configOf: (topic) => ({ ...this.#configOf(topic), cleanupCompact: false }),
      settings: { fileDeleteDelayMs: 20, cleaner: { ...defaultLogCleanerSettings, backoffMs: 30, dedupeBufferBytes: 16_384 } },
    });
    const [directory] = manager.directories;
    directory.journal.maxBytes = 8_192 << this.#random.below(7);
    const isReported = logger.lines.some((line) => line.includes(DAMAGED));
    if (isReported) expect(this.#isDamaged, 'only damage is reported as damage').toBe(true);
    this.counts.damaged += Number(isReported);
    for (const topic of topics) await this.#verify(manager, topic, isReported);
    this.#isDamaged = false;
    logger.lines.splice(0, Infinity, ...logger.lines.filter((line) => !line.includes(DAMAGED)));
    for (let step = 0; step < steps && directory.error === null; step++) {
      await this.#step(manager).catch((error: Error) => {
        if (error.name !== 'StorageError') throw error;
      });
    }
    this.counts.failed += Number(directory.error !== null);
    if (steps > 0 && this.#random.below(3) > 0) return;
    this.#node.disk.faults.capacityBytes = Infinity;
    await manager.shutdown(1);
    if (directory.error !== null) return;
    const names = ['', ...topics.map((topic) => `${topic}-0`)].flatMap((name) =>
      platform.files.exists(`/data/${name}`) ? platform.files.list(`/data/${name}`) : [],
    );
    expect(names.filter((name) => name === 'sync-journal' || name.endsWith('.journal.deleted'))).toEqual([]);
  }

  async #verify(manager: LogManager, topic: string, mayHaveLost: boolean): Promise<void> {
    const model = this.#models.get(topic);
    const log = manager.get(topic, 0);
    if (log === undefined || model === undefined || model.isDeleted || log.topicId !== model.topicId) {
      expect(model?.isDeleted === false ? model.durable : 0, `${topic} is missing`).toBe(0);
      if (log !== undefined) await manager.delete(log);
      return this.#create(manager, topic);
    }
    const found = wordsOf(await contentOf(log)).map((word) => word.split(':') as [string, string]);
    const fits = (records: string[]) =>
      log.logEndOffset <= Math.max(records.length, model.start) && found.every(([at, one]) => records[Number(at)] === one);
    const history = [model.records, ...model.former].find(fits);
    expect(history, `${topic} has the records of one history`).toBeDefined();
    expect(log.damage.ranges).toEqual([]);
    if (!mayHaveLost) expect(log.logEndOffset, `${topic} has its durable records`).toBeGreaterThanOrEqual(model.durable);
    expect(log.logStartOffset).toBeLessThanOrEqual(model.start);
    expect(log.logStartOffset, `${topic} has no deleted records`).toBeGreaterThanOrEqual(model.savedStart);
    const records = history!.slice(0, log.logEndOffset);
    const offsets = new Set(found.map(([at]) => Number(at)));
    const keys = records.map((record) => record.split('=')[0]);
    const isLatest = (at: number) => keys.lastIndexOf(keys[at]) === at && at >= (model.superseded.get(keys[at]) ?? 0);
    const isNeeded = (at: number) => at >= model.start && (topic !== 'compacted' || isLatest(at));
    expect(
      [...records.keys()].filter((at) => isNeeded(at) && !offsets.has(at)),
      `${topic} has no holes`,
    ).toEqual([]);
    // A second crash could still bring the other contents back.
    if (history !== model.records) model.former.push(model.records);
    model.records = records;
    model.durable = Math.min(model.durable, log.logEndOffset);
    model.start = Math.min(model.start, log.logEndOffset);
    await log.flush();
    model.settle();
    this.#use(log);
  }

  #create(manager: LogManager, topic: string): void {
    const former = this.#models.get(topic);
    // A partition that returns to a broker has the ID that it had before.
    const topicId = former !== undefined && this.#random.below(2) === 0 ? former.topicId : this.#node.platform.random.uuid();
    this.#models.set(topic, new Model(topicId));
    this.#use(manager.create({ topic, partition: 0, topicId, config: this.#configOf(topic) }));
  }

  #use(log: Log): void {
    log.updateConfig(this.#configOf(log.topic));
    log.durability.syncEveryWrite(true);
    this.#logs.set(log.topic, log);
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#node.platform.timers.schedule(delayMs, resolve));
  }

  async #step(manager: LogManager): Promise<void> {
    const random = this.#random;
    const { disk } = this.#node;
    const topic = topics[random.below(topics.length)]!;
    const log = this.#logs.get(topic);
    if (log === undefined) return this.#models.get(topic)!.isDeleted ? undefined : this.#create(manager, topic);
    const model = this.#models.get(topic)!;
    const choice = random.below(1_000);
    if (choice < 600) this.#append(log, model);
    else if (choice < 750) await this.#pause(random.float() * 3);
    else if (choice < 900) await log.durability.whenDurable(log.logEndOffset);
    else if (choice < 930) await this.#truncate(log, model);
    else if (choice < 938) log.roll();
    else if (choice < 948) await this.#trim(manager, log, model);
    else if (choice < 958) await manager.directories[0].checkpointAll();
    else if (choice < 966) log.durability.syncEveryWrite(random.below(3) > 0);
    else if (choice < 970) await this.#pause(31_000);
    else if (choice < 980) log.updateHighWatermark(log.durableOffset);
    else if (choice < 985) await this.#recreate(manager, log, model);
    else if (choice < 990) disk.faults.callMs = random.below(2) === 0 ? [0.005, 30] : [0.005, 0.05];
    else if (choice < 993) disk.failNext('write', 'ENOSPC', JOURNAL);
    else if (choice < 996) disk.failNext('sync', 'EIO', random.below(2) === 0 ? JOURNAL : '.log');
    else {
      disk.faults.capacityBytes = disk.tree.usedBytes + random.below(3_000);
      this.#simulation.after(random.below(100), () => (disk.faults.capacityBytes = Infinity));
    }
  }

  #append(log: Log, model: Model): void {
    const random = this.#random;
    // Some writes are too large for the journal, and some have the size of a removed batch.
    const padding = random.below(150) === 0 ? 140_000 : random.below(2) === 0 ? 20 : random.below(900);
    const record = `k${random.below(8)}=${String(this.#values++).padStart(6, '0')}${'.'.repeat(padding)}`;
    const batch = parseBatch(`${log.logEndOffset}:${record}`, this.#epoch);
    model.records[log.logEndOffset] = record;
    if (log.appendAsFollower(batch, this.#epoch).errorCode !== 0 && log.failure === null) model.records.length = log.logEndOffset;
  }

  async #truncate(log: Log, model: Model): Promise<void> {
    const offset = log.logEndOffset - 1 - this.#random.below(6);
    if (offset < Math.max(log.highWatermark, log.logStartOffset)) return;
    model.observe(log);
    model.former.push([...model.records]);
    for (const record of model.records.slice(offset, model.committed)) {
      const [key] = record.split('=');
      model.superseded.set(key, Math.max(offset, model.superseded.get(key) ?? 0));
    }
    model.records.length = offset;
    // Only a record after all pending truncations shows that these are durable.
    model.truncatedTo = offset;
    model.durable = Math.min(model.durable, offset);
    this.#epoch += this.#random.below(2);
    log.truncateTo(offset);
    if (this.#random.below(2) === 0) return;
    await log.flush();
    model.settle();
  }

  async #trim(manager: LogManager, log: Log, model: Model): Promise<void> {
    const random = this.#random;
    log.updateHighWatermark(log.durableOffset);
    // A start at the edge of a segment can also be read from the names of the files.
    const wanted = random.below(2) === 0 ? log.segments.active.baseOffset : log.highWatermark - random.below(5);
    model.start = Math.max(model.start, Math.min(wanted, log.highWatermark));
    const start = Math.min(model.start, log.highWatermark);
    log.deleteRecordsBefore(start);
    log.startRetention(0);
    if (random.below(2) === 0 && (await manager.directories[0].checkpointLogStartOffsets()))
      model.savedStart = Math.max(model.savedStart, start);
  }

  async #recreate(manager: LogManager, log: Log, model: Model): Promise<void> {
    this.#logs.delete(log.topic);
    model.isDeleted = true;
    await manager.delete(log);
    this.#create(manager, log.topic);
  }
}

test('logs that share a journal keep what was durable, and get nothing back that was removed', { timeout: 3_600_000 }, async () => {
  allowLoggedErrors(...ofFailedDisks, ...ofFullDisks, DAMAGED);
  const all = seeds({ ci: 60, short: 200, full: 10_000, failedOnce: [96, 226, 492, 2081, 4829, 9711] });
  const sums = { restored: 0, damaged: 0, failed: 0 };
  for (const seed of all) {
    const story = new Story(seed);
    await story.run().catch((error: Error) => expect.soft(error, `seed ${seed}: ${error.message}`).toBeNull());
    for (const name of ['restored', 'damaged', 'failed'] as const) sums[name] += story.counts[name];
  }
  console.log(JSON.stringify(sums));
  if (all.length >= 50) expect(Math.min(sums.restored / 10, sums.damaged, sums.failed)).toBeGreaterThan(all.length / 20);
});
