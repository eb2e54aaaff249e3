/** Keeps this controller registered (KIP-919). Feature levels are raised only if all registered controllers support them. */
import { uncleanRecoveryFeature } from '@millrace/controller';
import { type FeatureRange, type MetadataImage, supportedFeatures, supportsControllerRegistration } from '@millrace/metadata';
import type { Platform } from '@millrace/platform';
import { backoffMs, sleep } from '@millrace/platform/waiting';
import { ErrorCode, errorName } from '@millrace/protocol/internal';
import { controllerRegistrationApi, type ControllerRegistrationRequest } from '@millrace/protocol/messages/controller-registration';
import type { ControllerChannel } from '../metadata/controller-channel.js';
import type { AdvertisedListener } from './broker-lifecycle.js';

const RETRY_MS = 1000;
const MAX_INTERVAL_MS = 60_000;

export class ControllerRegistration {
  readonly #platform: Platform;
  readonly #channel: ControllerChannel;
  readonly #request: ControllerRegistrationRequest;
  #image: MetadataImage;
  #isSending = false;
  #isStopped = false;
  /** Each one doubles the time until the next. Otherwise two controllers with the same ID would replace each other's without a pause. */
  #registrations = 0;

  constructor(
    platform: Platform,
    channel: ControllerChannel,
    nodeId: number,
    listeners: readonly AdvertisedListener[],
    optionalFeatures: readonly FeatureRange[],
    image: MetadataImage,
  ) {
    this.#platform = platform;
    this.#channel = channel;
    this.#image = image;
    this.#request = {
      controllerId: nodeId,
      incarnationId: platform.random.uuid(),
      zkMigrationReady: false,
      listeners: listeners.map((listener) => ({ ...listener })),
      features: [...supportedFeatures, uncleanRecoveryFeature, ...optionalFeatures].map((feature) => ({ ...feature })),
    };
    this.update(image);
  }

  /** Registers if the cluster does not know this process, and its metadata.version has registrations of controllers. */
  update(image: MetadataImage): void {
    this.#image = image;
    if (this.#isStopped || this.#isSending || !supportsControllerRegistration(image.metadataVersion)) return;
    if (image.controllers.get(this.#request.controllerId)?.incarnationId === this.#request.incarnationId) return;
    this.#isSending = true;
    this.#send()
      .catch((error: unknown) => this.#platform.logger.error('cannot register this controller', { error: String(error) }))
      .finally(() => this.#checkLater());
  }

  stop(): void {
    this.#isStopped = true;
  }

  #checkLater(): void {
    const check = (): void => {
      this.#isSending = false;
      this.update(this.#image);
    };
    this.#platform.timers.schedule(backoffMs(++this.#registrations, RETRY_MS, MAX_INTERVAL_MS), check, { keepAlive: false });
  }

  async #send(): Promise<void> {
    while (!this.#isStopped && supportsControllerRegistration(this.#image.metadataVersion)) {
      const reason = await this.#channel.send(controllerRegistrationApi, this.#request).then(
        ({ errorCode }) => (errorCode === ErrorCode.NONE ? null : errorName(errorCode)),
        (error: unknown) => String(error),
      );
      if (reason === null) return;
      if (!this.#isStopped) this.#platform.logger.info(`this controller is not registered yet: ${reason}`);
      await sleep(this.#platform.timers, RETRY_MS);
    }
  }
}
