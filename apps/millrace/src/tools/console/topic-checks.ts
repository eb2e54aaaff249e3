/** What `produce` and `consume` find out about their topic first. These checks create no topic, and a check that fails has no effect. */
import { adminTable } from '@millrace/config';
import { clientSettings as networkSettings, NetworkClient } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { withTimeout } from '@millrace/platform/waiting';
import { ErrorCode } from '@millrace/protocol/internal';
import { clientOptions, clientSettings } from '../../cli/client-settings.js';
import { nearest } from '../../cli/mistakes.js';

type Properties = Readonly<Record<string, string>>;
type Topics = Awaited<ReturnType<NetworkClient['metadata']['ask']>>['topics'];

const LIMIT_MS = 3_000;

/** A line about a topic that does not exist, with the nearest name. Null if it exists, or if that is not known. */
export function missingTopicLine(topic: string, properties: Properties, platform: Platform): Promise<string | null> {
  return withMetadata(properties, platform, async (ask) => {
    if ((await ask([topic]))[0]?.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return null;
    const names = (await ask(null)).flatMap(({ name }) => (name === null || name === topic ? [] : [name]));
    const meant = nearest(topic, names);
    return `Warning: topic ${topic} did not exist when this command started.${meant === undefined ? '' : ` Did you mean ${meant}?`}`;
  });
}

/** Null if it is not known. */
export function partitionCount(topic: string, properties: Properties, platform: Platform): Promise<number | null> {
  return withMetadata(properties, platform, async (ask) => (await ask([topic]))[0]?.partitions.length || null);
}

/** The client of the tool meets the same failures, and reports them. */
async function withMetadata<T>(
  properties: Properties,
  platform: Platform,
  use: (ask: (topics: readonly string[] | null) => Promise<Topics>) => Promise<T | null>,
): Promise<T | null> {
  try {
    const options = clientOptions(clientSettings(adminTable, properties));
    using client = new NetworkClient(networkSettings({ ...options, platform, logLevel: 'silent' }, 'topic-check'));
    return await use(async (topics) => {
      const asked = client.metadata.ask({ topics, allowAutoTopicCreation: false }).then((response) => response.topics);
      return withTimeout(platform.timers, LIMIT_MS, asked, () => []).catch(() => []);
    });
  } catch {
    return null;
  }
}
