/**
 * The cluster's stored `min.insync.replicas` overrides the files of all nodes. So a node whose file has a new and higher value stores that
 * one. The node remembers the value, so that a restart does not undo what an operator has lowered with `configs`.
 */
import type { BrokerConfig } from '@millrace/config';
import { ConfigResourceType, type MetadataImage } from '@millrace/metadata';
import { FileError, type Platform, type Timer } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { ErrorCode, errorName } from '@millrace/protocol/internal';
import { incrementalAlterConfigsApi } from '@millrace/protocol/messages/incremental-alter-configs';
import type { NodeServices } from '../apis/services.js';

const MIN_ISR = 'min.insync.replicas';
/** In the directory of the metadata log. It has the last value of the configuration file, and is missing or empty if there was none. */
const REMEMBERED_FILE = 'configured-min-insync-replicas';
const SET = 0;
const CHECK_INTERVAL_MS = 1000;
const AFTER_REFUSAL_MS = 60_000;

export class RaisedMinIsr {
  readonly #node: NodeServices;
  readonly #path: string;
  /** Null if the file has no value. */
  readonly #value: number | null;
  readonly #isNewNode: boolean;
  #timer: Timer | null = null;
  #isStopped = false;
  #reported = '';

  /**
   * @param config without the dynamic settings
   * @param isNewNode whether the node has started with an empty disk
   */
  constructor(node: NodeServices, config: BrokerConfig, isNewNode: boolean) {
    this.#isNewNode = isNewNode;
    this.#node = node;
    this.#path = `${config.metadataLogDir}/${REMEMBERED_FILE}`;
    this.#value = config.isGiven(MIN_ISR) ? config.int(MIN_ISR) : null;
  }

  /** Call this when the node has caught up with the metadata log. */
  start(): void {
    const { platform } = this.#node;
    try {
      if (readText(platform, this.#path) !== String(this.#value ?? '')) this.#check();
    } catch (error) {
      this.#onFileError(error);
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #check(): void {
    const { logger, timers } = this.#node.platform;
    const again = (delayMs: number): void => {
      if (!this.#isStopped) this.#timer = timers.schedule(delayMs, () => this.#check(), { keepAlive: false });
    };
    if (this.#isStopped) return;
    this.#apply().then(
      (delayMs) => (delayMs === null ? this.#remember() : again(delayMs)),
      (error: unknown) => {
        logFailure(logger, 'debug', `cannot store ${MIN_ISR}; will try again`, error);
        again(CHECK_INTERVAL_MS);
      },
    );
  }

  /** Returns the time until the next attempt, or null if none is needed. */
  async #apply(): Promise<number | null> {
    const { image, controller, platform } = this.#node;
    const value = this.#value;
    // The first controller has not stored its value yet.
    if (image.features.size === 0) return CHECK_INTERVAL_MS;
    const stored = Number(image.configValues(ConfigResourceType.BROKER, '').get(MIN_ISR) ?? value);
    if (value === null || value === stored) return null;
    const command = `millrace configs --alter --broker-defaults --add-config ${MIN_ISR}=${value}`;
    // A node that joins a cluster in use has no earlier value, and must not undo what an operator has lowered.
    if (value < stored || (this.#isNewNode && image.topics.byId.size > 0)) {
      this.#report(`${MIN_ISR}=${value} has no effect, because the cluster has stored ${stored}. To change it, run \`${command}\``);
      return null;
    }
    const blocking = partitionBelow(image, value);
    if (blocking !== null) {
      this.#report(`${MIN_ISR}=${value} takes effect when every partition has enough in-sync replicas`, { partition: blocking });
      return CHECK_INTERVAL_MS;
    }
    const configs = [{ name: MIN_ISR, value: String(value), configOperation: SET }];
    const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: '', configs }];
    const { responses } = await controller.send(incrementalAlterConfigsApi, { resources, validateOnly: false });
    const { errorCode, errorMessage } = responses[0]!;
    if (errorCode === ErrorCode.NONE) {
      platform.logger.info(`stored ${MIN_ISR}=${value} for all brokers`, { previous: stored });
      return null;
    }
    if (errorCode === ErrorCode.NOT_CONTROLLER) return CHECK_INTERVAL_MS;
    this.#report(`cannot store ${MIN_ISR}=${value} for all brokers. Run \`${command}\``, { error: errorMessage ?? errorName(errorCode) });
    return AFTER_REFUSAL_MS;
  }

  #report(message: string, fields: Record<string, string> = {}): void {
    if (message !== this.#reported) this.#node.platform.logger.warn(message, fields);
    this.#reported = message;
  }

  #remember(): void {
    const bytes = new TextEncoder().encode(String(this.#value ?? ''));
    if (!this.#isStopped) this.#node.platform.files.replaceAsync(this.#path, bytes).catch((error: unknown) => this.#onFileError(error));
  }

  /** A failure must not stop the node. The next start tries again. */
  #onFileError(error: unknown): void {
    if (!(error instanceof FileError)) throw error;
    this.#node.platform.logger.warn(`cannot use ${this.#path}`, { error: error.message });
  }
}

function readText({ files }: Platform, path: string): string {
  return files.exists(path) ? new TextDecoder().decode(files.readAll(path)) : '';
}

/** Returns a partition that would refuse writes with acks=all under this minimum. */
function partitionBelow(image: MetadataImage, minimum: number): string | null {
  for (const { name, partitions } of image.topics.byId.values()) {
    if (image.configValues(ConfigResourceType.TOPIC, name).has(MIN_ISR)) continue;
    const index = partitions.findIndex(({ isr, replicas }) => isr.length < Math.min(minimum, replicas.length));
    if (index >= 0) return `${name}-${index}`;
  }
  return null;
}
