import { readFileSync } from 'node:fs';
import {
  type BrokerConnection,
  clientSettings,
  FrameReader,
  NetworkClient,
  openConnection,
  type SaslOptions,
} from '@millrace/network-client';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles, memoryLogger } from '@millrace/platform/memory';
import { saslAuthenticateApi, type SaslAuthenticateResponse } from '@millrace/protocol/messages/sasl-authenticate';
import { saslHandshakeApi } from '@millrace/protocol/messages/sasl-handshake';
import { OAuthBearerClient, saltedPassword, ScramClient } from '@millrace/protocol/internal/sasl';
import { UnsecuredJWT } from 'jose';
import { expect, test } from 'vitest';
import { startBroker, startCluster } from '../../src/index.js';
import { alterUserScramCredentials, createTopics, describeConfigs, incrementalAlterConfigs, metadata } from '../apis.js';
import { patientNodes } from '../patient-nodes.js';
import { type Story, withBroker } from '../story.js';

const usersOf = (options: string): string => `org.apache.kafka.common.security.plain.PlainLoginModule required ${options};`;
const withLogins = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': usersOf(
    'username="admin" password="admin-secret" user_admin="admin-secret" user_alice="alice-secret"',
  ),
};
const admin: SaslOptions = { mechanism: 'PLAIN', username: 'admin', password: 'admin-secret' };
const allTopics = { topics: null };

const authenticate = (connection: BrokerConnection, token: string) =>
  connection.sendVersion(saslAuthenticateApi, { authBytes: Buffer.from(token) }, 2);

async function afterHandshake(story: Story): Promise<BrokerConnection> {
  const connection = await story.connect();
  const response = await connection.sendVersion(saslHandshakeApi, { mechanism: 'PLAIN' }, 1);
  expect(response).toMatchObject({ errorCode: 0, mechanisms: ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] });
  return connection;
}

test('serves a client that has logged in', () =>
  withBroker(withLogins, async (story) => {
    const connection = await story.logIn(admin);
    expect((await connection.send(metadata, allTopics)).brokers).toHaveLength(1);
  }));

test('tells a client with a wrong password why it is refused, and closes the connection', () =>
  withBroker(withLogins, async (story) => {
    const connection = await afterHandshake(story);
    const response = await authenticate(connection, '\0alice\0wrong');
    expect(response).toMatchObject({ errorCode: 58, errorMessage: 'Authentication failed: Invalid username or password' });
    await new Promise<unknown>((resolve) => connection.onClose(resolve));
    const refused = story.logIn({ ...admin, password: 'wrong' } as SaslOptions);
    await expect(refused).rejects.toThrow('authentication to broker:9092: Authentication failed: Invalid username or password');
  }));

test('names the mechanisms to a client that wants another', () =>
  withBroker(withLogins, async (story) => {
    const connection = await story.connect();
    const response = await connection.sendVersion(saslHandshakeApi, { mechanism: 'GSSAPI' }, 1);
    expect(response).toMatchObject({ errorCode: 33, mechanisms: ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] });
  }));

test('counts the software of a client only after its login', () =>
  withBroker(withLogins, async (story) => {
    const counted = () => story.host.platform.metrics.snapshot().filter(({ name }) => name.includes('clientSoftwareName'));
    await story.logIn(null);
    expect(counted()).toEqual([]);
    await story.logIn(admin);
    expect(counted()).toMatchObject([{ value: 1 }]);
  }));

test('runs no request before the login, except ApiVersions', () =>
  withBroker(withLogins, async (story) => {
    const anonymous = await story.logIn(null);
    await expect(anonymous.send(metadata, allTopics)).rejects.toThrow(/closed the connection|was reset/);
    const between = await afterHandshake(story);
    await expect(between.sendVersion(createTopics, { topics: [], timeoutMs: 1000 }, 5)).rejects.toThrow(/closed the connection|was reset/);
    const large = await afterHandshake(story);
    await expect(authenticate(large, 'x'.repeat(600_000))).rejects.toThrow(/closed the connection|was reset/);
  }));

