/** The subscriptions to client metrics (KIP-714): settings of the type `client-metrics`, which name metrics and choose clients. */
import { clientMetricsTable } from '@millrace/config';
import { ConfigResourceType, type MetadataImage } from '@millrace/metadata';
import { crc32c } from '@millrace/protocol';
import { RE2JS, RE2JSSyntaxException } from 're2js';

/** A client by the names that the setting `match` has for its properties. */
export type ClientProperties = Readonly<
  Record<
    | 'client_id'
    | 'client_instance_id'
    | 'client_software_name'
    | 'client_software_version'
    | 'client_source_address'
    | 'client_source_port',
    string
  >
>;

/** The part of an image that has the subscriptions. */
export type SubscriptionSource = Pick<MetadataImage, 'configs'>;

/** What a client should push. */
export interface ClientSubscription {
  readonly id: number;
  /** Prefixes of names; `*` for all. */
  readonly metrics: readonly string[];
  readonly intervalMs: number;
}

const ALL = '*';

/** Returns what all subscriptions together want of a client. */
export function subscriptionOf(image: SubscriptionSource, client: ClientProperties): ClientSubscription {
  const metrics = new Set<string>();
  let intervalMs = Number(clientMetricsTable.get('interval.ms')!.default);
  for (const { type, values } of image.configs.values()) {
    if (type !== ConfigResourceType.CLIENT_METRICS || !matches(listOf(values.get('match')), client)) continue;
    for (const name of listOf(values.get('metrics'))) metrics.add(name);
    intervalMs = Math.min(intervalMs, Number(values.get('interval.ms') ?? intervalMs));
  }
  const names = metrics.has(ALL) ? [ALL] : [...metrics].toSorted();
  // Every broker computes the same ID, so a client can go on with another one.
  const id = crc32c(new TextEncoder().encode(JSON.stringify([names, intervalMs, client.client_instance_id]))) | 0;
  return { id, metrics: names, intervalMs };
}

/** Why the setting `match` cannot be used; null if all of its patterns are regular expressions of RE2. */
export function matchProblem(match: string | undefined): string | null {
  for (const pattern of listOf(match)) {
    try {
      RE2JS.compile(pattern.split('=')[1]?.trim() ?? '');
    } catch (error) {
      if (error instanceof RE2JSSyntaxException) return `Illegal client matching pattern: ${pattern}: ${error.message}`;
      throw error;
    }
  }
  return null;
}

function listOf(value: string | null | undefined): string[] {
  return (value ?? '')
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');
}

function matches(patterns: readonly string[], client: ClientProperties): boolean {
  return patterns.every((pattern) => {
    const [name = '', expression = ''] = pattern.split('=').map((part) => part.trim());
    try {
      return RE2JS.compile(expression).matches(client[name as keyof ClientProperties]);
    } catch (error) {
      // Apache Kafka may have stored a pattern that only Java understands. It matches no client.
      if (error instanceof RE2JSSyntaxException) return false;
      throw error;
    }
  });
}
