/**
 * The matrix of mistakes with certificates and users: topology × listener × who is wrong × mistake × how it came. A seed draws one cell.
 * Brokers and controllers have certificates of different authorities, and all nodes trust both, so that a mistake can affect one side only.
 */
import { clusterShapes, hostOf } from '@millrace/tests/simulation/cluster-shape.js';
import { MECHANISM, SimulatedCluster } from './simulated-cluster.js';
import { keystore, SimulatedTls, truststore } from './simulated-tls.js';

const PAST = Date.UTC(2025, 6);
const FUTURE = Date.UTC(2029, 0);
const issuerOf = (id: number): string => (id > 10 ? 'controllers' : 'brokers');
const trusted = ['brokers', 'controllers'];
const keys = (id: number, changes = {}) => ({ keystore: keystore(id, { issuer: issuerOf(id), ...changes }) });

/** The stores that a node gets. Null deletes the file. */
const ofStores = {
  'expired certificate': (id) => keys(id, { untilMs: PAST }),
  'certificate that is not valid yet': (id) => keys(id, { fromMs: FUTURE }),
  'no clientAuth': (id) => keys(id, { clientAuth: false }),
  'no serverAuth': (id) => keys(id, { serverAuth: false }),
  'wrong CA': (id) => keys(id, { issuer: 'other' }),
  'CA that only its owners trust': (id) => ({ ...keys(id, { issuer: 'other' }), truststore: truststore(...trusted, 'other') }),
  "truststore without the brokers' CA": () => ({ truststore: truststore('controllers') }),
  "truststore without the controllers' CA": () => ({ truststore: truststore('brokers') }),
  'wrong host': (id) => keys(id, { host: 'elsewhere' }),
  'name without ClusterAction': (id) => keys(id, { name: 'stranger' }),
  'missing keystore': () => ({ keystore: null }),
  'half-written keystore': (id) => ({ keystore: keys(id).keystore.slice(0, 900) }),
};
const ofUsers = ['wrong password', 'changed password', 'deleted user', 'removed ACL'];
const mistakes = [...Object.keys(ofStores), ...ofUsers];

export interface Cell {
  readonly cluster: SimulatedCluster;
  readonly story: string;
  readonly wrongIds: number[];
  readonly leaderId: number;
  /** Returns as soon as the mistake is made. */
  inject(): Promise<void>;
  /** Undoes a mistake that stops the replication by itself, with or without a restart. */
  undoOutage(): Promise<void>;
}

/** Replaces what the seed would draw. */
export interface Fixed {
  readonly mistake?: string;
  readonly who?: 'one broker' | 'all brokers' | 'active controller' | 'one standby' | 'all standbys' | 'all controllers';
  readonly way?: 'file' | 'restart' | 'dynamic setting';
  readonly settings?: Readonly<Record<string, string>>;
}

function properties(id: number, isBroker: boolean, isController: boolean, between: string): Record<string, string> {
  const listeners = [
    ...(isBroker ? [`PLAINTEXT://${hostOf(id)}:9092`, `INTERNAL://${hostOf(id)}:9094`] : []),
    ...(isController ? [`CONTROLLER://${hostOf(id)}:9093`] : []),
  ];
  return {
    listeners: listeners.join(),
    'listener.security.protocol.map': `PLAINTEXT:SASL_PLAINTEXT,INTERNAL:${between},CONTROLLER:SSL`,
    'inter.broker.listener.name': 'INTERNAL',
    'listener.name.internal.scram-sha-256.sasl.jaas.config': jaas('broker-secret'),
    'ssl.keystore.location': '/keystore.pem',
    'ssl.truststore.location': '/truststore.pem',
    'ssl.client.auth': 'required',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:CN=node',
  };
}

function jaas(password: string): string {
  return `org.apache.kafka.common.security.scram.ScramLoginModule required username="broker" password="${password}";`;
}

async function write(cluster: SimulatedCluster, id: number, stores: object, prefix = ''): Promise<void> {
  const { files } = cluster.machine(id).platform;
  for (const [name, text] of Object.entries(stores)) {
    const path = `/${prefix}${name}.pem`;
    if (text !== null) files.replace(path, Buffer.from(text));
    else if (prefix === '') await cluster.simulation.complete(files.remove(path));
  }
}

/** Step 2 of a change of the CA. */
export function trustNewCa(cluster: SimulatedCluster, id: number): Promise<void> {
  return write(cluster, id, { truststore: truststore(...trusted, 'new') });
}