test('accepts the bare messages of clients before Kafka 1.0 (SaslHandshake v0)', () =>
  withBroker(withLogins, async (story) => {
    const socket = await story.rawConnection();
    const frames: string[] = [];
    const threeFrames = new Promise<void>((resolve) => {
      const reader = new FrameReader(10_000, (frame) => {
        frames.push(Buffer.from(frame).toString('hex'));
        if (frames.length === 3) resolve();
      });
      socket.start({ onBytes: (view) => reader.push(view), onDrain: () => {}, onClose: () => resolve() });
    });
    const framed = (...bytes: number[]): Uint8Array => Uint8Array.from([0, 0, 0, bytes.length, ...bytes]);
    const header = (apiKey: number, correlationId: number): number[] => [0, apiKey, 0, 0, 0, 0, 0, correlationId, 255, 255];
    socket.write(framed(...header(17, 7), 0, 5, ...Buffer.from('PLAIN')));
    socket.write(framed(...Buffer.from('\0alice\0alice-secret')));
    socket.write(framed(...header(18, 8)));
    await threeFrames;
    expect(frames[0]).toMatch(/^000000070000/);
    expect(frames[1]).toBe('');
    expect(frames[2]).toMatch(/^000000080000/);
  }));

test('cuts a client off that does not log in again before its session ends (KIP-368)', () =>
  withBroker({ ...withLogins, 'listener.name.plaintext.plain.connections.max.reauth.ms': '60000' }, async (story) => {
    const careful = await story.logIn(admin);
    const lazy = await afterHandshake(story);
    expect((await authenticate(lazy, '\0alice\0alice-secret')).sessionLifetimeMs).toBe(60_000);
    const other = await afterHandshake(story);
    await authenticate(other, '\0alice\0alice-secret');
    await story.wait(59_000);
    expect((await lazy.sendVersion(metadata, allTopics, 9)).brokers).toHaveLength(1);
    // Another user cannot take over the connection.
    await other.sendVersion(saslHandshakeApi, { mechanism: 'PLAIN' }, 1);
    expect(await authenticate(other, '\0admin\0admin-secret')).toMatchObject({
      errorCode: 58,
      errorMessage: 'Cannot change principals during re-authentication from User.alice: User.admin',
    });
    await story.wait(200_000);
    await expect(lazy.sendVersion(metadata, allTopics, 9)).rejects.toThrow(/closed the connection|was reset/);
    expect((await careful.send(metadata, allTopics)).brokers).toHaveLength(1);
  }));

test('has no logins on a listener without SASL', () =>
  withBroker({}, async (story) => {
    await expect(story.logIn(admin)).rejects.toMatchObject({ name: 'ILLEGAL_SASL_STATE' });
  }));

test('does not show passwords in the description of its settings', () =>
  withBroker(withLogins, async (story) => {
    const connection = await story.logIn(admin);
    const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: null }];
    const described = await connection.send(describeConfigs, { resources, includeSynonyms: true, includeDocumentation: false });
    expect(described.results[0]!.configs.length).toBeGreaterThan(100);
    // A matcher would print the whole description.
    expect(JSON.stringify(described).includes('alice-secret')).toBe(false);
  }));

