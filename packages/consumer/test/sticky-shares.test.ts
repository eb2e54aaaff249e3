import { expect, test } from 'vitest';
import { assignors, type GroupMember } from '../src/index.js';

const ofT = (...partitions: number[]) => partitions.map((partition) => ({ topic: 't', partition }));
const member = { groupInstanceId: null, topics: ['t'], ownedPartitions: [], generation: 1 };

test.each<[string, Partial<GroupMember>, number[], number[]]>([
  ['keeps its partition', { ownedPartitions: ofT(0) }, [1], [0]],
  ['loses a partition of a topic that it has left', { ownedPartitions: ofT(0), topics: ['u'] }, [0, 1], []],
  ['loses a partition that no longer exists', { ownedPartitions: ofT(7) }, [0], [1]],
  ['comes first if only it is static', { groupInstanceId: 'z' }, [1], [0]],
])('the second member %s', (_, second, a, b) => {
  const members = [
    { ...member, memberId: 'a' },
    { ...member, memberId: 'b', ...second },
  ];
  for (const order of [members, members.toReversed()])
    expect(Object.fromEntries(assignors.sticky.assign(order, new Map([['t', 2]])))).toEqual({ a: ofT(...a), b: ofT(...b) });
});
