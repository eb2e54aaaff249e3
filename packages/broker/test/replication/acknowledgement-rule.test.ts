import { expect, test } from 'vitest';
import { acknowledgeableOffset, type WriteFacts } from '../../src/replication/acknowledgement-rule.js';

const log = { writtenOffset: 30, durableOffset: 20, config: { flushMessages: Infinity } };
const flushingLog = { ...log, config: { flushMessages: 1 } };
const usual: WriteFacts = { log, isSyncRequired: false, followersOffset: 10, isUnderMinIsr: false, gate: 'open' };

test.each<[string, Partial<WriteFacts>, [all: number | null, passed: number, held: number]]>([
  ['only acks=all waits for the followers', {}, [10, 30, 30]],
  ['a leader without followers acknowledges what it has written', { followersOffset: Infinity }, [30, 30, 30]],
  ['followers that are ahead do not replace the write of the leader', { followersOffset: 40, gate: 'mayBeFenced' }, [30, 30, 30]],
  ['a follower that has not fetched yet holds acks=all back', { followersOffset: -1 }, [-1, 30, 30]],
  ['only acks=all waits for the sync of replicas on one machine', { isSyncRequired: true, followersOffset: 30 }, [20, 30, 30]],
  ['a sync does not replace the followers', { isSyncRequired: true }, [10, 30, 30]],
  ['every write waits for its sync with flush.messages=1', { log: flushingLog, followersOffset: 30 }, [20, 20, 20]],
  ['min.insync.replicas stops only acks=all', { isUnderMinIsr: true }, [null, 30, 30]],
  ['a handover makes the writes that it holds wait for the followers', { gate: 'closed' }, [10, 30, 10]],
  ['a handover goes on below min.insync.replicas', { gate: 'closed', isUnderMinIsr: true }, [null, 30, 10]],
  ['a handover does not replace flush.messages=1', { gate: 'closed', log: flushingLog, followersOffset: 30 }, [20, 20, 20]],
  ['a handover adds no sync to acks=1', { gate: 'closed', isSyncRequired: true, followersOffset: 30 }, [20, 30, 30]],
  ['a possible fence makes every write wait for the followers', { gate: 'mayBeFenced' }, [10, 10, 10]],
])('%s', (_, changes, expected) => {
  const facts = { ...usual, ...changes };
  expect((['all', 'passed', 'held'] as const).map((kind) => acknowledgeableOffset(kind, facts))).toEqual(expected);
});
