/**
 * Why a setting has no effect. Every setting that is not named here works: tests/end-to-end/settings-are-read.test.ts looks for the code
 * that reads it.
 */
import type { Effect } from '../setting.js';
import { brokerTable } from './broker.js';

type Reasons = Readonly<Record<string, string>>;

const OFFLOAD = 'The coordinator has no thread of its own to keep free: it computes assignments on the event loop.';
const NO_WARMUP = 'As in Apache Kafka 4.4.0, the assignor moves a task at once and assigns no warm-up tasks.';
const PREALLOCATE = 'Node.js has no call that reserves blocks of a file. Setting its length, as Apache Kafka does, reserves none on Linux and macOS.';

/** They tune threads, buffers and waiting lists of Apache Kafka, or select parts of the Java platform. Nobody misses their effect. */
const notNeeded: Reasons = {
  'background.threads': 'Background work runs in short steps on the event loop.',
  'num.io.threads': 'The event loop handles all requests. `UV_THREADPOOL_SIZE` sets the number of threads for file calls.',
  'num.network.threads': 'The event loop serves all sockets.',
  'num.recovery.threads.per.data.dir': 'The event loop recovers the logs.',
  'queued.max.requests': 'There is no queue between network threads and request threads: a request runs when it is read. `queued.max.request.bytes` limits the memory.',
  'fetch.purgatory.purge.interval.requests': 'A waiting fetch is removed when it completes, so nothing is left to purge.',
  'producer.purgatory.purge.interval.requests': 'There is no purgatory: a Produce request waits at its partitions for the high watermark.',
  'delete.records.purgatory.purge.interval.requests': 'There is no purgatory that would keep completed DeleteRecords requests.',
  'share.fetch.purgatory.purge.interval.requests': 'There is no purgatory that would keep completed share fetches.',
  'controller.quorum.append.linger.ms': 'The leader appends records immediately. Records that arrive during an fsync share the next one.',
  'controller.performance.sample.period.ms': 'The durations of all controller events are in the metric `EventQueueProcessingTimeMs`, not in the log.',
  'internal.metadata.max.batch.size.in.bytes': 'The controller has no buffer that collects records: each operation writes one batch.',
  'offsets.load.buffer.size': 'The group coordinator loads its log in pieces that are sized to keep the event loop free.',
  'transaction.state.log.load.buffer.size': 'The transaction coordinator loads its log in pieces that are sized to keep the event loop free.',
  'share.coordinator.load.buffer.size': 'The share coordinator loads its log in pieces that are sized to keep the event loop free.',
  'group.coordinator.threads': 'The group coordinator runs on the event loop.',
  'group.coordinator.background.threads': 'Assignments and patterns are computed on the event loop.',
  'group.coordinator.append.linger.ms': 'The group coordinator appends at once, and the log writes the appends of one turn of the event loop together.',
  'group.coordinator.cached.buffer.max.bytes': 'The group coordinator keeps no buffer between its writes.',
  'share.coordinator.threads': 'The share coordinator runs on the event loop.',
  'share.coordinator.append.linger.ms': 'The share coordinator appends at once, and the log writes the appends of one turn of the event loop together.',
  'share.coordinator.cached.buffer.max.bytes': 'The share coordinator keeps no buffer between its writes.',
  'group.consumer.assignor.offload.enable': OFFLOAD,
  'group.share.assignor.offload.enable': OFFLOAD,
  'group.streams.assignor.offload.enable': OFFLOAD,
  'group.streams.num.warmup.replicas': NO_WARMUP,
  'group.streams.max.warmup.replicas': `It only limits \`streams.num.warmup.replicas\`. ${NO_WARMUP}`,
  'remote.fetch.max.wait.ms': 'A fetch never waits for the remote store longer than its own `fetch.max.wait.ms`. The read goes on, and the next fetch gets the records.',
  'remote.log.manager.thread.pool.size': 'Apache Kafka has replaced it with one setting for each kind of task. Those for copying and for expiration work.',
  'remote.log.manager.follower.thread.pool.size': 'Followers only look up which segments are copied, and do that on the event loop.',
  'remote.log.index.file.cache.ttl.ms': 'Indexes are cached in memory, not in files, and `remote.log.index.file.cache.total.size.bytes` limits them.',
  'remote.log.storage.manager.class.path': 'A store is a module, which Node.js finds by its name.',
  'remote.log.metadata.manager.class.path': 'The only manager is built in.',
  'remote.log.metadata.manager.listener.name': 'The manager is a part of the broker and has no clients of its own. It reaches other brokers on `inter.broker.listener.name`.',
  'remote.log.metadata.custom.metadata.max.bytes': 'A store cannot attach metadata to a segment.',
  'ssl.protocol': 'It selects a context of the Java platform. `ssl.enabled.protocols` selects the versions of TLS.',
  'ssl.keymanager.algorithm': 'OpenSSL gets the key of the key store without a key manager.',
  'ssl.trustmanager.algorithm': 'OpenSSL always checks certificates by the rules of PKIX.',
  'ssl.secure.random.implementation': 'OpenSSL uses its own random generator.',
  'sasl.login.refresh.window.factor': 'No thread renews tokens. Authentication fetches a new token if the last one is close to its expiry.',
  'sasl.login.refresh.window.jitter': 'Tokens are fetched during authentication, not on a schedule that could need jitter.',
  'sasl.login.refresh.min.period.seconds': 'Tokens are fetched during authentication, not on a schedule that could be too frequent.',
  'sasl.login.refresh.buffer.seconds': 'Each authentication checks the expiry of the token, so no renewal can come too late.',
  'sasl.kerberos.service.name': 'Node.js has no GSSAPI, so the broker is not a Kerberos service.',
  'sasl.kerberos.kinit.cmd': 'Node.js has no GSSAPI, so the broker could not use a ticket from kinit.',
  'sasl.kerberos.min.time.before.relogin': 'Node.js has no GSSAPI, so there is no Kerberos login to repeat.',
  'sasl.kerberos.ticket.renew.window.factor': 'Node.js has no GSSAPI, so there is no ticket to renew.',
  'sasl.kerberos.ticket.renew.jitter': 'Node.js has no GSSAPI, so there is no ticket to renew.',
  'sasl.kerberos.principal.to.local.rules': 'Node.js has no GSSAPI, so no client has a Kerberos principal.',
  'sasl.oauthbearer.scope.claim.name': 'Only plug-in classes could use the scope of a signed token. ACLs use its subject.',
};

