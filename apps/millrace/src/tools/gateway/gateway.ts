/** `millrace gateway`: lets clients in browsers reach a cluster over WebSocket, until Ctrl-C. */
import { type Command, InvalidArgumentError } from 'commander';
import { clusterAddress } from '../../cli/cluster.js';
import { parseFlags, propertiesFile, repeated, toolCommand, wholeNumber, withConnection, type CommonOptions } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { oneLine } from '../../cli/one-line.js';
import { type Tool, ToolError } from '../../cli/tool.js';

interface GatewayFlags extends CommonOptions {
  allowedOrigin?: string[];
  host: string;
  port: number;
  tlsCertificate?: string;
  allowAnonymous?: true;
  maxConnections: number;
  maxConnectionsPerIp: number;
}

export const gatewayTool: Tool = {
  async run(args, io) {
    const flags = parseFlags<GatewayFlags>(gatewayCommand(io), args);
    const { host, port, tlsCertificate, maxConnections, maxConnectionsPerIp } = flags;
    const origins = checkedOrigins(flags.allowedOrigin ?? []);
    const properties = propertiesFile(io, flags.commandConfig);
    const { servers, addressMap } = clusterAddress(flags, properties, io);
    const [{ startGateway }, { adminTable }, { clientOptions, clientSettings }] = await Promise.all([
      import('./gateway-server.js'),
      import('@millrace/config'),
      import('../../cli/client-settings.js'),
    ]);
    const client = { ...clientOptions(clientSettings(adminTable, { ...properties, 'bootstrap.servers': servers })), addressMap };
    const isOpen = !['127.0.0.1', '::1', 'localhost'].includes(host);
    if (isOpen && client.sasl === undefined && flags.allowAnonymous !== true)
      throw new ToolError(
        `--host ${host}: everybody who reaches this address could use the cluster without authentication. Use a SASL listener and --command-config, or add --allow-anonymous.`,
      );
    const interrupted = new Promise<void>((resolve) => void io.onInterrupt(resolve));
    const certificate = tlsCertificate === undefined ? null : io.readText(tlsCertificate, 'properties');
    const warn = (line: string): void => io.err(line);
    const gateway = await startGateway({ client, origins, host, port, certificate, maxConnections, maxConnectionsPerIp, warn }).catch(
      (error: unknown) => {
        throw new ToolError(`The gateway did not start: ${oneLine(error)}`);
      },
    );
    io.out(`The gateway to ${servers} is on ${gateway.url}. Ctrl-C stops it.`);
    if (isOpen && certificate === null)
      io.err('Credentials and records reach the gateway unencrypted. Add --tls-certificate, or let only a proxy with HTTPS reach it.');
    await interrupted;
    await gateway.stop();
    return 0;
  },
  commands: (io) => ({ '': gatewayCommand(io) }),
};

function gatewayCommand(io: ToolIo): Command {
  const command = toolCommand('Run a WebSocket gateway that connects browser clients to a cluster.', io);
  return withConnection(command, 'a properties file with client settings; its credentials are used only to list the brokers')
    .addOption(
      repeated(
        '--allowed-origin <origin>',
        'an origin that may connect, such as http://localhost:5173; required, may be given several times',
      ),
    )
    .option('--host <address>', 'the address to listen on; a non-loopback address requires a SASL listener', '127.0.0.1')
    .option('--port <port>', 'the port to listen on; 0 for a free one', wholeNumber, 9080)
    .option('--tls-certificate <file>', 'serve wss://, with the private key and the certificate chain in this PEM file')
    .option('--allow-anonymous', 'allow a non-loopback address even if the brokers require no authentication')
    .option('--max-connections <count>', 'the maximum number of connections', limit, 1000)
    .option('--max-connections-per-ip <count>', 'the maximum number of connections per IP address; raise it behind a proxy', limit, 100);
}

function limit(text: string): number {
  const count = wholeNumber(text);
  if (count < 1) throw new InvalidArgumentError('Expected at least 1.');
  return count;
}

/** Returns them as browsers send them. */
function checkedOrigins(given: readonly string[]): string[] {
  if (given.length === 0) throw new ToolError('Name the pages that may connect, such as --allowed-origin http://localhost:5173.');
  return given.map((text) => {
    if (/^https?:\/\/[^/*?#@]+\/?$/i.test(text) && URL.canParse(text)) return new URL(text).origin;
    throw new ToolError(
      `--allowed-origin ${text}: expected scheme, host and port without a path or wildcard, such as https://shop.example.`,
    );
  });
}
