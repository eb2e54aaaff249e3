/** The consumer group protocol (KIP-848), with the records that it leaves in `__consumer_offsets`. */
import { decodeCoordinatorRecord } from '@millrace/coordinator';
import { partitionForGroup, RecordReader, Writer } from '@millrace/protocol/internal';
import { consumerProtocolAssignment } from '@millrace/protocol/messages/consumer-protocol-assignment';
import { consumerProtocolSubscription } from '@millrace/protocol/messages/consumer-protocol-subscription';
import type { Message, Peer } from '../peer.js';
import { OFFSETS_PARTITIONS, untilCoordinated } from './coordinators.js';
import { since, type Scenario } from './scenario.js';

const STALE_GROUP = 'of a group that is not there';

type Owned = readonly (readonly [topicId: string, partitions: number[]])[];

interface Beat {
  epoch?: number;
  instance?: string;
  topics?: string[];
  regex?: string;
  owned?: Owned;
  assignor?: string;
  rack?: string;
  timeoutMs?: number;
}

const owns = (owned: Owned) => owned.map(([topicId, partitions]) => ({ topicId, partitions }));

function heartbeat(version: number, groupId: string, memberId: string, beat: Beat): Message {
  const isJoining = (beat.epoch ?? 0) === 0;
  return {
    groupId,
    memberId,
    memberEpoch: beat.epoch ?? 0,
    instanceId: beat.instance ?? null,
    rackId: beat.rack ?? null,
    rebalanceTimeoutMs: beat.timeoutMs ?? (isJoining ? 60_000 : -1),
    subscribedTopicNames: beat.topics ?? null,
    serverAssignor: beat.assignor ?? null,
    topicPartitions: beat.owned === undefined ? (isJoining ? [] : null) : owns(beat.owned),
    ...since(version, 1, { subscribedTopicRegex: beat.regex ?? null }),
  };
}

/** Sends a heartbeat and returns the new epoch. */
async function beat(peer: Peer, version: number, group: string, member: string, about: string, fields: Beat = {}): Promise<number> {
  const answer = await peer.call('ConsumerGroupHeartbeat', version, about, heartbeat(version, group, member, fields));
  return Number(answer['memberEpoch']);
}

const describeGroup = (peer: Peer, version: number, about: string, ...groupIds: string[]): Promise<Message> =>
  peer.call('ConsumerGroupDescribe', version, about, { groupIds, includeAuthorizedOperations: false });

/** Adds the records of a group to the transcript. Times, and hashes over topic IDs, are different in each broker. */
async function recordsOf(peer: Peer, group: string, about: string): Promise<void> {
  const partition = partitionForGroup(group, OFFSETS_PARTITIONS);
  const request = {
    replicaId: -1,
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 64 << 20,
    isolationLevel: 0,
    topics: [{ topic: '__consumer_offsets', partitions: [{ partition, fetchOffset: 0, partitionMaxBytes: 64 << 20 }] }],
  };
  const records: unknown[] = [];
  for (let offset = 0, end = 1; offset < end;) {
    request.topics[0]!.partitions[0]!.fetchOffset = offset;
    const answer = await peer.until('Fetch', 4, request, ({ responses }) => Array.isArray(responses));
    const [
      {
        partitions: [fetched],
      },
    ] = answer['responses'] as [{ partitions: [{ records: Uint8Array | null; highWatermark: number }] }];
    end = fetched.highWatermark;
    if (fetched.records === null || fetched.records.length === 0) break;
    const reader = new RecordReader(fetched.records);
    while (reader.nextBatch()) {
      for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) {
        if (record.key === null || reader.isControl) continue;
        const decoded = decodeCoordinatorRecord(record.key, record.value);
        if (decoded.type !== 'foreign' && Object.values(decoded.key)[0] === group) records.push(comparable(decoded));
      }
      offset = reader.lastOffset + 1;
    }
  }
  if (records.length === 0) throw new Error(`the log of port ${peer.port} has no records of group ${group}`);
  peer.transcript.push({ api: 'ConsumerGroupHeartbeat', version: 1, about, answer: { records: records.map((record) => [record]) } });
}

function comparable(value: unknown, field = ''): unknown {
  if (typeof value === 'bigint') return value === 0n ? 'no hash' : 'a hash';
  if (/timestamp$/i.test(field) && typeof value === 'number') return value > 0 ? 'a time' : value;
  if (field === 'version') return 'an offset';
  if (Array.isArray(value)) return value.map((element) => comparable(element));
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, comparable(inner, name)]));
}

