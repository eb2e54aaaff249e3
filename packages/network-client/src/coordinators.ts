/** Finds the broker that coordinates a group or a transactional ID (FindCoordinator), and caches it until `forget`. */
import { ErrorCode, errorMessage, KafkaError, type Decoded } from '@millrace/protocol/internal';
import { findCoordinatorApi } from '@millrace/protocol/messages/find-coordinator';
import { metadataApi } from '@millrace/protocol/messages/metadata';
import type { BrokerNode } from './address.js';
import type { Api } from './api.js';
import type { Versioned } from './broker-connection.js';

export const coordinatorKeyTypes = { group: 0, transaction: 1, share: 2 } as const;
export type CoordinatorKeyType = keyof typeof coordinatorKeyTypes;

/** An admin client that runs for months, as that of the console does, sees any number of groups. */
export const MAX_COORDINATORS = 10_000;

/** Sends a request to any broker. */
export type SendToAny = <Request, Response>(api: Api<Request, Response>, message: Versioned<Request>) => Promise<Decoded<Response>>;

export class Coordinators {
  readonly #send: SendToAny;
  readonly #known = new Map<string, BrokerNode>();

  constructor(send: SendToAny) {
    this.#send = send;
  }

  /** @throws KafkaError, such as COORDINATOR_NOT_AVAILABLE while the internal topic is being created; NetworkError */
  async find(type: CoordinatorKeyType, key: string): Promise<BrokerNode> {
    const known = this.#known.get(`${type} ${key}`);
    if (known !== undefined) return known;
    const node = await lookUp(this.#send, type, key);
    this.#known.set(`${type} ${key}`, node);
    if (this.#known.size > MAX_COORDINATORS) this.#known.delete(this.#known.keys().next().value!);
    return node;
  }

  /** The next `find` sends a request. */
  forget(type: CoordinatorKeyType, key: string): void {
    this.#known.delete(`${type} ${key}`);
  }

  /**
   * @internal Looks the coordinator up at the broker `otherId`, and replaces `current` if the cluster has. Requests go on to `current`
   * meanwhile, because it may only be busy and the other broker unreachable.
   * @throws KafkaError, NetworkError
   */
  async verify(type: CoordinatorKeyType, key: string, current: BrokerNode, otherId: number, sendToOther: SendToAny): Promise<void> {
    const isCurrent = (): boolean => this.#known.get(`${type} ${key}`) === current;
    const found = await lookUp(sendToOther, type, key);
    if (found.nodeId === current.nodeId || !isCurrent()) return;
    // The other broker may be the one that was replaced, and would return outdated offsets. A true successor has seen `current` fenced.
    if (found.nodeId === otherId) {
      const { brokers } = await sendToOther(metadataApi, { topics: [] });
      if (brokers.some(({ nodeId }) => nodeId === current.nodeId)) return;
    }
    if (isCurrent()) this.#known.set(`${type} ${key}`, found);
  }
}

async function lookUp(send: SendToAny, type: CoordinatorKeyType, key: string): Promise<BrokerNode> {
  const response = await send(findCoordinatorApi, (version) => {
    const keyType = coordinatorKeyTypes[type];
    return version < 4 ? { key, keyType } : { keyType, coordinatorKeys: [key] };
  });
  // Versions below 4 have one coordinator and no list.
  const found = response.coordinators[0] ?? response;
  if (found.errorCode !== ErrorCode.NONE) {
    throw new KafkaError(found.errorCode, `FindCoordinator of ${type} '${key}': ${found.errorMessage ?? errorMessage(found.errorCode)}`);
  }
  return { nodeId: found.nodeId, host: found.host, port: found.port, rack: null };
}
