/** Starts the console: the pages, and the API that they use. */
import { Admin, type ClientOptions } from '@millrace/client';
import { Doctor } from '@millrace/doctor';
import { withAddressMap } from '@millrace/network-client';
import { readStores } from '@millrace/network-client/properties';
import { httpClient, nodeClock, nodePlatform, nodeRandom, type HttpOptions } from '@millrace/platform';
import { addShutdown } from '@millrace/platform/node';
import { requestLimitMs } from '@millrace/platform/request-limit';
import { Users } from '@millrace/schema-registry/internal/users';
import { SchemaRegistryClient } from '@millrace/serde/registry';
import { fastify, type FastifyInstance } from 'fastify';
import { createSecureContext } from 'node:tls';
import type { ConsoleSettings } from './api.js';
import { addAudit, type AuditEvent } from './audit.js';
import { BrokerWatch } from './broker-watch.js';
import { ClusterWatch } from './cluster-watch.js';
import { ConnectWorker } from './connect-worker.js';
import { addErrors } from './errors.js';
import { GroupWatch } from './group-watch.js';
import { addGuard, changesCluster } from './guard.js';
import { addJsonParser } from './json-bodies.js';
import { Logins } from './login.js';
import { Masks } from './masks.js';
import { MetricsWatch } from './metrics-watch.js';
import { openIdSettings } from './open-id-settings.js';
import { OpenIdProvider } from './open-id.js';
import { addOutageLimit } from './outage.js';
import { addPages } from './pages.js';
import { RecordDecoder } from './record-content.js';
import { RecordWriter } from './record-writer.js';
import { refuseRepeatedChanges, RequestIds } from './request-ids.js';
import { RetentionWatch } from './retention-watch.js';
import { addAccessRoutes } from './routes/access-routes.js';
import { addBalanceRoutes } from './routes/balance-routes.js';
import { addClusterRoutes } from './routes/cluster-routes.js';
import { addConfigRoutes } from './routes/config-routes.js';
import { addConnectorRoutes } from './routes/connector-routes.js';
import { addDeadLetterRoutes } from './routes/dead-letter-routes.js';
import { addGroupRoutes } from './routes/group-routes.js';
import { addImportRoutes } from './routes/import-routes.js';
import { addLoginRoutes } from './routes/login-routes.js';
import { addProduceRoutes } from './routes/produce-routes.js';
import { addRecordRoutes } from './routes/record-routes.js';
import { addReplicaRoutes } from './routes/replica-routes.js';
import { addSchemaRoutes } from './routes/schema-routes.js';
import { addStreamsRoutes } from './routes/streams-routes.js';
import { addTopicRoutes } from './routes/topic-routes.js';
import { addTransactionRoutes } from './routes/transaction-routes.js';
import { FilterPool } from './search/filter-pool.js';
import { isThisMachine, serviceUrl } from './service-address.js';
import type { Services } from './services.js';
import { StreamsWatch } from './streams-watch.js';
import { TopicProducer } from './topic-producer.js';

export interface ConsoleOptions {
  /** `host:port`, several separated by commas. */
  bootstrapServers: string;
  /** Further options of the clients, such as those for TLS and the login to the cluster. */
  client?: ClientOptions | undefined;
  /** Where the schema registry is. Default: none. */
  schemaRegistryUrl?: string | undefined;
  /** A worker of Kafka Connect, such as `http://localhost:8083`. Default: none. */
  connectUrl?: string | undefined;
  /** Where the brokers serve metrics for Prometheus, such as `http://kafka-1.example:9404/metrics`. Default: nowhere. */
  metricsUrls?: readonly string[] | undefined;
  /** Where instances of `@millrace/streams` run `serveQueries`, such as `http://:token@host-1:7070`. Default: nowhere. */
  streamsUrls?: readonly string[] | undefined;
  /** TLS, proxy and timeouts of the requests to the registry, Connect, the metrics and Streams. */
  http?: HttpOptions | undefined;
  /** The address to listen on. Default 127.0.0.1. Any other than this machine requires `users` or `openId`. */
  host?: string | undefined;
  /** Default 8080; 0 for a free one. */
  port?: number | undefined;
  /** Refuses all changes. Default false. */
  isReadOnly?: boolean | undefined;
  /** The text of a users file, with a line for each user: `name: password, role`. Default: no login, and everybody may do everything. */
  users?: string | undefined;
  /** The text of a properties file with the settings for a login by OpenID Connect; see docs/reference/console.md. Default: no such login. */
  openId?: string | undefined;
  /** The text of a JSON file that says which fields of records are hidden from which roles; see docs/guides/console.md. Default: none. */
  masks?: string | undefined;
  /** Called after the start for each topic pattern in `masks` that matches no topic. The overview page shows these too. */
  onWarning?: ((message: string) => void) | undefined;
  /** Called for each login, change and read of records. */
  onAudit?: ((event: AuditEvent) => void) | undefined;
  /** For HTTPS: a private key and the chain of its certificate, as PEM text. */
  certificate?: string | undefined;
  /** Names under which browsers may reach the console, besides localhost and IP addresses. */
  allowedHosts?: readonly string[] | undefined;
}