/** Users may expect an effect, so the start warns of them. */
const ignored: Reasons = {
  'socket.send.buffer.bytes': 'Node.js has no call for SO_SNDBUF of TCP sockets. The system sizes the buffer, on Linux by `net.ipv4.tcp_wmem`.',
  'socket.receive.buffer.bytes': 'Node.js has no call for SO_RCVBUF of TCP sockets. The system sizes the buffer, on Linux by `net.ipv4.tcp_rmem`.',
  'replica.socket.receive.buffer.bytes': 'Node.js has no call for SO_RCVBUF of TCP sockets. On slow links, raise `num.replica.fetchers`.',
  'log.preallocate': PREALLOCATE,
  'transaction.two.phase.commit.enable': 'Two-phase commit needs InitProducerId v6, which is unstable in Apache Kafka 4.4.0. Its brokers do not offer that version either.',
  'unstable.api.versions.enable': 'It exists for the tests of Apache Kafka. Millrace has only stable versions, because unstable ones can still change.',
  'unstable.feature.versions.enable': 'It exists for the tests of Apache Kafka. Millrace has only the feature levels that 4.4.0 released.',
  'group.share.assignors': 'Apache Kafka has one assignor, `simple`, which is always used. Other values name Java classes, which Node.js cannot load.',
  'group.share.persister.class.name': 'Node.js cannot load Java classes. The state is always in `__share_group_state`.',
  'group.share.dlq.manager.class.name': 'Node.js cannot load Java classes. The broker writes to dead-letter topics itself.',
  'group.streams.topology.description.plugin.class': 'Node.js cannot load Java classes. Without such a class, Apache Kafka keeps no descriptions either.',
  'metric.reporters': 'Node.js cannot load Java classes and has no JMX. Prometheus reads the metrics from `metrics.port`.',
  'kafka.metrics.reporters': 'Node.js cannot load Java classes. These metrics are on `metrics.port` too.',
  'kafka.metrics.polling.interval.secs': 'No reporter publishes metrics: Prometheus decides how often it reads them.',
  'metrics.num.samples': 'Prometheus keeps the samples, and computes rates from the totals. The rates of the broker always use two samples.',
  'metrics.sample.window.ms': 'A query in Prometheus chooses its own window. The rates of the broker always use samples of 30 seconds.',
  'metrics.recording.level': 'The metrics of a broker have no levels here: all are always recorded.',
};

