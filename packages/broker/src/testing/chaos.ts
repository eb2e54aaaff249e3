/** Chooses faults that clients also meet in a healthy cluster: during a rolling restart, a deployment, or a short network outage. */
import { checkedNumber, checkOptionNames, valueText } from '@millrace/config/options';
import { AcknowledgeType } from '@millrace/coordinator';
import { logFailure } from '@millrace/platform/log-failure';
import { BATCH_HEADER_BYTES, batchBaseSequence, type Decoded, murmur2 } from '@millrace/protocol/internal';
import type { ProduceRequest } from '@millrace/protocol/messages/produce';
import type { RequestContext } from '../apis/handler.js';
import type { NodeServices } from '../apis/services.js';
import type { ClientConnection } from '../network/client-connection.js';
import { tryEvict, tryMoveLeader, tryRebalance } from './disruptions.js';
import type { EmbeddedNodes } from './embedded-nodes.js';
import { checkString, type FaultApi, type FaultError } from './fault-rule.js';
import type { ActiveRule } from './faulty-request.js';

export interface ChaosOptions {
  seed: number;
  /** The probability of a fault for a request, from 0 to 1, outside the pauses that follow faults. Default 0.1. */
  rate?: number;
  /** Only requests of clients with this client ID get faults. */
  clientId?: string;
}

export interface ChaosEvent {
  readonly fault: 'dropRequest' | 'dropResponse' | 'redeliver' | 'delay' | 'rebalance' | 'evictMember' | 'moveLeader' | FaultError;
  readonly api: FaultApi;
  readonly clientId: string;
  /** The group of the request, or the first topic of a Produce request. Otherwise empty. */
  readonly resource: string;
  /** The number of the request among those with this API, client ID and resource, from 1. */
  readonly request: number;
}

export interface Chaos {
  /** What chaos has done, oldest first. It keeps the last 10,000 events. */
  readonly events: readonly ChaosEvent[];
  /** The seed and one line for each event. */
  report(): string;
  stop(): void;
}

/** The fields that chaos reads, of the requests that have them. */
interface Request extends Partial<Pick<Decoded<ProduceRequest>, 'topicData'>> {
  readonly groupId?: string | null;
  readonly memberId?: string | null;
  readonly topics?: readonly RequestTopic[] | null;
}

interface RequestTopic {
  readonly name: string;
  readonly topicId: string;
  readonly partitions?: readonly {
    partitionIndex: number;
    committedOffset?: number;
    acknowledgementBatches?: readonly AcknowledgementBatch[];
  }[];
}

interface AcknowledgementBatch {
  acknowledgeTypes: number[];
}

interface Sequence {
  requests: number;
  faults: number;
  calmUntil: number;
  hasDuplicated: boolean;
}

type Kind = ChaosEvent['fault'];

const ofNetwork: readonly Kind[] = ['delay', 'dropRequest', 'dropResponse'];
/** Requests that join or leave a group are not lost, because the group would wait a whole session timeout for the abandoned member. */
const kinds: Partial<Record<FaultApi, readonly Kind[]>> = {
  Produce: [...ofNetwork, 'NOT_LEADER_OR_FOLLOWER', 'moveLeader'],
  Fetch: [...ofNetwork, 'NOT_LEADER_OR_FOLLOWER'],
  ListOffsets: ['delay'],
  Metadata: ['delay'],
  FindCoordinator: ['delay', 'COORDINATOR_NOT_AVAILABLE'],
  JoinGroup: ['delay'],
  SyncGroup: ['delay'],
  Heartbeat: ['delay', 'rebalance'],
  ConsumerGroupHeartbeat: ['delay', 'NOT_COORDINATOR'],
  StreamsGroupHeartbeat: ['delay', 'NOT_COORDINATOR'],
  ShareGroupHeartbeat: ['delay', 'NOT_COORDINATOR'],
  // Each lost request counts as a delivery, and a share group discards a record after five.
  ShareFetch: ['delay'],
  ShareAcknowledge: ['delay'],
  OffsetCommit: [...ofNetwork, 'NOT_COORDINATOR', 'evictMember'],
  AddPartitionsToTxn: ['delay', 'CONCURRENT_TRANSACTIONS'],
  TxnOffsetCommit: ['delay', 'COORDINATOR_LOAD_IN_PROGRESS', 'evictMember'],
  EndTxn: [...ofNetwork, 'NOT_COORDINATOR'],
};
/** After each fault, twice as many requests pass, up to this number. At a constant rate, a client's retries would cause ever more faults. */
const MAX_CALM_REQUESTS = 1024;
const ofClassicMembers: ReadonlySet<FaultApi> = new Set(['JoinGroup', 'SyncGroup', 'Heartbeat', 'OffsetCommit']);
const MAX_DELAY_MS = 200;
const MAX_KEPT = 10_000;
const utf8 = new TextEncoder();

