/** The constants of the API. They are enums, because programs use them and their members as types, and assign numbers to them. */

export enum logLevel {
  NOTHING = 0,
  ERROR = 1,
  WARN = 2,
  INFO = 4,
  DEBUG = 5,
}

export enum CompressionTypes {
  None = 0,
  GZIP = 1,
  Snappy = 2,
  LZ4 = 3,
  ZSTD = 4,
}

export enum ConfigResourceTypes {
  UNKNOWN = 0,
  TOPIC = 2,
  BROKER = 4,
  BROKER_LOGGER = 8,
}

export enum ConfigSource {
  UNKNOWN,
  TOPIC_CONFIG,
  DYNAMIC_BROKER_CONFIG,
  DYNAMIC_DEFAULT_BROKER_CONFIG,
  STATIC_BROKER_CONFIG,
  DEFAULT_CONFIG,
  DYNAMIC_BROKER_LOGGER_CONFIG,
}

export enum AclResourceTypes {
  UNKNOWN,
  ANY,
  TOPIC,
  GROUP,
  CLUSTER,
  TRANSACTIONAL_ID,
  DELEGATION_TOKEN,
}

export enum AclOperationTypes {
  UNKNOWN,
  ANY,
  ALL,
  READ,
  WRITE,
  CREATE,
  DELETE,
  ALTER,
  DESCRIBE,
  CLUSTER_ACTION,
  DESCRIBE_CONFIGS,
  ALTER_CONFIGS,
  IDEMPOTENT_WRITE,
}

export enum AclPermissionTypes {
  UNKNOWN,
  ANY,
  DENY,
  ALLOW,
}

export enum ResourcePatternTypes {
  UNKNOWN,
  ANY,
  MATCH,
  LITERAL,
  PREFIXED,
}

// Programs list the names with Object.keys. An enum also has its numbers as keys.
for (const names of [
  logLevel,
  CompressionTypes,
  ConfigResourceTypes,
  ConfigSource,
  AclResourceTypes,
  AclOperationTypes,
  AclPermissionTypes,
  ResourcePatternTypes,
])
  for (const [key, value] of Object.entries(names)) if (typeof value === 'string') Reflect.deleteProperty(names, key);
