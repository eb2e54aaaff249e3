/** What `produce` and `consume` find out about their topic first, without creating it. */
import { adminTable } from '@millrace/config';
import { clientSettings as networkSettings, NetworkClient } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { ErrorCode } from '@millrace/protocol/internal';
import { clientOptions, clientSettings } from '../../cli/client-settings.js';
import { nearest } from '../../cli/mistakes.js';
import { ToolError } from '../../cli/tool.js';

type Topics = Awaited<ReturnType<NetworkClient['metadata']['ask']>>['topics'];

const TIMEOUT_MS = 60_000;
/** A broker learns of a new topic shortly after the controller has confirmed its creation. */
const METADATA_LAG_MS = 500;

/**
 * Returns the number of partitions, or null if a request fails: the tool's own client then meets the same failure, and reports it.
 * @param ended closes the connections of a check that is still waiting when the tool ends
 * @throws ToolError if the topic does not exist
 */
export async function requireTopic(
  topic: string,
  properties: Readonly<Record<string, string>>,
  platform: Platform,
  ended: AbortSignal,
): Promise<number | null> {
  if (ended.aborted) return null;
  const options = clientOptions(clientSettings(adminTable, properties));
  using client = new NetworkClient(networkSettings({ ...options, platform, logLevel: 'silent' }, 'topic-check'));
  ended.addEventListener('abort', () => client.close());
  const describe = (topics: readonly string[] | null): Promise<Topics | null> =>
    client
      .retry(`Looking up ${topic}`, TIMEOUT_MS, async () => (await client.metadata.ask({ topics, allowAutoTopicCreation: false })).topics)
      .catch(() => null);
  const found = (await describe([topic]))?.[0];
  if (found?.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return found?.partitions.length || null;
  await sleep(platform.timers, METADATA_LAG_MS, { signal: ended });
  const all = (await describe(null)) ?? [];
  const late = all.find(({ name }) => name === topic);
  if (late !== undefined) return late.partitions.length || null;
  const meant = nearest(
    topic,
    all.flatMap(({ name }) => name ?? []),
  );
  const remedy = `To create it, run \`millrace topics create ${topic}\` with the same connection flags.`;
  throw new ToolError(`Topic ${topic} does not exist.${meant === undefined ? '' : ` Did you mean ${meant}?`} ${remedy}`);
}
