/** Hands out producer IDs. The controller assigns them to the broker in blocks (KIP-730). */
import type { Timers } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';
import { allocateProducerIdsApi } from '@millrace/protocol/messages/allocate-producer-ids';
import type { ControllerChannel } from './controller-channel.js';

/** Less than the request timeout of Kafka's console producer, 1.5 s, so that it gets the response while there is no controller. */
const MAX_WAIT_MS = 1000;

export class ProducerIds {
  readonly #timers: Timers;
  readonly #controller: ControllerChannel;
  readonly #brokerId: number;
  readonly #brokerEpoch: () => number;
  #next = 0;
  #end = 0;
  #fetching: Promise<boolean> | null = null;

  constructor(timers: Timers, controller: ControllerChannel, brokerId: number, brokerEpoch: () => number) {
    this.#timers = timers;
    this.#controller = controller;
    this.#brokerId = brokerId;
    this.#brokerEpoch = brokerEpoch;
  }

  /** Returns null if the controller assigns no new block. */
  async next(): Promise<number | null> {
    while (await this.fill()) {
      const producerId = this.take();
      if (producerId !== null) return producerId;
    }
    return null;
  }

  /**
   * Returns null if the last block is used up, and requests another one. Transactions end here without a call of `fill`: a producer would
   * otherwise retry in vain until some new producer comes.
   */
  take(): number | null {
    if (this.#next < this.#end) return this.#next++;
    void this.#request();
    return null;
  }

  /** Resolves with true when there are producer IDs, and with false if the controller assigns no new block soon. */
  async fill(): Promise<boolean> {
    if (this.#next < this.#end) return true;
    const timeIsUp = new Promise<false>((resolve) => {
      this.#timers.schedule(MAX_WAIT_MS, () => resolve(false), { keepAlive: false });
    });
    return Promise.race([this.#request(), timeIsUp]);
  }

  #request(): Promise<boolean> {
    this.#fetching ??= this.#fetch().finally(() => {
      this.#fetching = null;
    });
    return this.#fetching;
  }

  async #fetch(): Promise<boolean> {
    const request = { brokerId: this.#brokerId, brokerEpoch: this.#brokerEpoch() };
    const block = await this.#controller.send(allocateProducerIdsApi, request).catch(() => null);
    if (block?.errorCode !== ErrorCode.NONE) return false;
    this.#next = block.producerIdStart;
    this.#end = block.producerIdStart + block.producerIdLen;
    return true;
  }
}