test('applies dynamic users and mechanisms to new logins, unless nodes could not log in any more', () =>
  withBroker(withLogins, async (story) => {
    const connection = await story.logIn(admin);
    const alter = async (name: string, value: string) => {
      const configs = [{ name: `listener.name.plaintext.${name}`, configOperation: 0, value }];
      const resources = [{ resourceType: 4, resourceName: '1', configs }];
      const { responses } = await connection.send(incrementalAlterConfigs, { resources, validateOnly: false });
      await story.wait(1_000);
      return responses[0]!.errorMessage;
    };
    const logIn = (username: string) => story.logIn({ mechanism: 'PLAIN', username, password: `${username}-secret` });
    expect(await alter('plain.sasl.jaas.config', usersOf('user_admin="admin-secret" user_bob="bob-secret"'))).toBeNull();
    await logIn('bob');
    await expect(logIn('alice')).rejects.toThrow('Invalid username or password');
    const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: null }];
    const described = await connection.send(describeConfigs, { resources, includeSynonyms: true, includeDocumentation: false });
    expect(JSON.stringify(described).includes('bob-secret')).toBe(false);

    expect(await alter('plain.sasl.jaas.config', 'Module required user_eve="eve-secret"')).toContain('not terminated by semi-colon');
    expect(await alter('sasl.enabled.mechanisms', 'PLAIN,GSSAPI')).toContain('GSSAPI is not supported');
    await alter('sasl.enabled.mechanisms', 'PLAIN');
    await expect(story.logIn({ ...admin, mechanism: 'SCRAM-SHA-256' } as SaslOptions)).rejects.toThrow(/SCRAM-SHA-256.*PLAIN/);
    await alter('plain.sasl.jaas.config', usersOf('user_eve="eve-secret"'));
    await Promise.all([logIn('admin'), logIn('bob')]);
  }));

const settings = {
  platform: nodePlatform({ log: { level: 'silent' } }),
  clientId: 'test',
  requestTimeoutMs: 60_000,
  connectTimeoutMs: 60_000,
  maxInFlightRequests: 5,
  maxResponseBytes: 1 << 20,
};

test('serves clients that log in with SCRAM, whose credentials are in the metadata log', async () => {
  const broker = await startBroker({ properties: withLogins, logLevel: 'silent' });
  const byAdmin = await openConnection(broker, { ...settings, sasl: admin });
  for (const [mechanism, code] of [
    ['SCRAM-SHA-256', 1],
    ['SCRAM-SHA-512', 2],
  ] as const) {
    const [username, password, salt] = [`${mechanism} user`, 'sécret', Buffer.from('salt')];
    const salted = await saltedPassword(mechanism, password, salt, 4096);
    const upsertions = [{ name: username, mechanism: code, iterations: 4096, salt, saltedPassword: salted }];
    const altered = await byAdmin.send(alterUserScramCredentials, { deletions: [], upsertions });
    expect(altered.results).toMatchObject([{ user: username, errorCode: 0 }]);
    const connection = await openConnection(broker, { ...settings, sasl: { mechanism, username, password } });
    expect((await connection.send(metadata, allTopics)).brokers).toHaveLength(1);
    connection.close();
    const wrong = openConnection(broker, { ...settings, sasl: { mechanism, username, password: 'secret' } });
    await expect(wrong).rejects.toThrow(`invalid credentials with SASL mechanism ${mechanism}`);
    const deleted = await byAdmin.send(alterUserScramCredentials, { deletions: [{ name: username, mechanism: code }], upsertions: [] });
    expect(deleted.results).toMatchObject([{ errorCode: 0 }]);
    const gone = openConnection(broker, { ...settings, sasl: { mechanism, username, password } });
    await expect(gone).rejects.toMatchObject({ name: 'SASL_AUTHENTICATION_FAILED' });
  }
  byAdmin.close();
  // A wrong password stays wrong, so the calls of a client fail at once.
  const { bootstrapServers } = broker;
  const wrong = clientSettings({ bootstrapServers, platform: settings.platform, sasl: { ...admin, password: 'x' } as SaslOptions }, 'test');
  const client = new NetworkClient(wrong);
  const failed = client.metadata.refresh();
  await expect(failed).rejects.toMatchObject({ name: 'SASL_AUTHENTICATION_FAILED', retriable: false });
  client.close();
  await broker.stop();
});

test('closes connections that do not log in within a minute', () =>
  withBroker(withLogins, async (story) => {
    const loggedIn = await story.logIn(admin);
    const idle = await story.connect();
    await story.wait(30_000);
    const late = await afterHandshake(story);
    const closed: string[] = [];
    idle.onClose(() => closed.push('idle'));
    late.onClose(() => closed.push('late'));
    await story.wait(50_000);
    expect(closed).toEqual(['idle']);
    await story.wait(40_000);
    expect(closed).toEqual(['idle', 'late']);
    expect((await loggedIn.send(metadata, allTopics)).brokers).toHaveLength(1);
  }));