/** They ask for protection that the node cannot give. */
const protective: Reasons = {
  'principal.builder.class': 'Node.js cannot load Java classes. `ssl.principal.mapping.rules` maps certificates to names.',
  'create.topic.policy.class.name': 'Node.js cannot load Java classes. ACLs decide who may create topics.',
  'alter.config.policy.class.name': 'Node.js cannot load Java classes. ACLs decide who may change settings.',
  'client.quota.callback.class': 'Node.js cannot load Java classes. Quotas of users and client IDs work.',
  'security.providers': 'Providers are Java classes. Node.js uses OpenSSL.',
  'ssl.provider': 'Providers are Java classes. For FIPS, start Node.js with `--enable-fips`.',
  'ssl.engine.factory.class': 'Node.js cannot load Java classes. Changed key stores are read again without one.',
  'sasl.client.callback.handler.class': 'Node.js cannot load Java classes. The credentials come from `sasl.jaas.config`.',
  'sasl.login.class': 'Node.js cannot load Java classes. PLAIN, SCRAM and OAUTHBEARER are built in.',
};

const reasonsByEffect = [['not-needed', notNeeded], ['ignored', ignored], ['protects', protective]] as const;

/** Apache Kafka calls them dynamic. They work, but not completely as dynamic settings. */
const dynamicLimits: Reasons = {
  'config.providers': 'Variables in dynamic settings are not replaced, so that the permission to change settings does not allow reading files.',
  'sasl.mechanism.inter.broker.protocol': 'Nodes always authenticate with the static value, because a wrong dynamic value could keep them from receiving the correction.',
};

/** These also work for one listener: `listener.name.internal.ssl.keystore.location`. */
const effectiveForListeners: ReadonlySet<string> = new Set([
  'ssl.keystore.type', 'ssl.keystore.location', 'ssl.keystore.password', 'ssl.keystore.key', 'ssl.keystore.certificate.chain', 'ssl.key.password',
  'ssl.truststore.type', 'ssl.truststore.location', 'ssl.truststore.password', 'ssl.truststore.certificates', 'ssl.enabled.protocols',
  'ssl.cipher.suites', 'ssl.client.auth', 'ssl.endpoint.identification.algorithm', 'ssl.principal.mapping.rules', 'ssl.allow.dn.changes',
  'ssl.allow.san.changes',
  'sasl.enabled.mechanisms', 'sasl.jaas.config', 'connections.max.reauth.ms',
  'sasl.server.callback.handler.class', 'sasl.login.callback.handler.class',
  'sasl.login.connect.timeout.ms', 'sasl.login.read.timeout.ms', 'sasl.login.retry.backoff.ms', 'sasl.login.retry.backoff.max.ms',
  'sasl.oauthbearer.token.endpoint.url', 'sasl.oauthbearer.scope', 'sasl.oauthbearer.sub.claim.name',
  'sasl.oauthbearer.client.credentials.client.id', 'sasl.oauthbearer.client.credentials.client.secret', 'sasl.oauthbearer.header.urlencode',
  'sasl.oauthbearer.jwks.endpoint.url', 'sasl.oauthbearer.jwks.endpoint.refresh.ms', 'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms',
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms', 'sasl.oauthbearer.jwt.retriever.class', 'sasl.oauthbearer.jwt.validator.class',
  'sasl.oauthbearer.clock.skew.seconds', 'sasl.oauthbearer.expected.audience', 'sasl.oauthbearer.expected.issuer',
  'sasl.oauthbearer.allow.unverified.audience', 'sasl.oauthbearer.allow.unverified.issuer',
  'sasl.oauthbearer.assertion.algorithm', 'sasl.oauthbearer.assertion.file', 'sasl.oauthbearer.assertion.template.file',
  'sasl.oauthbearer.assertion.private.key.file', 'sasl.oauthbearer.assertion.private.key.passphrase',
  'sasl.oauthbearer.assertion.claim.aud', 'sasl.oauthbearer.assertion.claim.iss', 'sasl.oauthbearer.assertion.claim.sub',
  'sasl.oauthbearer.assertion.claim.exp.seconds', 'sasl.oauthbearer.assertion.claim.nbf.seconds', 'sasl.oauthbearer.assertion.claim.jti.include',
]);

