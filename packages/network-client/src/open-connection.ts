/** Connects to a broker, agrees on versions with it (KIP-35, KIP-511), and logs in. */
import { MILLRACE_VERSION } from '@millrace/config/version';
import { loadOnDemand, NetworkError, type Connection } from '@millrace/platform';
import { ErrorCode, KafkaError, type Decoded } from '@millrace/protocol/internal';
import { apiVersionsApi, type ApiVersionsResponse } from '@millrace/protocol/messages/api-versions';
import { addressText, type BrokerAddress } from './address.js';
import { BrokerConnection, type ConnectionSettings } from './broker-connection.js';
import { hooksOf } from './connection-hooks.js';
import { onAbort } from './signals.js';
import { SupportedVersions } from './supported-versions.js';

/** Version 5 adds the expected cluster and node, which are unknown for a bootstrap address. */
const FIRST_VERSION = 4;
/** Azure Event Hubs resets the connection at version 4, where Kafka responds with the versions that it has. */
const FALLBACK_VERSION = 3;
const SOFTWARE_NAME = 'millrace';

/** The connection ended in a way that a wrong `securityProtocol` would explain. A broker that is just stopping looks the same. */
export class ClosedAtStart extends NetworkError {
  readonly advice: string;

  constructor(cause: NetworkError, advice: string) {
    super(cause.code, `${cause.message}. ${advice}`, cause);
    this.advice = advice;
  }
}

/** @throws NetworkError if the connection fails, KafkaError if broker and client have no version in common or the login fails */
export function openConnection(address: BrokerAddress, settings: ConnectionSettings): Promise<BrokerConnection> {
  return openLike(null, address, settings);
}

/**
 * As `openConnection`, but it begins with a version that another connection to the cluster has found to be supported.
 * @param signal ends the attempt, and closes its connection
 */
export async function openLike(
  known: SupportedVersions | null,
  address: BrokerAddress,
  settings: ConnectionSettings,
  signal?: AbortSignal,
): Promise<BrokerConnection> {
  const hasOnlyOld = settings.triesOlderHandshake === true && (known?.range(apiVersionsApi.key)?.max ?? FIRST_VERSION) < FIRST_VERSION;
  const connection = await negotiated(address, settings, hasOnlyOld ? FALLBACK_VERSION : FIRST_VERSION, signal);
  try {
    const { sasl, platform } = settings;
    const given = hooksOf(settings)?.authenticator;
    if (!sasl && !given) return connection;
    const { authenticatorOf, keepLoggedIn } = await loadOnDemand(platform, async () => await import('./sasl-login.js'));
    await keepLoggedIn(connection, sasl ? authenticatorOf(sasl, platform) : given!, platform);
    return connection;
  } catch (error) {
    connection.close();
    throw error;
  }
}

async function negotiated(
  address: BrokerAddress,
  settings: ConnectionSettings,
  version: number,
  signal?: AbortSignal,
): Promise<BrokerConnection> {
  const connection = new BrokerConnection(address, settings, await connect(address, settings, signal));
  onAbort(signal, () => connection.close(signal!.reason));
  try {
    connection.supported = new SupportedVersions(await negotiate(connection, version, settings));
    return connection;
  } catch (error) {
    connection.close();
    if (!(error instanceof NetworkError)) throw error;
    if (settings.triesOlderHandshake === true && error.code === 'ECONNRESET' && version > FALLBACK_VERSION)
      return negotiated(address, settings, FALLBACK_VERSION, signal);
    // A TLS listener closes the connection or sends an alert, which is not a valid frame.
    const mayNeedTls = settings.usesTls === false && (error.code === 'ECONNRESET' || error.code === 'EPROTO');
    throw mayNeedTls ? new ClosedAtStart(error, 'If the listener uses TLS, use the security protocol SSL or SASL_SSL') : error;
  }
}

async function connect(address: BrokerAddress, settings: ConnectionSettings, signal?: AbortSignal): Promise<Connection> {
  const { platform, connectTimeoutMs, firstResponseTimeoutMs = Infinity, usesTls } = settings;
  const timeoutMs = Math.min(connectTimeoutMs, firstResponseTimeoutMs);
  try {
    return await platform.network.connect({ host: address.host, port: address.port, timeoutMs, ...(signal !== undefined && { signal }) });
  } catch (error) {
    const code = error instanceof NetworkError ? error.code : 'ECONNREFUSED';
    const failure = new NetworkError(code, `connecting to ${addressText(address)}: ${(error as Error).message}`, error);
    if (usesTls !== true || code !== 'ECONNRESET') throw failure;
    throw new ClosedAtStart(failure, 'If the listener does not use TLS, use the security protocol PLAINTEXT or SASL_PLAINTEXT');
  }
}

async function negotiate(
  connection: BrokerConnection,
  version: number,
  { firstResponseTimeoutMs }: ConnectionSettings,
): Promise<Decoded<ApiVersionsResponse>> {
  const options = firstResponseTimeoutMs === undefined ? {} : { timeoutMs: firstResponseTimeoutMs };
  const message = { clientSoftwareName: SOFTWARE_NAME, clientSoftwareVersion: MILLRACE_VERSION };
  let response = await connection.sendVersion(apiVersionsApi, message, version, options);
  if (response.errorCode === ErrorCode.UNSUPPORTED_VERSION) {
    const range = response.apiKeys.find((entry) => entry.apiKey === apiVersionsApi.key);
    response = await connection.sendVersion(apiVersionsApi, message, Math.min(version, range?.maxVersion ?? 0));
  }
  if (response.errorCode !== ErrorCode.NONE) throw new KafkaError(response.errorCode, `ApiVersions to ${connection.where}`);
  return response;
}
