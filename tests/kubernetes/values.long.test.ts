/** What Helm accepts and refuses, without a cluster. */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { titled } from '../compatibility/foreign-programs.js';
import { freePort } from '../processes/free-port.js';
import { chart, Clients, missingKubernetes } from './helm.js';
import { everything } from './everything.js';

const missing = process.env['MILLRACE_HELM'] ? null : missingKubernetes();
const SASL = 'sasl: { nodeSecret: node, usersSecret: users }';

describe.skipIf(missing)(titled('the values of the chart', missing), () => {
  let clients: Clients;
  beforeAll(async () => void (clients = new Clients({ server: `https://127.0.0.1:${await freePort()}` })));
  afterAll(() => clients.close());
  const render = (values: object | string, name = 'millrace') => clients.helm(['template', name, chart, '--set=image=millrace:1'], values);

  test.each([{ image: 'millrace:1' }, everything])('passes the linter: %#', async (values) => {
    expect(await clients.helm(['lint', '--strict', chart], values)).toContain('0 chart(s) failed');
  });

  test.each([
    ['broker: { replicas: 5 }', /broker\b.* not allowed/],
    ['brokers: { replica: 5 }', /replica\b.* not allowed/],
    ['brokers: { storage: { class: fast } }', /class\b.* not allowed/],
    ['brokers: { resources: { limit: { memory: 1Gi } } }', /limit\b.* not allowed/],
    ['tls: { enabled: true }', /enabled.* not allowed/],
    ['brokers: { replicas: null }', /replicas/],
    ['brokers: { replicas: "3" }', /brokers.replicas/],
    ['brokers: { storage: { size: 10GB } }', /storage.size/],
    ['controllers: { replicas: 2 }', /controllers.replicas/],
    ['config: { log: { retention: 1 } }', /config.log/],
    ['config: { log.retention.bytes: 9223372036854775807 }', /log\.retention\.bytes/],
    ['config: { "a\\nnode.id": 1 }', /does not match pattern/i],
    ['console: { allowedHosts: ["$(POD_NAME)"] }', /allowedHosts/],
    [`${SASL}\nacls: { enabled: true, superUsers: ["a;User:b"] }`, /superUsers/],
    ['enabled: false', 'only as the condition'],
    ['apply: { files: { a.avsc: a } }', 'apply.files needs apply.file'],
    ['apply: { file: { topics: [{ name: a, config: { flush.ms: 9223372036854775807 } }] } }', /flush\.ms/],
    ['brokers: { replicas: 2 }', 'replicationFactor=3 needs as many brokers, but brokers.replicas=2'],
    ['minInSyncReplicas: 4', 'minInSyncReplicas=4: expected at most replicationFactor=3'],
    ['controllers: { replicas: 5 }', 'controllers.replicas=5 needs as many brokers'],
    ['controllers: { storage: { size: 5Gi } }', 'controllers.storage needs controllers.separate=true'],
    ['tls: { clientAuth: required }', 'tls.clientAuth=required needs tls.secret'],
    ['sasl: { usersSecret: users }', 'set both, or neither'],
    ['sasl: { nodeSecret: users, usersSecret: users }', 'are the same Secret'],
    ['sasl: { mechanism: PLAIN }', 'sasl.mechanism needs sasl.nodeSecret'],
    ['acls: { enabled: true }', 'acls.enabled needs authentication'],
    [`${SASL}\nacls: { superUsers: [admin] }`, 'acls.superUsers needs acls.enabled=true'],
    ['external: { host: kafka.example }', 'external.host needs external.type'],
    ['external: { type: LoadBalancer, host: kafka.example }', 'expected a name with {id}'],
    ['external: { type: NodePort }', 'needs external.nodePort'],
    [
      'external: { type: NodePort, nodePort: 31090, sourceRanges: [192.0.2.0/24] }',
      'external.sourceRanges needs external.type=LoadBalancer',
    ],
    ['external: { type: NodePort, nodePort: 31090 }', 'opens the cluster to everybody'],
    [`${SASL}\nregistry: { enabled: true }`, 'registry.user is missing'],
    [`${SASL}\nacls: { enabled: true }\nregistry: { enabled: true, user: a }`, 'registry.config needs authentication.method'],
    ['connect: { enabled: true, user: connect }', 'connect.user needs sasl.nodeSecret'],
    ['console: { enabled: true }', 'console.enabled needs console.usersSecret'],
    ['config: { log.dirs: /data }', 'config has log.dirs, which the chart sets from storage'],
    ['brokers: { config: { min.insync.replicas: 1 } }', 'brokers.config has min.insync.replicas'],
    ['registry: { config: { kafkastore.bootstrap.servers: "a:1" } }', 'registry.config has kafkastore.bootstrap.servers'],
    ['brokers: { env: [{ name: KAFKA_NODE_ID, value: "1" }] }', 'brokers.env has KAFKA_NODE_ID'],
    ['brokers: { env: [{ name: MILLRACE_PROCESSES, value: auto }] }', 'a pod runs one process'],
    ['brokers: { podLabels: { app.kubernetes.io/name: kafka } }', 'by which the chart finds its pods'],
    ['antiAffinity: required\nbrokers: { affinity: { podAntiAffinity: { a: b } } }', 'set only one of them'],
  ])('refuses %j', async (values, message) => {
    await expect(render(values)).rejects.toThrow(message);
  });

  test('gives the clusters of one parent chart their own selectors and names', async () => {
    const parent = mkdtempSync(join(tmpdir(), 'millrace-parent-'));
    onTestFinished(() => rmSync(parent, { recursive: true, force: true }));
    cpSync(chart, join(parent, 'charts/millrace'), { recursive: true });
    const dependencies = ['a', 'b', 'c'].map((alias) => ({ name: 'millrace', version: '*', alias, condition: `${alias}.enabled` }));
    writeFileSync(join(parent, 'Chart.yaml'), JSON.stringify({ apiVersion: 'v2', name: 'shop', version: '1.0.0', dependencies }));
    const values = { a: { ...everything, enabled: true }, b: { ...everything, nameOverride: 'logs' }, c: { enabled: false } };
    const objects = (await clients.helm(['template', 'shop', parent], values)).split(/^---$/m).filter((text) => text.includes('\nkind: '));
    const labels = objects.flatMap((text) =>
      Array.from(text.matchAll(/io\/name"?: ?"?(\w+)/g), ([, label]) => `${/charts\/(\w+)/.exec(text)[1]} ${label}`),
    );
    expect(new Set(labels)).toEqual(new Set(['a millrace', 'b logs']));
    expect(new Set(objects.map((text) => text.match(/^kind: .*|^ {2}name: .*/gm).join())).size).toBe(objects.length);
  });

  test('with SASL, admits only pods of the release to the REST API of Connect', async () => {
    const objects = parseAllDocuments(await render(everything)).map((document) => document.toJS());
    const { podSelector, ingress } = objects.find(({ kind }) => kind === 'NetworkPolicy').spec;
    const pods = objects.flatMap(({ spec }) => spec?.template?.metadata.labels ?? []);
    const selected = ({ matchLabels }) =>
      pods.filter((labels) => Object.entries(matchLabels).every(([name, text]) => labels[name] === text));
    expect(selected(podSelector)).toMatchObject([{ 'app.kubernetes.io/component': 'connect' }]);
    const ofRelease = { matchLabels: { 'app.kubernetes.io/name': 'millrace', 'app.kubernetes.io/instance': 'millrace' } };
    expect(ingress).toEqual([{ from: [{ podSelector: ofRelease }], ports: [{ port: 8083 }] }, { ports: [{ port: 9404 }] }]);
    expect(selected(ofRelease)).toEqual(pods);
    expect(await render('connect: { enabled: true }')).not.toContain('NetworkPolicy');
  });

  test('needs an image, and a name that fits Services and pods', async () => {
    await expect(clients.helm(['template', 'millrace', chart])).rejects.toThrow('image is missing');
    await expect(render({}, 'a'.repeat(33))).rejects.toThrow('Set nameOverride');
    await expect(render({}, '1st')).rejects.toThrow('Set nameOverride');
    expect(await render({ nameOverride: 'kafka' }, '1st')).toContain('name: "kafka-broker"');
  });
});
