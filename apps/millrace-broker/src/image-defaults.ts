/** The settings that a container gets without being given them. */
import { type BrokerConfig, type Endpoint, listenerNameOf, parseList, propertiesRecord } from '@millrace/config';
import { addressText } from '@millrace/text/address';
import { configSoFar, type GivenSettings, supply } from './given-settings.js';
import type { Machine } from './machine.js';

const DATA_DIRECTORY = '/var/lib/millrace/data';
/** Where the images of Confluent, Bitnami and Apache keep their data, and the volumes that compose files mount for it. */
const otherDirectories: Readonly<Record<string, readonly string[]>> = {
  '/var/lib/kafka/data': ['/var/lib/kafka/data', '/var/lib/kafka'],
  '/bitnami/kafka/data': ['/bitnami/kafka/data', '/bitnami/kafka', '/bitnami'],
  '/tmp/kafka-logs': ['/tmp/kafka-logs'],
  '/tmp/kraft-combined-logs': ['/tmp/kraft-combined-logs'],
};
/** With one of these the node is meant for a cluster. The settings of a single node would make it a cluster of its own. */
const ofClusters = ['process.roles', 'controller.quorum.voters', 'controller.quorum.bootstrap.servers', 'zookeeper.connect'];

/** Adds the data directory, and for a node that is not described otherwise all settings of the image's file. */
export function addImageDefaults(given: GivenSettings, imageFile: string, hasOwnFile: boolean, machine: Machine): void {
  if (given.has('zookeeper.connect') && !given.has('process.roles'))
    throw new Error(
      `${given.get('zookeeper.connect')?.origin}: Kafka 4 has no ZooKeeper. Remove it, and set KAFKA_PROCESS_ROLES and KAFKA_CONTROLLER_QUORUM_VOTERS`,
    );
  const isOfCluster = ofClusters.some((name) => given.has(name) && given.get(name)?.origin !== '--override');
  const isSingle = !hasOwnFile && !isOfCluster;
  const { 'log.dirs': directory = DATA_DIRECTORY, ...single } =
    isSingle || machine.exists(imageFile) ? propertiesRecord(machine.readText(imageFile)) : {};
  if (!given.has('log.dir')) supply(given, 'log.dirs', mountedDirectory(directory, machine), null);
  if (!isSingle) return;
  if (given.has('broker.id')) delete single['node.id'];
  const listeners = given.get('listeners');
  if (listeners?.origin?.startsWith('KAFKA_') === true)
    single['advertised.listeners'] = listeners.text.replaceAll(/:\/\/(?:0\.0\.0\.0)?:/g, '://localhost:');
  const namesOf = (text = ''): string[] => parseList(text).map(listenerNameOf);
  const known = namesOf(single['listeners']);
  if (namesOf(given.get('advertised.listeners')?.text).some((name) => !known.includes(name))) deriveListeners(given);
  for (const [name, text] of Object.entries(single)) supply(given, name, text, null);
  addController(given, single);
}

/** Users of a single node name only the listeners for their clients. */
function addController(given: GivenSettings, single: Readonly<Record<string, string>>): void {
  const name = single['controller.listener.names'];
  const own = parseList(single['listeners'] ?? '').find((entry) => listenerNameOf(entry) === name);
  if (own === undefined || given.get('controller.listener.names')?.text !== name) return;
  const append = (setting: string, entry: string): void => {
    const present = given.get(setting);
    if (present === undefined || parseList(present.text).some((one) => one.toUpperCase().startsWith(`${name}:`))) return;
    given.set(setting, { ...present, text: `${present.text},${entry}` });
  };
  append('listeners', own);
  append('listener.security.protocol.map', `${name}:PLAINTEXT`);
}

/** A compose file that mounts its volume for another image keeps its data there. Otherwise that data would seem to be gone. */
function mountedDirectory(own: string, machine: Machine): string {
  if (machine.exists(`${own}/meta.properties`)) return own;
  const mounts = machine.mountPoints() ?? [];
  return Object.entries(otherDirectories).find(([, volumes]) => volumes.some((volume) => mounts.includes(volume)))?.[0] ?? own;
}

export function volumeWarnings({ logDirs, metadataLogDir, layers }: BrokerConfig, machine: Machine): string[] {
  const isChosen = ['log.dirs', 'log.dir', 'metadata.log.dir'].some((name) => (layers.static.get(name)?.origin ?? null) !== null);
  const mounts = isChosen ? machine.mountPoints() : null;
  if (mounts === null) return [];
  const isOnVolume = (path: string): boolean => mounts.some((mount) => mount !== '/' && `${path}/`.startsWith(`${mount}/`));
  return [...new Set([...logDirs, metadataLogDir])]
    .filter((path) => !isOnVolume(path))
    .map((path) => `${path} is not on a volume, so its data is lost with the container. Mount one there, or use ${DATA_DIRECTORY}`);
}

/** Without `listeners`, a node listens on the ports that it advertises, on all addresses. */
export function deriveListeners(given: GivenSettings): void {
  const advertised = given.get('advertised.listeners');
  if (advertised?.origin?.startsWith('KAFKA_') !== true) return;
  supply(given, 'listeners', advertised.text.replaceAll(/:\/\/[^,]*:/g, '://0.0.0.0:'), advertised.origin);
}

/** Other containers cannot reach `localhost`, which a listener without a host advertises. Apache Kafka advertises the host name. */
export function advertiseHostName(given: GivenSettings, machine: Machine): void {
  const config = configSoFar(given);
  const endpoints = [...config.advertisedListeners, ...config.advertisedControllerListeners];
  if (endpoints.every(({ host }) => host !== '')) return;
  const listenerOf = ({ listenerName, host, port }: Endpoint): string =>
    `${listenerName}://${addressText({ host: host || machine.hostName(), port })}`;
  const text = endpoints.map(listenerOf).join(',');
  given.set('advertised.listeners', { text, origin: given.get('advertised.listeners')?.origin ?? null });
}
