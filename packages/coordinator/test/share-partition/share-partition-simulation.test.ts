/**
 * Random members, writes that fail or come late, expired locks and restarts, against a model that knows each record. A record has one owner
 * at a time, is never delivered again after it is finished, and is delivered until it is finished. Half of the members accept records
 * late, and return some without using a delivery.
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
import { combineStateBatches, type StateBatch } from '../../src/share-state/state-batches.js';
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
  /** It is finished for the members, but must still reach the dead-letter topic. */
  isDeadLetter: boolean;
  /** The member that held it when another one accepted it late. */
  overtaken: string | null;
}

interface Write {
  readonly change: StateChange;
  readonly records: number[];
  readonly types: number[];
  /** The member that accepts these records without holding them. */
  readonly lateMember?: string;
  /** The members that have left since the write began. */
  leftMembers?: string[];
}

function isWorker(memberId: string): boolean {
  return memberId === 'm0' || memberId === 'm1';
}

function has({ firstOffset, lastOffset }: { firstOffset: number; lastOffset: number }, offset: number): boolean {
  return offset >= firstOffset && offset <= lastOffset;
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
  /** The state as a coordinator keeps it that combines all ranges for each write, as Kafka's does. */
  #stored: StateBatch[] = [];
  /** The offsets that this leader has delivered. */
  #delivered: number[] = [];

  constructor(seed: number) {
    const random = (this.#random = new Random(seed));
    this.#limits = {
      lockMs: 1_000,
      deliveryCount: 2 + random.below(5),
      recordLocks: 20 + random.below(100),
      stateRanges: 15 + random.below(200),
      canRenew: true,
      hasDeadLetterTopic: random.occurs(0.5),
    };
    for (let offset = 0; offset < RECORDS;) {
      const lastOffset = offset + random.below(12);
      // Compaction leaves gaps between batches.
      const isGap = random.occurs(0.1);
      const isAborted = random.occurs(0.1);
      if (!isGap) this.#log.push({ firstOffset: offset, lastOffset, isAborted });
      for (let at = offset; at <= lastOffset && !isGap && !isAborted; at++)
        this.#records.set(at, { owner: null, lockedUntilMs: 0, deliveries: 0, isFinished: false, isDeadLetter: false, overtaken: null });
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
      else if (action < 0.65) this.#acknowledge(member);
      else if (action < 0.7) this.#acceptLate(`m${this.#random.below(2)}`);
      else if (action < 0.73) this.#acknowledgeOvertaken(member);
      else if (action < 0.75) this.#archive();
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
      this.#archive();
    }
    expect(this.#partition.startOffset).toBe(last + 1);
    expect([...this.#records].filter(([, { isFinished, isDeadLetter }]) => !isFinished || isDeadLetter)).toEqual([]);
  }

  #fetch(memberId: string): number[] {
    const fetchOffset = this.#partition.nextFetchOffset(this.#limits);
    if (fetchOffset === null) {
      const { inFlightCount, deadLetterCount } = this.#partition;
      // Each unfinished record needs one range, and at most one for the finished ones after it.
      expect(inFlightCount - deadLetterCount >= this.#limits.recordLocks || 2 * inFlightCount >= this.#limits.stateRanges).toBe(true);
      return [];
    }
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
        if (record.deliveries !== deliveryCount) throw new Error(`${offset} has ${record.deliveries} deliveries, not ${deliveryCount}`);
        record.owner = memberId;
        record.lockedUntilMs = this.#nowMs + this.#limits.lockMs;
        offsets.push(offset);
      }
    }
    this.#delivered.push(...offsets);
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
    const uncounted = isWorker(memberId) ? records.filter(() => this.#random.occurs(0.5)) : [];
    const result = this.#send(memberId, records, types, uncounted);
    if (result === 'busy' || result.refused.length > 0) throw new Error(`${memberId} ${records.join()}: ${JSON.stringify(result)}`);
    const changed: [offset: number, type: number][] = [];
    for (const [index, offset] of records.entries()) {
      const type = types[index]!;
      if (type === RENEW) this.#records.get(offset)!.lockedUntilMs = this.#nowMs + this.#limits.lockMs;
      else if (type === RELEASE && uncounted.includes(offset)) this.#undoDelivery(offset);
      else changed.push([offset, type]);
    }
    const { change } = result;
    if (change !== null) this.#writes.push({ change, records: changed.map(([offset]) => offset), types: changed.map(([, type]) => type) });
  }

  #send(
    memberId: string,
    records: number[],
    types: number[],
    uncounted: number[] = [],
  ): { change: StateChange | null; refused: number[] } | 'busy' {
    const batches = records.map((offset, index) => ({ firstOffset: offset, lastOffset: offset, acknowledgeTypes: [types[index]!] }));
    if (!isWorker(memberId)) {
      const change = this.#partition.acknowledge(memberId, batches, this.#limits, this.#nowMs);
      if (change === 'busy') return change;
      return change !== null && 'errorCode' in change ? { change: null, refused: records } : { change, refused: [] };
    }
    const ranges = uncounted.map((offset) => ({ firstOffset: offset, lastOffset: offset }));
    const result = this.#partition.acknowledgeSeparately(memberId, batches, ranges, this.#limits, this.#nowMs);
    if (result === 'busy') return result;
    return { change: result.change, refused: records.filter((offset) => result.refused.some((range) => has(range, offset))) };
  }

  /** Accepts recent records, whatever has become of them. */
  #acceptLate(memberId: string): void {
    const recent = this.#delivered.slice(-40).filter(() => this.#random.occurs(0.1));
    const records = [...new Set(recent)].toSorted((one, other) => one - other);
    const types = records.map(() => ACCEPT);
    const result = this.#send(memberId, records, types);
    expect(result === 'busy').toBe(this.#writes.some((write) => write.records.some((offset) => records.includes(offset))));
    if (result === 'busy') return;
    expect(result.refused).toEqual(records.filter((offset) => this.#records.get(offset)!.isDeadLetter));
    const open = records.filter((offset) => !this.#records.get(offset)!.isFinished);
    expect(result.change === null).toBe(open.length === 0);
    if (result.change !== null) this.#writes.push({ change: result.change, records: open, types, lateMember: memberId });
  }

  /** The holder of a record that was accepted late gets no error, and changes nothing. */
  #acknowledgeOvertaken(memberId: string): void {
    const records = [...this.#records].filter(([, { overtaken }]) => overtaken === memberId).map(([offset]) => offset);
    const types = records.map(() => this.#random.pick([ACCEPT, RELEASE, REJECT, RENEW]));
    expect(this.#send(memberId, records, types)).toEqual({ change: null, refused: [] });
  }

  #archive(): void {
    const letters = this.#partition.deadLetters(1 + this.#random.below(20));
    const change = this.#partition.archive(letters);
    if (change === null) return;
    for (const [offset, record] of this.#records) {
      if (!letters.some((range) => has(range, offset))) continue;
      expect(record.isDeadLetter).toBe(true);
      record.isDeadLetter = false;
    }
    this.#write(change);
    this.#partition.complete(change, true);
  }

  #leave(memberId: string): void {
    const writing = new Set(this.#writes.flatMap(({ records }) => records));
    const held = [...this.#records].filter(([offset, { owner }]) => owner === memberId && !writing.has(offset)).map(([offset]) => offset);
    const isUncounted = isWorker(memberId) && this.#random.occurs(0.5);
    const change = this.#partition.release(memberId, this.#limits, () => isUncounted);
    if (isUncounted) for (const offset of held) this.#undoDelivery(offset);
    if (change !== null) this.#writes.push({ change, records: held, types: held.map(() => RELEASE) });
    for (const record of this.#records.values()) if (record.overtaken === memberId) record.overtaken = null;
    for (const write of this.#writes) write.leftMembers = [...(write.leftMembers ?? []), memberId];
  }

  #undoDelivery(offset: number): void {
    const record = this.#records.get(offset)!;
    record.owner = null;
    record.deliveries--;
  }

  #end(record: ModelRecord, type: number): void {
    record.owner = null;
    record.isFinished = type !== RELEASE || record.deliveries >= this.#limits.deliveryCount;
    record.isDeadLetter = record.isFinished && type !== ACCEPT && this.#limits.hasDeadLetterTopic;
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
      const { lateMember = record.owner, leftMembers = [] } = write;
      if (record.owner !== lateMember && !leftMembers.includes(record.owner!)) record.overtaken = record.owner;
      this.#end(record, write.types[index]!);
    }
  }

  #expire(): void {
    const writing = new Set(this.#writes.flatMap(({ records }) => records));
    const change = this.#partition.releaseExpired(this.#limits, this.#nowMs);
    if (change !== null) this.#write(change);
    if (change !== null && this.#writes.length === 0) expect(this.#stored.length).toBeLessThanOrEqual(this.#limits.stateRanges + 1);
    for (const [offset, record] of this.#records) {
      if (record.owner === null || writing.has(offset) || record.lockedUntilMs > this.#nowMs) continue;
      this.#end(record, RELEASE);
    }
  }

  /** Another broker leads the partition. It knows only what was written. */
  #restart(): void {
    this.#writes = [];
    this.#delivered = [];
    const summary = this.#decide((means) => this.#coordinator.readSummary(partitionKey, means, true)) as { startOffset: number };
    this.#partition = this.#load();
    expect(summary.startOffset).toBe(this.#partition.startOffset);
    const skipped = [...this.#records].filter(([offset]) => offset < summary.startOffset);
    expect(skipped.filter(([, { isFinished, isDeadLetter }]) => !isFinished || isDeadLetter)).toEqual([]);
    for (const record of this.#records.values()) {
      // A delivery that nobody has acknowledged yet does not count.
      if (record.owner !== null) record.deliveries--;
      record.owner = null;
      record.overtaken = null;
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
    const state = this.#coordinator.stateOf(partitionKey)!;
    this.#stored = combineStateBatches([...this.#stored, ...stateBatches], state.startOffset);
    expect(JSON.stringify(state.stateBatches)).toBe(JSON.stringify(this.#stored));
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
