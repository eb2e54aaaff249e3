/** Clients that have not logged in, against the listeners that demand a login: nobody gets in, others are served, and the memory stays bounded. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { seededRandom } from '@millrace/platform/simulated';
import { ErrorCode, Reader } from '@millrace/protocol';
import { saslAuthenticateRequest, saslAuthenticateResponse } from '@millrace/protocol/messages/sasl-authenticate';
import { saslHandshakeRequest } from '@millrace/protocol/messages/sasl-handshake';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { BrokerProcess } from '../processes/broker-program.js';
import { freePort } from '../processes/free-port.js';
import { bundleProgram, type Program } from '../processes/program.js';
import { Bystander } from './bystander.js';
import { forgetPeak, MEBIBYTE, peakMemory } from './process-memory.js';
import { AT_ONCE, inCrowds, RawClient } from './raw-client.js';
import { apiVersionsFrame, framed, metadataFrame, requestFrame } from './requests.js';
import { byForm } from '../settings/seeds.js';

/** More than a listener keeps. */
const IDLE = byForm({ short: 1100, full: 5_000 });
const KEPT = 1000;
const stores = join(import.meta.dirname, '../../packages/key-stores/test/stores');
const USERS =
  'org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="alice-secret" user_alice="alice-secret";';

const directory = mkdtempSync(join(tmpdir(), 'millrace-logins-'));
const random = seededRandom(7);
const opened: RawClient[] = [];
let program: Program;
let broker: BrokerProcess;
let bystander: Bystander;
let ports: { PLAINTEXT: number; SASL_PLAINTEXT: number; SASL_SSL: number };

beforeAll(async () => {
  program = bundleProgram('millrace-broker');
  ports = { PLAINTEXT: await freePort(), SASL_PLAINTEXT: await freePort(), SASL_SSL: await freePort() };
  const endpoints = Object.entries(ports).map(([name, port]) => `${name}://localhost:${port}`);
  const properties = {
    listeners: [...endpoints, 'CONTROLLER://localhost:0'].join(','),
    'advertised.listeners': endpoints.join(','),
    'listener.security.protocol.map': ['CONTROLLER:PLAINTEXT', ...Object.keys(ports).map((name) => `${name}:${name}`)].join(','),
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config': USERS,
    'listener.name.sasl_ssl.plain.sasl.jaas.config': USERS,
    'ssl.keystore.location': join(stores, 'server.pem'),
    'ssl.keystore.type': 'PEM',
  };
  broker = await BrokerProcess.start(program, { directory, properties });
  bystander = await Bystander.begin(`localhost:${ports.PLAINTEXT}`);
  await bystander.served();
});

afterAll(async () => {
  await bystander?.end();
  await broker?.stop();
  program.remove();
  rmSync(directory, { recursive: true, force: true });
});

beforeEach(() => forgetPeak(broker.pid));

afterEach(async () => {
  await bystander.served();
  // Clients with a password still get in, also while the connections of the attackers are open.
  const sasl = { mechanism: 'PLAIN', username: 'alice', password: 'alice-secret' } as const;
  const ssl = { truststoreLocation: join(stores, 'ca.pem') };
  for (const options of [
    { bootstrapServers: `localhost:${ports.SASL_PLAINTEXT}`, sasl },
    { bootstrapServers: `localhost:${ports.SASL_SSL}`, securityProtocol: 'SASL_SSL' as const, sasl, ssl },
  ]) {
    const admin = new Admin({ ...options, logLevel: 'silent' });
    expect((await admin.describeCluster()).brokers).toHaveLength(1);
    await admin.close();
  }
  const peak = peakMemory(broker.pid);
  // 128 MiB when idle, and less than half a mebibyte for each connection that is kept.
  if (peak !== null) expect(peak / MEBIBYTE).toBeLessThan(600);
  for (const client of opened.splice(0)) client.destroy();
  expect(broker.errors).toEqual([]);
});

async function connect(port: number): Promise<RawClient> {
  const client = await RawClient.connect(port);
  opened.push(client);
  return client;
}

async function afterHandshake(mechanism: string): Promise<RawClient> {
  const client = await connect(ports.SASL_PLAINTEXT);
  client.send(requestFrame(saslHandshakeRequest, { mechanism }, 1));
  expect(await client.frame()).not.toBeNull();
  return client;
}

const authenticate = (authBytes: Uint8Array): Buffer => requestFrame(saslAuthenticateRequest, { authBytes }, 2);

test('random bytes, before and after the choice of a mechanism', async () => {
  await inCrowds(2 * AT_ONCE, async (index) => {
    const noise = random.bytes(1 + random.below(5000));
    const client =
      index % 2 === 0 ? await connect(ports.SASL_PLAINTEXT) : await afterHandshake(index % 4 === 1 ? 'PLAIN' : 'SCRAM-SHA-256');
    client.send(index % 3 === 0 ? framed(noise) : index % 3 === 1 ? authenticate(noise) : noise);
    client.send(metadataFrame(null));
    client.halfClose();
    await client.closed;
  });
});

test('messages that claim two gigabytes', async () => {
  await inCrowds(AT_ONCE, async (index) => {
    const client = index % 2 === 0 ? await connect(ports.SASL_PLAINTEXT) : await afterHandshake('PLAIN');
    client.send(framed(new Uint8Array(1000), 0x7fff_ffff));
    await client.closed;
  });
});

test('many wrong passwords', async () => {
  await inCrowds(5 * AT_ONCE, async (index) => {
    const client = await afterHandshake('PLAIN');
    client.send(authenticate(Buffer.from(`\0alice\0alice-secre${index}`)));
    // Requests that follow at once must not run either.
    client.send(metadataFrame(null));
    const response = saslAuthenticateResponse.decode(new Reader((await client.frame())!, 5), 2);
    expect(response.errorCode).toBe(ErrorCode.SASL_AUTHENTICATION_FAILED);
    expect(await client.frame()).toBeNull();
  });
});

test.each(['SASL_PLAINTEXT', 'SASL_SSL'] as const)('thousands of connections that do nothing: %s', async (listener) => {
  const clients: RawClient[] = [];
  await inCrowds(IDLE, async (index) => {
    const client = await connect(ports[listener]);
    clients.push(client);
    // The beginning of a TLS handshake, or a request that is allowed.
    if (index % 2 === 0) client.send(listener === 'SASL_SSL' ? Buffer.from('160301020001', 'hex') : apiVersionsFrame());
  });
  await expect.poll(() => clients.filter(({ isClosed }) => !isClosed).length).toBeLessThanOrEqual(KEPT);
});
