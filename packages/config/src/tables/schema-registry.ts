/** The settings of the schema registry, with Confluent's names and defaults. Our own begin with `millrace.`. */
import { clientConnectionSettings } from './client/connection.js';
import { httpRows } from './http.js';
import { clientSaslSettings } from './client/sasl.js';
import { clientSslSettings } from './client/ssl.js';
import { settingsTable, type Setting, type SettingsTable } from '../setting.js';

/** They select parts of the Java platform. */
const notOfNode = /^ssl\.(protocol|provider|secure\.random|engine|keymanager|trustmanager)/;
/** They are for Kerberos, classes of Java, or the side that verifies tokens. */
const notOfLogin = /^sasl\.(kerberos|client\.callback|login\.(class|refresh)|oauthbearer\.(jwks|jwt\.validator|clock|expected|allow|(scope|sub)\.claim))/;
/** Of the shared settings of clients, only these times have an option in ours. */
const notOfConnections = /^(?!metadata\.max\.age|reconnect\.|request\.|retry\.|socket\.)/;
const toBrokers = (settings: readonly Setting[], except: RegExp): Setting[] =>
  settings.filter(({ name }) => !except.test(name)).map((setting) => ({ ...setting, name: `kafkastore.${setting.name}` }));

export const schemaRegistrySettingGroups: readonly (readonly [title: string, settings: readonly Setting[]])[] = [
  ['Kafka', [
    { name: 'kafkastore.bootstrap.servers', type: 'LIST', default: null, required: true, importance: 'HIGH', doc: 'The Kafka cluster that stores the schemas, as `host:port` or `PLAINTEXT://host:port`.' },
    { name: 'kafkastore.topic', type: 'STRING', default: '_schemas', importance: 'HIGH', doc: 'The topic that stores the schemas. It has one partition and is compacted.' },
    { name: 'kafkastore.topic.replication.factor', type: 'INT', default: '3', check: '[1,...]', importance: 'HIGH', doc: 'The replication factor of the topic when the registry creates it. At most the number of brokers, or of machines if unset.' },
    { name: 'kafkastore.topic.skip.validation', type: 'BOOLEAN', default: 'false', importance: 'LOW', doc: 'Whether to accept an existing topic with several partitions or another cleanup policy.' },
    { name: 'kafkastore.timeout.ms', type: 'INT', default: '5000', check: '[1,...]', importance: 'MEDIUM', doc: 'How long a write to the topic may take, until the registry has read it back. Confluent\'s default is 500, with which a registration can fail although the schema was stored.' },
    { name: 'kafkastore.init.timeout.ms', type: 'INT', default: '60000', check: '[1,...]', importance: 'MEDIUM', doc: 'How long the registry may take to read the topic at startup.' },
    { name: 'kafkastore.security.protocol', type: 'STRING', default: 'PLAINTEXT', check: '(case insensitive) [SASL_SSL, PLAINTEXT, SSL, SASL_PLAINTEXT]', importance: 'MEDIUM', doc: 'The security protocol of connections to brokers.' },
    { name: 'kafkastore.max.request.size', type: 'INT', default: '1048576', check: '[1,...]', importance: 'MEDIUM', doc: 'The maximum size of a schema. A new topic gets a `max.message.bytes` that fits. For an existing topic, raise that setting too.' },
    { name: 'kafkastore.client.id', type: 'STRING', default: 'millrace-schema-registry', importance: 'LOW', doc: 'The name of the registry in broker logs and quotas.' },
  ]],
  ['Connections to brokers', [
    { name: 'kafkastore.connections.max.idle.ms', type: 'LONG', default: '540000', importance: 'MEDIUM', doc: 'Connections without traffic are closed after this time; -1 means never.' },
    { name: 'kafkastore.enable.metrics.push', type: 'BOOLEAN', default: 'true', importance: 'LOW', doc: 'Whether the clients push metrics to the broker on request.' },
    ...toBrokers(clientConnectionSettings, notOfConnections),
  ]],
  ['TLS to brokers', toBrokers(clientSslSettings, notOfNode)],
  ['Authentication with brokers', toBrokers(clientSaslSettings, notOfLogin)],
  ['Instances', [
    { name: 'schema.registry.group.id', type: 'STRING', default: 'schema-registry', importance: 'MEDIUM', doc: 'The group that elects the leader of all instances.' },
    { name: 'leader.eligibility', type: 'BOOLEAN', default: 'true', importance: 'MEDIUM', doc: 'Whether this instance can become the leader.' },
    { name: 'leader.election.sticky', type: 'BOOLEAN', default: 'false', importance: 'LOW', doc: 'Whether the leader stays the leader when instances join. If false, the instance with the smallest address leads.' },
    { name: 'leader.connect.timeout.ms', type: 'INT', default: '60000', check: '[1,...]', importance: 'LOW', doc: 'The connection timeout of a request that is forwarded to the leader.' },
    { name: 'leader.read.timeout.ms', type: 'INT', default: '60000', check: '[1,...]', importance: 'LOW', doc: 'How long to wait for the response of the leader to a forwarded request.' },
    { name: 'kafkagroup.rebalance.timeout.ms', type: 'INT', default: '300000', check: '[1,...]', importance: 'LOW', doc: 'How long an election waits for members.' },
    { name: 'kafkagroup.session.timeout.ms', type: 'INT', default: '10000', check: '[1,...]', importance: 'LOW', doc: 'An instance leaves the election group after this time without a heartbeat.' },
    { name: 'kafkagroup.heartbeat.interval.ms', type: 'INT', default: '3000', check: '[1,...]', importance: 'LOW', doc: 'How often an instance sends a heartbeat.' },
    { name: 'host.name', type: 'STRING', default: null, importance: 'HIGH', doc: 'The host name that other instances use to reach this one. Default: the host of the listener, or the host name of the machine if it listens on all interfaces.' },
    { name: 'host.port', type: 'INT', default: null, check: '[0,...,65535]', importance: 'LOW', doc: 'The port that other instances use to reach this one. Default: the port of the listener.' },
    { name: 'inter.instance.protocol', type: 'STRING', default: 'http', check: '[http, https]', importance: 'LOW', doc: 'The protocol between instances, which use the first listener that has it. Without an http listener, the default is https.' },
    { name: 'schema.registry.inter.instance.protocol', type: 'STRING', default: '', importance: 'LOW', doc: 'The older name of `inter.instance.protocol`.' },
    { name: 'inter.instance.headers.whitelist', type: 'LIST', default: '', importance: 'LOW', doc: 'Additional headers that are forwarded to the leader.' },
  ]],
  ['Schemas', [
    { name: 'schema.compatibility.level', type: 'STRING', default: 'backward', check: '(case insensitive) [NONE, BACKWARD, BACKWARD_TRANSITIVE, FORWARD, FORWARD_TRANSITIVE, FULL, FULL_TRANSITIVE]', importance: 'HIGH', doc: 'The default compatibility level of subjects. `avro.compatibility.level` is an older name.' },
    { name: 'schema.validate.fields', type: 'BOOLEAN', default: 'false', importance: 'LOW', doc: 'Whether reserved fields are checked.' },
    { name: 'schema.validate.new.schemas', type: 'BOOLEAN', default: 'true', importance: 'LOW', doc: 'Whether new schemas are checked strictly: names and defaults in Avro, and names, numbers and types in Protobuf.' },
    { name: 'schema.reject.empty.subject', type: 'BOOLEAN', default: 'false', importance: 'LOW', doc: 'Whether subjects without a name are refused.' },
    { name: 'schema.cache.size', type: 'INT', default: '1000', check: '[1,...]', importance: 'LOW', doc: 'The number of parsed schemas in the cache.' },
    { name: 'associations.enable', type: 'BOOLEAN', default: 'true', importance: 'LOW', doc: 'Whether the API for associations between subjects and topics is enabled. Without it, serializers name subjects after topics.' },
    { name: 'mode.mutability', type: 'BOOLEAN', default: 'true', importance: 'LOW', doc: 'Whether modes can be changed.' },
    { name: 'schema.search.default.limit', type: 'INT', default: '1000', check: '[1,...]', importance: 'LOW', doc: 'The default number of schemas in a list.' },
    { name: 'schema.search.max.limit', type: 'INT', default: '1000', check: '[1,...]', importance: 'LOW', doc: 'The maximum number of schemas in a list.' },
    { name: 'subject.search.default.limit', type: 'INT', default: '2147483647', check: '[1,...]', importance: 'LOW', doc: 'The default number of subjects in a list.' },
    { name: 'subject.search.max.limit', type: 'INT', default: '2147483647', check: '[1,...]', importance: 'LOW', doc: 'The maximum number of subjects in a list.' },
    { name: 'subject.version.search.default.limit', type: 'INT', default: '2147483647', check: '[1,...]', importance: 'LOW', doc: 'The default number of versions in a list.' },
    { name: 'subject.version.search.max.limit', type: 'INT', default: '2147483647', check: '[1,...]', importance: 'LOW', doc: 'The maximum number of versions in a list.' },
    { name: 'context.search.default.limit', type: 'INT', default: '2147483647', check: '[1,...]', importance: 'LOW', doc: 'The default number of contexts in a list.' },
    { name: 'context.search.max.limit', type: 'INT', default: '2147483647', check: '[1,...]', importance: 'LOW', doc: 'The maximum number of contexts in a list.' },
    { name: 'password.encoder.secret', type: 'PASSWORD', default: null, importance: 'MEDIUM', doc: 'Encrypts passwords and tokens of exporters in the topic. All instances need the same value. Without it, exporters with a password are rejected.' },
    { name: 'metadata.encoder.secret', type: 'PASSWORD', default: null, importance: 'LOW', doc: 'The registry cannot encrypt metadata. If this is set, it refuses new schemas with sensitive metadata properties.' },
    { name: 'millrace.incompatible.error.code', type: 'STRING', default: '40901', check: '[409, 40901]', importance: 'LOW', doc: 'The `error_code` for an incompatible schema: 40901 as in Confluent 8.2, or 409 as in older versions. The HTTP status is 409 in both.' },
    { name: 'millrace.legacy.responses', type: 'BOOLEAN', default: 'false', importance: 'LOW', doc: 'Responses as in Confluent 7.x: without `guid`, `ts` and `deleted`, without `schemaType` for Avro, and with only the ID after a registration.' },
  ]],
  ['HTTP', [
    { name: 'listeners', type: 'LIST', default: 'http://0.0.0.0:8081', importance: 'HIGH', doc: 'The addresses to listen on, as `http://host:port` or `https://host:port`. The default host is 127.0.0.1 unless the registry has a `host.name`, requires passwords or tokens, or runs in the container image.' },
    { name: 'size.limit.filter.enabled', type: 'BOOLEAN', default: 'false', importance: 'LOW', doc: 'Whether `max.request.body.size` limits request bodies. Otherwise the limit is 16 MiB, or twice `kafkastore.max.request.size` if that is more.' },
    { name: 'max.request.body.size', type: 'INT', default: '1048576', check: '[1,...]', importance: 'LOW', doc: 'The maximum size of a request body.' },
    { name: 'request.timeout.ms', type: 'INT', default: '600000', check: '[0,...]', importance: 'LOW', doc: 'How long a request may take to arrive.' },
    { name: 'compression.enable', type: 'BOOLEAN', default: 'true', importance: 'LOW', doc: 'Whether responses of 1 KiB and more are compressed for clients that accept gzip.' },
    { name: 'access.control.allow.origin', type: 'STRING', default: '', importance: 'LOW', doc: 'The origins that CORS allows, separated by commas; `*` means all, empty none.' },
    { name: 'access.control.allow.methods', type: 'STRING', default: 'GET,POST,PUT,DELETE', importance: 'LOW', doc: 'The HTTP methods that CORS allows.' },
    { name: 'authentication.method', type: 'STRING', default: 'NONE', check: '[NONE, BASIC, BEARER]', importance: 'MEDIUM', doc: 'How clients authenticate. `oauthbearer.jwks.endpoint.url` enables bearer tokens with any method, and BEARER requires it.' },
    { name: 'authentication.realm', type: 'STRING', default: 'SchemaRegistry', importance: 'LOW', doc: 'The realm that browsers show in the login dialog.' },
    { name: 'authentication.roles', type: 'LIST', default: '*', importance: 'LOW', doc: 'Passwords and tokens need one of these roles; `*` or `**` means any. Put a role with a comma in double quotes.' },
    { name: 'millrace.authentication.users.file', type: 'STRING', default: null, importance: 'MEDIUM', doc: 'For `authentication.method=BASIC`, a file with one user per line: `name: password, role, …`. The password is plain text, `MD5:<hex>` or `SCRYPT:<salt>:<hash>`.' },
    { name: 'millrace.authentication.certificate.identity', type: 'BOOLEAN', default: null, importance: 'MEDIUM', doc: 'Whether a client certificate identifies a caller without a password or token. Default: true, unless `authentication.method` requires one.' },
    { name: 'oauthbearer.jwks.endpoint.url', type: 'STRING', default: null, importance: 'MEDIUM', doc: 'The public keys of the OAuth provider, as an https, http or file URL. With it, requests need a bearer token or other credentials.' },
    { name: 'oauthbearer.expected.issuer', type: 'STRING', default: null, importance: 'MEDIUM', doc: 'The `iss` claim that tokens must have.' },
    { name: 'oauthbearer.expected.audience', type: 'LIST', default: '', importance: 'MEDIUM', doc: 'The `aud` claim of a token must contain one of these.' },
    { name: 'oauthbearer.allow.unverified.issuer', type: 'BOOLEAN', default: 'false', importance: 'LOW', doc: 'Allows starting without `oauthbearer.expected.issuer`.' },
    { name: 'oauthbearer.allow.unverified.audience', type: 'BOOLEAN', default: 'false', importance: 'LOW', doc: 'Allows starting without `oauthbearer.expected.audience`, so that tokens for other services are accepted.' },
    { name: 'oauthbearer.sub.claim.name', type: 'STRING', default: 'sub', importance: 'LOW', doc: 'The claim with the principal. A token has the role `@<principal>`.' },
    { name: 'oauthbearer.groups.claim.name', type: 'STRING', default: 'groups', importance: 'LOW', doc: 'The claim whose values are the roles of a token. It can be a path, such as `realm_access.roles`, or `scope`.' },
    { name: 'oauthbearer.clock.skew.seconds', type: 'INT', default: '30', importance: 'LOW', doc: 'The tolerated difference between the clocks of the provider and the registry.' },
    { name: 'oauthbearer.jwks.endpoint.refresh.ms', type: 'LONG', default: '3600000', importance: 'LOW', doc: 'The age at which the keys are fetched again.' },
    { name: 'oauthbearer.jwks.endpoint.retry.backoff.ms', type: 'LONG', default: '100', importance: 'LOW', doc: 'The initial backoff after the keys could not be fetched.' },
    { name: 'oauthbearer.jwks.endpoint.retry.backoff.max.ms', type: 'LONG', default: '10000', importance: 'LOW', doc: 'The maximum backoff after failed key fetches, and the minimum time between fetches for unknown key IDs.' },
    ...httpRows('oauthbearer.'),
    { name: 'rest.servlet.initializor.classes', type: 'LIST', default: '', importance: 'LOW', doc: 'No Java class is loaded. If this names an authentication handler of Confluent, the registry does not start without authentication.' },
    { name: 'millrace.authorization.grants', type: 'LIST', default: '', importance: 'MEDIUM', doc: 'The permissions of roles, as `role:read|write|admin:prefix` with a prefix of subjects. The role `*` means everybody. Put a role with a colon or comma in double quotes. If empty, every authenticated user may do everything.' },
    { name: 'ssl.keystore.location', type: 'STRING', default: null, importance: 'HIGH', doc: 'The private key and certificate for https listeners, as a JKS, PKCS12 or PEM file.' },
    { name: 'ssl.keystore.type', type: 'STRING', default: null, check: '(case insensitive) [JKS, PKCS12, PEM]', importance: 'MEDIUM', doc: 'The format of the keystore. Default: detected.' },
    { name: 'ssl.keystore.password', type: 'PASSWORD', default: null, importance: 'HIGH', doc: 'The password of the keystore.' },
    { name: 'ssl.key.password', type: 'PASSWORD', default: null, importance: 'HIGH', doc: 'The password of the private key in the keystore.' },
    { name: 'ssl.truststore.location', type: 'STRING', default: null, importance: 'HIGH', doc: 'A file with the certificates that clients and other instances are verified with.' },
    { name: 'ssl.truststore.type', type: 'STRING', default: null, check: '(case insensitive) [JKS, PKCS12, PEM]', importance: 'MEDIUM', doc: 'The format of the truststore. Default: detected.' },
    { name: 'ssl.truststore.password', type: 'PASSWORD', default: null, importance: 'HIGH', doc: 'The password of the truststore.' },
    { name: 'ssl.client.authentication', type: 'STRING', default: 'NONE', check: '[NONE, REQUESTED, REQUIRED]', importance: 'MEDIUM', doc: 'Whether clients need a certificate.' },
    { name: 'ssl.client.auth', type: 'BOOLEAN', default: 'false', importance: 'MEDIUM', doc: 'The older name of `ssl.client.authentication`: true means REQUIRED.' },
    { name: 'ssl.enabled.protocols', type: 'LIST', default: '', importance: 'MEDIUM', doc: 'The allowed TLS versions, from `TLSv1` to `TLSv1.3`. Empty means the defaults of Node.js.' },
    { name: 'ssl.cipher.suites', type: 'LIST', default: '', importance: 'LOW', doc: 'The allowed cipher suites, with their Java or OpenSSL names. Empty means the defaults of Node.js.' },
    { name: 'ssl.endpoint.identification.algorithm', type: 'STRING', default: 'https', importance: 'LOW', doc: 'Whether the host name is checked against the certificate of another instance. Empty means no.' },
    { name: 'millrace.log.level', type: 'STRING', default: 'info', check: '[debug, info, warn, error, silent]', importance: 'LOW', doc: 'The lowest level to log.' },
  ]],
];

export const schemaRegistryTable: SettingsTable = settingsTable(...schemaRegistrySettingGroups.map(([, settings]) => settings));