test.each(['SCRAM-SHA-256', 'OAUTHBEARER'] as const)('a session of %s can be renewed (KIP-368)', async (mechanism) => {
  let laterMs = 0;
  const { clock } = settings.platform;
  const platform = {
    ...settings.platform,
    files: memoryFiles(),
    clock: { now: () => clock.now() + laterMs, monotonic: () => clock.monotonic() + laterMs },
  };
  const properties = {
    ...withLogins,
    'sasl.enabled.mechanisms': `PLAIN,${mechanism}`,
    'listener.name.plaintext.oauthbearer.sasl.jaas.config': 'OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="node";',
    'connections.max.reauth.ms': '60000',
  };
  const broker = await startBroker({ platform, properties, logLevel: 'silent' });
  const byAdmin = await openConnection(broker, { ...settings, sasl: admin });
  const salt = Buffer.from('salt');
  const salted = await saltedPassword('SCRAM-SHA-256', 'secret', salt, 4096);
  const upsertions = [{ name: 'alice', mechanism: 1, iterations: 4096, salt, saltedPassword: salted }];
  await byAdmin.send(alterUserScramCredentials, { deletions: [], upsertions });
  byAdmin.close();
  const connection = await openConnection(broker, { ...settings });
  const logIn = async (username: string): Promise<number> => {
    const claims = Buffer.from(JSON.stringify({ sub: username, exp: platform.clock.now() / 1000 + 50 })).toString('base64url');
    const client =
      mechanism === 'OAUTHBEARER'
        ? new OAuthBearerClient({ token: `${Buffer.from('{"alg":"none"}').toString('base64url')}.${claims}.` })
        : new ScramClient({ mechanism, username, password: 'secret', nonce: 'client' });
    await connection.send(saslHandshakeApi, { mechanism });
    for (let message: Uint8Array | null = client.start(); ;) {
      const { authBytes, sessionLifetimeMs }: SaslAuthenticateResponse = await connection.send(saslAuthenticateApi, { authBytes: message });
      message = await client.respond(authBytes);
      if (message === null) return sessionLifetimeMs ?? 0;
    }
  };
  for (let round = 0; round < 3; round++) {
    // A session does not outlast its token.
    const lifetimeMs = await logIn('alice');
    if (mechanism === 'OAUTHBEARER') expect(lifetimeMs).toBeLessThanOrEqual(50_000);
    else expect(lifetimeMs).toBe(60_000);
    laterMs += 40_000;
    expect((await connection.send(metadata, allTopics)).brokers).toHaveLength(1);
  }
  laterMs += 60_000;
  await expect(connection.send(metadata, allTopics)).rejects.toThrow(/closed the connection|was reset/);
  await broker.stop();
});

test('a login can be encrypted (SASL_SSL)', async () => {
  const store = (name: string): string => readFileSync(new URL(`../../../key-stores/test/stores/${name}`, import.meta.url), 'utf8');
  const [key = '', ...certificates] = store('server.pem').match(/-----BEGIN ([A-Z ]+)-----.*?-----END \1-----/gs) ?? [];
  const tls = {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': key,
    'ssl.keystore.certificate.chain': certificates.join('\n'),
    // Applies to clients that do not log in.
    'ssl.client.auth': 'required',
  };
  const broker = await startBroker({ host: 'localhost', properties: { ...withLogins, ...tls }, logLevel: 'silent' });
  const options = { bootstrapServers: broker.bootstrapServers, platform: settings.platform, sasl: admin };
  const encrypted = clientSettings({ ...options, securityProtocol: 'SASL_SSL', ssl: { truststoreCertificates: store('ca.pem') } }, 'test');
  const connection = await openConnection(broker, { ...settings, ...encrypted });
  expect((await connection.send(metadata, allTopics)).brokers).toHaveLength(1);
  connection.close();
  await expect(openConnection(broker, { ...settings, sasl: admin })).rejects.toThrow();
  await broker.stop();
});

