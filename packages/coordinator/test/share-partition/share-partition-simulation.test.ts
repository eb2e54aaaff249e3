/**
 * Random members, writes that fail or come late, expired locks and restarts, against a model that knows each record. A record has one owner
 * at a time, is never delivered again after it is finished, and is delivered until it is finished.
 */
import { expect, test } from 'vitest';
import { seeds } from '@millrace/tests/settings/seeds.js';
import {
  encodeShareStateRecord,
  decodeShareStateRecord,
  ShareCoordinator,
  type ShareStateDecision,
  SharePartition,
  type SharePartitionLimits,
  type StateChange,
} from '../../src/index.js';
import { Random } from '../simulation/random.js';

const partitionKey = { groupId: 'g', topicId: 'AAAAAAAAAAEAAAAAAAAAAg', partition: 0 };
const RECORDS = 400;
const [ACCEPT, RELEASE, REJECT, RENEW] = [1, 2, 3, 4] as const;

interface ModelRecord {
  owner: string | null;
  lockedUntilMs: number;
  /** Deliveries since the last restart, and those that were written before it. */
  deliveries: number;
  /** Finished for every reader of the written state. */
  isFinished: boolean;
}

interface Write {
  readonly change: StateChange;
  readonly records: number[];
  readonly types: number[];
}

class World {
  readonly #random: Random;
  readonly #limits: SharePartitionLimits;
  readonly #log: { firstOffset: number; lastOffset: number; isAborted: boolean }[] = [];
  readonly #records = new Map<number, ModelRecord>();
  readonly #coordinator = new ShareCoordinator({ updatesPerSnapshot: 5, coldPartitionMs: 1e9, partitionExists: () => true });
  #partition: SharePartition;
  #offset = 0;
  #epoch = 0;
  #nowMs = 0;
  #writes: Write[] = [];