/** Step 3 of a change of the CA. */
export function useNewCa(cluster: SimulatedCluster, id: number): Promise<void> {
  return write(cluster, id, keys(id, { issuer: 'new' }));
}

/** Starts a healthy cluster. Neighbouring seeds have different mistakes. */
export async function drawCell(seed: number, onCreated: (cluster: SimulatedCluster) => void, fixed: Fixed = {}): Promise<Cell> {
  const mistake = fixed.mistake ?? mistakes[seed % mistakes.length];
  const shape = Math.floor(seed / mistakes.length + seed) % 3 === 0 ? clusterShapes.three : clusterShapes.separate;
  const cluster = new SimulatedCluster(seed, shape);
  onCreated(cluster);
  const pick = <T>(items: readonly T[]): T => items[cluster.random.below(items.length)];
  const run = (command: string) => cluster.run(`millrace ${command} ${cluster.flags}`);
  const isOfUser = ofUsers.includes(mistake);
  const between = isOfUser ? 'SASL_SSL' : pick(['SSL', 'SASL_SSL']);
  cluster.tls = new SimulatedTls();
  for (const { id, isBroker, isController } of shape.nodes) {
    cluster.overrides.set(id, { ...properties(id, isBroker, isController, between), ...fixed.settings });
    await write(cluster, id, { ...keys(id), truststore: truststore(...trusted) });
    await cluster.start(id);
  }
  await cluster.wait(6_000);
  const permission = '--cluster --operation ClusterAction --allow-principal User:broker';
  await run(`acls --add ${permission}`);
  await cluster.createWithRecords('orders', 3);
  await cluster.wait(2_000);

  const { leaderId } = cluster.running.get(1).node.quorum;
  const brokerIds = shape.nodes.filter(({ isBroker }) => isBroker).map(({ id }) => id);
  const controllerIds = shape.nodes.filter(({ isController }) => isController).map(({ id }) => id);
  const standbyIds = controllerIds.filter((id) => id !== leaderId);
  const oneBroker = [pick(brokerIds)];
  const groups = {
    'one broker': oneBroker,
    'all brokers': brokerIds,
    'active controller': [leaderId],
    'one standby': [pick(standbyIds)],
    'all standbys': standbyIds,
    'all controllers': controllerIds,
  };
  const ofUser = mistake === 'wrong password' ? oneBroker : brokerIds;
  const wrongIds = isOfUser ? ofUser : groups[fixed.who ?? pick(Object.keys(groups))];
  // An operator stops after the first restart that goes wrong, and only brokers have dynamic stores.
  const ways = ['file', ...(wrongIds.length === 1 ? ['restart'] : []), ...(wrongIds.every((id) => id < 10) ? ['dynamic setting'] : [])];
  const way = isOfUser ? 'command' : (fixed.way ?? pick(ways));

  const restart = async (id: number): Promise<void> => {
    await cluster.restart(id);
    await cluster.wait(8_000);
  };
  const injectUser = async (): Promise<void> => {
    const [id] = wrongIds;
    if (mistake === 'changed password') await run(`configs --alter --user broker --add-config '${MECHANISM}=[password=x]' --allow-lockout`);
    if (mistake === 'deleted user') await run(`configs --alter --user broker --delete-config ${MECHANISM} --allow-lockout`);
    if (mistake === 'removed ACL') await run(`acls --remove --force ${permission} --allow-lockout`);
    if (mistake !== 'wrong password') return;
    cluster.overrides.get(id)['listener.name.internal.scram-sha-256.sasl.jaas.config'] = jaas('mistyped');
    await restart(id);
  };
  const injectStores = async (): Promise<void> => {
    for (const id of wrongIds) {
      const stores = ofStores[mistake](id);
      await write(cluster, id, stores, way === 'dynamic setting' ? 'new-' : '');
      if (way === 'restart') await restart(id);
      if (way !== 'dynamic setting') continue;
      const settings = Object.keys(stores).map((name) => `listener.name.internal.ssl.${name}.location=/new-${name}.pem`);
      await run(`configs --alter --broker ${id} --add-config ${settings.join()}`);
    }
  };
  const undoOutage = async (): Promise<void> => {
    if (mistake === 'removed ACL') await run(`acls --add ${permission}`);
  };
  const story = `${shape.name}, ${between}, leader ${leaderId}: ${mistake} on ${wrongIds.join()} by ${way}`;
  return { cluster, story, wrongIds, leaderId, undoOutage, inject: isOfUser ? injectUser : injectStores };
}
