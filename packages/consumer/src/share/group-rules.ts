/**
 * What the brokers do with the records of a share group, and the checks that fail before a record is lost to that. A Millrace broker sends
 * the rules with each heartbeat response. With other brokers they come from the group's settings, which need the permission DescribeConfigs.
 */
import { isRetriableFailure, type ChangeSignal, type NetworkClient } from '@millrace/network-client';
import { logFailure } from '@millrace/platform/log-failure';
import { ErrorCode, errorMessage, isRetriable, KafkaError, shareRulesOf } from '@millrace/protocol/internal';
import { DEAD_LETTER_PREFIX_SETTING } from '@millrace/protocol/internal/dead-letter-names';
import { describeConfigsApi } from '@millrace/protocol/messages/describe-configs';
import type { ShareGroupHeartbeatResponse } from '@millrace/protocol/messages/share-group-heartbeat';
import type { ConsumerRecord } from '../consumer-record.js';
import { DEFAULT_LIMIT, GroupSettings, groupSettingNames, lossText, TOPIC_IS_ENABLED } from './group-settings.js';
import type { GroupFindings, SeenConfigs, SeenTopic } from './group-settings.js';
import type { ShareConsumerSettings } from './share-consumer-options.js';

/** How a consumer reads: in a loop, or in a run whose dead letters the broker or the worker writes. */
export type Reading = 'loop' | 'broker' | 'worker';

/** The type of each resource, and the source of a value that is set for it. */
const resources = {
  group: { resourceType: 32, ownSource: 8 },
  topic: { resourceType: 2, ownSource: 1 },
  broker: { resourceType: 4, ownSource: 2 },
} as const;
const MAX_AGE_MS = 60_000;
const RETRY_MS = 1_000;
const TIMEOUT_MS = 5_000;

export class GroupRules {
  checksLoops = true;
  readonly #client: NetworkClient;
  readonly #settings: ShareConsumerSettings;
  readonly #changed: ChangeSignal;
  /** Null until they are known. */
  #findings: GroupFindings | null = null;
  /** When to read the group's settings. Never while the heartbeat responses have the rules. */
  #readAtMs = Infinity;
  #isReading = false;
  #failure: Error | null = null;

  constructor(client: NetworkClient, settings: ShareConsumerSettings, changed: ChangeSignal) {
    this.#client = client;
    this.#settings = settings;
    this.#changed = changed;
  }

  get deliveryLimit(): number {
    return this.#findings?.deliveryLimit ?? DEFAULT_LIMIT;
  }

  /** The limit of locks on other brokers, if it is known. */
  get recordLocks(): number | null {
    return this.#findings?.recordLocks ?? null;
  }

  get keepsFailedRecords(): boolean {
    return this.#findings?.loss === null;
  }

  isLastDelivery({ deliveryCount }: ConsumerRecord): boolean {
    return deliveryCount! >= this.deliveryLimit;
  }