  constructor(seed: number) {
    const random = (this.#random = new Random(seed));
    this.#limits = {
      lockMs: 1_000,
      deliveryCount: 2 + random.below(5),
      recordLocks: 20 + random.below(100),
      canRenew: true,
      hasDeadLetterTopic: false,
    };
    for (let offset = 0; offset < RECORDS;) {
      const lastOffset = offset + random.below(12);
      // Compaction leaves gaps between batches.
      const isGap = random.occurs(0.1);
      const isAborted = random.occurs(0.1);
      if (!isGap) this.#log.push({ firstOffset: offset, lastOffset, isAborted });
      for (let at = offset; at <= lastOffset && !isGap && !isAborted; at++)
        this.#records.set(at, { owner: null, lockedUntilMs: 0, deliveries: 0, isFinished: false });
      offset = lastOffset + 1;
    }
    this.#decide((means) =>
      this.#coordinator.initialize(partitionKey, { partition: 0, stateEpoch: 0, startOffset: 0, unknownTags: undefined }, means),
    );
    this.#partition = this.#load();
  }

  run(): void {
    for (let step = 0; step < 600; step++) {
      this.#nowMs += this.#random.below(150);
      this.#expire();
      const member = `m${this.#random.below(4)}`;
      const action = this.#random.next();
      if (action < 0.4) this.#fetch(member);
      else if (action < 0.75) this.#acknowledge(member);
      else if (action < 0.95) this.#finishWrite();
      else if (action < 0.98) this.#leave(member);
      else this.#restart();
    }
    while (this.#writes.length > 0) this.#finishWrite();
    this.#finishAll();
  }

  /** One member accepts everything that is left. */
  #finishAll(): void {
    const last = this.#log.at(-1)!.lastOffset;
    for (let round = 0; round < 20_000 && this.#partition.startOffset <= last; round++) {
      this.#nowMs += 100;
      this.#expire();
      for (const offset of this.#fetch('last')) this.#acknowledgeRecords('last', [offset], [ACCEPT]);
      while (this.#writes.length > 0) this.#finishWrite(true);
    }
    expect(this.#partition.startOffset).toBe(last + 1);
    expect([...this.#records].filter(([, { isFinished }]) => !isFinished)).toEqual([]);
  }

  #fetch(memberId: string): number[] {
    const fetchOffset = this.#partition.nextFetchOffset(this.#limits);
    if (fetchOffset === null) return [];
    const start = this.#log.findIndex(({ lastOffset }) => lastOffset >= fetchOffset);
    if (start < 0) return [];
    const batches = this.#log.slice(start, start + 1 + this.#random.below(5));
    const [maxRecords, batchSize] = [1 + this.#random.below(30), 1 + this.#random.below(30)];
    const isStrict = this.#random.occurs(0.3);
    const request = { memberId, fetchOffset, batches, maxRecords, batchSize, isStrict };
    const acquired = this.#partition.acquire(request, this.#limits, this.#nowMs);
    const offsets: number[] = [];
    for (const { firstOffset, lastOffset, deliveryCount } of acquired) {
      expect(deliveryCount).toBeLessThanOrEqual(this.#limits.deliveryCount);
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const record = this.#records.get(offset);
        // Offsets without a record can be in a range; the client acknowledges them as gaps.
        if (record === undefined) continue;
        if (record.owner !== null || record.isFinished) throw new Error(`${offset} was delivered again: ${JSON.stringify(record)}`);
        record.deliveries++;
        if (record.deliveries > deliveryCount) throw new Error(`${offset} has ${record.deliveries} deliveries, not ${deliveryCount}`);
        record.owner = memberId;
        record.lockedUntilMs = this.#nowMs + this.#limits.lockMs;
        offsets.push(offset);
      }
    }
    if (isStrict) expect(offsets.length).toBeLessThanOrEqual(maxRecords);
    return offsets;
  }

  #acknowledge(memberId: string): void {
    const writing = new Set(this.#writes.flatMap(({ records }) => records));
    const held = [...this.#records].filter(([offset, { owner }]) => owner === memberId && !writing.has(offset)).map(([offset]) => offset);
    const records = held.slice(0, 1 + this.#random.below(held.length + 1)).filter(() => this.#random.occurs(0.9));
    this.#acknowledgeRecords(
      memberId,
      records,
      records.map(() => this.#random.pick([ACCEPT, ACCEPT, ACCEPT, RELEASE, REJECT, RENEW])),
    );
  }

  #acknowledgeRecords(memberId: string, records: number[], types: number[]): void {
    const batches = records.map((offset, index) => ({ firstOffset: offset, lastOffset: offset, acknowledgeTypes: [types[index]!] }));
    const change = this.#partition.acknowledge(memberId, batches, this.#limits, this.#nowMs);
    if (change !== null && 'errorCode' in change) throw new Error(`${memberId} ${records.join()}: ${change.errorMessage}`);
    for (const [index, offset] of records.entries())
      if (types[index] === RENEW) this.#records.get(offset)!.lockedUntilMs = this.#nowMs + this.#limits.lockMs;
    const changed = records.map((offset, index) => [offset, types[index]!] as const).filter(([, type]) => type !== RENEW);
    if (change !== null) this.#writes.push({ change, records: changed.map(([offset]) => offset), types: changed.map(([, type]) => type) });
  }

  #leave(memberId: string): void {
    const writing = new Set(this.#writes.flatMap(({ records }) => records));
    const held = [...this.#records].filter(([offset, { owner }]) => owner === memberId && !writing.has(offset)).map(([offset]) => offset);
    const change = this.#partition.release(memberId, this.#limits);
    if (change !== null) this.#writes.push({ change, records: held, types: held.map(() => RELEASE) });
  }

  /** A write succeeds or fails, or its response is lost. */
  #finishWrite(mustSucceed = false): void {
    const write = this.#writes.splice(this.#random.below(this.#writes.length), 1)[0];
    if (write === undefined) return;
    const isWritten = mustSucceed || this.#random.occurs(0.8);
    if (isWritten) this.#write(write.change);
    this.#partition.complete(write.change, isWritten);
    for (const [index, offset] of write.records.entries()) {
      const record = this.#records.get(offset)!;
      if (!isWritten) continue;
      record.owner = null;
      record.isFinished = write.types[index] !== RELEASE || record.deliveries >= this.#limits.deliveryCount;
    }
  }

  #expire(): void {
    const writing = new Set(this.#writes.flatMap(({ records }) => records));
    const change = this.#partition.releaseExpired(this.#limits, this.#nowMs);
    if (change !== null) this.#write(change);
    for (const [offset, record] of this.#records) {
      if (record.owner === null || writing.has(offset) || record.lockedUntilMs > this.#nowMs) continue;
      record.owner = null;
      record.isFinished = record.deliveries >= this.#limits.deliveryCount;
    }
  }

  /** Another broker leads the partition. It knows only what was written. */
  #restart(): void {
    this.#writes = [];
    this.#partition = this.#load();
    for (const record of this.#records.values()) {
      // A delivery that nobody has acknowledged yet does not count.
      if (record.owner !== null) record.deliveries--;
      record.owner = null;
    }
  }

  #load(): SharePartition {
    const leaderEpoch = this.#epoch++;
    const read = this.#decide((means) =>
      this.#coordinator.read(partitionKey, { partition: 0, leaderEpoch, unknownTags: undefined }, means),
    ) as {
      startOffset: number;
      stateBatches: StateChange['stateBatches'];
    };
    return new SharePartition(read.startOffset, read.stateBatches);
  }

  #write({ startOffset, deliveryCompleteCount, stateBatches }: StateChange): void {
    const epochs = { stateEpoch: 0, leaderEpoch: this.#epoch - 1, unknownTags: undefined };
    const batches = stateBatches.map((batch) => ({ ...batch, unknownTags: undefined }));
    const data = { partition: 0, ...epochs, startOffset, deliveryCompleteCount, stateBatches: batches };
    expect(this.#decide((means) => this.#coordinator.write(partitionKey, data, means))).toMatchObject({ errorCode: 0 });
  }

  #decide(decide: (means: { now: number; random: () => string; token: unknown }) => ShareStateDecision): unknown {
    const { records, responses } = decide({ now: this.#nowMs, random: () => '', token: null });
    for (const record of records) {
      const { key, value } = encodeShareStateRecord(record);
      this.#coordinator.replay(decodeShareStateRecord(key, value), { offset: this.#offset++, producerId: -1, producerEpoch: -1 });
    }
    return responses[0]?.body;
  }
}

test.each(seeds({ short: 12, full: 1_000 }))('delivers each record until it is finished, with seed %i', (seed) => {
  new World(seed).run();
});