test('the nodes of a cluster log in to each other', async () => {
  const users = usersOf('username="node" password="node-secret" user_node="node-secret"');
  const cluster = await startCluster({
    logLevel: 'silent',
    properties: {
      ...patientNodes,
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'sasl.mechanism.controller.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config': users,
      'listener.name.controller.plain.sasl.jaas.config': users,
    },
  });
  // All but one of the brokers forward the request to another node.
  for (const broker of cluster.nodes) {
    const connection = await openConnection(broker, {
      ...settings,
      sasl: { mechanism: 'PLAIN', username: 'node', password: 'node-secret' },
    });
    const topic = { name: `orders${broker.id}`, numPartitions: 3, replicationFactor: 3, assignments: [], configs: [] };
    expect((await connection.send(createTopics, { topics: [topic], timeoutMs: 30_000 })).topics).toMatchObject([{ errorCode: 0 }]);
    connection.close();
  }
  await cluster.stop();
});

test('serves others while clients without a login announce more than queued.max.request.bytes', () =>
  withBroker({ ...withLogins, 'queued.max.request.bytes': '1048576', 'socket.request.max.bytes': '1048576' }, async (story) => {
    const connection = await story.logIn(admin);
    for (const attacker of [await story.rawConnection(), await story.rawConnection()]) {
      attacker.start({ onBytes: () => {}, onDrain: () => {}, onClose: () => {} });
      attacker.write(Uint8Array.of(0, 8, 0, 0, 0));
    }
    await story.wait(1000);
    const served = connection.send(metadata, allTopics).then(() => 'served');
    expect(await Promise.race([served, story.wait(10_000)])).toBe('served');
  }));

test('logs only the beginning of a long name', () =>
  withBroker(withLogins, async (story) => {
    await expect(story.logIn({ mechanism: 'SCRAM-SHA-256', username: 'x'.repeat(100_000), password: 'y' })).rejects.toThrow('credentials');
    expect(story.host.logger.lines.find((line) => line.includes('there is no user xxx'))?.length).toBeLessThan(1000);
  }));

test('names the clock if a token has expired, also if the client does not finish the login', async () => {
  const logger = memoryLogger(settings.platform.clock);
  const properties = {
    ...withLogins,
    'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER',
    'listener.name.plaintext.oauthbearer.sasl.jaas.config':
      'OAuthBearerLoginModule required unsecuredValidatorAllowableClockSkewMs="3600000";',
  };
  const broker = await startBroker({ platform: { ...settings.platform, files: memoryFiles(), logger }, properties });
  const sendToken = async (expired: string) => {
    const token = new UnsecuredJWT({ sub: 'alice' }).setExpirationTime(expired).encode();
    const connection = await openConnection(broker, settings);
    await connection.send(saslHandshakeApi, { mechanism: 'OAUTHBEARER' });
    return connection.send(saslAuthenticateApi, { authBytes: new OAuthBearerClient({ token }).start() }).finally(() => connection.close());
  };
  await sendToken('2 hours ago');
  expect(logger.lines.join('\n')).toMatch(/failed: the token expired \d+ seconds ago by the clock of this node/);
  expect((await sendToken('1 minute ago')).errorMessage).toMatch(/^The token has expired by the clock of the broker/);
  await broker.stop();
});

test('a client whose timer is late logs in again before its next request', async () => {
  let laterMs = 0;
  const { clock } = settings.platform;
  const platform = { ...settings.platform, clock: { now: () => clock.now() + laterMs, monotonic: () => clock.monotonic() + laterMs } };
  const properties = { ...withLogins, 'connections.max.reauth.ms': '600000' };
  const broker = await startBroker({ platform: { ...platform, files: memoryFiles() }, properties, logLevel: 'silent' });
  const connection = await openConnection(broker, { ...settings, platform, sasl: admin });
  try {
    for (let round = 0; round < 2; round++) {
      laterMs += 601_000;
      expect((await connection.send(metadata, { topics: [] })).clusterId).toBe(broker.clusterId);
    }
  } finally {
    connection.close();
    await broker.stop();
  }
});
