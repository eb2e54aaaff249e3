/** BrokerHeartbeat: extends a broker's session, and moves it from fenced to active and through its controlled shutdown. */
import {
  type BrokerRegistration,
  metadataRecord,
  type MetadataRecord,
  supportsCordonedLogDirs,
  supportsDirectoryAssignment,
} from '@millrace/metadata';
import { ErrorCode } from '@millrace/protocol/internal';
import type { BrokerHeartbeatRequest, BrokerHeartbeatResponse } from '@millrace/protocol/messages/broker-heartbeat';
import type { ControllerState } from './controller-state.js';
import { type ControllerEvent, type Decision, type DecisionContext, refusal } from './decision.js';
import { beginControlledShutdown, confirmLeader, fenceBroker, leaveDirectories, unfenceBroker } from './leadership-changes.js';

type BrokerState = 'fenced' | 'unfenced' | 'controlledShutdown' | 'shutdownNow';

export function brokerHeartbeat(
  state: ControllerState,
  request: BrokerHeartbeatRequest,
  context: DecisionContext,
): Decision<BrokerHeartbeatResponse> {
  const broker = state.image.brokers.get(request.brokerId);
  if (broker === undefined) return refused(ErrorCode.BROKER_ID_NOT_REGISTERED);
  if (broker.epoch !== request.brokerEpoch) return refused(ErrorCode.STALE_BROKER_EPOCH);
  const current = currentState(broker);
  const offline = newlyOffline(state, request, broker);
  const wanted = nextState(state, request, broker, current);
  // First the image must have the failed directories, so that no replica in them is elected. The next heartbeat unfences the broker.
  const next = current === 'fenced' && wanted === 'unfenced' && offline.length > 0 ? 'fenced' : wanted;
  const records = next === current ? [] : transition(state, broker, next, context.now);
  if (next === 'unfenced' && current === next && state.sessions.isInDoubt(broker.id)) records.push(...confirmLeader(state, broker.id));
  records.push(...directoryRecords(state, request, broker, offline));
  return {
    records,
    events: heartbeatEvents(request, next, current, context.nextOffset + records.length - 1),
    response: {
      throttleTimeMs: 0,
      errorCode: ErrorCode.NONE,
      isCaughtUp: request.currentMetadataOffset >= broker.epoch,
      isFenced: next === 'fenced' || next === 'shutdownNow',
      shouldShutDown: next === 'shutdownNow',
    },
  };
}

function refused(errorCode: number): Decision<BrokerHeartbeatResponse> {
  return refusal({ throttleTimeMs: 0, errorCode, isCaughtUp: false, isFenced: true, shouldShutDown: false });
}

function currentState(broker: BrokerRegistration): BrokerState {
  if (broker.fenced) return 'fenced';
  return broker.inControlledShutdown ? 'controlledShutdown' : 'unfenced';
}

function nextState(state: ControllerState, request: BrokerHeartbeatRequest, broker: BrokerRegistration, current: BrokerState): BrokerState {
  const { wantFence, wantShutDown } = request;
  switch (current) {
    case 'fenced':
      if (wantShutDown) return 'shutdownNow';
      return !wantFence && request.currentMetadataOffset >= broker.epoch ? 'unfenced' : 'fenced';
    case 'unfenced':
      if (wantFence) return wantShutDown ? 'shutdownNow' : 'fenced';
      if (!wantShutDown) return 'unfenced';
      return leadsSomething(state, broker.id) ? 'controlledShutdown' : 'shutdownNow';
    default:
      return mayGo(state, broker.id) ? 'shutdownNow' : 'controlledShutdown';
  }
}

function leadsSomething(state: ControllerState, brokerId: number): boolean {
  for (const topic of state.image.topics.byId.values()) {
    if (topic.partitions.some((partition) => partition.leader === brokerId)) return true;
  }
  return false;
}

// A broker may shut down when all active brokers know the new leaders. Until then they still send clients to it.
function mayGo(state: ControllerState, brokerId: number): boolean {
  if (leadsSomething(state, brokerId)) return false;
  let lowest = Infinity;
  for (const broker of state.image.brokers.values()) {
    if (!broker.fenced && !broker.inControlledShutdown) lowest = Math.min(lowest, state.sessions.metadataOffset(broker.id));
  }
  const needed = state.sessions.shutdownOffset(brokerId);
  // A new controller does not know when the shutdown began, so the brokers must have read everything that it has replayed.
  return lowest >= (needed === Infinity ? state.image.offset : needed);
}

function transition(state: ControllerState, { id, epoch, fenced }: BrokerRegistration, next: BrokerState, now: number): MetadataRecord[] {
  switch (next) {
    case 'unfenced':
      return unfenceBroker(state, id, epoch);
    case 'controlledShutdown':
      return beginControlledShutdown(state, id, epoch, now);
    default:
      // A fenced broker needs no record when it shuts down.
      return fenced ? [] : fenceBroker(state, id, epoch, now);
  }
}

/** The failed log directories that the image still has. */
function newlyOffline(
  { image }: ControllerState,
  { offlineLogDirs }: BrokerHeartbeatRequest,
  { directories }: BrokerRegistration,
): string[] {
  if (!supportsDirectoryAssignment(image.metadataVersion)) return [];
  return directories.filter((directory) => offlineLogDirs?.includes(directory) === true);
}

function directoryRecords(
  state: ControllerState,
  request: BrokerHeartbeatRequest,
  broker: BrokerRegistration,
  offline: readonly string[],
): MetadataRecord[] {
  const { metadataVersion } = state.image;
  const { id: brokerId, epoch: brokerEpoch, directories } = broker;
  const records: MetadataRecord[] = [];
  if (offline.length > 0) {
    records.push(...leaveDirectories(state, brokerId, offline));
    const logDirs = directories.filter((directory) => !offline.includes(directory));
    records.push(metadataRecord('BrokerRegistrationChangeRecord', 2, { brokerId, brokerEpoch, logDirs }));
  }
  const cordoned = request.cordonedLogDirs ?? null;
  if (cordoned !== null && supportsCordonedLogDirs(metadataVersion) && !sameTexts(cordoned, broker.cordonedDirectories)) {
    records.push(metadataRecord('BrokerRegistrationChangeRecord', 3, { brokerId, brokerEpoch, cordonedLogDirs: cordoned }));
  }
  return records;
}

function sameTexts(a: readonly string[], b: readonly string[] | null): boolean {
  return b !== null && a.length === b.length && a.every((text) => b.includes(text));
}

function heartbeatEvents(request: BrokerHeartbeatRequest, next: BrokerState, current: BrokerState, lastOffset: number): ControllerEvent[] {
  const { brokerId } = request;
  if (next === 'shutdownNow') return [{ type: 'sessionEnded', brokerId }];
  const events: ControllerEvent[] = [{ type: 'brokerContact', brokerId, metadataOffset: request.currentMetadataOffset }];
  if (next === 'controlledShutdown' && current !== next) events.push({ type: 'shutdownBegan', brokerId, offset: lastOffset });
  return events;
}
