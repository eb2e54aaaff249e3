/** The settings that decide which records a topic keeps. A copy of a topic must not lose them with the defaults of its brokers. */
import type { NetworkClient } from '@millrace/network-client';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { createTopicsApi } from '@millrace/protocol/messages/create-topics';

export type Settings = Readonly<Record<string, string>>;
type Entries = readonly { readonly name: string; readonly value: string | null }[];

const TIMEOUT_MS = 60_000;
const retentionNames: ReadonlySet<string> = new Set(['cleanup.policy', 'retention.ms', 'retention.bytes']);

export function settingsOf(entries: Entries): Settings {
  return Object.fromEntries(entries.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])));
}

/** The effective values, whether they come from the topic or from its brokers. */
export function retentionOf(entries: Entries): Settings {
  return settingsOf(entries.filter(({ name }) => retentionNames.has(name)));
}

/** The settings that this new topic would get without overrides. Empty if the cluster does not return them to this user. */
export function topicDefaults(client: NetworkClient, topic: string): Promise<Settings> {
  const request = async (replicationFactor: number): Promise<Entries> => {
    const topics = [{ name: topic, numPartitions: 1, replicationFactor, assignments: [], configs: [] }];
    const message = { topics, timeoutMs: client.settings.requestTimeoutMs, validateOnly: true };
    const [result] = (await client.sendToController(createTopicsApi, message)).topics;
    if (result?.errorCode === ErrorCode.NOT_CONTROLLER) throw new KafkaError(result.errorCode);
    // The default factor can wait for a broker, so it is only for a cluster whose policy refuses one replica.
    if (result?.errorCode !== ErrorCode.NONE && replicationFactor === 1) return request(-1);
    return result?.configs ?? [];
  };
  const refresh = async (): Promise<void> => void (await client.metadata.refresh().catch(() => {}));
  return client.retry(`Reading the defaults for ${topic}`, TIMEOUT_MS, async () => settingsOf(await request(1)), refresh);
}

/** The part of the original's retention that a copy needs as overrides, because the defaults keep less or are unknown. */
export function retentionOverrides(original: Settings, defaults: Settings): Settings {
  const keepsLess = ([name, value]: [string, string]): boolean => {
    const byDefault = defaults[name];
    if (byDefault === undefined) return true;
    if (name !== 'cleanup.policy') return limitOf(byDefault) < limitOf(value);
    return ['compact', 'delete'].some((policy) => byDefault.includes(policy) && !value.includes(policy));
  };
  return Object.fromEntries(Object.entries(original).filter(keepsLess));
}

/** The age at which a topic with these settings deletes records. Missing settings count as Kafka's defaults. */
export function lifetimeMs({ 'cleanup.policy': policy = 'delete', 'retention.ms': ms = '604800000' }: Settings): number {
  return policy.includes('delete') ? limitOf(ms) : Infinity;
}

/** The size from which a partition with these settings deletes its oldest records. */
export function capacityBytes({ 'cleanup.policy': policy = 'delete', 'retention.bytes': bytes = '-1' }: Settings): number {
  return policy.includes('delete') ? limitOf(bytes) : Infinity;
}

function limitOf(value: string): number {
  return Number(value) < 0 ? Infinity : Number(value);
}
