/**
 * The producer id and epoch of an idempotent producer. A broker assigns the id, and another if it refuses that one. This client raises the epoch itself when the
 * sequences of a partition must start again, which is safe because no other producer has this id (KIP-360). For a transactional producer
 * only the transaction coordinator raises it, between transactions.
 */
import type { NetworkClient } from '@millrace/network-client';
import { ErrorCode, errorMessage, KafkaError } from '@millrace/protocol/internal';
import { initProducerIdApi } from '@millrace/protocol/messages/init-producer-id';

const MAX_EPOCH = 32_767;
/** A producer that goes without an ID asks again after this time, because an ACL can be added and a controller can return. */
const REFUSAL_MS = 300_000;
/** Version 6 is for two-phase commit and not stable yet. */
export const INIT_PRODUCER_ID_MAX_VERSION = 5;

const idRequest = { transactionalId: null, transactionTimeoutMs: 0x7fff_ffff };
const idOptions = { maxVersion: INIT_PRODUCER_ID_MAX_VERSION };

export class ProducerIdentity {
  readonly #client: NetworkClient;
  readonly isTransactional: boolean;
  producerId = -1;
  epoch = -1;
  /** The next transaction must begin in a new epoch, because sequences of this one are missing in a log. */
  needsNewEpoch = false;
  /** Why there is no id yet. */
  lastFailure: Error | null = null;
  #request: Promise<void> | null = null;
  readonly #isOptional: boolean;
  #refusedUntilMs = -Infinity;
  #hasRequestedAhead = false;

  /** @param isOptional whether batches are sent without sequences if the broker refuses an ID */
  constructor(client: NetworkClient, isTransactional: boolean = false, isOptional: boolean = false) {
    this.#client = client;
    this.#isOptional = isOptional;
    this.isTransactional = isTransactional;
  }

  get isKnown(): boolean {
    return this.producerId >= 0;
  }

  /** Whether new batches go without sequences for now. */
  get isRefused(): boolean {
    return this.#isOptional && !this.isKnown && this.#client.platform.clock.monotonic() < this.#refusedUntilMs;
  }

  /** Requests an id unless there is one. @throws KafkaError that no retry can change, such as CLUSTER_AUTHORIZATION_FAILED */
  obtain(timeoutMs: number): Promise<void> {
    if (this.isKnown) return Promise.resolve();
    this.#request ??= this.#requestId(timeoutMs).finally(() => {
      this.#request = null;
    });
    return this.#request;
  }

  /**
   * Call it before a record waits for metadata. The first call makes one attempt on the bootstrap connection, in the round trip of that
   * metadata. It reports no failure, because `obtain` tries again for the first batch.
   */
  requestAhead(): void {
    if (this.#hasRequestedAhead || this.isTransactional) return;
    this.#hasRequestedAhead = true;
    const { pool, events } = this.#client;
    const attempt = (): void => void this.#attemptAhead().catch(() => {});
    if (pool.bootstrapConnection !== null) return attempt();
    const stopListening = events.on('connect', () => {
      stopListening();
      attempt();
    });
  }

  async #attemptAhead(): Promise<void> {
    const isWanted = (): boolean => !this.isKnown && this.#request === null;
    const connection = this.#client.pool.bootstrapConnection;
    if (connection === null || !isWanted()) return;
    const { errorCode, producerId, producerEpoch } = await connection.send(initProducerIdApi, idRequest, idOptions);
    if (errorCode === ErrorCode.NONE && isWanted()) this.assign(producerId, producerEpoch);
  }

  /** Partitions that adopt the new epoch start at sequence 0. After the last epoch a new id must be requested. */
  raiseEpoch(): void {
    if (this.isTransactional) {
      this.needsNewEpoch = true;
      return;
    }
    if (this.epoch < MAX_EPOCH) this.epoch++;
    else this.drop();
  }

  /** The next batch that needs an id requests another one. */
  drop(): void {
    this.producerId = -1;
    this.epoch = -1;
  }

  /** Takes what a broker has assigned. */
  assign(producerId: number, epoch: number): void {
    this.producerId = producerId;
    this.epoch = epoch;
    this.needsNewEpoch = false;
  }

  async #requestId(timeoutMs: number): Promise<void> {
    let refusal: KafkaError | null = null;
    const attempt = async (): Promise<void> => {
      const response = await this.#client.sendSoon(initProducerIdApi, idRequest, idOptions);
      if (response.errorCode !== ErrorCode.NONE) throw (refusal = idFailure(response.errorCode));
      this.producerId = response.producerId;
      this.epoch = response.producerEpoch;
      this.lastFailure = null;
    };
    try {
      await this.#client.retry('InitProducerId', timeoutMs, attempt, (error) => void (this.lastFailure = error));
    } catch (error) {
      const isRefusal = error instanceof KafkaError && (error === refusal || error.code === ErrorCode.UNSUPPORTED_VERSION);
      if (!this.#isOptional || !isRefusal) throw error;
      const { clock, logger } = this.#client.platform;
      this.#refusedUntilMs = clock.monotonic() + REFUSAL_MS;
      logger.warn('the broker refuses a producer ID, so a retry can write a record twice', { error: error.message });
    }
  }
}

/** The usual texts of these errors point to the wrong cause. */
const idFailureReasons: Readonly<Record<number, string>> = {
  // Without a transactional ID no coordinator takes part: brokers return its error while they get no producer IDs from a controller.
  [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS]: 'the broker gets no producer IDs. Is a controller active?',
  // Write for any topic is enough (KIP-679), and brokers do not log this denial.
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED]: 'this user may not write to any topic. Add an ACL that allows Write for the topic.',
};

function idFailure(code: number): KafkaError {
  return new KafkaError(code, `InitProducerId: ${idFailureReasons[code] ?? errorMessage(code)}`);
}
