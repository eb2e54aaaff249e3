/** What a consumer group must not do: assign a partition twice in a generation, lose a commit, miss a record. */
import type { PartitionLedger } from './partition-ledger.js';

export class GroupLedger {
  readonly groupId: string;
  commits = 0;
  /** Increases when a power failure undoes unsynced commits. Responses to requests from an earlier era are ignored. */
  era = 0;
  /** Owner of each partition, by generation. */
  #owners: Map<number, Map<string, string>> = new Map();
  /** By partition, from the highest generation. */
  #lastOwners: Map<string, { generation: number; memberId: string }> = new Map();
  #committed: Map<string, number> = new Map();
  readonly #timedOut: Set<string> = new Set();
  readonly #seen: Map<string, Set<number>> = new Map();
  /** By partition: what `missing` returned last, because it is called after every event. */
  readonly #missing: Map<string, number> = new Map();

  /** In a cluster, a new coordinator does not know a generation without an assignment, and uses its number again. */
  readonly mayRepeatGenerations: boolean;
  /** Of the only coordinator. */
  restarts = 0;
  #lastAssigned = -1;

  constructor(groupId: string, { mayRepeatGenerations = false }: { mayRepeatGenerations?: boolean } = {}) {
    this.groupId = groupId;
    this.mayRepeatGenerations = mayRepeatGenerations;
  }

  get generations(): number {
    return this.#owners.size;
  }

  /** A coordinator that dies before it has written an assignment uses the number of the generation again. */
  restarted(): void {
    this.restarts++;
    for (const generation of this.#owners.keys()) if (generation > this.#lastAssigned) this.#owners.delete(generation);
    for (const [partition, { generation }] of this.#lastOwners) if (generation > this.#lastAssigned) this.#lastOwners.delete(partition);
  }

  assigned(generation: number): void {
    this.#lastAssigned = Math.max(this.#lastAssigned, generation);
  }

  owns(generation: number, memberId: string, partitions: readonly string[]): void {
    let owners = this.#owners.get(generation);
    if (owners === undefined) this.#owners.set(generation, (owners = new Map()));
    for (const partition of partitions) {
      const other = owners.get(partition);
      if (other !== undefined && other !== memberId)
        throw new Error(`${this.groupId}: in generation ${generation} ${partition} is owned by ${other} and ${memberId}`);
      owners.set(partition, memberId);
      if (generation >= (this.#lastOwners.get(partition)?.generation ?? -1)) this.#lastOwners.set(partition, { generation, memberId });
    }
  }

  /** Whether another member got the partition in a later generation. The coordinator must refuse commits of the former owner. */
  hasLaterOwner(partition: string, generation: number, memberId: string): boolean {
    const last = this.#lastOwners.get(partition);
    return last !== undefined && last.generation > generation && last.memberId !== memberId;
  }

  saw(partition: string, offset: number): void {
    let seen = this.#seen.get(partition);
    if (seen === undefined) this.#seen.set(partition, (seen = new Set()));
    seen.add(offset);
  }

  committed(partition: string, offset: number, era: number): void {
    if (era !== this.era) return;
    this.commits++;
    this.#committed.set(partition, Math.max(offset, this.lastCommit(partition)));
  }

  timedOut(partition: string, offset: number): void {
    this.#timedOut.add(`${partition}@${offset}`);
  }

  /** TCP still delivers a request whose sender has closed the connection. OffsetCommit has no sequence number, so it then undoes later commits. */
  mayArriveLate(partition: string, offset: number): boolean {
    return this.#timedOut.has(`${partition}@${offset}`);
  }

  /** The highest acknowledged commit, or -1. */
  lastCommit(partition: string): number {
    return this.#committed.get(partition) ?? -1;
  }

  get partitionsWithCommits(): string[] {
    return [...this.#committed.keys()];
  }

  /** `acknowledged`: the acknowledged offset when the request was sent. */
  found(partition: string, offset: number, acknowledged: number): void {
    if (offset < acknowledged && !this.mayArriveLate(partition, offset))
      throw new Error(`${this.groupId}: ${partition} is committed at ${offset}, and ${acknowledged} was acknowledged`);
  }

  /** A power failure undid what was not synced. Keep the offsets that were read, because consumers do not move back. */
  forget(): void {
    this.era++;
    this.#owners = new Map();
    this.#lastOwners = new Map();
    this.#committed = new Map();
  }

  /** An offset in the log that was not returned to any member; null if there is none. */
  missing(ledger: PartitionLedger): number | null {
    const { name, deletedBelow, committedEnd } = ledger;
    const seen = this.#seen.get(name);
    const last = this.#missing.get(name) ?? -1;
    if (last >= deletedBelow && last < committedEnd && seen?.has(last) !== true) return last;
    for (let offset = deletedBelow; offset < committedEnd; offset++) {
      if (seen?.has(offset) === true) continue;
      this.#missing.set(name, offset);
      return offset;
    }
    return null;
  }
}
