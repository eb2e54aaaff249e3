/** Bugs that the simulated rebalances and share groups must find. */
import { assignors } from '@millrace/consumer';
import { GroupCoordinator, type CoordinatorRecord, type LogPosition, ShareCoordinator } from '@millrace/coordinator';
import { testThatTheseAreFound } from './finding-bugs.js';
import { replaced } from './planted-bugs.js';
import { runQuietGroup } from './quiet-groups.js';
import { runRebalances } from './rebalances.js';
import { runSharing } from './sharing.js';

testThatTheseAreFound(
  [
    {
      name: 'the leader assigns partitions that their owners have not given up',
      likelySeed: 14,
      found: /was read by/,
      plant: () =>
        replaced(assignors['cooperative-sticky'], 'assign', () => (members, counts) => {
          const shares = assignors.sticky.assign(members, counts);
          // The leader holds back what has an owner, whatever the assignor returns.
          for (const member of members) member.ownedPartitions = [];
          return shares;
        }),
    },
  ],
  (seed) => runQuietGroup(seed),
  100,
);

testThatTheseAreFound(
  [
    {
      name: 'the coordinator forgets which partitions a member has yet to give up',
      likelySeed: 5,
      found: /is owned by|a former owner could commit/,
      plant: () =>
        replaced(
          GroupCoordinator.prototype,
          'replay',
          (replay) =>
            function (this: GroupCoordinator, record: CoordinatorRecord, at: LogPosition) {
              if (record.type === 'consumer-group-current-member-assignment' && record.value !== null)
                replay.call(this, { ...record, value: { ...record.value, partitionsPendingRevocation: [] } }, at);
              else replay.call(this, record, at);
            },
        ),
    },
  ],
  (seed, options) => runRebalances(seed, options, 'consumer'),
);

testThatTheseAreFound(
  [
    {
      name: 'acknowledgements are confirmed and not written',
      found: /was accepted twice/,
      plant: () =>
        replaced(
          ShareCoordinator.prototype,
          'write',
          (write) =>
            function (this: ShareCoordinator, ...request) {
              return { ...write.apply(this, request), records: [] };
            },
        ),
    },
  ],
  runSharing,
);
