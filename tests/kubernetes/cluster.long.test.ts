/**
 * Helm installs the chart into Kubernetes' own API server and controllers, and the pods run as processes. A producer outside of the cluster
 * writes all the time. The full form adds the variants with separate roles, TLS, logins and the optional parts.
 */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { connect } from 'node:tls';
import { resultsOf } from '@millrace/admin/internal';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { titled } from '../compatibility/foreign-programs.js';
import { Certificates } from '../end-to-end/certificates.js';
import { missingNamespaces } from '../processes/isolated-hosts.js';
import { ControlPlane, CORE } from './control-plane.js';
import { everything } from './everything.js';
import { chart, missingKubernetes, NAMESPACE } from './helm.js';
import { Image } from './image.js';
import { Kubelet } from './kubelet.js';
import { PARTITIONS, TOPIC } from './load.js';
import { merged, NODE_PORT, Release, waiting } from './release.js';
import { byForm } from '../settings/seeds.js';

const missing = missingKubernetes() ?? missingNamespaces();
const hasVariants = byForm({ short: false, full: true });
/** Shells, Kubernetes, Helm, YAML, JAAS and properties files each have a meaning for a part of it. */
const ODD_TEXT = 'a "b" \'c\' $(POD_NAME) $$ `id` {{ .Values }} \\n, é😀: #[x];\nnode.id=7';

let plane: ControlPlane;
let image: Image;
let kubelet: Kubelet;

