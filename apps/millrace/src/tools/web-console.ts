/** `millrace console`: serves the web console until Ctrl-C. */
import type { ConsoleOptions, RunningConsole } from '@millrace/console';
import type { Command, Option } from 'commander';
import { clusterAddress } from '../cli/cluster.js';
import { parseFlags, propertiesFile, repeated, toolCommand, wholeNumber, withConnection, type CommonOptions } from '../cli/command.js';
import { httpConfigOption, readHttpConfig } from '../cli/http-config.js';
import type { ToolIo } from '../cli/io.js';
import { oneLine } from '../cli/one-line.js';
import { chosenRegistry } from '../cli/profiles.js';
import { type Tool, ToolError } from '../cli/tool.js';
import { refuseShadowedPort } from './shadowed-port.js';

interface ConsoleFlags extends CommonOptions {
  schemaRegistry?: string;
  connect?: string;
  metrics?: string[];
  streams?: string[];
  httpConfig?: string;
  users?: string;
  openid?: string;
  masks?: string;
  hashPassword?: true;
  tlsCertificate?: string;
  host: string;
  port: number;
  allowedHost?: string[];
  readOnly?: true;
  audit?: true;
}

export const webConsoleTool: Tool = {
  async run(args, io) {
    const flags = parseFlags<ConsoleFlags>(consoleCommand(io), args);
    if (flags.hashPassword) return printHash(io);
    const { commandConfig, connect, metrics, users, tlsCertificate, host, port, allowedHost, readOnly } = flags;
    const isOpen = !['127.0.0.1', '::1', 'localhost'].includes(host);
    if (isOpen && users === undefined && flags.openid === undefined)
      throw new ToolError(
        `--host ${host}: everybody who reaches this address could use the console. Add --users with a file of users, or --openid.`,
      );
    const properties = propertiesFile(io, commandConfig);
    const { servers, addressMap } = clusterAddress(flags, properties, io);
    const schemaRegistry = chosenRegistry(flags, flags.schemaRegistry);
    const interrupted = new Promise<void>((resolve) => {
      io.onInterrupt(() => resolve());
    });
    const [{ startConsole }, { adminTable }, { clientOptions, clientSettings }] = await Promise.all([
      import('@millrace/console'),
      import('@millrace/config'),
      import('../cli/client-settings.js'),
    ]);
    const client = clientOptions(clientSettings(adminTable, { ...properties, 'bootstrap.servers': servers }));
    let running: RunningConsole;
    try {
      running = await startConsole({
        bootstrapServers: servers,
        client: { ...client, addressMap },
        schemaRegistryUrl: schemaRegistry,
        connectUrl: connect,
        metricsUrls: metrics,
        streamsUrls: flags.streams,
        http: flags.httpConfig === undefined ? undefined : await readHttpConfig(io, flags.httpConfig),
        users: users === undefined ? undefined : io.readText(users, 'properties'),
        openId: flags.openid === undefined ? undefined : io.readText(flags.openid, 'properties'),
        certificate: tlsCertificate === undefined ? undefined : io.readText(tlsCertificate, 'properties'),
        masks: flags.masks === undefined ? undefined : io.readText(flags.masks),
        host,
        port,
        allowedHosts: allowedHost,
        onWarning: (message) => io.err(message),
        onAudit: flags.audit && ((event) => io.out(JSON.stringify(event))),
        isReadOnly: readOnly === true,
      });
    } catch (error) {
      throw new ToolError(`The console did not start: ${withFileName(startProblem(error, '--port'), flags)}`);
    }
    io[flags.audit ? 'err' : 'out'](`The console of ${servers} is on ${running.url}. Ctrl-C stops it.`);
    if (isOpen && tlsCertificate === undefined)
      io.err('Passwords and records reach the console unencrypted. Add --tls-certificate, or let only a proxy with HTTPS reach it.');
    await interrupted;
    await running.stop();
    return 0;
  },
  commands: (io) => ({ '': consoleCommand(io) }),
};

