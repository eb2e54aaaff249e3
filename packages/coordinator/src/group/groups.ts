import type { GroupRecord } from '../group-records.js';
import type { CoordinatorRecord, GroupMetadataRecord } from '../records.js';
import type { LogPosition } from '../coordinator-core.js';
import { emptyGroup, settle, type SettledGroup } from './classic/classic-group.js';
import { groupFromRecord } from './classic/group-metadata.js';
import type { GroupEvent } from './decision.js';
import { ConsumerGroup } from './consumer/consumer-group.js';
import { groupTypeOf, type LoggedGroup, type LoggedGroupType } from './logged-group.js';
import { ShareGroup } from './share/share-group.js';
import { StreamsGroup } from './streams/streams-group.js';
import { OffsetStore } from './offsets/offset-store.js';

/** Creates a group when its first record is replayed. */
const create: Readonly<Record<LoggedGroupType, (groupId: string) => LoggedGroup>> = {
  consumer: (groupId) => new ConsumerGroup(groupId),
  share: (groupId) => new ShareGroup(groupId),
  streams: (groupId) => new StreamsGroup(groupId),
};

/**
 * The state of one coordinator. Logged: classic groups as last written, groups of other types, and offsets. Volatile: classic groups
 * with their changes since then, such as waiting requests. If a group has volatile state, that replaces its logged state.
 */
export class Groups {
  readonly offsets: OffsetStore = new OffsetStore();
  readonly #classic = new Map<string, SettledGroup>();
  readonly #live = new Map<string, SettledGroup>();
  readonly #logged = new Map<string, LoggedGroup>();

  classic(groupId: string): SettledGroup | null {
    return this.#live.get(groupId) ?? this.#classic.get(groupId) ?? null;
  }

  /** A group of any other type than classic. */
  logged(groupId: string): LoggedGroup | null {
    return this.#logged.get(groupId) ?? null;
  }

  consumer(groupId: string): ConsumerGroup | null {
    const group = this.#logged.get(groupId);
    return group instanceof ConsumerGroup ? group : null;
  }

  share(groupId: string): ShareGroup | null {
    const group = this.#logged.get(groupId);
    return group instanceof ShareGroup ? group : null;
  }

  streams(groupId: string): StreamsGroup | null {
    const group = this.#logged.get(groupId);
    return group instanceof StreamsGroup ? group : null;
  }

  get count(): number {
    let count = this.#classic.size + this.#logged.size;
    for (const groupId of this.#live.keys()) if (!this.#classic.has(groupId)) count++;
    return count;
  }

  classicGroups(): SettledGroup[] {
    const groups: SettledGroup[] = [];
    for (const [groupId, group] of this.#classic) groups.push(this.#live.get(groupId) ?? group);
    for (const [groupId, group] of this.#live) if (!this.#classic.has(groupId)) groups.push(group);
    return groups;
  }

  loggedGroups(): Iterable<LoggedGroup> {
    return this.#logged.values();
  }

  replay(record: CoordinatorRecord, at: LogPosition): void {
    switch (record.type) {
      case 'group-metadata':
        return this.#replayGroup(record);
      case 'offset-commit': {
        const { group } = record.key;
        // Offsets without a group belong to a simple group: their consumer commits without joining.
        const known = record.value === null || this.classic(group) !== null || this.#logged.has(group);
        if (!known) this.#classic.set(group, emptyGroup(group, -1));
        this.offsets.replay(record, at);
        return;
      }
      case 'foreign':
        return;
      default:
        this.#replayLogged(record);
    }
  }

  advance(event: GroupEvent): void {
    switch (event.type) {
      case 'classic-group-changed':
        this.#live.set(event.group.groupId, settle(event.group));
        return;
      case 'classic-group-removed':
        this.#live.delete(event.groupId);
        return;
      case 'target-assigned': {
        const group = this.logged(event.groupId);
        if (group !== null) group.assignedMs = event.atMs;
        return;
      }
      case 'member-id-pending':
        this.consumer(event.groupId)?.pendingJoin[event.isPending ? 'add' : 'delete'](event.memberId);
        return;
      case 'topics-compared': {
        const group = this.consumer(event.groupId);
        if (group !== null) group.comparedTopics = event.topics;
        return;
      }
      case 'regexes-matched': {
        const group = this.consumer(event.groupId);
        if (group === null) return;
        group.regexRefresh = event.refresh;
        group.regexesMatchedMs = event.atMs;
        return;
      }
      case 'regexes-due': {
        const group = this.consumer(event.groupId);
        if (group !== null) group.mayDescribe = event.mayDescribe;
        return;
      }
      case 'share-group-checked': {
        const group = this.share(event.groupId);
        if (group === null) return;
        group.comparedTopics = event.topics;
        group.initializationMs = event.initializationMs ?? group.initializationMs;
        return;
      }
      case 'streams-group-changed': {
        const group = this.streams(event.groupId);
        if (group !== null) group.live = event.live;
      }
    }
  }

  #replayGroup({ key, value }: GroupMetadataRecord): void {
    if (value === null) this.#classic.delete(key.group);
    else this.#classic.set(key.group, groupFromRecord(key.group, value));
  }

  #replayLogged(record: GroupRecord): void {
    const { groupId } = record.key;
    const type = groupTypeOf(record);
    let group = this.#logged.get(groupId);
    if (group?.type !== type) {
      if (record.value === null) return;
      group = create[type](groupId);
      this.#logged.set(groupId, group);
      // Offsets before this record made it look like a simple group.
      if (this.#classic.get(groupId)?.protocolType === null) this.#classic.delete(groupId);
    }
    group.replay(record);
    if (group.isDeleted) this.#logged.delete(groupId);
  }
}