describe.skipIf(missing)(titled('the chart in Kubernetes', missing), { timeout: 1_200_000 }, () => {
  beforeAll(async () => {
    image = new Image(['millrace', 'millrace-broker', ...(hasVariants ? ['millrace-schema-registry', 'millrace-connect'] : [])]);
    plane = new ControlPlane();
    await plane.start();
    kubelet = new Kubelet(plane, image);
  });
  afterAll(async () => {
    try {
      await kubelet?.stop();
    } finally {
      await plane?.stop();
      image?.remove();
    }
  });

  test('renders objects that the API server accepts in a restricted namespace', async () => {
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    await plane.send('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
      metadata: { name: 'servicemonitors.monitoring.coreos.com' },
      spec: {
        group: 'monitoring.coreos.com',
        scope: 'Namespaced',
        names: { plural: 'servicemonitors', kind: 'ServiceMonitor' },
        versions: [{ name: 'v1', served: true, storage: true, schema }],
      },
    });
    await expect.poll(() => plane.send('GET', '/apis/monitoring.coreos.com/v1')).not.toBeNull();
    const accepted = async (values) => {
      const objects = await plane.clients.helm(['template', 'all', chart], values);
      const flags = ['--dry-run=server', '--validate=strict', '--warnings-as-errors', '--output=json'];
      const list = await plane.clients.kubectl(['apply', '--server-side', ...flags], objects);
      return JSON.parse(list).items;
    };
    const objects = await accepted(everything);
    const named = (kind) =>
      objects
        .filter((object) => object.kind === kind)
        .map(({ metadata }) => metadata.name.slice(13))
        .toSorted();
    expect(named('StatefulSet')).toEqual(['broker', 'controller']);
    expect(named('PodDisruptionBudget')).toEqual(['broker', 'controller']);
    expect(named('NetworkPolicy')).toEqual(['connect']);
    expect(named('Deployment')).toEqual(['connect', 'console', 'registry']);
    const external = objects.filter(({ spec }) => spec?.type === 'LoadBalancer');
    expect(external.map(({ metadata }) => metadata.annotations.name)).toEqual(['bootstrap', 0, 1, 2, 3].map((id) => `kafka-${id}: "a"\n`));
    const pods = objects.flatMap(({ spec }) => spec?.template ?? []);
    expect(pods).toHaveLength(9);
    for (const { metadata, spec } of pods) {
      const { podLabels, podAnnotations, env, volumes, volumeMounts, resources, ...options } = everything.jobs;
      expect({ metadata, spec }).toMatchObject({ metadata: { labels: podLabels, annotations: podAnnotations }, spec: options });
      expect(spec.volumes).toContainEqual({ name: 'own', secret: expect.objectContaining(volumes[0].secret) });
      for (const container of [...(spec.initContainers ?? []), ...spec.containers])
        expect(container).toMatchObject({
          resources,
          env: expect.arrayContaining(env),
          volumeMounts: expect.arrayContaining(volumeMounts),
        });
    }
    const monitored = objects
      .filter(({ kind }) => kind === 'ServiceMonitor')
      .flatMap(({ spec: { selector, endpoints } }) =>
        objects
          .filter(
            ({ kind, metadata }) =>
              kind === 'Service' && Object.entries(selector.matchLabels).every(([label, text]) => metadata.labels[label] === text),
          )
          .map(({ metadata, spec }) => `${metadata.name}:${spec.ports.find(({ name }) => name === endpoints[0].port).port}`),
      );
    expect(monitored.toSorted()).toEqual(['all-millrace-connect:9404', 'all-millrace-nodes:9404', 'all-millrace-registry:8081']);
    expect(await accepted({ image: 'millrace:1' })).toHaveLength(10);
  });

  test('keeps every record through a rolling update, a lost volume and scaling', async () => {
    const release = new Release(plane, kubelet, 'millrace', { external: { allowAnonymous: true } });
    await release.install();
    const { admin } = release;
    expect(await release.voters()).toEqual([0, 1, 2]);
    const formats = [0, 1, 2].map((id) => /Formatted the volume to (\w+)/.exec(kubelet.pod(`millrace-broker-${id}`).log)?.[1]);
    expect(formats).toEqual(['begin', 'join', 'join']);
    const load = await release.load();

    await release.expectRollingUpdate(['broker-2', 'broker-1', 'broker-0'], {
      config: { 'log.retention.ms': 9007199254740991, 'sasl.oauthbearer.expected.issuer': ODD_TEXT },
    });
    expect(await release.settings(1)).toMatchObject({
      'log.retention.ms': '9007199254740991',
      'sasl.oauthbearer.expected.issuer': ODD_TEXT,
      'node.id': '1',
    });
    await load.progress();

    await release.expectReplacement('broker-0', 'broker-1');
    await load.progress();

    const mark = kubelet.events.length;
    await expect(release.upgrade({ nameOverride: 'kafka' })).rejects.toThrow('The name cannot change from millrace to kafka');
    const larger = { brokers: { replicas: 4, storage: { size: '1024Gi' } } };
    await expect(release.upgrade(larger)).rejects.toThrow('delete statefulset millrace-broker --cascade=orphan');
    await plane.clients.kubectl(
      ['delete', '--cascade=orphan'],
      'apiVersion: apps/v1\nkind: StatefulSet\nmetadata: { name: millrace-broker }',
    );
    await release.upgrade(larger);
    expect((await plane.send('GET', `${CORE}/persistentvolumeclaims/data-millrace-broker-3`)).spec.resources.requests.storage).toBe('1Ti');
    await expect.poll(() => release.replicaCounts()).toEqual({ 0: 9, 1: 9, 2: 9, 3: 9 });
    await admin.createTopics([{ topic: 'wide', partitions: 1, replicationFactor: 4 }]);
    await release.expectRefusal({ brokers: { replicas: 3 } }, 'wide');
    await admin.deleteTopics(['wide']);
    await release.upgrade({
      brokers: { replicas: 3 },
      apply: { file: { topics: [{ name: 'filed', config: { 'retention.ms': 86400000 } }] } },
    });
    expect(kubelet.pod('millrace-apply').log).toContain('+ topic filed: retention.ms=86400000\n');
    await expect.poll(() => release.replicaCounts()).toEqual({ 0: 12, 1: 12, 2: 12 });
    await expect.poll(async () => (await admin.describeCluster({ includeFencedBrokers: true })).brokers).toHaveLength(3);
    await expect
      .poll(() => kubelet.events.slice(mark).filter((event) => /^stopp.*broker/.test(event)))
      .toEqual(['stopping millrace-broker-3', 'stopped millrace-broker-3']);
    await release.expectRefusal({ controllers: { separate: true } }, 'controllers.separate cannot change from false to true');
    await load.progress();
    await load.check();
    await release.uninstall();
  });

  test.runIf(hasVariants)('runs separate roles with TLS, SCRAM, ACLs, the registry, Connect and the console (needs --full)', async () => {
    const { ssl, renew } = await certificate('safe');
    await plane.setSecret('node', { password: ` ${ODD_TEXT} ` });
    await plane.setSecret('users', { admin: `${ODD_TEXT} `, parts: 'parts-secret' });
    await plane.setSecret('people', { 'users.properties': 'alice: wonderland, admin\n' });
    const login = (username, password) => ({ securityProtocol: 'SASL_SSL', ssl, sasl: { mechanism: 'SCRAM-SHA-512', username, password } });
    const values = {
      nameOverride: 'safe',
      controllers: { separate: true },
      brokers: { rackLabel: 'zone', podLabels: { zone: 'west' } },
      tls: { secret: 'safe-tls' },
      sasl: { nodeSecret: 'node', usersSecret: 'users' },
      acls: { enabled: true, superUsers: ['admin', 'parts'] },
      registry: { enabled: true, user: 'parts', config: { 'schema.compatibility.level': 'full', 'authentication.method': 'NONE' } },
      connect: { enabled: true, user: 'parts' },
      console: { enabled: true, user: 'parts', usersSecret: 'people' },
    };
    const release = new Release(plane, kubelet, 'safe', values, login('admin', `${ODD_TEXT} `));
    await release.install();
    expect(await release.voters()).toEqual([1000, 1001, 1002]);
    expect(await release.settings(0)).toMatchObject({ 'broker.rack': 'west', 'process.roles': 'broker' });
    const load = await release.load();

    const call = async (part, port, path, body) => {
      const headers = { 'content-type': 'application/json', authorization: `Basic ${btoa('alice:wonderland')}` };
      const request = { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) };
      const response = await fetch(`http://${kubelet.pod(`safe-${part}`).address}:${port}${path}`, request);
      return response.text();
    };
    expect(await call('registry', 8081, '/subjects/notes-value/versions', { schema: '"string"' })).toContain('"id":1');
    expect(await call('registry', 8081, '/config')).toContain('FULL');
    const config = { 'connector.class': 'FileStreamSource', file: '/etc/passwd', topic: 'lines' };
    await release.admin.createTopics([{ topic: 'lines', partitions: 1 }]);
    expect(await call('connect', 8083, '/connectors', { name: 'lines', config })).toContain('"name":"lines"');
    await expect.poll(async () => (await release.admin.listOffsets([{ topic: 'lines', partition: 0, at: 'latest' }]))[0].offset).toBe(1);
    expect(await call('connect', 9404, '/metrics')).toContain('kafka_connect');
    expect(await call('console', 8080, '/api/topics')).toContain(TOPIC);
    expect(await call('console', 8080, '/api/subjects')).toContain('notes-value');
    expect(await call('console', 8080, '/api/connectors')).toContain('lines');
    expect((await kubelet.pod('safe-console').exec(['ls', '/mnt/millrace/users', '/mnt/millrace/tls'])).output).not.toMatch(
      /admin|tls\.key/,
    );

    await plane.setSecret('users', { bob: 'bob-secret' });
    await release.expectRollingUpdate(['broker-2', 'broker-1', 'broker-0'], { minInSyncReplicas: 1 });
    expect(await release.settings(0)).toMatchObject({ 'min.insync.replicas': '1' });
    const [bob, stranger] = ['bob-secret', 'wrong'].map((password) => release.client(login('bob', password)).admin());
    expect((await resultsOf(bob.createTopics([{ topic: 'bobs' }])))[0].error.name).toBe('TOPIC_AUTHORIZATION_FAILED');
    await expect(stranger.listTopics()).rejects.toThrow(/authentication/i);
    await Promise.all([bob.close(), stranger.close()]);

    const serialNumber = await renew();
    await kubelet.pod('safe-broker-0').updateVolumes();
    await expect.poll(() => servedSerialNumber(ssl), { interval: 1000 }).toBe(serialNumber);

    await release.expectReplacement('controller-0', 'controller-2');
    await release.expectRefusal({ controllers: { replicas: 1 } }, 'controllers.replicas cannot shrink from 3 to 1');
    await release.upgrade({ brokers: { replicas: 4 } });
    await release.upgrade({ brokers: { replicas: 3 } });
    await expect.poll(() => release.replicaCounts()).toEqual({ 0: 12, 1: 12, 2: 12 });
    // The broker comes back with its volume and its cordon.
    await plane.clients.helm(['rollback', 'safe', ...waiting]);
    expect((await release.replicaCounts())[3]).toBeGreaterThan(0);
    await load.progress();
    await load.check();
    await release.uninstall();
  });

  test.runIf(hasVariants)(
    'gives the registry and Connect their ACLs, applies a file, and follows a new password and restored volumes (needs --full)',
    async () => {
      const values = {
        nameOverride: 'team',
        clusterId: '4L6g3nShT-eMCtK--X86sw',
        brokers: { replicas: 1 },
        controllers: { replicas: 1 },
        replicationFactor: 1,
        minInSyncReplicas: 1,
        sasl: { nodeSecret: 'team-node', usersSecret: 'team-users' },
        acls: { enabled: true, superUsers: ['admin'] },
        registry: { enabled: true, replicas: 1, user: 'registry', config: { 'authentication.method': 'NONE' } },
        connect: { enabled: true, replicas: 1, user: 'connect' },
        apply: { file: 'topics: [{ name: 007 }]\nschemas: [{ subject: a, file: in/a.avsc }]', files: { 'in/a.avsc': '"string"' } },
      };
      const login = { securityProtocol: 'SASL_PLAINTEXT', sasl: { mechanism: 'SCRAM-SHA-512', username: 'admin', password: 'a' } };
      const release = new Release(plane, kubelet, 'team', values, login);
      // As Argo CD does it: the hook runs before the Secrets exist.
      const rendered = await plane.clients.helm(['template', 'team', chart], release.values);
      const hook = rendered.split(/^---$/m).filter((text) => text.includes('helm.sh/hook: pre-upgrade'));
      await plane.clients.kubectl(['create'], hook.join('---'));
      await expect.poll(() => kubelet.pod('team-pre-upgrade').log).toContain('No cluster is installed yet.');

      await plane.setSecret('team-node', { password: 'n' });
      await plane.setSecret('team-users', { admin: 'a', registry: 'r', connect: 'c' });
      await release.install();
      const [registry, worker] = [kubelet.pod('team-registry'), kubelet.pod('team-connect')];
      const subjects = async () => (await fetch(`http://${registry.address}:8081/subjects`)).json();
      expect(await subjects()).toEqual(['a']);
      const connector = {
        name: 'lines',
        initial_state: 'STOPPED',
        config: { 'connector.class': 'FileStreamSource', topic: 'lines', file: '/etc/passwd' },
      };
      const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(connector) };
      await expect
        .poll(async () => (await fetch(`http://${worker.address}:8083/connectors`, request)).text(), { interval: 1000 })
        .toContain('"name":"lines"');

      await plane.setSecret('team-users', { registry: 'rotated' });
      await registry.updateVolumes();
      expect(await registry.exec(['node', '/mnt/millrace/chart/prepare-client.mjs', '--check'])).toEqual({ code: 0, output: '' });
      await release.upgrade({});
      await release.expectRefusal({ clusterId: '' }, `clusterId cannot change from ${values.clusterId}`);
      const properties = async () => (await registry.exec(['cat', '/mnt/millrace/generated/registry.properties'])).output;
      await expect.poll(properties, { interval: 2000 }).toContain('rotated');
      await expect.poll(subjects, { interval: 500 }).toEqual(['a']);
      await release.uninstall();

      const bare = { ...values, clusterId: '', registry: {}, connect: {}, apply: {} };
      const restored = new Release(plane, kubelet, 'team', bare, login);
      await plane.clients.helm(['install', 'team', chart, '--no-hooks'], restored.values);
      await expect.poll(() => kubelet.pod('team-broker-0').log).toContain(`Upgrade with clusterId=${values.clusterId}`);
      await restored.upgrade({ clusterId: values.clusterId });
      expect(await restored.admin.listTopics()).toContainEqual(expect.objectContaining({ topic: '007' }));
      await restored.uninstall();
    },
  );

  test.runIf(hasVariants)(
    'grows from one node, recovers from a wrong setting, and turns on PLAIN and client certificates (needs --full)',
    async () => {
      const single = { brokers: { replicas: 1 }, controllers: { replicas: 1 }, replicationFactor: 1, minInSyncReplicas: 1 };
      const open = new Release(plane, kubelet, 'small', { ...single, nameOverride: 'small', external: { allowAnonymous: true } });
      await open.install();
      const load = await open.load();
      await open.upgrade({ brokers: { replicas: 3 }, controllers: { replicas: 3 } });
      expect(await open.voters()).toEqual([0, 1, 2]);
      await load.progress();
      const written = await load.check();

      await open.upgrade({ config: { 'num.partitions': 'many' } }, ['--no-hooks']);
      await expect.poll(() => kubelet.pod('small-broker-2').log).toContain('num.partitions=many');
      await open.upgrade({ config: { 'num.partitions': 2 } });
      expect(await open.settings(2)).toMatchObject({ 'num.partitions': '2' });

      const { ssl, pem } = await certificate('small');
      await plane.setSecret('small-node', { password: 'node-secret' });
      await plane.setSecret('small-users', { 'a.b-c': ODD_TEXT });
      const secured = {
        tls: { secret: 'small-tls', clientAuth: 'required' },
        sasl: { nodeSecret: 'small-node', usersSecret: 'small-users', mechanism: 'PLAIN' },
      };
      await open.expectRefusal(secured, 'tls cannot change from off to on');
      await open.uninstall();
      const login = { securityProtocol: 'SASL_SSL', sasl: { mechanism: 'PLAIN', username: 'a.b-c', password: ODD_TEXT } };
      const values = merged(open.values, { ...secured, replicationFactor: 3, minInSyncReplicas: 2 });
      const closed = new Release(plane, kubelet, 'small', values, { ...login, ssl: { ...ssl, keystoreLocation: pem } });
      await closed.install();
      await expect.poll(() => closed.settings(0)).toMatchObject({ 'min.insync.replicas': '2' });
      const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: TOPIC, partition, at: 'latest' }));
      expect((await closed.admin.listOffsets(partitions)).reduce((sum, { offset }) => sum + offset, 0)).toBe(written);
      const withoutCertificate = closed.client({ ...login, ssl }).admin({ defaultApiTimeoutMs: 5000, requestTimeoutMs: 5000 });
      await expect(withoutCertificate.listTopics()).rejects.toThrow(/certificate/);
      await withoutCertificate.close();
      const tool = ['millrace', 'topics', '--command-config', '/mnt/millrace/generated/admin.properties', '--list'];
      expect(await kubelet.pod('small-broker-0').exec(tool)).toEqual({ code: 0, output: `${TOPIC}\n` });
      await closed.uninstall();
    },
  );
});