export interface RunningConsole extends AsyncDisposable {
  readonly url: string;
  stop(): Promise<void>;
}

/** A value may be larger than its record was: `max.message.bytes` is 1 MiB, and JSON escapes need room. */
const MAX_BODY_BYTES = 32 * 1024 * 1024;
/** One response may have all schemas of a registry. */
const MAX_REGISTRY_BYTES = 512 * 1024 * 1024;
/** Flags of the tool whose options have other names. Ignoring one would leave the console without that protection. */
const protections = { readOnly: 'isReadOnly', openid: 'openId', tlsCertificate: 'certificate', audit: 'onAudit' } as const;

/** Connects to the cluster when the first page needs it. @throws if the port is in use, or if a login is missing */
export async function startConsole(options: ConsoleOptions): Promise<RunningConsole> {
  for (const [flag, name] of Object.entries(protections))
    if (Reflect.get(options, flag) && options[name] === undefined)
      throw new TypeError(`startConsole: unknown option '${flag}'. Did you mean '${name}'?`);
  const { bootstrapServers, schemaRegistryUrl, connectUrl, host = '127.0.0.1', port = 8080 } = options;
  const { http = {}, metricsUrls = [], isReadOnly = false, users, certificate } = options;
  const provider = options.openId === undefined ? null : new OpenIdProvider(openIdSettings(options.openId));
  const allowedHosts = [...(options.allowedHosts ?? []), provider?.settings.consoleUrl?.hostname ?? 'localhost'];
  if (users === undefined && provider === null && !isThisMachine(host))
    throw new TypeError(`host=${host}: everybody who reaches this address could use the console, so it needs users who log in`);
  for (const url of schemaRegistryUrl?.split(',') ?? []) serviceUrl('the schema registry', url.trim());
  const masks = new Masks(options.masks ?? '[]');
  if (users === undefined && provider === null && !isReadOnly && masks.hasRuleWithout('admin'))
    throw new TypeError(
      'the masks would have no effect, because everybody is an admin without a login. Add a login, or make the console read-only',
    );
  const clock = nodeClock();
  const logins = new Logins({
    users: users === undefined ? null : usersOf(users),
    hasOpenId: provider !== null,
    clock,
    random: nodeRandom(),
    isReadOnly,
  });
  // The watch knows brokers by their announced addresses, so the map must apply below it.
  const { addressMap, ...given } = options.client ?? {};
  const platform = withAddressMap(given.platform ?? nodePlatform({ log: { level: 'silent' } }), addressMap);
  // Changes keep their connections to a silent broker, because it may still carry them out.
  const direct: ClientOptions = { ...given, platform, bootstrapServers, clientId: 'millrace-console', logLevel: 'silent' };
  const brokers = new BrokerWatch(direct, bootstrapServers);
  const client: ClientOptions = { ...direct, platform: brokers.platform };
  // An address without a broker is noticed soon. A busy cluster gets more time. After a frozen broker, there is time to try another.
  const admin = new Admin({ ...client, defaultApiTimeoutMs: 14_000, requestTimeoutMs: 12_000, bootstrapTimeoutMs: 3_000 });
  // Without a controller, its requests block their connections. The pages must not wait behind them.
  const checkOptions = { ...client, defaultApiTimeoutMs: 9_000, requestTimeoutMs: 4_000, bootstrapTimeoutMs: 3_000 };
  const checks = new Admin(checkOptions);
  const reassignments = new Admin({ ...client, defaultApiTimeoutMs: 6_000, requestTimeoutMs: 6_000, bootstrapTimeoutMs: 3_000 });
  const changes = new Admin({ ...direct, bootstrapTimeoutMs: 3_000 });
  const producer = new TopicProducer(admin, { ...direct, maxRequestSize: MAX_BODY_BYTES, deliveryTimeoutMs: 35_000, maxBlockMs: 5_000 });
  const registry =
    schemaRegistryUrl === undefined
      ? null
      : new SchemaRegistryClient({
          urls: schemaRegistryUrl,
          fetch: httpClient({ ...http, timeoutMs: Infinity, maxResponseBytes: MAX_REGISTRY_BYTES }).fetch,
          maxRetries: 0,
          requestTimeoutMs: requestLimitMs(10_000, http),
          latestTtlMs: 1_000,
        });
  const cluster = new ClusterWatch(admin, reassignments, brokers, clock);
  const isSecured = (client.securityProtocol ?? 'PLAINTEXT') !== 'PLAINTEXT' || client.sasl !== undefined;
  const connectionFlags = [
    '--bootstrap-server',
    bootstrapServers,
    ...(isSecured ? ['--command-config', 'client.properties'] : []),
    ...Object.entries(addressMap ?? {}).flatMap(([from, to]) => ['--map-address', `${from}=${to}`]),
  ];
  const services: Services = {
    bootstrapServers,
    clock,
    timers: platform.timers,
    client,
    admin,
    reassignments,
    changes,
    producer,
    brokers,
    cluster,
    doctor: new Doctor(checks, connectionFlags, {
      ...(addressMap !== undefined && { network: platform.network }),
      readStores: async () => client.ssl && readStores(brokers.platform, client.ssl),
      async withAdminAt(address, use) {
        const other = new Admin({ ...checkOptions, bootstrapServers: address });
        try {
          return await use(other);
        } finally {
          await other.close();
        }
      },
    }),
    retention: new RetentionWatch(admin, clock),
    groups: new GroupWatch(admin, clock, cluster, brokers),
    metrics: new MetricsWatch(metricsUrls, clock, http),
    streams: new StreamsWatch(options.streamsUrls ?? [], clock, http),
    registry,
    connect: connectUrl === undefined ? null : new ConnectWorker(connectUrl, http),
    decoder: new RecordDecoder(registry, clock),
    writer: new RecordWriter(registry, clock),
    filters: new FilterPool(clock),
    masks,
    requestIds: new RequestIds(),
  };
  brokers.onChange = () => {
    cluster.refresh();
    services.groups.refresh();
  };
  const server: FastifyInstance = fastify({
    // Fastify has other types for HTTPS, although its methods are the same.
    ...((certificate === undefined ? {} : { https: keyAndCertificate(certificate) }) as object),
    logger: false,
    bodyLimit: MAX_BODY_BYTES,
    forceCloseConnections: true,
    routerOptions: { maxParamLength: 2_000 },
  });
  addShutdown(server);
  addErrors(server, bootstrapServers, changesCluster);
  addJsonParser(server);
  addGuard(server, { isReadOnly, allowedHosts, logins });
  if (options.onAudit !== undefined) addAudit(server, clock, options.onAudit);
  refuseRepeatedChanges(server, services.requestIds);
  addLoginRoutes(server, logins, provider, certificate !== undefined);
  server.get('/api/settings', ({ user: { name, role } }): ConsoleSettings => ({
    bootstrapServers,
    isSecured,
    hasSchemaRegistry: registry !== null,
    connectUrl: services.connect?.url ?? null,
    hasMetrics: metricsUrls.length > 0,
    user: name,
    isReadOnly: role === 'viewer',
    isAdmin: role === 'admin',
  }));
  addOutageLimit(server, brokers);
  addClusterRoutes(server, services);
  addTopicRoutes(server, services);
  addRecordRoutes(server, services);
  addProduceRoutes(server, services);
  addImportRoutes(server, services);
  addGroupRoutes(server, services);
  addDeadLetterRoutes(server, services, direct);
  addSchemaRoutes(server, services);
  addConfigRoutes(server, services);
  addReplicaRoutes(server, services);
  addBalanceRoutes(server, services);
  addTransactionRoutes(server, services);
  addAccessRoutes(server, services);
  addConnectorRoutes(server, services);
  addStreamsRoutes(server, services);
  addPages(server);
  const close = async (): Promise<void> => {
    await server.close();
    services.filters.close();
    await brokers.close();
    await Promise.all([admin.close(), checks.close(), reassignments.close(), changes.close(), producer.close()]);
  };
  let url: string;
  try {
    url = await server.listen({ host, port });
  } catch (error) {
    await close();
    throw error;
  }
  if (options.masks !== undefined && options.onWarning !== undefined)
    void cluster.read().then(
      ({ topics }) => masks.unmatched([...topics.keys()]).forEach((message) => options.onWarning?.(message)),
      // The overview page reports an unavailable cluster, and checks the masks when it is back.
      () => {},
    );
  return { url, stop: close, [Symbol.asyncDispose]: close };
}

function usersOf(text: string): Users {
  try {
    return Users.parse(text);
  } catch (error) {
    throw new TypeError(`the users, ${(error as Error).message}`, { cause: error });
  }
}

/** @throws TypeError if the text has no key or no certificate, or if they do not fit together */
function keyAndCertificate(pem: string): { readonly key: string; readonly cert: string } {
  try {
    createSecureContext({ key: pem, cert: pem });
  } catch (error) {
    throw new TypeError(
      `the certificate for HTTPS: expected PEM text with a private key and its certificate (${(error as Error).message})`,
    );
  }
  return { key: pem, cert: pem };
}
