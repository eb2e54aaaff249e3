/** The sections of docs/reference/client-options.md, each with the types whose options it lists. */
import { adminOptionTable } from '../../packages/admin/src/admin.js';
import type { OptionRow } from '../../packages/config/src/options.js';
import { consumerOptionTable } from '../../packages/consumer/src/consumer-options.js';
import { runOptionTable } from '../../packages/consumer/src/run/run-options.js';
import { shareConsumerOptionTable } from '../../packages/consumer/src/share/share-consumer-options.js';
import { shareRunOptionTable } from '../../packages/consumer/src/share/share-run-options.js';
import { clientOptionTable } from '../../packages/network-client/src/client-options.js';
import { producerOptionTable } from '../../packages/producer/src/producer-options.js';
import { streamsOptionTable } from '../../packages/streams/src/runtime/streams-options.js';
import { schedulerOptionTable } from '../../packages/streams/src/scheduler/scheduler.js';
import type { OptionsType } from './tooltips.js';

export interface Section {
  readonly heading: string;
  readonly introduction?: string;
  readonly types: readonly OptionsType[];
  /** The table that has the real defaults. */
  readonly table?: Readonly<Record<string, OptionRow>>;
  /** Whether the page gives the name that each option of `table` has in Kafka. */
  readonly hasKafkaNames?: boolean;
}

const inFile = (file: string, ...names: string[]): OptionsType[] => names.map((name) => ({ name, file }));