/** Makes the Secret `<name>-tls` with the names that docs/kubernetes.md lists. Only that of `safe` has the combined file. */
async function certificate(name) {
  const certificates = new Certificates();
  onTestFinished(() => certificates.remove());
  const authority = certificates.make('authority');
  const domain = `${NAMESPACE}.svc.cluster.local`;
  const read = (path) => readFileSync(path, 'utf8');
  const renew = async () => {
    const own = certificates.make(name, {
      issuer: authority,
      names: [`DNS:*.${name}-nodes.${domain}`, `DNS:${name}.${domain}`, `IP:${kubelet.address}`],
    });
    // cert-manager writes keys in this older format.
    certificates.openssl('ec', '-in', own.key, '-out', certificates.path('older.key'));
    const files = {
      'ca.crt': read(authority.certificate),
      'tls.crt': read(own.certificate),
      'tls.key': read(certificates.path('older.key')),
    };
    await plane.setSecret(`${name}-tls`, { ...files, ...(name === 'safe' && { 'tls-combined.pem': files['tls.key'] + files['tls.crt'] }) });
    return new X509Certificate(files['tls.crt']).serialNumber;
  };
  await renew();
  return { ssl: { truststoreLocation: authority.certificate }, pem: certificates.make('client', { issuer: authority }).pem, renew };
}

function servedSerialNumber({ truststoreLocation }) {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: kubelet.address, port: NODE_PORT + 1, ca: readFileSync(truststoreLocation) }, () => {
      resolve(socket.getPeerCertificate().serialNumber);
      socket.destroy();
    }).on('error', reject);
  });
}