  onHeartbeat(response: ShareGroupHeartbeatResponse): void {
    const rules = shareRulesOf(response);
    if (rules === null || rules.hasOtherBrokers === true || rules.skipsByDefault) {
      if (this.#readAtMs !== Infinity) return;
      this.#readAtMs = 0;
      return this.#changed.raise();
    }
    const wasKnown = this.#findings !== null;
    const loss = rules.lossReason === null ? null : lossText(this.#settings.groupId, rules.lossReason);
    this.#findings = { deliveryLimit: rules.deliveryLimit, recordLocks: null, ofLoops: null, ofRuns: null, loss };
    this.#readAtMs = Infinity;
    if (!wasKnown) this.#changed.raise();
  }

  /**
   * Call it before each fetch. Returns false while the rules are unknown.
   * @throws KafkaError if the brokers could skip or lose records, or deliver aborted ones. Also the failure of a lookup, once
   */
  allows(reading: Reading): boolean {
    const failure = this.#failure;
    this.#failure = null;
    if (failure !== null) throw failure;
    if (this.#readAtMs !== Infinity && !this.#isReading && this.#nowMs >= this.#readAtMs) void this.#refresh();
    if (reading === 'loop' && !this.checksLoops) return true;
    if (this.#findings === null) return false;
    const { ofLoops, ofRuns, loss } = this.#findings;
    const problem = reading === 'loop' ? ofLoops : (ofRuns ?? (reading === 'broker' ? loss : null));
    if (problem === null) return true;
    // The user may change the settings now, so the next read does not rely on these.
    this.#findings = null;
    if (this.#readAtMs !== Infinity) this.#readAtMs = 0;
    throw new KafkaError(ErrorCode.INVALID_CONFIG, problem);
  }

  get #nowMs(): number {
    return this.#client.platform.clock.monotonic();
  }

  async #refresh(): Promise<void> {
    this.#isReading = true;
    let waitMs = MAX_AGE_MS;
    try {
      const findings = await this.#readSettings();
      if (this.#readAtMs !== Infinity) this.#findings = findings;
    } catch (error) {
      waitMs = RETRY_MS;
      const isTemporary = isRetriableFailure(error) || (error instanceof KafkaError && error.code === ErrorCode.BROKER_NOT_AVAILABLE);
      const fields = { group: this.#settings.groupId };
      if (isTemporary) logFailure(this.#client.platform.logger, 'debug', 'a lookup for the share group failed', error as Error, fields);
      else this.#failure = error as Error;
    }
    if (this.#readAtMs !== Infinity) this.#readAtMs = this.#nowMs + waitMs;
    this.#isReading = false;
    this.#changed.raise();
  }

  async #readSettings(): Promise<GroupFindings> {
    const { groupId, assumedConfigs } = this.#settings;
    const seen = (await this.#describe('group', groupId, groupSettingNames)) ?? { refusal: null, values: new Map() };
    // A working consumer does not stop because it has lost the permission to see what it has checked already.
    if (seen.refusal !== null && this.#findings !== null) return this.#findings;
    const settings = new GroupSettings(groupId, seen, assumedConfigs);
    const { deadLetterTopic } = settings;
    const topic = deadLetterTopic === '' ? null : await this.#readTopic(deadLetterTopic);
    return settings.findings(topic, this.#client.pool.finalizedLevel('share.version'));
  }

  async #readTopic(name: string): Promise<SeenTopic | null> {
    const topic = await this.#describe('topic', name, [TOPIC_IS_ENABLED]);
    if (topic === null) return null;
    const { nodeId } = await this.#client.coordinators.find('group', this.#settings.groupId);
    return { topic, broker: await this.#describe('broker', String(nodeId), [DEAD_LETTER_PREFIX_SETTING]) };
  }

  /** Returns null if the resource does not exist. */
  async #describe(type: keyof typeof resources, resourceName: string, names: readonly string[]): Promise<SeenConfigs | null> {
    const { resourceType, ownSource } = resources[type];
    const request = { resources: [{ resourceType, resourceName, configurationKeys: [...names] }] };
    const options = { timeoutMs: TIMEOUT_MS };
    // A broker describes only itself.
    const sent =
      type === 'broker'
        ? this.#client.send(Number(resourceName), describeConfigsApi, request, options)
        : this.#client.sendToAny(describeConfigsApi, request, options);
    const result = await sent.then(({ results }) => results[0], unlessUnsupported);
    const { errorCode = ErrorCode.UNSUPPORTED_VERSION, configs = [] } = result ?? {};
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return null;
    if (isRetriable(errorCode)) throw new KafkaError(errorCode);
    return {
      refusal: errorCode === ErrorCode.NONE ? null : errorMessage(errorCode),
      values: new Map(configs.map(({ name, value, configSource }) => [name, { value: value ?? '', isOwn: configSource === ownSource }])),
    };
  }
}

function unlessUnsupported(error: unknown): undefined {
  if (error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION) return undefined;
  throw error;
}
