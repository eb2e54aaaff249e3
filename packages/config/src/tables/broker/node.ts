/** The identity and roles of a node. */
import type { Setting } from '../../setting.js';

export const nodeSettings: readonly Setting[] = [
  { name: 'process.roles', type: 'LIST', default: null, required: true, check: '[broker, controller]', importance: 'HIGH', update: 'read-only', doc: 'The roles of this node: `broker`, `controller`, or both separated by a comma.' },
  { name: 'node.id', type: 'INT', default: null, required: true, check: '[0,...]', importance: 'HIGH', update: 'read-only', doc: 'The ID of this node, unique in the cluster.' },
  { name: 'broker.id', type: 'INT', default: '-1', importance: 'HIGH', update: 'read-only', doc: 'A deprecated alias of `node.id`. If both are set, they must be equal.' },
  { name: 'broker.rack', type: 'STRING', default: null, importance: 'MEDIUM', update: 'read-only', doc: 'The rack or zone of this broker. Kafka spreads replicas over racks, and consumers can read from their own rack.' },
  { name: 'broker.heartbeat.interval.ms', type: 'INT', default: '2000', importance: 'MEDIUM', update: 'read-only', doc: 'How often a broker sends a heartbeat to the controller.' },
  { name: 'broker.session.timeout.ms', type: 'INT', default: '9000', importance: 'MEDIUM', update: 'read-only', doc: 'The controller fences a broker after this time without a heartbeat.' },
  { name: 'millrace.fast.failover.enable', type: 'BOOLEAN', default: 'true', importance: 'LOW', update: 'read-only', doc: 'Whether a node whose process has ended is replaced within about a second, and a group member within about three. If false on all nodes, the cluster waits for `controller.quorum.fetch.timeout.ms` and the session timeouts, as Apache Kafka does.' },
  { name: 'initial.broker.registration.timeout.ms', type: 'INT', default: '60000', importance: 'MEDIUM', update: 'read-only', doc: 'How long a starting broker tries to register with the controller before it gives up.' },
  { name: 'controlled.shutdown.enable', type: 'BOOLEAN', default: 'true', importance: 'MEDIUM', update: 'read-only', doc: 'Whether a broker moves the leadership of its partitions to other replicas before it shuts down.' },
  { name: 'server.max.startup.time.ms', type: 'LONG', default: '9223372036854775807', check: '[0,...]', importance: 'MEDIUM', update: 'read-only', internal: true, doc: 'The maximum startup time.' },
  { name: 'request.timeout.ms', type: 'INT', default: '30000', importance: 'HIGH', update: 'read-only', doc: 'How long this node waits for responses of other nodes.' },
  { name: 'unstable.api.versions.enable', type: 'BOOLEAN', default: 'false', importance: 'HIGH', update: 'read-only', internal: true, doc: 'Whether unstable API versions are supported. For tests only.' },
  { name: 'unstable.feature.versions.enable', type: 'BOOLEAN', default: 'false', importance: 'HIGH', update: 'read-only', internal: true, doc: 'Whether unstable feature levels can be used. For tests only.' },
  { name: 'config.providers', type: 'LIST', default: '', importance: 'LOW', update: 'cluster-wide', doc: 'The config providers that resolve variables such as `${file:path:key}` in settings.' },
  { name: 'background.threads', type: 'INT', default: '10', check: '[1,...]', importance: 'HIGH', update: 'cluster-wide', doc: 'Threads for background work in Apache Kafka.' },
  { name: 'num.io.threads', type: 'INT', default: '8', check: '[1,...]', importance: 'HIGH', update: 'cluster-wide', doc: 'Threads that handle requests in Apache Kafka.' },
  { name: 'num.network.threads', type: 'INT', default: '3', check: '[1,...]', importance: 'HIGH', update: 'cluster-wide', doc: 'Network threads per listener in Apache Kafka.' },
];
