/** The options that all converters with a schema registry have. */
import { ConfigError, type Config, type OptionTable } from '@millrace/connect';
import { converterType, readOptions } from '@millrace/connect/internal';
import { KeyStoreError } from '@millrace/key-stores';
import { changesTls, readHttpSettings } from '@millrace/key-stores/http-settings';
import { nodeClock, nodeFiles, type HttpOptions } from '@millrace/platform';
import {
  recordNameStrategy,
  SchemaRegistryClient,
  topicNameStrategy,
  topicRecordNameStrategy,
  type RegistryAuth,
  type SerializerOptions,
  type SubjectNameStrategy,
} from '@millrace/serde';
import { registersEveryChange } from '@millrace/serde/internal';

const CONNECT_TIMEOUT = 'http.connect.timeout.ms';

const strategies: Readonly<Record<string, SubjectNameStrategy>> = {
  'io.confluent.kafka.serializers.subject.TopicNameStrategy': topicNameStrategy,
  'io.confluent.kafka.serializers.subject.RecordNameStrategy': recordNameStrategy,
  'io.confluent.kafka.serializers.subject.TopicRecordNameStrategy': topicRecordNameStrategy,
};

const strategyOption = {
  type: 'CLASS',
  default: 'io.confluent.kafka.serializers.subject.TopicNameStrategy',
  check: `[${Object.keys(strategies).join(', ')}]`,
  importance: 'MEDIUM',
  doc: 'Which subject has the schemas: by default that of the topic.',
} as const;

const options = {
  ...converterType,
  'schema.registry.url': { type: 'LIST', importance: 'HIGH', doc: 'The addresses of the registry.' },
  'basic.auth.user.info': {
    type: 'PASSWORD',
    default: null,
    importance: 'MEDIUM',
    doc: 'Name and password for the registry: `name:password`.',
  },
  'schema.registry.basic.auth.user.info': { type: 'PASSWORD', default: null, doc: 'Older name of `basic.auth.user.info`.' },
  'bearer.auth.token': { type: 'PASSWORD', default: null, doc: 'A fixed token for the registry.' },
  'schema.registry.bearer.auth.token': { type: 'PASSWORD', default: null, doc: 'Another name of `bearer.auth.token`.' },
  'bearer.auth.logical.cluster': { type: 'STRING', default: null, doc: 'The header `target-sr-cluster`.' },
  'bearer.auth.identity.pool.id': { type: 'STRING', default: null, doc: 'The header `Confluent-Identity-Pool-Id`.' },
  'http.read.timeout.ms': { type: 'INT', default: null, check: '[1,...]', doc: 'The limit for a whole request to the registry.' },
  'max.retries': { type: 'INT', default: 3, check: '[0,...]', doc: 'The maximum number of retries of a failed request.' },
  'retries.wait.ms': { type: 'INT', default: 1000, check: '[0,...]', doc: 'The initial retry backoff.' },
  'retries.max.wait.ms': { type: 'INT', default: 20000, check: '[0,...]', doc: 'The maximum retry backoff.' },
  'auto.register.schemas': { type: 'BOOLEAN', default: true, importance: 'MEDIUM', doc: 'Whether new schemas are registered.' },
  'use.latest.version': {
    type: 'BOOLEAN',
    default: false,
    importance: 'LOW',
    doc: 'Whether to write with the latest schema of the subject. It turns `auto.register.schemas` off.',
  },
  'latest.compatibility.strict': {
    type: 'BOOLEAN',
    default: true,
    importance: 'LOW',
    doc: 'Whether the latest schema must be backward compatible with the schema of the record.',
  },
  'latest.cache.ttl.sec': { type: 'INT', default: -1, doc: 'After how long the latest schema is looked up again. -1: never.' },
  'use.latest.with.metadata': {
    type: 'LIST',
    default: '',
    doc: 'With `auto.register.schemas=false`: write with the latest schema that has these `name=value` pairs.',
  },
  'use.schema.id': { type: 'INT', default: -1, doc: 'With `auto.register.schemas=false`: the ID of the schema to write with.' },
  'id.compatibility.strict': { type: 'BOOLEAN', default: true, doc: 'As `latest.compatibility.strict`, for `use.schema.id`.' },
  'normalize.schemas': {
    type: 'BOOLEAN',
    default: false,
    importance: 'MEDIUM',
    doc: 'Whether the registry compares schemas in a normal form.',
  },
  'key.subject.name.strategy': strategyOption,
  'value.subject.name.strategy': strategyOption,
} as const;

export const registryOptions: OptionTable = options;

