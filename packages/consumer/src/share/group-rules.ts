/**
 * What the brokers do with the records of a share group, and the checks that fail before a record is lost to that. A Millrace broker sends
 * the rules with each heartbeat response. With other brokers they come from the group's settings, which need the permission DescribeConfigs.
 */
import {
  byTopic,
  isRetriableFailure,
  listOffsets,
  offsetTimestamps,
  partitionKey,
  partitionText,
  type ChangeSignal,
  type NetworkClient,
  type TopicPartition,
} from '@millrace/network-client';
import { logFailure } from '@millrace/platform/log-failure';
import { ErrorCode, errorMessage, isRetriable, KafkaError, shareRulesOf, type ShareGroupRules } from '@millrace/protocol/internal';
import { describeConfigsApi } from '@millrace/protocol/messages/describe-configs';
import { describeShareGroupOffsetsApi } from '@millrace/protocol/messages/describe-share-group-offsets';
import type { ShareGroupHeartbeatResponse } from '@millrace/protocol/messages/share-group-heartbeat';

/** Kafka's default. It is assumed if the settings cannot be read. */
export const DEFAULT_LIMIT = 5;
const GROUP_RESOURCE = 32;
/** The source of a value that is set for the group. */
const GROUP_CONFIG = 8;
const LIMIT = 'share.delivery.count.limit';
const RESET = 'share.auto.offset.reset';
const TOPIC = 'errors.deadletterqueue.topic.name';
const COPY = 'errors.deadletterqueue.copy.record.enable';
const MAX_AGE_MS = 60_000;
const RETRY_MS = 1_000;
const TIMEOUT_MS = 5_000;

export class GroupRules {
  /** Null until they are known. */
  current: ShareGroupRules | null = null;
  checksStart = true;
  readonly #client: NetworkClient;
  readonly #groupId: string;
  readonly #changed: ChangeSignal;
  /** When to read the group's settings. Never while the heartbeat responses have the rules. */
  #readAtMs = Infinity;
  /** A lookup is in flight, or has failed a moment ago. */
  #busyUntilMs = 0;
  /** The partitions in which the group would skip no record, as of the last assignment. */
  #checked: ReadonlySet<string> = new Set();
  #failure: Error | null = null;

  constructor(client: NetworkClient, groupId: string, changed: ChangeSignal) {
    this.#client = client;
    this.#groupId = groupId;
    this.#changed = changed;
  }

  get deliveryLimit(): number {
    return this.current?.deliveryLimit ?? DEFAULT_LIMIT;
  }

  onHeartbeat(response: ShareGroupHeartbeatResponse): void {
    const rules = shareRulesOf(response);
    const wasKnown = this.current !== null;
    this.current = rules ?? this.current;
    if (rules !== null) this.#readAtMs = Infinity;
    else if (this.#readAtMs === Infinity) this.#readAtMs = 0;
    if (!wasKnown) this.#changed.raise();
  }

  /** Call it in each poll. @throws the failure of a lookup, once */
  refresh(): void {
    const failure = this.#failure;
    this.#failure = null;
    if (failure !== null) throw failure;
    if (this.#readAtMs !== Infinity && this.#nowMs >= this.#readAtMs) this.#lookUp(() => this.#readSettings());
  }

  /** False while it is unknown whether the first fetch would skip records. If it would, `refresh` throws. */
  mayFetch(partitions: readonly TopicPartition[]): boolean {
    if (this.current === null) return partitions.length === 0;
    if (!this.current.skipsByDefault || !this.checksStart) return true;
    const unchecked = partitions.filter((one) => !this.#checked.has(keyOf(one)));
    if (unchecked.length === 0) {
      // A topic that is created again is first taken out of the assignment, and then needs another check.
      this.#checked = new Set(partitions.map(keyOf));
      return true;
    }
    this.#lookUp(async () => {
      await this.#checkStart(unchecked);
      this.#checked = new Set(partitions.map(keyOf));
    });
    return false;
  }

  /** @throws KafkaError if the rules are known, and a broker would discard the value of a rejected record */
  ensureRecordsAreKept(): void {
    const reason = this.current?.lossReason ?? null;
    if (reason === null) return;
    throw this.#refusal(
      `run: share group '${this.#groupId}' would lose a record that fails, because ${reason}. ` +
        `Pass deadLetter: { topic, producer } to run, or create a topic with errors.deadletterqueue.group.enable=true and run: ` +
        this.#command(`${TOPIC}=<topic>,${COPY}=true`),
    );
  }