export const sections: readonly Section[] = [
  {
    heading: '## Every client',
    introduction: `Producers, consumers, admin clients, Streams and the scheduler take these options besides their own. \`new Kafka()\` takes only these.

- You can pass the same object to a \`Producer\`, a \`Consumer\` and an \`Admin\`. Each ignores the options of the others, except \`bootstrapControllers\`.
- An incomplete TLS or SASL configuration is rejected, so that no data is sent in clear text by mistake.
- In Kafka's Java clients, the connection timeout grows to 30 seconds. Java's admin client also closes idle connections after 5 minutes, and does not push metrics.

The options:`,
    types: inFile('network-client/src/client-options.ts', 'ClientOptions'),
    table: clientOptionTable,
    hasKafkaNames: true,
  },
  {
    heading: '### TLS',
    introduction: "The members of `ssl` are named after Kafka's settings: `truststoreLocation` is `ssl.truststore.location`.",
    types: inFile('network-client/src/ssl-options.ts', 'SslOptions'),
  },
  {
    heading: '### SASL with a password',
    introduction: 'This section and the next four list the members of `sasl`.',
    types: inFile('network-client/src/sasl-options.ts', 'PasswordLogin'),
  },
  {
    heading: '### SASL with an OAuth provider',
    introduction: 'The [HTTP options](#http-requests) apply too.',
    types: inFile('network-client/src/oauth-tokens.ts', 'OAuthLogin'),
  },
  {
    heading: '### OAuth assertions',
    introduction: 'These are the members of `sasl.assertion`.',
    types: inFile('network-client/src/oauth-tokens.ts', 'OAuthAssertion'),
  },
  { heading: '### SASL with your own token', types: inFile('network-client/src/sasl-options.ts', 'TokenLogin') },
  { heading: '### SASL with an unsigned token', types: inFile('network-client/src/oauth-tokens.ts', 'UnsecuredLogin') },
  {
    heading: '## Producer',
    types: inFile('producer/src/producer-options.ts', 'ProducerOptions'),
    table: producerOptionTable,
    hasKafkaNames: true,
  },
  {
    heading: '## Consumer',
    types: inFile('consumer/src/consumer-options.ts', 'ConsumerOptions'),
    table: consumerOptionTable,
    hasKafkaNames: true,
  },
  { heading: '### `consumer.run`', types: inFile('consumer/src/run/run-options.ts', 'RunOptions'), table: runOptionTable },
  {
    heading: '## Share consumer',
    types: inFile('consumer/src/share/share-consumer-options.ts', 'ShareConsumerOptions'),
    table: shareConsumerOptionTable,
    hasKafkaNames: true,
  },
  {
    heading: '### `shareConsumer.run`',
    types: inFile('consumer/src/share/share-run-options.ts', 'ShareRunOptions'),
    table: shareRunOptionTable,
  },
  {
    heading: '## Admin client',
    types: [...inFile('network-client/src/client-options.ts', 'ControllerOptions'), ...inFile('admin/src/admin.ts', 'AdminOptions')],
    table: adminOptionTable,
    hasKafkaNames: true,
  },
  {
    heading: '## Streams',
    types: inFile('streams/src/runtime/streams-options.ts', 'StreamsOptions'),
    table: streamsOptionTable,
    hasKafkaNames: true,
  },
  { heading: '## Scheduler', types: inFile('streams/src/scheduler/scheduler.ts', 'SchedulerOptions'), table: schedulerOptionTable },
  { heading: '## `json()`', types: inFile('serialization/src/ready-made.ts', 'JsonOptions') },
  {
    heading: '## Serializers with a registry',
    introduction: 'Every serializer and deserializer for Avro, JSON Schema and Protobuf takes these options.',
    types: inFile('serde/src/serde-options.ts', 'SerdeOptions'),
  },
  {
    heading: '### Every serializer',
    introduction: 'Of the first four options, the first one that you set chooses the schema.',
    types: inFile('serde/src/serde-options.ts', 'SchemaChoiceOptions', 'SerializerOptions', 'SchemaContract'),
  },
  { heading: '### Every deserializer', types: inFile('serde/src/serde-options.ts', 'DeserializerOptions') },
  { heading: '### Avro serializer and deserializer', types: inFile('serde/src/avro/avro-options.ts', 'AvroValueOptions') },
  { heading: '### `avroSerializer`', types: inFile('serde/src/avro/avro-serde.ts', 'AvroSerializerOptions') },
  { heading: '### `avroDeserializer`', types: inFile('serde/src/avro/avro-serde.ts', 'AvroDeserializerOptions') },
  { heading: '### JSON Schema serializer and deserializer', types: inFile('serde/src/json/json-codec.ts', 'JsonValueOptions') },
  {
    heading: '### `jsonSerializer`',
    types: [
      ...inFile('serde/src/json/json-serde.ts', 'JsonSerializerOptions'),
      ...inFile('serde/src/json/standard-schema.ts', 'StandardOptions'),
    ],
  },
  { heading: '### `jsonDeserializer`', types: inFile('serde/src/json/json-serde.ts', 'JsonDeserializerOptions') },
  { heading: '### `protobufSerializer`', types: inFile('serde/src/protobuf/protobuf-serde.ts', 'ProtobufSerializerOptions') },
  { heading: '### `protobufDeserializer`', types: inFile('serde/src/protobuf/protobuf-serde.ts', 'ProtobufDeserializerOptions') },
  { heading: '## `SchemaRegistryClient`', types: inFile('serde/src/registry/registry-options.ts', 'SchemaRegistryOptions') },
  {
    heading: '### HTTP requests',
    introduction: '`SchemaRegistryClient` and `sasl` with an OAuth provider also take these options.',
    types: inFile('platform/src/http-client/http-client.ts', 'HttpOptions'),
  },
  {
    heading: '## NestJS',
    introduction: '`MillraceModule` takes these options, and `MillraceClient` takes the first four.',
    types: inFile('nestjs/src/options.ts', 'MillraceClientOptions', 'MillraceModuleOptions'),
  },
  { heading: '### `parser`', types: inFile('nestjs/src/options.ts', 'MillraceParserOptions') },
  { heading: '## `startBroker`', types: inFile('broker/src/start-broker.ts', 'StartBrokerOptions') },
  { heading: '## `startCluster`', types: inFile('broker/src/start-cluster.ts', 'StartClusterOptions') },
  {
    heading: '## `startRegistry`',
    types: [
      ...inFile('schema-registry/src/start-registry.ts', 'StartRegistryOptions'),
      ...inFile('schema-registry/src/settings/load-settings.ts', 'SettingsSources'),
    ],
  },
];