/** The limits of a broker that also work for one listener (KIP-402, KIP-612). */
export const connectionLimits: readonly string[] = ['max.connections', 'max.connection.creation.rate'];

/** Whether this is a name such as `listener.name.external.max.connections`. */
export function isListenerLimit(name: string): boolean {
  return name.startsWith('listener.name.') && connectionLimits.includes(withoutListenerPrefix(name));
}

/** No broker has these settings, but many compose files do. They are no misspelt protection, so a warning is enough. */
const strays: ReadonlySet<string> = new Set(['sasl.mechanism', 'sasl.mechanisms', 'sasl.oauthbearer.expected.scope']);

/** Works for unknown settings too, because unknown protection must also stop the start. */
export function brokerSettingEffect(name: string): Effect {
  const base = withoutListenerPrefix(name);
  if (effectiveForListeners.has(base)) return 'yes';
  // As in Kafka, the name of the listener must be in lower case.
  if (isListenerLimit(name) && name === name.toLowerCase()) return 'yes';
  const found = reasonsByEffect.find(([, reasons]) => Object.hasOwn(reasons, base));
  if (found !== undefined) return found[0];
  if (brokerTable.has(name)) return 'yes';
  if (strays.has(base)) return 'ignored';
  return /^(ssl|sasl|authorizer)\./.test(base) ? 'protects' : 'ignored';
}

/** Removes the listener from `listener.name.internal.ssl.key.password` or `listener.name.internal.plain.sasl.jaas.config`. */
export function withoutListenerPrefix(name: string): string {
  return name.replace(/^listener\.name\.[^.]+\.(?:[^.]+\.(?=sasl\.|connections\.max\.reauth\.))?/, '');
}

const ofTopicsAndGroups: Reasons = {
  preallocate: PREALLOCATE,
  'consumer.assignor.offload.enable': OFFLOAD,
  'share.assignor.offload.enable': OFFLOAD,
  'streams.assignor.offload.enable': OFFLOAD,
  'streams.num.warmup.replicas': NO_WARMUP,
};

/** Why a setting of brokers, topics or groups has no effect; null if it works. */
function whyNoEffect(name: string): string | null {
  return [notNeeded, ignored, protective, ofTopicsAndGroups].find((reasons) => Object.hasOwn(reasons, name))?.[name] ?? null;
}

/** The column *effect* of docs/configuration.md. */
export function effectText(name: string): string {
  const reason = whyNoEffect(name);
  if (reason === null) return Object.hasOwn(dynamicLimits, name) ? `yes. ${dynamicLimits[name]}` : 'yes';
  return `${Object.hasOwn(protective, name) ? '**fails at startup.**' : '**none.**'} ${reason}`;
}