  get #nowMs(): number {
    return this.#client.platform.clock.monotonic();
  }

  /** The user may change the settings now, so the next read does not rely on these rules. */
  #refusal(message: string): KafkaError {
    this.current = null;
    if (this.#readAtMs !== Infinity) this.#readAtMs = 0;
    return new KafkaError(ErrorCode.INVALID_CONFIG, message);
  }

  #command(settings: string): string {
    const group = /^[\w.-]+$/.test(this.#groupId) ? this.#groupId : `'${this.#groupId.replaceAll("'", String.raw`'\''`)}'`;
    return `millrace configs --alter --group ${group} --add-config ${settings}`;
  }

  #lookUp(work: () => Promise<void>): void {
    if (this.#nowMs < this.#busyUntilMs) return;
    this.#busyUntilMs = Infinity;
    const onFailure = (error: Error): void => {
      this.#busyUntilMs = this.#nowMs + RETRY_MS;
      const isTemporary = isRetriableFailure(error) || (error instanceof KafkaError && error.code === ErrorCode.BROKER_NOT_AVAILABLE);
      if (!isTemporary) this.#failure = error;
      else logFailure(this.#client.platform.logger, 'debug', 'a lookup for the share group failed', error, { group: this.#groupId });
    };
    void work()
      .then(() => void (this.#busyUntilMs = 0), onFailure)
      .finally(() => this.#changed.raise());
  }

  async #readSettings(): Promise<void> {
    const resources = [{ resourceType: GROUP_RESOURCE, resourceName: this.#groupId, configurationKeys: [LIMIT, RESET, TOPIC, COPY] }];
    const result = await this.#client
      .sendToAny(describeConfigsApi, { resources }, { timeoutMs: TIMEOUT_MS })
      .then(({ results }) => results[0], unlessUnsupported);
    const { errorCode = ErrorCode.UNSUPPORTED_VERSION, configs = [] } = result ?? {};
    if (isRetriable(errorCode)) throw new KafkaError(errorCode);
    const find = (setting: string): (typeof configs)[number] | undefined => configs.find(({ name }) => name === setting);
    // A default holds only on the broker that has responded, and the others may be of another kind.
    const own = (setting: string): string => (find(setting)?.configSource === GROUP_CONFIG ? (find(setting)!.value ?? '') : '');
    const lossReason = (): string | null => {
      if (errorCode !== ErrorCode.NONE) return `its settings cannot be read with DescribeConfigs (${errorMessage(errorCode)})`;
      if (this.#client.pool.finalizedLevel('share.version') < 2)
        return 'the cluster needs the feature share.version=2 for dead-letter topics';
      if (own(TOPIC) === '') return `the group has not set ${TOPIC}`;
      return own(COPY) === 'true' ? null : `the group has not set ${COPY}=true`;
    };
    if (this.#readAtMs === Infinity) return;
    this.#readAtMs = this.#nowMs + MAX_AGE_MS;
    this.current = {
      deliveryLimit: Number(find(LIMIT)?.value ?? DEFAULT_LIMIT),
      lossReason: lossReason(),
      skipsByDefault: find(RESET)?.value === 'latest' && own(RESET) === '',
    };
  }

  /** @throws KafkaError if records wait in a partition in which the group has no offset */
  async #checkStart(partitions: readonly TopicPartition[]): Promise<void> {
    const client = this.#client;
    const options = { timeoutMs: TIMEOUT_MS };
    const topics = [...byTopic(partitions)].map(([topicName, list]) => ({ topicName, partitions: list.map(({ partition }) => partition) }));
    // On the coordinator's usual channel, a slow response would delay the heartbeats.
    const coordinator = await client.coordinators.find('group', this.#groupId);
    const group = await client
      .send(coordinator, describeShareGroupOffsetsApi, { groups: [{ groupId: this.#groupId, topics }] }, options)
      .then(({ groups }) => groups[0], unlessUnsupported);
    const found = (group?.topics ?? []).flatMap(({ topicName: topic, partitions: list }) =>
      list.map(({ partitionIndex: partition, errorCode, startOffset }) => ({ topic, partition, errorCode, startOffset })),
    );
    const retriable = [group, ...found].find((one) => one !== undefined && isRetriable(one.errorCode));
    if (retriable !== undefined) throw new KafkaError(retriable.errorCode);
    const unbegun = found.filter(({ errorCode, startOffset }) => errorCode === ErrorCode.NONE && startOffset < 0);
    const offsetsAt = (timestamp: number): ReturnType<typeof listOffsets> =>
      listOffsets(
        client,
        unbegun.map(({ topic, partition }) => ({ topic, partition, timestamp })),
        options,
      );
    const [starts, ends] = await Promise.all([offsetsAt(offsetTimestamps.earliest), offsetsAt(offsetTimestamps.latest)]);
    const skipped = ends.find(({ offset }, index) => offset > starts[index]!.offset);
    if (skipped === undefined) return;
    throw this.#refusal(
      `share group '${this.#groupId}' would skip the records that wait in ${partitionText(skipped)}, because the broker starts it at the end. ` +
        `To skip them, set ${RESET}=latest for the group. To process them, run: ${this.#command(`${RESET}=earliest`)}`,
    );
  }
}

function keyOf({ topic, partition }: TopicPartition): string {
  return partitionKey(topic, partition);
}

function unlessUnsupported(error: unknown): undefined {
  if (error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION) return undefined;
  throw error;
}
