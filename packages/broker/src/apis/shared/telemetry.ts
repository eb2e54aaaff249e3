/** What GetTelemetrySubscriptions and PushTelemetry share. */
import { CloseConnection } from '../../network/client-connection.js';
import type { NodeServices } from '../services.js';
import type { ClientTelemetry } from '../../telemetry/client-telemetry.js';
import type { ClientProperties } from '../../telemetry/subscriptions.js';
import type { RequestContext } from '../handler.js';
/** The close listener that forgets a client has this name, followed by its instance ID. */
const TELEMETRY = 'telemetry ';
/** A client has one instance ID. Without a limit, one connection could push out all other clients. */
const MAX_INSTANCES_OF_CONNECTION = 8;

export function forgetOnClose(
  telemetry: ClientTelemetry,
  clientInstanceId: string,
  { connection: { closeListeners } }: RequestContext,
): void {
  closeListeners.set(TELEMETRY + clientInstanceId, () => telemetry.forget(clientInstanceId));
  const names = [...closeListeners.keys()].filter((name) => name.startsWith(TELEMETRY));
  if (names.length <= MAX_INSTANCES_OF_CONNECTION) return;
  closeListeners.get(names[0]!)!();
  closeListeners.delete(names[0]!);
}

export function telemetryReceiver({ telemetry }: NodeServices): ClientTelemetry {
  if (telemetry === null) throw new CloseConnection('client telemetry needs metrics.port or a metrics agent');
  return telemetry;
}

export function clientProperties(clientInstanceId: string, { clientId, connection }: RequestContext): ClientProperties {
  return {
    client_id: clientId,
    client_instance_id: clientInstanceId,
    client_software_name: connection.software.name,
    client_software_version: connection.software.version,
    client_source_address: connection.socket.remoteHost,
    client_source_port: String(connection.socket.remotePort),
  };
}
