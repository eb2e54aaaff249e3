/** The init container of a broker or controller: writes its server.properties, and formats a new volume. */
import { DATA_DIRECTORY, formatVolume } from './format-volume.mjs';
import * as pod from './pod.mjs';

const { cluster, component, own, ports } = pod;
const ordinal = Number(/\d+$/.exec(process.env.POD_NAME)[0]);
const host = pod.hostOf(component, ordinal);
const isBroker = component === 'broker';
const isController = pod.controllerHosts.includes(host);
const listeners = [
  ...(isBroker ? ['client', 'internal'] : []),
  ...(own.external ? ['external'] : []),
  ...(isController ? ['controller'] : []),
];
/** A node needs the settings of the controllers' listener also if it only connects to it. */
const usedListeners = [...new Set([...listeners, 'controller'])];

await pod.run(async () => {
  const properties = Object.assign({ ...replication(), ...identity(), ...tls(), ...logins(), ...acls() }, ...own.configs);
  const file = pod.writeProperties('server', properties);
  if (isBroker) pod.writeAdminProperties([host]);
  await formatVolume(file, host);
});

/** @returns {pod.Properties} */
function identity() {
  const list = (names, valueOf) => names.map((name) => `${name.toUpperCase()}:${valueOf(name)}`).join();
  if (own.rackLabel && !process.env.RACK) throw new Error(`brokers.rackLabel=${own.rackLabel}: the pod does not have this label.`);
  return {
    'node.id': isBroker ? ordinal : pod.FIRST_CONTROLLER_ID + ordinal,
    'process.roles': [...(isBroker ? ['broker'] : []), ...(isController ? ['controller'] : [])].join(),
    ...(own.rackLabel && { 'broker.rack': process.env.RACK }),
    listeners: list(listeners, (name) => `//0.0.0.0:${ports[name]}`),
    'advertised.listeners': list(listeners, (name) => `//${name === 'external' ? externalAddress() : `${host}:${ports[name]}`}`),
    'listener.security.protocol.map': list(usedListeners, () => pod.protocol),
    ...(isBroker && { 'inter.broker.listener.name': 'INTERNAL' }),
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': pod.controllerHosts.map((name) => `${name}:${ports.controller}`).join(),
    'controller.quorum.auto.join.enable': isController,
    'log.dirs': DATA_DIRECTORY,
    'metrics.port': ports.metrics,
  };
}

/** @returns {string} */
function externalAddress() {
  const { host: pattern, nodePort } = own.external;
  return `${pattern.replaceAll('{id}', String(ordinal)) || process.env.HOST_IP}:${nodePort ? nodePort + 1 + ordinal : ports.external}`;
}

/** @returns {pod.Properties} */
function replication() {
  const { replicationFactor, minInSyncReplicas } = cluster;
  return {
    'default.replication.factor': replicationFactor,
    'offsets.topic.replication.factor': replicationFactor,
    'transaction.state.log.replication.factor': replicationFactor,
    'share.coordinator.state.topic.replication.factor': replicationFactor,
    'min.insync.replicas': minInSyncReplicas,
    'transaction.state.log.min.isr': minInSyncReplicas,
    'share.coordinator.state.topic.min.isr': minInSyncReplicas,
  };
}

/** A listener with logins ignores the ssl.client.auth of the node, so each gets its own. @returns {pod.Properties} */
function tls() {
  if (!cluster.tls) return {};
  const clientAuth = listeners.map((name) => [`listener.name.${name}.ssl.client.auth`, cluster.tls.clientAuth]);
  return { ...pod.stores(true), ...Object.fromEntries(clientAuth) };
}

/** Nodes log in with PLAIN, because the users of SCRAM are in the metadata log, which a new node does not have. @returns {pod.Properties} */
function logins() {
  if (!cluster.sasl) return {};
  const { mechanism } = cluster.sasl;
  const node = pod.nodeUser();
  const ofListener = (name) => {
    const [used, config] = ['internal', 'controller'].includes(name)
      ? ['PLAIN', pod.jaas('PLAIN', node, [node])]
      : [mechanism, pod.jaas(mechanism, null, mechanism === 'PLAIN' ? pod.clientUsers() : [])];
    return [
      [`listener.name.${name}.sasl.enabled.mechanisms`, used],
      [`listener.name.${name}.${used.toLowerCase()}.sasl.jaas.config`, config],
    ];
  };
  return {
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    ...Object.fromEntries(usedListeners.flatMap(ofListener)),
  };
}

/** @returns {pod.Properties} */
function acls() {
  if (!own.acls.enabled) return {};
  return {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': [pod.NODE_USER, ...own.acls.superUsers].map((name) => `User:${name}`).join(';'),
  };
}
