/** Generates docs/protocol.md from the table of handlers and the table of all APIs. */
import { fileURLToPath } from 'node:url';
import { apis } from '@millrace/protocol';
import { apiTable } from '../src/apis/table.js';

const laterVersions: Readonly<Record<string, string>> = {
  'share groups':
    'ShareGroupHeartbeat ShareGroupDescribe ShareFetch ShareAcknowledge InitializeShareGroupState ReadShareGroupState WriteShareGroupState DeleteShareGroupState ReadShareGroupStateSummary DescribeShareGroupOffsets AlterShareGroupOffsets DeleteShareGroupOffsets',
  'descriptions of topologies': 'StreamsGroupTopologyDescriptionUpdate',
  quotas: 'DescribeClientQuotas AlterClientQuotas',
  'client telemetry': 'GetTelemetrySubscriptions PushTelemetry',
};

export const generatedFiles = (): Map<string, string> =>
  new Map([[fileURLToPath(new URL('../../../docs/protocol.md', import.meta.url)), protocolPage()]]);

/** @throws Error if an API is neither supported nor in the list above */
export function protocolPage(): string {
  const later = new Map(Object.entries(laterVersions).flatMap(([topic, names]) => names.split(' ').map((name) => [name, topic] as const)));
  const rows = apis.map((api) => {
    const served = apiTable.filter((row) => row.key === api.key);
    const known = api.minVersion === api.maxVersion ? `${api.minVersion}` : `${api.minVersion}–${api.maxVersion}`;
    if (served.length > 0)
      return `| ${api.key} | ${api.name} | ${known} | ${served[0]!.minVersion}–${served[0]!.maxVersion} | ${served.flatMap(({ on }) => on).join(', ')} |`;
    const topic = later.get(api.name);
    if (topic === undefined) throw new Error(`${api.name} is neither in the API table nor in LATER`);
    return `| ${api.key} | ${api.name} | ${known} | not yet: ${topic} | |`;
  });
  return `${HEAD}${rows.join('\n')}\n${TAIL}`;
}

const HEAD = `# The protocol

Every API of Apache Kafka 4.4. The codec (\`@millrace/protocol\`) supports all of them in all versions, which the third column lists. The
broker supports those with versions in the fourth column, and announces no others. \`npm run generate\` writes this page.

| key | API | codec | broker | on listeners |
|---|---|---|---|---|
`;

const TAIL = `
- On broker listeners Produce is announced from version 0 on, because librdkafka before 2.11 compresses only then. A request of version 0 to 2
  closes the connection, as in Kafka.
- The response to an unknown version of ApiVersions has version 0, the error UNSUPPORTED_VERSION, and the supported versions of ApiVersions. Any
  other unsupported API or version closes the connection, and the broker logs the reason.
`;