export class SeededChaos implements Chaos {
  readonly events: ChaosEvent[] = [];
  isStopped = false;
  readonly #nodes: EmbeddedNodes;
  readonly #options: ChaosOptions;
  readonly #delays = new Set<() => void>();
  /** Each has its own random numbers, so that the timing between clients and between APIs does not change what a seed chooses. */
  readonly #sequences = new Map<string, Sequence>();
  /** The connection that each member has used last, by member ID. */
  readonly #connections = new Map<string, ClientConnection>();

  constructor(nodes: EmbeddedNodes, options: ChaosOptions) {
    checkOptionNames('faults.chaos', options, { seed: {}, rate: {}, clientId: {} }, '{ seed: 1 }');
    const { seed, rate = 0, clientId = '' } = options;
    checkedNumber('faults.chaos: seed', seed, 0);
    checkString('faults.chaos', 'clientId', clientId);
    if (typeof rate !== 'number' || !(rate >= 0 && rate <= 1))
      throw new RangeError(`faults.chaos: rate=${valueText(rate)}: expected a number from 0 to 1`);
    this.#nodes = nodes;
    this.#options = { ...options };
  }

  report(): string {
    const lines = this.events.map(
      ({ fault, api, request, clientId, resource }) => `${api} #${request} of ${clientId}${resource && ` for ${resource}`}: ${fault}`,
    );
    return [`chaos with seed ${this.#options.seed}`, ...lines].join('\n  ');
  }