/** @throws ConfigError */
export function serializerOptions(config: Config): SerializerOptions {
  const given = readOptions(options, { 'converter.type': 'value', ...withoutPrefix(config, 'schema.registry.'), ...config });
  const part = given['converter.type'] === 'key' ? 'key' : 'value';
  const { 'use.latest.version': usesLatest, 'use.schema.id': id, 'use.latest.with.metadata': metadata } = given;
  const { 'bearer.auth.logical.cluster': cluster, 'bearer.auth.identity.pool.id': pool, 'latest.cache.ttl.sec': ttl } = given;
  const autoRegister = given['auto.register.schemas'] && !usesLatest;
  const usesId = !autoRegister && id >= 0;
  const usesMetadata = !autoRegister && !usesId && metadata.length > 0;
  return {
    registry: new SchemaRegistryClient({
      urls: given['schema.registry.url'],
      ...authOf(given['basic.auth.user.info'] ?? '', given['bearer.auth.token'] ?? ''),
      ...connectionOf({ ...config, ...withoutPrefix(config, 'schema.registry.') }, given['schema.registry.url']),
      headers: {
        ...withoutPrefix(config, 'request.header.'),
        ...(cluster !== null && { 'target-sr-cluster': cluster }),
        ...(pool !== null && { 'Confluent-Identity-Pool-Id': pool }),
      },
      ...(given['http.read.timeout.ms'] !== null && { requestTimeoutMs: given['http.read.timeout.ms'] }),
      ...(ttl >= 0 && { latestTtlMs: ttl * 1_000 }),
      maxRetries: given['max.retries'],
      retryWaitMs: given['retries.wait.ms'],
      retryMaxWaitMs: given['retries.max.wait.ms'],
    }),
    part,
    subjectName: strategies[given[`${part}.subject.name.strategy`]]!,
    autoRegister,
    // A connector's keys must get the schema IDs that Confluent's converters would give them.
    ...{ [registersEveryChange]: true },
    ...(usesId && { useSchemaId: id }),
    ...(usesMetadata && { useLatestWithMetadata: Object.fromEntries(metadata.map(pairOf)) }),
    useLatestVersion: usesLatest && !usesId && !usesMetadata,
    compatibilityStrict: given[usesId ? 'id.compatibility.strict' : 'latest.compatibility.strict'],
    normalize: given['normalize.schemas'],
  };
}

function authOf(userInfo: string, token: string): { readonly auth?: RegistryAuth } {
  const [username = '', ...password] = userInfo.split(':');
  if (username !== '' && token !== '') throw new ConfigError('Set either basic.auth.user.info or bearer.auth.token');
  if (token !== '') return { auth: { token } };
  return username === '' ? {} : { auth: { username, password: password.join(':') } };
}

/** The stores are read now, so that a wrong path or password fails the connector's config and not its records. */
function connectionOf(config: Config, urls: readonly string[]): HttpOptions {
  // The read timeout is an option of the converter, and limits the whole request.
  const given: Readonly<Record<string, string | null>> = {
    ...config,
    [CONNECT_TIMEOUT]: connectTimeoutOf(config),
    'http.read.timeout.ms': null,
  };
  const setting = (name: string): string | null => given[name] ?? null;
  const tlsName = Object.keys(config).find((name) => changesTls(name, config[name]!));
  if (tlsName !== undefined && !urls.some((url) => /^\s*https:/i.test(url)))
    throw new ConfigError(`${tlsName} needs a schema.registry.url with https`);
  try {
    return readHttpSettings(setting, (path) => nodeFiles().readAll(path), nodeClock().now());
  } catch (error) {
    if (!(error instanceof KeyStoreError)) throw error;
    throw new ConfigError(`${tlsName === undefined ? 'The proxy' : 'TLS'} for the schema registry: ${error.message}`, { cause: error });
  }
}

/** Stored configs can have any value here, and must still run. Java takes 0 for no limit. */
function connectTimeoutOf(config: Config): string | null {
  const text = config[CONNECT_TIMEOUT]?.trim() ?? '';
  if (/^[1-9]\d{0,8}$/.test(text)) return text;
  if (!/^\d*$/.test(text))
    process.emitWarning(`${CONNECT_TIMEOUT}=${text} is ignored: expected a number of milliseconds`, 'MillraceWarning');
  return null;
}

function pairOf(text: string): [string, string] {
  const at = text.indexOf('=');
  if (at < 1) throw new ConfigError(`use.latest.with.metadata contains '${text}': expected name=value`);
  return [text.slice(0, at).trim(), text.slice(at + 1).trim()];
}

function withoutPrefix(config: Config, prefix: string): Config {
  return Object.fromEntries(
    Object.entries(config).flatMap(([name, value]) => (name.startsWith(prefix) ? [[name.slice(prefix.length), value]] : [])),
  );
}
