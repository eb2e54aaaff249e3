/** The subscriptions to client metrics (KIP-714): settings of the type `client-metrics`, which name metrics and choose clients. */
import { PatternCache, translateJavaPattern } from '@millrace/config/patterns';
import { clientMetricsTable } from '@millrace/config';
import { ConfigResourceType, type MetadataImage } from '@millrace/metadata';
import { crc32c } from '@millrace/protocol/internal';
import { RE2JS } from 're2js';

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

/** An error says why the pattern cannot be used. */
const compiled = new PatternCache((pattern): RE2JS | Error => {
  try {
    return RE2JS.compile(translateJavaPattern(pattern, 're2').source);
  } catch (error) {
    return error as Error;
  }
});

/** Why the setting `match` cannot be used; null if all of its patterns can. */
export function matchProblem(match: string | undefined): string | null {
  for (const pattern of listOf(match)) {
    const result = compiled.get(pattern.split('=')[1]?.trim() ?? '');
    if (result instanceof Error) return `Illegal client matching pattern: ${pattern}: ${result.message}`;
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
    const result = compiled.get(expression);
    // Apache Kafka may have stored a pattern that only Java understands. It matches no client.
    return !(result instanceof Error) && result.matcher(client[name as keyof ClientProperties]).matches();
  });
}
