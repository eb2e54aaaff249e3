/** `--format-if-new`. A node begins a quorum only if its settings prove that it is the only controller: a wrong guess splits the cluster. */
import { format, type FormatOptions, StartCancelledError } from '@millrace/broker';
import { directoriesOf, formattedClusterId, unformattedDirectories } from '@millrace/broker/internal';
import type { Address, BrokerConfig } from '@millrace/config';
import { isOfBitnami, parseInitialVoters } from '@millrace/config';
import type { Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { addressText } from '@millrace/text/address';
import { scramUsers } from './bitnami.js';
import { type Machine, variableOf } from './machine.js';

/** That of Apache's image. Nodes that are given none agree on it. */
const DEFAULT_CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';
/** How long a new controller looks for a running one, which may start at the same time. */
const SEARCH_MS = 10_000;
const SEARCH_INTERVAL_MS = 500;
const NEW_CLUSTER_MESSAGE =
  'formatted new directories for a new, empty cluster. If this node had data, stop it and mount its volume. ' +
  'With millrace.auto.create.cluster.enable=false, a missing volume fails the start instead';

/** @throws Error if the node cannot know which quorum it belongs to, StartCancelledError */
export async function formatNew(platform: Platform, config: BrokerConfig, machine: Machine, signal: AbortSignal): Promise<void> {
  forgetFormatWithoutId(platform, config);
  const [fresh, existing] = [unformattedDirectories(platform, config), formattedClusterId(platform, config)];
  const given = givenClusterId(machine);
  if (existing !== null && given !== undefined && given !== existing)
    platform.logger.warn(`the data belongs to cluster ${existing}, so the cluster ID ${given} of the environment has no effect`);
  if (fresh.length === 0) return;
  const hasQuorum = !fresh.includes(config.metadataLogDir);
  const initialVoters = hasQuorum ? 'none' : await votersOf(platform, config, machine, signal);
  // Other nodes can join a controller that is known by more than a loopback address, and they take the default ID.
  const staysAlone = initialVoters === 'standalone' && config.isBroker && config.bootstrapServers.every(({ host }) => isLoopback(host));
  const clusterId = existing ?? given ?? (staysAlone ? platform.random.uuid() : DEFAULT_CLUSTER_ID);
  const credentials = hasQuorum ? [] : await credentialsOf(platform, config, machine);
  format(platform, config, { clusterId, initialVoters, credentials, isAutomatic: true });
  const isOnlyStaticVoter = !hasQuorum && config.isController && config.voters.length === 1;
  const fields = { directories: fresh, clusterId, beginsQuorum: initialVoters !== 'none' };
  if (initialVoters !== 'none' || isOnlyStaticVoter) platform.logger.warn(NEW_CLUSTER_MESSAGE, fields);
  else platform.logger.info('formatted new directories', fields);
}

function givenClusterId(machine: Machine): string | undefined {
  for (const name of ['CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID']) {
    const id = variableOf(machine, name)?.trim();
    if (!id) continue;
    if (/[\s\\]/.test(id)) throw new Error(`${name}=${id}: expected text without spaces, as 'millrace storage random-uuid' prints it`);
    return id;
  }
  return undefined;
}

/** No node has ever run on a directory whose cluster ID is empty, so it can be formatted again. */
function forgetFormatWithoutId({ files }: Platform, config: BrokerConfig): void {
  for (const directory of directoriesOf(config)) {
    const path = `${directory}/meta.properties`;
    if (!files.exists(path) || !/^cluster\.id=$/m.test(new TextDecoder().decode(files.readAll(path)))) continue;
    if (files.list(directory).every((name) => name === 'meta.properties' || name.startsWith('__cluster_metadata'))) files.removeSync(path);
  }
}

async function votersOf(
  platform: Platform,
  config: BrokerConfig,
  machine: Machine,
  signal: AbortSignal,
): Promise<FormatOptions['initialVoters']> {
  if (!config.isController) return 'none';
  const text = config.voters.length > 0 ? undefined : variableOf(machine, 'KAFKA_INITIAL_CONTROLLERS');
  const initial = text === undefined ? undefined : parseInitialVoters(text, 'KAFKA_INITIAL_CONTROLLERS');
  const otherVoters = (initial ?? config.voters).filter(({ id }) => id !== config.nodeId);
  if (otherVoters.length > 0 && !config.boolean('millrace.auto.create.cluster.enable')) {
    if (await anyListens(platform, otherVoters, signal)) return 'none';
    throw new Error(
      `${config.metadataLogDir} is empty, no other voter runs, and millrace.auto.create.cluster.enable=false. Mount or restore the volume, ` +
        'or start the other controllers first. To begin a new cluster, start once without that setting.',
    );
  }
  if (config.voters.length > 0) return 'none';
  if (initial !== undefined) {
    return initial.map(({ id, directoryId, host, port }) => {
      const endpoints = [{ name: config.controllerListenerNames[0]!, host, port }];
      return { id, directoryId, endpoints, minKraftVersion: 0, maxKraftVersion: 1 };
    });
  }
  const isDefault = config.layers.static.get('controller.quorum.bootstrap.servers')?.origin === null;
  const others: Address[] = [];
  for (const address of isDefault ? [] : config.bootstrapServers) if (!(await isOwn(address, config, machine))) others.push(address);
  if (others.length === 0) return 'standalone';
  const names = others.map(({ host, port }) => addressText({ host, port })).join(', ');
  if (!(await anyListens(platform, others, signal))) {
    throw new Error(
      `${config.metadataLogDir} is new, and no other controller of controller.quorum.bootstrap.servers runs (${names}). It is not formatted, ` +
        'because this node would become a cluster of its own. For a new cluster, give all nodes the same KAFKA_CONTROLLER_QUORUM_VOTERS ' +
        '(id@host:port,…) or KAFKA_INITIAL_CONTROLLERS (id@host:port:directory,…). To join a cluster, start its controllers first.',
    );
  }
  if (!config.boolean('controller.quorum.auto.join.enable'))
    platform.logger.warn(
      `joining the quorum of ${names} without a vote. 'millrace metadata-quorum add-controller' makes this node a voter`,
    );
  return 'none';
}

async function isOwn({ host, port }: Address, config: BrokerConfig, machine: Machine): Promise<boolean> {
  const endpoints = [...config.controllerListeners, ...config.advertisedControllerListeners];
  if (endpoints.some((own) => own.host === host && own.port === port)) return true;
  // With the port 0, no address can name this node, and it cannot be a member of a cluster.
  if (config.controllerListeners.every((own) => own.port === 0)) return config.bootstrapServers.length === 1 && isLoopback(host);
  const bound = config.controllerListeners.find((own) => own.port === port);
  if (bound === undefined) return false;
  const addresses = await machine.addressesOf(host);
  const isWildcard = ['', '0.0.0.0', '::'].includes(bound.host);
  const own = isWildcard ? machine.ownAddresses() : await machine.addressesOf(bound.host);
  const matches = (address: string): boolean => own.includes(address) || (isWildcard && isLoopback(address));
  // The name of a service has the addresses of all its nodes.
  return addresses.some(matches) && addresses.every((address) => matches(address) || isLoopback(address));
}

function isLoopback(address: string): boolean {
  return address === 'localhost' || address === '::1' || address.startsWith('127.');
}

async function anyListens({ network, clock, timers }: Platform, addresses: readonly Address[], signal: AbortSignal): Promise<boolean> {
  const endMs = clock.monotonic() + SEARCH_MS;
  const attempt = async ({ host, port }: Address): Promise<void> => {
    const connection = await network.connect({ host, port, timeoutMs: 2000 });
    connection.start({ onBytes: () => {}, onDrain: () => {}, onClose: () => {} });
    connection.destroy();
  };
  do {
    if ((await Promise.allSettled(addresses.map(attempt))).some(({ status }) => status === 'fulfilled')) return true;
    await sleep(timers, SEARCH_INTERVAL_MS);
    if (signal.aborted) throw new StartCancelledError();
  } while (clock.monotonic() < endMs);
  return false;
}

async function credentialsOf(
  { random }: Platform,
  config: BrokerConfig,
  machine: Machine,
): Promise<NonNullable<FormatOptions['credentials']>> {
  if (!isOfBitnami(machine.environment)) return [];
  const { scramCredentialRecord } = await import('@millrace/broker/internal');
  const records = (['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const).flatMap((mechanism) =>
    Array.from(scramUsers(config, mechanism, machine), ([name, password]) => scramCredentialRecord(mechanism, name, password, random)),
  );
  return Promise.all(records);
}
