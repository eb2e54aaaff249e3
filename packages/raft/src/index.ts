/**
 * The KRaft quorum as a pure state machine: events in, effects out. It uses no clock, disk or network.
 *
 * How a node drives it:
 *
 *     const raft = new Raft({ node, clusterId, voterHistory, quorumState, log, timeouts, random, ... });
 *     const run = (event) => {
 *       const { effects, deadline } = raft.step(event, now);
 *       for (const effect of effects) execute it, in order (see `RaftEffect`)
 *       set one timer for `deadline`, which runs { type: 'tick' }
 *     };
 *     run({ type: 'start' });
 *
 * A single voter becomes leader at once: `start` returns persistQuorumState, becameLeader and append (LeaderChange). The driver builds
 * the control batch with `controlBatch`, appends it, sends `logAppended`, syncs, sends `logFlushed`, and gets `highWatermark`. Batches of
 * the controller work the same way, and its responses are sent when the high watermark has passed them.
 *
 * `voterHistory` starts with the voters of the latest snapshot, which can be the bootstrap snapshot, or with the static voters. Then come
 * the KRAFT_VOTERS and KRAFT_VERSION control records of the log (see `controlRecordFrom`, `readSnapshot`). `log.snapshots` does not include
 * the bootstrap snapshot.
 * Never call `step` while effects are being executed: queue the event and pass it afterwards.
 */
export * from './generated/index.js';
export * from './voter-set.js';
export type { VotersEntry } from './voter-history.js';
export * from './raft-messages.js';
export * from './quorum-state.js';
export * from './raft-api.js';
export { Raft } from './raft.js';
export { describeQuorum } from './describe-quorum.js';
export {
  controlBatch,
  type ControlBatchPosition,
  type ControlRecordBytes,
  controlRecordBytes,
  controlRecordFrom,
  type ReadControlRecord,
} from './control-records.js';
export {
  bootstrapSnapshotId,
  readSnapshot,
  type SnapshotContent,
  SnapshotError,
  snapshotFileName,
  snapshotIdFromFileName,
  writeSnapshot,
} from './snapshot-file.js';
