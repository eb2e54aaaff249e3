/** The address of the cluster, and an admin client for it. The client is loaded on first use, so that `--help` stays fast. */
import type { Admin, ClusterDescription } from '@millrace/admin';
import type { ClientOptions } from '@millrace/network-client';
import type { ConnectOptions, Platform } from '@millrace/platform';
import { addressText } from '@millrace/text/address';
import { addressMapOf, type AddressMap } from './address-map.js';
import type { CommonOptions } from './command.js';
import type { ToolIo } from './io.js';
import { loginProperties } from './login-flags.js';
import { clientFile } from './properties-file.js';
import { ToolError } from './tool.js';

const DEFAULT_BOOTSTRAP_SERVERS = '127.0.0.1:9092';

/** How long a tool tries to reach a broker. */
export const CONNECT_LIMIT_MS = 5_000;

export interface ClusterAddress {
  servers: string;
  /** A sentence for errors that says where the address comes from, if no flag gave it. */
  origin: string | null;
  addressMap?: AddressMap | undefined;
}

export function clusterAddress(flags: CommonOptions, properties: Readonly<Record<string, string>>, io: ToolIo): ClusterAddress {
  return { ...serversOf(flags, properties, io), addressMap: addressMapOf(flags.mapAddress) };
}

/** The flags win over the properties, and those over the environment. */
function serversOf(flags: CommonOptions, properties: Readonly<Record<string, string>>, io: ToolIo): ClusterAddress {
  const ofFlag = flags.bootstrapController ?? flags.bootstrapServer;
  if (ofFlag !== undefined)
    return { servers: ofFlag, origin: flags.profile === undefined ? null : `This address comes from the profile ${flags.profile}.` };
  const ofProperties = properties['bootstrap.servers'];
  if (ofProperties !== undefined) return { servers: ofProperties, origin: 'This address comes from the client properties.' };
  const ofEnvironment = io.environment['MILLRACE_BOOTSTRAP_SERVERS'];
  if (ofEnvironment !== undefined && ofEnvironment !== '')
    return { servers: ofEnvironment, origin: 'This address comes from MILLRACE_BOOTSTRAP_SERVERS.' };
  return { servers: DEFAULT_BOOTSTRAP_SERVERS, origin: 'This is the default address.' };
}

export interface AdminSettings {
  /** Used unless `--command-config` says otherwise. */
  defaults?: Readonly<Record<string, string>>;
  /** These win over `--command-config`. */
  overrides?: Readonly<Record<string, string>>;
  connectLimitMs?: number;
  /** Sends all requests to the first broker that accepts a connection, whatever addresses it advertises. */
  staysOnFirstBroker?: boolean;
}

/** Runs `use` with an admin client, and closes it. @throws ToolError after seconds if no broker responds */
export async function withAdmin<T>(
  flags: CommonOptions,
  io: ToolIo,
  use: (admin: Admin) => Promise<T>,
  { defaults = {}, overrides = {}, connectLimitMs = CONNECT_LIMIT_MS, staysOnFirstBroker = false }: AdminSettings = {},
): Promise<T> {
  const properties: Record<string, string> = { ...defaults, ...clientFile(io, flags.commandConfig), ...overrides };
  const { bootstrapController } = flags;
  if (bootstrapController !== undefined && flags.bootstrapServer !== undefined)
    throw new ToolError('Only one of --bootstrap-server or --bootstrap-controller can be specified');
  const address = clusterAddress(flags, properties, io);
  Object.assign(properties, await loginProperties(flags, properties, address.servers, io));
  const { connectAdmin, watchConnections } = await import('./connect-admin.js');
  // The client takes the address of brokers or of controllers, not both.
  delete properties['bootstrap.servers'];
  delete properties['bootstrap.controllers'];
  const watch = watchConnections({ ...address, limitMs: connectLimitMs, io });
  const where = { [bootstrapController === undefined ? 'bootstrap.servers' : 'bootstrap.controllers']: address.servers };
  const admin = connectAdmin({ ...properties, ...where }, staysOnFirstBroker ? onFirstBroker(watch.platform) : watch.platform);
  try {
    return await Promise.race([use(watch.reportingSlowCalls(admin)), watch.unreachable]);
  } catch (error) {
    throw watch.explain(error);
  } finally {
    await admin.close();
  }
}

/** Runs `use` with the options that all clients share. It must close the clients that it makes. @throws ToolError as `withAdmin` does */
export async function withClient<T>(flags: CommonOptions, io: ToolIo, use: (options: ClientOptions) => Promise<T>): Promise<T> {
  const properties = { ...clientFile(io, flags.commandConfig) };
  const address = clusterAddress(flags, properties, io);
  Object.assign(properties, await loginProperties(flags, properties, address.servers, io), { 'bootstrap.servers': address.servers });
  const { sharedOptions, watchConnections } = await import('./connect-admin.js');
  const watch = watchConnections({ ...address, limitMs: CONNECT_LIMIT_MS, io });
  try {
    return await Promise.race([use({ ...sharedOptions(properties), platform: watch.platform }), watch.unreachable]);
  } catch (error) {
    throw watch.explain(error);
  }
}

export type ClusterNode = ClusterDescription['brokers'][number];

/** A node as `--json` prints it. */
export function nodeJson({ nodeId, ...node }: ClusterNode): object {
  return { id: nodeId, ...node };
}

/** The nodes that advertise this address. */
export function nodesAt(address: string, nodes: readonly ClusterNode[]): ClusterNode[] {
  const plain = (text: string): string => text.replace(/^localhost:/, '127.0.0.1:').replaceAll(/[[\]]/g, '');
  return nodes.filter((node) => plain(addressText(node)) === plain(address));
}

function onFirstBroker(platform: Platform): Platform {
  const { network } = platform;
  let first: Pick<ConnectOptions, 'host' | 'port'> | null = null;
  return {
    ...platform,
    network: {
      listen: (options, accept) => network.listen(options, accept),
      connect: async (options) => {
        const connection = await network.connect({ ...options, ...first });
        first ??= { host: options.host, port: options.port };
        return connection;
      },
    },
  };
}