function consoleCommand(io: ToolIo): Command {
  const command = toolCommand('Serve a web console for a cluster, with its topics, records, groups and schemas.', io);
  return withConnection(command, 'a properties file with client settings, such as TLS and SASL')
    .option('--schema-registry <url>', 'the schema registry, such as http://localhost:8081')
    .option('--connect <url>', 'a worker of Kafka Connect, such as http://localhost:8083')
    .addOption(
      repeated('--metrics <url>', 'the metrics of a broker, such as http://kafka-1.example:9404/metrics; may be given several times'),
    )
    .addOption(streamsOption())
    .addOption(httpConfigOption('these services'))
    .option('--host <address>', 'the address to listen on; a non-loopback address requires --users or --openid', '127.0.0.1')
    .option('--port <port>', 'the port to listen on; 0 for a free one', wholeNumber, 8080)
    .addOption(repeated('--allowed-host <name>', 'a name under which browsers reach the console; may be given several times'))
    .option('--users <file>', 'the users file: a line `name: password, role` for each user, with the role viewer, editor or admin')
    .option(
      '--openid <file>',
      'authenticate with OpenID Connect: a properties file with issuer, client.id, client.secret and the role mappings',
    )
    .option('--masks <file>', 'hide fields of records: JSON such as [{"topics":["orders"],"fields":["value.email"],"roles":["viewer"]}]')
    .option('--hash-password', 'read a password from standard input, print its hash for the users file, and exit')
    .option('--tls-certificate <file>', 'serve HTTPS, with the private key and the certificate chain in this PEM file')
    .option('--audit', 'print a line of JSON for each login, change and read of records')
    .option('--read-only', 'reject all changes');
}

export function streamsOption(): Option {
  return repeated(
    '--streams <url>',
    'a Streams instance for the console, such as http://:token@localhost:7070; may be given several times',
  );
}

/** The console gets only the texts of the files, so its errors name them by their purpose. */
function withFileName(problem: string, { users, masks, openid, tlsCertificate }: ConsoleFlags): string {
  const files = {
    'the users': users,
    'the masks': masks,
    'the settings of OpenID Connect': openid,
    'the certificate for HTTPS': tlsCertificate,
  };
  const [purpose = '', file] = Object.entries(files).find(([start]) => problem.startsWith(start)) ?? [];
  return file === undefined ? problem : `${purpose} in ${file}${problem.slice(purpose.length)}`;
}

function startProblem(error: unknown, portFlag: string): string {
  const message = oneLine(error);
  return /EADDRINUSE|in use/.test(message) ? `${message}. Choose another port with ${portFlag}.` : message;
}

async function printHash(io: ToolIo): Promise<number> {
  const [{ hashPassword }, { nodeRandom }] = await Promise.all([
    import('@millrace/schema-registry/internal/users'),
    import('@millrace/platform'),
  ]);
  // Not to standard output, which has the result.
  if (io.isTerminal) io.err('Type the password, then Enter.');
  let text = '';
  for await (const chunk of io.input) {
    text += Buffer.from(chunk).toString('utf8');
    if (text.includes('\n')) break;
  }
  io.closeInput();
  const [password = ''] = text.split(/\r?\n/);
  if (password === '') throw new ToolError('The password is empty.');
  io.out(await hashPassword(password, nodeRandom().bytes(16)));
  return 0;
}

/** For `millrace start`. Returns null, with a message, if the console cannot start. The broker keeps running without it. */
export async function startConsoleOf(options: ConsoleOptions, io: ToolIo): Promise<RunningConsole | null> {
  const { startConsole } = await import('@millrace/console');
  try {
    await refuseShadowedPort({ host: '127.0.0.1', port: options.port ?? 0 });
    const running = await startConsole(options);
    io.out(`The console is on ${running.url}.`);
    return running;
  } catch (error) {
    io.err(`The console did not start: ${startProblem(error, '--console-port')}`);
    return null;
  }
}
