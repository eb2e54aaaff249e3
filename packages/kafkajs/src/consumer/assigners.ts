/** `AssignerProtocol` and `PartitionAssigners`. Their bytes and names are those of kafkajs, so that one group can have members of both. */
import { type MessageCodec, Reader, Writer } from '@millrace/protocol/internal';
import { consumerProtocolAssignment } from '@millrace/protocol/messages/consumer-protocol-assignment';
import { consumerProtocolSubscription } from '@millrace/protocol/messages/consumer-protocol-subscription';
import { asBuffer } from '../codecs.js';
import type { Assignment, ISerializer, MemberAssignment, MemberMetadata, PartitionAssigner } from '../types/consumer.js';

const NO_DATA = Buffer.alloc(0);
const VERSION_BYTES = 2;

export const AssignerProtocol: { MemberMetadata: ISerializer<MemberMetadata>; MemberAssignment: ISerializer<MemberAssignment> } = {
  MemberMetadata: {
    encode: ({ version, topics, userData }) => encode(consumerProtocolSubscription, version, { topics, userData: dataOf(userData) }),
    decode(bytes) {
      const reader = new Reader(bytes);
      const version = reader.readInt16();
      const { topics, userData } = consumerProtocolSubscription.decode(reader, 0);
      return { version, topics: [...topics], userData: (userData && asBuffer(userData))! };
    },
  },
  MemberAssignment: {
    encode({ version, assignment, userData }) {
      const assignedPartitions = Object.entries(assignment).map(([topic, partitions]) => ({ topic, partitions }));
      return encode(consumerProtocolAssignment, version, { assignedPartitions, userData: dataOf(userData) });
    },
    decode(bytes) {
      if (bytes.length < VERSION_BYTES) return null;
      const reader = new Reader(bytes);
      const version = reader.readInt16();
      const { assignedPartitions, userData } = consumerProtocolAssignment.decode(reader, 0);
      const assignment = Object.fromEntries(assignedPartitions.map(({ topic, partitions }) => [topic, [...partitions]]));
      return { version, assignment, userData: (userData && asBuffer(userData))! };
    },
  },
};

/** Deals the partitions of the leader's topics to the members in the order of their IDs. Programs spread it to change its name or version. */
const roundRobin: PartitionAssigner = ({ cluster }) => ({
  name: 'RoundRobinAssigner',
  version: 0,
  protocol({ topics }) {
    return { name: this.name, metadata: AssignerProtocol.MemberMetadata.encode({ version: this.version, topics, userData: NO_DATA }) };
  },
  async assign({ members, topics }) {
    const memberIds = members.map(({ memberId }) => memberId).toSorted();
    const shares: Assignment[] = [];
    let turn = 0;
    for (const topic of topics) {
      for (const { partitionId } of cluster.findTopicPartitionMetadata(topic)) {
        const share = (shares[turn++ % memberIds.length] ??= Object.create(null) as Assignment);
        (share[topic] ??= []).push(partitionId);
      }
    }
    return shares.map((assignment, index) => ({
      memberId: memberIds[index]!,
      memberAssignment: AssignerProtocol.MemberAssignment.encode({ version: this.version, assignment, userData: NO_DATA }),
    }));
  },
});

export const PartitionAssigners: { roundRobin: PartitionAssigner } = { roundRobin };

/** The version is the assigner's own number. The fields are always those of version 0. */
function encode<Message>(codec: MessageCodec<Message>, version: number, message: Message): Buffer {
  const writer = new Writer();
  writer.writeInt16(version);
  codec.encode(writer, message, 0);
  return Buffer.from(writer.finish());
}

function dataOf(userData: Buffer | string | null = NO_DATA): Uint8Array | null {
  return typeof userData === 'string' ? Buffer.from(userData) : userData;
}
