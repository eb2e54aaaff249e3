/** Generates docs/configuration.md from the tables. */
import { settingsMarkdown } from './markdown.js';
import type { Setting } from './setting.js';
import { brokerSettingGroups } from './tables/broker.js';
import { adminTable, consumerTable, producerTable } from './tables/clients.js';
import { effectText } from './tables/effects.js';
import { groupSettings } from './tables/group.js';
import { brokerQuotas, clientMetricsSettings, ipQuotas, userAndClientQuotas } from './tables/run-time.js';
import { schemaRegistrySettingGroups } from './tables/schema-registry.js';
import { topicSettings } from './tables/topic.js';

const INTRODUCTION = `# Configuration

This page is generated from the tables in \`packages/config\`. Change them, then run \`npm run generate\`.

\`\`\`
npx millrace start --override num.partitions=3                 # one setting on the command line
KAFKA_NUM_PARTITIONS=3 millrace-broker server.properties       # a file, and one setting from the environment
\`\`\`

A broker reads the same \`.properties\` file as Apache Kafka 4.4. Environment variables override the file, and \`--override key=value\` overrides
both. Variables are named as in Apache's container image: \`KAFKA_NUM_PARTITIONS\` means \`num.partitions\`, two underscores mean an underscore,
and three a hyphen. \`millrace start\` ignores the variables for listeners, directories, the quorum and security, and lists them at startup.

With a bad value, the node fails at startup with an error that gives the file and line: \`server.properties:12: num.partitions=none: expected a whole number ≥ 1\`.

Millrace parses and checks every setting of Kafka 4.4. The column *effect* shows whether it works:

- **yes**: it works.
- **none**: it is accepted and ignored, for the reason in its row. The broker logs a warning at startup if you might expect an effect. It does
  not warn about settings for internals of Apache Kafka or Java, such as thread pools, or for Kerberos.
- **fails at startup**: it enables a security feature that Millrace does not support. Any value but the default fails at startup with exit code 1, and is
  refused as a dynamic setting. So a broker never runs without the protection that its settings ask for.

TLS and SASL settings also work per listener, as \`listener.name.<name>.<setting>\` with the name in lower case, except for
\`sasl.server.max.receive.size\` and \`sasl.mechanism.*\`. So do \`max.connections\` and
\`max.connection.creation.rate\`: see [limiting connections](tuning.md#limiting-connections).
Apache Kafka does not document the *internal* settings, and DescribeConfigs omits them unless a topic sets one.

The column *update* shows whether a setting can change at run time: \`read-only\` never, \`per-broker\` for one broker, \`cluster-wide\` for one or all.`;

const VALIDATION_INTRODUCTION = `With these settings, the broker validates records with the schema registry of \`confluent.schema.registry.url\`, and rejects those that do not
match their schema. Apache Kafka does not have them. DescribeConfigs returns them only for topics that set them.`;

const CLIENTS_INTRODUCTION = `These tables list the properties of Kafka's Java clients, with Java's defaults. The [command-line tools](guides/command-line.md) accept
and validate them. The TypeScript clients take [options](reference/client-options.md) instead, and some of their defaults differ.

The tools ignore these properties without a warning:

- Java plug-ins: serializers, deserializers, \`interceptor.classes\`, \`security.providers\` and \`metric.reporters\`.
- Connections: \`send.buffer.bytes\`, \`receive.buffer.bytes\`, \`client.dns.lookup\`, \`bootstrap.resolve.timeout.ms\`, \`metadata.recovery.*\` and
  \`metadata.cluster.check.enable\`.
- Producer: \`client.rack\`, \`partitioner.rack.aware\` and \`transaction.two.phase.commit.enable\`. Only the performance test uses \`transactional.id\`.
- Admin client: \`retries\`. A call is retried until \`default.api.timeout.ms\`.
- \`metrics.*\`, \`share.acknowledgement.mode\`, and the TLS and SASL settings whose effect on a broker is *none*.

They reject \`ssl.provider\`, \`ssl.engine.factory.class\`, and partitioner or assignor classes that are not part of Kafka.`;

const SCHEMA_REGISTRY_INTRODUCTION = `\`millrace-schema-registry schema-registry.properties\` accepts Confluent's settings. Environment variables override the file, and
\`--override key=value\` overrides both. Variables are named as in Confluent's container image: \`SCHEMA_REGISTRY_KAFKASTORE_TOPIC\` means
\`kafkastore.topic\`. Settings with the prefix \`kafkastore.topic.config.\` are applied when the registry creates the topic.`;

export function configurationPage(): string {
  const sections: string[] = [INTRODUCTION, '## Broker and controller'];
  for (const [title, rows] of brokerSettingGroups) sections.push(`### ${title}`, settingsMarkdown(rows, effectText));
  const ofKafka = topicSettings.filter(({ name }) => !name.startsWith('confluent.'));
  sections.push('## Topics', 'A topic inherits missing settings from the broker.', settingsMarkdown(ofKafka, effectText));
  const validation = topicSettings.filter(({ name }) => name.startsWith('confluent.')).map(({ internal: _, ...setting }) => setting);
  sections.push('### Record validation', VALIDATION_INTRODUCTION, settingsMarkdown(validation, effectText));
  sections.push(
    '## Groups',
    "A group inherits a missing setting from the broker's setting with the prefix `group.`, if there is one. Set the others for each group: a broker refuses them.",
    settingsMarkdown(groupSettings, effectText),
  );
  sections.push(
    '## Client metrics',
    settingsMarkdown(clientMetricsSettings, () => 'yes'),
  );
  sections.push(
    '## Quotas',
    'Quotas of users and client IDs, of IP addresses, and of brokers.',
    settingsMarkdown([...userAndClientQuotas, ...ipQuotas, ...brokerQuotas].map(withoutUpdate), () => 'yes'),
  );
  sections.push('## Client properties', CLIENTS_INTRODUCTION);
  sections.push(...clientSections());
  sections.push('## Schema registry', SCHEMA_REGISTRY_INTRODUCTION);
  for (const [title, rows] of schemaRegistrySettingGroups) sections.push(`### Schema registry: ${title}`, settingsMarkdown(rows));
  return `${sections.join('\n\n')}\n`;
}

/** The rows that all clients share, such as those of TLS and SASL, stand once. */
function clientSections(): string[] {
  const clients = Object.entries({ Producer: producerTable, Consumer: consumerTable, 'Admin client': adminTable });
  const rowOf = (setting: Setting | undefined): string | undefined => setting && settingsMarkdown([setting]);
  const isShared = (setting: Setting): boolean => clients.every(([, table]) => rowOf(table.get(setting.name)) === rowOf(setting));
  const section = (title: string, rows: Setting[]): string[] => [
    `### ${title}`,
    settingsMarkdown(rows.toSorted((a, b) => (a.name < b.name ? -1 : 1))),
  ];
  return [
    ...section('All clients', [...producerTable.values()].filter(isShared)),
    ...clients.flatMap(([title, table]) =>
      section(
        title,
        [...table.values()].filter((setting) => !isShared(setting)),
      ),
    ),
  ];
}

function withoutUpdate({ update: _, ...setting }: Setting): Setting {
  return setting;
}