  stop(): void {
    this.isStopped = true;
    for (const end of this.#delays) end();
  }

  /** Disrupts the cluster before the request runs, or returns a rule for this one request. */
  strike(node: NodeServices, api: FaultApi, { clientId, connection }: RequestContext, request: Request): ActiveRule | null {
    const { seed, rate = 0.1, clientId: selected = clientId } = this.#options;
    const choices = kinds[api];
    if (choices === undefined || selected !== clientId) return null;
    const [produced] = request.topicData ?? [];
    const resource = request.groupId ?? (produced && (node.image.topicById(produced.topicId)?.name ?? produced.name)) ?? '';
    const key = JSON.stringify([api, clientId, resource]);
    const sequence = this.#sequence(key);
    // Once for a whole group: otherwise a consumer that restarts with a new client ID could never commit.
    const once = api === 'Produce' ? sequence : this.#sequence(JSON.stringify(resource));
    const number = ++sequence.requests;
    const note = (fault: Kind): void => {
      if (this.events.push({ fault, api, clientId, resource, request: number }) > MAX_KEPT) this.events.shift();
    };
    if (request.memberId && ofClassicMembers.has(api)) keep(this.#connections, request.memberId, connection);
    if (api === 'JoinGroup' && this.#evictAbandoned(resource, request, connection)) note('evictMember');
    const draw = (purpose: string): number => (murmur2(utf8.encode(`${seed} ${number} ${key} ${purpose}`)) >>> 0) / 2 ** 32;
    const certain = once.hasDuplicated ? null : duplicating(this.#nodes, api, request);
    if (certain === null && (number <= sequence.calmUntil || draw('whether') >= rate)) return null;
    sequence.calmUntil = number + Math.min(2 ** ++sequence.faults, MAX_CALM_REQUESTS);
    const fault = certain ?? choices[Math.floor(draw('which') * choices.length)]!;
    const fire = (): true => {
      once.hasDuplicated ||= certain !== null;
      note(fault);
      return true;
    };
    const active = { fire, delays: this.#delays, isCleared: () => this.isStopped };
    switch (fault) {
      case 'rebalance':
        if (tryRebalance(this.#nodes, resource)) fire();
        return null;
      case 'evictMember':
        if (tryEvict(this.#nodes, resource, request.memberId ?? '')) fire();
        return null;
      case 'redeliver':
        releaseAccepted(request);
        fire();
        return null;
      case 'moveLeader':
        tryMoveLeader(this.#nodes, resource, produced?.partitionData[0]?.index ?? 0).then(
          (moved) => moved !== null && fire(),
          (error: unknown) => logFailure(node.platform.logger, 'warn', `chaos cannot move a leader of ${resource}`, error),
        );
        return null;
      case 'delay':
        return { ...active, rule: { api, delayMs: Math.ceil(draw('how long') * MAX_DELAY_MS) } };
      case 'dropRequest':
      case 'dropResponse':
        return { ...active, rule: { api, [fault]: true } };
      default:
        return isIdempotent(request) ? null : { ...active, rule: { api, error: fault } };
    }
  }

  /** After a fault, kafkajs can join as a new member without leaving. The test would stall until the session of the old member expires. */
  #evictAbandoned(groupId: string, joining: Request, connection: ClientConnection): boolean {
    const abandoned = this.#nodes.membersOf(groupId).filter(({ memberId }) => {
      const last = this.#connections.get(memberId);
      return memberId !== joining.memberId && (last === connection || last?.isClosed === true);
    });
    return abandoned.filter(({ memberId }) => tryEvict(this.#nodes, groupId, memberId)).length > 0;
  }

  #sequence(key: string): Sequence {
    const sequence = this.#sequences.get(key) ?? { requests: 0, faults: 0, calmUntil: 0, hasDuplicated: false };
    keep(this.#sequences, key, sequence);
    return sequence;
  }
}

function keep<Value>(map: Map<string, Value>, key: string, value: Value): void {
  if (map.set(key, value).size > MAX_KEPT) map.delete(map.keys().next().value!);
}

/** The fault that duplicates the records of this request. Every seed causes it once, so that a test with one record finds the bug too. */
function duplicating(nodes: EmbeddedNodes, api: FaultApi, { groupId, memberId, topics }: Request): Kind | null {
  if (api === 'Produce') return 'dropResponse';
  if (!groupId || !memberId) return null;
  for (const { name, topicId, partitions = [] } of topics ?? []) {
    const topic = nodes.image?.topicById(topicId)?.name ?? name;
    for (const { partitionIndex, committedOffset = 0, acknowledgementBatches = [] } of partitions) {
      if (acknowledgementBatches.some(({ acknowledgeTypes }) => acknowledgeTypes.includes(AcknowledgeType.ACCEPT))) return 'redeliver';
      // Consumers also commit while they have processed nothing new.
      if (committedOffset > (nodes.committedOffset(groupId, topic, partitionIndex) ?? 0)) return 'evictMember';
    }
  }
  return null;
}

/** This has the effect of a crash just before the request. Losing the request is not enough, because our workers would send it again. */
function releaseAccepted({ topics }: Request): void {
  const batches = (topics ?? []).flatMap(({ partitions = [] }) => partitions).flatMap((one) => one.acknowledgementBatches ?? []);
  for (const batch of batches)
    batch.acknowledgeTypes = batch.acknowledgeTypes.map((type) => (type === AcknowledgeType.ACCEPT ? AcknowledgeType.RELEASE : type));
}

/**
 * A broker that is not the leader refuses all batches in flight. If chaos refused only one, the next would leave a gap in the sequence
 * numbers. librdkafka then starts a new epoch, in which the broker cannot detect its duplicates.
 */
function isIdempotent({ topicData = [] }: Request): boolean {
  return topicData.some(({ partitionData }) =>
    partitionData.some(({ records }) => records !== null && records.length >= BATCH_HEADER_BYTES && batchBaseSequence(records, 0) >= 0),
  );
}
