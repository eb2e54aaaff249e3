/**
 * What a client needs for each API: one guard per row of `handlers/table.ts`. With an authorizer, an API without a guard is refused, so no handler
 * can be forgotten.
 */
import { AclOperation } from '@millrace/protocol';
import { CloseConnection } from '../handlers/handler.js';
import type { ListenerKind } from '../handlers/table.js';
import * as cluster from './cluster-guards.js';
import * as groups from './group-guards.js';
import { type AnyGuard, type Guard, type GuardContext, guard, ofNodes, onCluster, onGroup } from './guard.js';
import type { Access } from './node-authorizer.js';
import * as shares from './share-guards.js';
import * as streams from './streams-guards.js';
import * as topics from './topic-guards.js';

const { ALTER, ALTER_CONFIGS, CLUSTER_ACTION, DESCRIBE, DESCRIBE_CONFIGS, READ } = AclOperation;

/** For everybody. */
const open: AnyGuard = guard(() => null);
/** The handler checks each topic or token itself, because the request does not name all of them. */
const byHandler: AnyGuard = open;

const withCode = (_: unknown, errorCode: number) => ({ throttleTimeMs: 0, errorCode });
const inQuorum: AnyGuard = ofNodes((_, errorCode) => ({ throttleTimeMs: 0, errorCode, topics: [], responses: [] }));

/** By API key, for listeners of brokers. Those of controllers differ only in `onControllers`. */
const guards: Readonly<Record<number, AnyGuard>> = {
  0: topics.produceGuard,
  1: byHandler,
  2: topics.listOffsetsGuard,
  3: byHandler,
  8: groups.offsetCommitGuard,
  9: groups.offsetFetchGuard,
  10: groups.findCoordinatorGuard,
  11: groups.joinGroupGuard,
  12: onGroup(READ, withCode),
  13: onGroup(READ, (_, errorCode) => ({ errorCode, members: [] })),
  14: onGroup(READ, (_, errorCode) => ({ errorCode, assignment: new Uint8Array(0) })),
  15: groups.describeGroupsGuard,
  16: groups.listGroupsGuard,
  17: open,
  18: open,
  19: cluster.createTopicsGuard,
  20: cluster.deleteTopicsGuard,
  21: topics.deleteRecordsGuard,
  22: groups.initProducerIdGuard,
  23: topics.offsetForLeaderEpochGuard,
  24: groups.addPartitionsToTxnGuard,
  25: groups.addOffsetsToTxnGuard,
  26: groups.endTxnGuard,
  27: cluster.writeTxnMarkersGuard,
  28: groups.txnOffsetCommitGuard,
  29: onCluster(DESCRIBE, (_, errorCode) => ({ throttleTimeMs: 0, errorCode, errorMessage: null, resources: [] })),
  30: cluster.decidedOnCluster(30, ALTER),
  31: cluster.decidedOnCluster(31, ALTER),
  32: cluster.describeConfigsGuard,
  33: cluster.alterConfigsGuard,
  34: cluster.alterReplicaLogDirsGuard,
  35: onCluster(DESCRIBE, (_, errorCode) => ({ throttleTimeMs: 0, errorCode, results: [] })),
  36: open,
  37: cluster.createPartitionsGuard,
  38: byHandler,
  39: open,
  40: open,
  41: byHandler,
  42: groups.deleteGroupsGuard,
  43: cluster.decidedOnCluster(43, ALTER),
  44: cluster.alterConfigsGuard,
  45: cluster.decidedOnCluster(45, ALTER),
  46: cluster.decidedOnCluster(46, DESCRIBE),
  47: groups.offsetDeleteGuard,
  48: onCluster(DESCRIBE_CONFIGS, (_, errorCode) => ({ throttleTimeMs: 0, errorCode, errorMessage: null, entries: null })),
  49: cluster.decidedOnCluster(49, ALTER_CONFIGS),
  50: onCluster(DESCRIBE, (_, errorCode) => ({ throttleTimeMs: 0, errorCode, errorMessage: null, results: [] })),
  51: cluster.decidedOnCluster(51, ALTER),
  52: inQuorum,
  53: inQuorum,
  54: inQuorum,
  55: onCluster(DESCRIBE, (_, errorCode) => ({ errorCode, errorMessage: null, topics: [], nodes: [] })),
  56: cluster.decidedOnCluster(56, CLUSTER_ACTION),
  57: cluster.decidedOnCluster(57, ALTER),
  58: ofNodes((_, errorCode) => ({ responseData: null, errorCode })),
  59: inQuorum,
  60: open,
  61: topics.describeProducersGuard,
  62: cluster.decidedOnCluster(62, CLUSTER_ACTION),
  63: cluster.decidedOnCluster(63, CLUSTER_ACTION),
  64: cluster.decidedOnCluster(64, ALTER),
  65: groups.describeTransactionsGuard,
  66: groups.listTransactionsGuard,
  67: cluster.decidedOnCluster(67, CLUSTER_ACTION),
  68: groups.newHeartbeatGuard,
  69: groups.newGroupDescribeGuard,
  70: cluster.decidedOnCluster(70, CLUSTER_ACTION),
  71: open,
  72: open,
  73: cluster.decidedOnCluster(73, CLUSTER_ACTION),
  74: onCluster(DESCRIBE_CONFIGS, (_, errorCode) => ({ throttleTimeMs: 0, errorCode, configResources: [] })),
  75: byHandler,
  76: groups.newHeartbeatGuard,
  77: groups.newGroupDescribeGuard,
  78: shares.shareSessionGuard,
  79: shares.shareSessionGuard,
  80: cluster.decidedOnCluster(80, ALTER),
  81: cluster.decidedOnCluster(81, ALTER),
  82: ofNodes(withCode),
  83: shares.shareGroupStateGuard,
  84: shares.shareGroupStateGuard,
  85: shares.shareGroupStateGuard,
  86: shares.shareGroupStateGuard,
  87: shares.shareGroupStateGuard,
  88: streams.streamsGroupHeartbeatGuard,
  89: streams.streamsGroupDescribeGuard,
  90: shares.describeShareGroupOffsetsGuard,
  91: shares.alterShareGroupOffsetsGuard,
  92: shares.deleteShareGroupOffsetsGuard,
  94: cluster.decidedOnCluster(94, ALTER),
};

const onControllers: Readonly<Record<number, AnyGuard>> = {
  1: inQuorum,
  60: onCluster(ALTER, (_, errorCode) => ({ throttleTimeMs: 0, errorCode, errorMessage: null, clusterId: '', brokers: [] })),
};

export function guardOf(kind: ListenerKind, apiKey: number): AnyGuard | undefined {
  return (kind === 'controller' ? onControllers[apiKey] : undefined) ?? guards[apiKey];
}

/** What a handler does with a request. */
type Run = (request: unknown) => unknown;

/** Runs a request as far as it is allowed, and completes its response with the errors for the rest. */
export function runAllowed(access: Access, kind: ListenerKind, apiKey: number, request: unknown, context: GuardContext, run: Run): unknown {
  if (access.isUnlimited) return run(request);
  const check = guardOf(kind, apiKey) as unknown as Guard<object, unknown> | undefined;
  if (check === undefined) throw new CloseConnection(`there is no rule who may use API key ${apiKey}`);
  const screened = check(access, request as never, context);
  if (screened === null) return run(request);
  const response = screened.request === null ? null : run(screened.request);
  return response instanceof Promise ? response.then((ready) => screened.complete(ready)) : screened.complete(response);
}