/** A consumer of the classic protocol. */
class ClassicConsumer {
  readonly #peer: Peer;
  readonly #group: string;
  readonly #name: string;
  readonly #instance: string | null;
  #memberId = '';
  #generationId = -1;

  constructor(peer: Peer, group: string, name: string, instance: string | null = null) {
    this.#peer = peer;
    this.#group = group;
    this.#name = name;
    this.#instance = instance;
  }

  async join(about: string, topics: string[], owned: number[] = []): Promise<void> {
    const writer = new Writer();
    writer.writeInt16(1);
    const ownedPartitions = owned.length === 0 ? [] : [{ topic: topics[0]!, partitions: owned }];
    consumerProtocolSubscription.encode(writer, { topics, ownedPartitions }, 1);
    const request = {
      groupId: this.#group,
      sessionTimeoutMs: 60_000,
      rebalanceTimeoutMs: 60_000,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: writer.finish() }],
      groupInstanceId: this.#instance,
    };
    for (let errorCode = 79; errorCode === 79;) {
      const answer = await this.#peer.call('JoinGroup', 9, `${this.#name} ${about}`, { ...request, memberId: this.#memberId });
      errorCode = Number(answer['errorCode']);
      if (errorCode !== 0 && errorCode !== 79) return;
      this.#memberId = String(answer['memberId']);
      this.#generationId = Number(answer['generationId']);
    }
  }

  #member(): Message {
    return { groupId: this.#group, memberId: this.#memberId, generationId: this.#generationId, groupInstanceId: this.#instance };
  }

  /** @param assigned the partitions of the topic, if the member leads the group */
  async sync(about: string, topic = '', assigned: number[] = []): Promise<void> {
    const writer = new Writer();
    writer.writeInt16(1);
    consumerProtocolAssignment.encode(writer, { assignedPartitions: [{ topic, partitions: assigned }] }, 1);
    const assignments = topic === '' ? [] : [{ memberId: this.#memberId, assignment: writer.finish() }];
    const request = { ...this.#member(), protocolType: 'consumer', protocolName: 'range', assignments };
    await this.#peer.call('SyncGroup', 5, `${this.#name} ${about}`, request);
  }

  async beat(about: string): Promise<void> {
    await this.#peer.call('Heartbeat', 4, `${this.#name} ${about}`, this.#member());
  }

  async leave(about: string): Promise<void> {
    const members = [{ memberId: this.#memberId, groupInstanceId: this.#instance }];
    await this.#peer.call('LeaveGroup', 5, `${this.#name} ${about}`, { groupId: this.#group, members });
  }
}

export const consumerGroupScenarios: readonly Scenario[] = [
  {
    name: 'a classic group changes its protocol and back',
    api: 'ConsumerGroupHeartbeat',
    async run(peer, version, tag) {
      const topic = await peer.createTopic(tag, 4);
      await untilCoordinated(peer);
      await peer.untilPublished();
      const [classic, late, next] = [
        new ClassicConsumer(peer, tag, 'the first'),
        new ClassicConsumer(peer, tag, 'the late one'),
        `${tag}-next`,
      ];
      await classic.join('joins', [tag]);
      await classic.sync('syncs', tag, [0, 1, 2, 3]);
      let epoch = await beat(peer, version, tag, next, 'one of the new protocol', { topics: [tag] });
      await describeGroup(peer, 1, 'both kinds of members', tag);
      await classic.beat('must join again');
      await classic.join('has all', [tag], [0, 1, 2, 3]);
      await classic.sync('must give up some');
      await classic.beat('has to say so');
      epoch = await beat(peer, version, tag, next, 'still waits', { epoch });
      await classic.join('has given them up', [tag], [0, 1]);
      await classic.sync('keeps the rest');
      await classic.beat('is fine');
      epoch = await beat(peer, version, tag, next, 'gets its part', { epoch });
      await classic.beat('is still fine');
      await late.join('joins', [tag]);
      await late.leave('leaves');
      epoch = await beat(peer, version, tag, next, 'sees the last change', { epoch, owned: [[topic, [2, 3]]] });
      await classic.beat('sees it too');
      await classic.join('has its part', [tag], [0, 1]);
      await classic.sync('has its part');
      await beat(peer, version, tag, next, 'the last of the new protocol leaves', { epoch: -1 });
      await peer.call('DescribeGroups', 6, 'classic again', { groups: [tag] });
      await classic.beat('learns of it');
      await classic.join('joins the classic group', [tag], [0, 1]);
      await classic.sync('leads', tag, [0, 1, 2, 3]);
      await peer.call('DescribeGroups', 6, 'stable again', { groups: [tag] });
      await recordsOf(peer, tag, 'records of a group that changes its protocol');
    },
  },
  {
    name: 'static members change the protocol of their group',
    api: 'ConsumerGroupHeartbeat',
    async run(peer, version, tag) {
      await peer.createTopic(tag, 2);
      await untilCoordinated(peer);
      await peer.untilPublished();
      const [a, b] = [new ClassicConsumer(peer, tag, 'a', 'a'), new ClassicConsumer(peer, tag, 'b', 'b')];
      await a.join('joins', [tag]);
      await a.sync('syncs', tag, [0, 1]);
      const epoch = await beat(peer, version, tag, `${tag}-a`, 'returns with the new protocol', { topics: [tag], instance: 'a' });
      await a.beat('is fenced');
      await b.join('joins', [tag]);
      await b.sync('syncs');
      await beat(peer, version, tag, `${tag}-a`, 'leaves for a while', { epoch: -2, instance: 'a' });
      await describeGroup(peer, 1, 'one is away', tag);
      const again = new ClassicConsumer(peer, tag, 'a again', 'a');
      await again.join('returns with the classic protocol', [tag]);
      await beat(peer, version, tag, `${tag}-a`, 'is fenced', { epoch, instance: 'a' });
      await again.sync('syncs');
      await peer.call('DescribeGroups', 6, 'classic', { groups: [tag] });
      await recordsOf(peer, tag, 'records of static members that change the protocol');
    },
  },
  {
    name: 'classic groups that cannot change their protocol',
    api: 'ConsumerGroupHeartbeat',
    async run(peer, version, tag) {
      await untilCoordinated(peer);
      const join = { groupId: tag, memberId: '', sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000, groupInstanceId: 'a' };
      const protocols = [{ name: 'range', metadata: new Uint8Array([0, 1, 2]) }];
      await peer.call('JoinGroup', 9, 'a worker', { ...join, protocolType: 'connect', protocols });
      await beat(peer, version, tag, `${tag}-next`, 'a group of workers', { topics: ['a'] });
      const other = `${tag}-other`;
      await peer.call('JoinGroup', 9, 'a malformed subscription', { ...join, groupId: other, protocolType: 'consumer', protocols });
      await beat(peer, version, other, `${tag}-next`, 'a malformed subscription', { topics: ['a'] });
    },
  },
  {
    name: 'members share the partitions of a topic',
    api: 'ConsumerGroupHeartbeat',
    async run(peer, version, tag) {
      const topic = await peer.createTopic(tag, 4);
      await untilCoordinated(peer);
      await peer.untilPublished();
      const [a, b] = [`${tag}-a`, `${tag}-b`];
      let epochA = await beat(peer, version, tag, a, 'the first member', { topics: [tag] });
      await describeGroup(peer, 1, 'one member', tag);
      epochA = await beat(peer, version, tag, a, 'nothing new', { epoch: epochA });
      let epochB = await beat(peer, version, tag, b, 'the second member', { topics: [tag], rack: 'r1' });
      await describeGroup(peer, 1, 'two members', tag);
      epochA = await beat(peer, version, tag, a, 'the first must give up some', { epoch: epochA, owned: [[topic, [0, 1, 2, 3]]] });
      epochB = await beat(peer, version, tag, b, 'the second has to wait', { epoch: epochB });
      epochA = await beat(peer, version, tag, a, 'the first still has them', { epoch: epochA });
      epochA = await beat(peer, version, tag, a, 'the first has given them up', { epoch: epochA, owned: [[topic, [0, 1]]] });
      epochB = await beat(peer, version, tag, b, 'the second gets them', { epoch: epochB });
      epochB = await beat(peer, version, tag, b, 'the second says so', { epoch: epochB, owned: [[topic, [2, 3]]] });
      await describeGroup(peer, 1, 'stable', tag);
      await peer.call('ListGroups', 5, 'by state', { statesFilter: ['stable'], typesFilter: ['consumer'] });
      await peer.call('DescribeGroups', 6, 'as a classic one', { groups: [tag] });
      await peer.call('DeleteGroups', 2, 'with members', { groupsNames: [tag] });
      await beat(peer, version, tag, b, 'the second leaves', { epoch: -1 });
      epochA = await beat(peer, version, tag, a, 'the first gets all', { epoch: epochA });
      await beat(peer, version, tag, a, 'an epoch too high', { epoch: epochA + 1 });
      await beat(peer, version, tag, a, 'a lost response', { epoch: epochA - 1, owned: [[topic, [0]]] });
      await beat(peer, version, tag, a, 'an old epoch with others', { epoch: epochA - 1, owned: [[topic, [9]]] });
      await beat(peer, version, tag, a, 'an old epoch without any', { epoch: 1, owned: [] });
      await beat(peer, version, tag, a, 'joins once more', { topics: [tag] });
      await beat(peer, version, tag, a, 'another topic', { epoch: epochA, topics: [`${tag}-nowhere`] });
      await describeGroup(peer, 1, 'without a topic', tag);
      await beat(peer, version, tag, a, 'the last leaves', { epoch: -1 });
      await describeGroup(peer, 1, 'empty', tag);
      await recordsOf(peer, tag, 'records of members that share a topic');
      await peer.call('DeleteGroups', 2, 'without members', { groupsNames: [tag] });
      await recordsOf(peer, tag, 'records of a deleted group');
      await describeGroup(peer, 1, 'deleted', tag);
    },
  },
  {
    name: 'static members',
    api: 'ConsumerGroupHeartbeat',
    async run(peer, version, tag) {
      await peer.createTopic(tag, 3);
      await untilCoordinated(peer);
      await peer.untilPublished();
      const [a, b, c] = [`${tag}-a`, `${tag}-b`, `${tag}-c`];
      const epoch = await beat(peer, version, tag, a, 'a static member', { topics: [tag], instance: 'one' });
      await beat(peer, version, tag, b, 'its instance is in use', { topics: [tag], instance: 'one' });
      await beat(peer, version, tag, a, 'leaves for a while', { epoch: -2, instance: 'one' });
      await describeGroup(peer, 1, 'one that may return', tag);
      const next = await beat(peer, version, tag, b, 'returns', { topics: [tag], instance: 'one' });
      await beat(peer, version, tag, a, 'is fenced', { epoch, instance: 'one' });
      await beat(peer, version, tag, b, 'an unknown instance', { epoch: next, instance: 'two' });
      await beat(peer, version, tag, b, 'without its instance', { epoch: next });
      await beat(peer, version, tag, c, 'another instance', { topics: [tag], instance: 'two' });
      await beat(peer, version, tag, b, 'leaves as another', { epoch: -1, instance: 'two' });
      await beat(peer, version, tag, b, 'leaves for good', { epoch: -1, instance: 'one' });
      await describeGroup(peer, 1, 'one is left', tag);
      await recordsOf(peer, tag, 'records of static members');
    },
  },
  {
    name: 'invalid heartbeats',
    api: 'ConsumerGroupHeartbeat',
    async run(peer, version, tag) {
      await untilCoordinated(peer);
      const ask = (about: string, changed: Message, fields: Beat = { topics: ['a'] }) =>
        peer.call('ConsumerGroupHeartbeat', version, about, { ...heartbeat(version, tag, `${tag}-a`, fields), ...changed });
      await ask('no group', { groupId: '' });
      await ask('no member', { memberId: '', memberEpoch: 1 });
      await ask('no member that leaves', { memberId: '', memberEpoch: -1 });
      await ask('an empty instance', { instanceId: '' });
      await ask('an empty rack', { rackId: ' ' });
      await ask('no rebalance timeout', { rebalanceTimeoutMs: -1 });
      await ask('no partitions', { topicPartitions: null });
      await ask('partitions at the start', { topicPartitions: [{ topicId: 'u0j_PHPfTMeWgNXSQcLtZA', partitions: [0] }] });
      await ask('no topics', { subscribedTopicNames: null });
      await ask('epoch -2 without an instance', { memberEpoch: -2 });
      await ask('epoch -3', { memberEpoch: -3 });
      await ask('an unknown assignor', { serverAssignor: 'magic' });
      await ask(STALE_GROUP, { memberEpoch: 1 });
      await ask(`leaves ${STALE_GROUP}`, { memberEpoch: -1 });
      await ask('a good one', {});
      await ask('an unknown member', { memberId: `${tag}-z`, memberEpoch: 1 });
      await ask('an unknown member that leaves', { memberId: `${tag}-z`, memberEpoch: -1 });
      await ask('the assignor range', { memberEpoch: 2, serverAssignor: 'range' });
      await describeGroup(peer, 1, 'with range', tag);
    },
  },
  {
    name: 'regular expressions',
    api: 'ConsumerGroupHeartbeat',
    async run(peer, version, tag) {
      if (version === 0) return;
      await peer.createTopic(`${tag}-one`, 1);
      await peer.createTopic(`${tag}-two`, 1);
      await untilCoordinated(peer);
      await peer.untilPublished();
      await beat(peer, version, tag, `${tag}-a`, 'a bad pattern', { regex: '(' });
      await beat(peer, version, tag, `${tag}-a`, 'a pattern of Java', { regex: 'a(?=b)' });
      const epoch = await beat(peer, version, tag, `${tag}-a`, 'a pattern', { regex: `${tag}-o.[e]` });
      const isResolved = ({ groups }: Message): boolean => (groups as { groupEpoch: number }[])[0]!.groupEpoch > 1;
      await peer.until('ConsumerGroupDescribe', 1, { groupIds: [tag], includeAuthorizedOperations: false }, isResolved);
      const next = await beat(peer, version, tag, `${tag}-a`, 'the topics are known', { epoch });
      await describeGroup(peer, 1, 'with a pattern', tag);
      await beat(peer, version, tag, `${tag}-b`, 'another with this pattern', { regex: `${tag}-o.[e]` });
      await beat(peer, version, tag, `${tag}-a`, 'names instead', {
        epoch: next,
        regex: '',
        topics: [`${tag}-two`],
        timeoutMs: 60_000,
        owned: [],
      });
      await describeGroup(peer, 1, 'names and a pattern', tag);
      await recordsOf(peer, tag, 'records of patterns');
    },
  },
  {
    name: 'offsets of members',
    api: 'ConsumerGroupHeartbeat',
    async run(peer, version, tag) {
      const topicId = await peer.createTopic(tag, 2);
      await untilCoordinated(peer);
      await peer.untilPublished();
      const member = `${tag}-a`;
      const epoch = await beat(peer, version, tag, member, 'joins', { topics: [tag] });
      const commit = (about: string, apiVersion: number, memberId: string, memberEpoch: number) =>
        peer.call('OffsetCommit', apiVersion, about, {
          groupId: tag,
          generationIdOrMemberEpoch: memberEpoch,
          memberId,
          topics: [
            {
              ...(apiVersion >= 10 ? { topicId } : { name: tag }),
              partitions: [{ partitionIndex: 0, committedOffset: 3, committedLeaderEpoch: 0, committedMetadata: '' }],
            },
          ],
        });
      const fetch = (about: string, memberId: string | null, memberEpoch: number) =>
        peer.call('OffsetFetch', 9, about, { groups: [{ groupId: tag, memberId, memberEpoch, topics: null }], requireStable: false });
      for (const apiVersion of [8, 9, 10]) {
        await commit(`version ${apiVersion}`, apiVersion, member, epoch);
        await commit(`version ${apiVersion}, an epoch too high`, apiVersion, member, epoch + 1);
        await commit(`version ${apiVersion}, an old epoch`, apiVersion, member, epoch - 1);
        await commit(`version ${apiVersion}, an unknown member`, apiVersion, `${tag}-z`, epoch);
        await commit(`version ${apiVersion}, nobody`, apiVersion, '', -1);
      }
      await fetch('its own', member, epoch);
      await fetch('an epoch too high', member, epoch + 1);
      await fetch('an unknown member', `${tag}-z`, epoch);
      await fetch('a tool', null, -1);
      await peer.call('OffsetDelete', 0, 'in use', { groupId: tag, topics: [{ name: tag, partitions: [{ partitionIndex: 0 }] }] });
      await beat(peer, version, tag, member, 'leaves', { epoch: -1 });
      await commit('nobody, when the group is empty', 9, '', -1);
      await peer.call('OffsetDelete', 0, 'not in use', { groupId: tag, topics: [{ name: tag, partitions: [{ partitionIndex: 0 }] }] });
    },
  },
  {
    name: 'groups that cannot be described',
    api: 'ConsumerGroupDescribe',
    async run(peer, version, tag) {
      await untilCoordinated(peer);
      await describeGroup(peer, version, 'none');
      await describeGroup(peer, version, 'one that is not there', tag);
      await peer.createTopic(tag);
      // Kafka describes only groups that are in the log. A member alone is not.
      const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }];
      const offsets = { groupId: `${tag}-classic`, generationIdOrMemberEpoch: -1, memberId: '', topics: [{ name: tag, partitions }] };
      await peer.call('OffsetCommit', 8, 'a classic group', offsets);
      await describeGroup(peer, version, 'a classic one', `${tag}-classic`);
    },
  },
];
