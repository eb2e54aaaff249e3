/** The init container of the schema registry, Connect and the console: writes their properties. */
import { clientProperties, clientUser, cluster, component, own, ports, run, writeProperties } from './pod.mjs';

/** @typedef {import('./pod.mjs').Properties} Properties */

await run(() => {
  const client = clientProperties([`${cluster.name}.${cluster.domain}:${ports.client}`], cluster.sasl?.mechanism, () =>
    clientUser(own.user),
  );
  const properties = component === 'registry' ? registry(client) : component === 'connect' ? connect(client) : client;
  writeProperties(component, { ...properties, ...own.config });
});

/** @type {(client: Properties) => Properties} */
function registry(client) {
  return {
    ...prefixed('kafkastore.', client),
    'kafkastore.topic.replication.factor': cluster.replicationFactor,
    listeners: 'http://0.0.0.0:8081',
    'host.name': process.env.POD_IP,
  };
}

/** @type {(client: Properties) => Properties} */
function connect(client) {
  const { 'bootstrap.servers': _servers, ...security } = client;
  const topic = (kind, name) => prefixed(`${kind}.storage.`, { topic: name, 'replication.factor': cluster.replicationFactor });
  return {
    ...client,
    // The clients of connectors do not inherit the login of the worker.
    ...prefixed('producer.', security),
    ...prefixed('consumer.', security),
    ...prefixed('admin.', security),
    'group.id': 'connect',
    ...topic('config', 'connect-configs'),
    ...topic('offset', 'connect-offsets'),
    ...topic('status', 'connect-status'),
    'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    listeners: 'http://0.0.0.0:8083',
    'rest.advertised.host.name': process.env.POD_IP,
    'metrics.port': ports.metrics,
  };
}

/** @type {(prefix: string, properties: Properties) => Properties} */
function prefixed(prefix, properties) {
  return Object.fromEntries(Object.entries(properties).map(([name, value]) => [prefix + name, value]));
}
