import {
  NetworkError,
  TLS_FAILED,
  type Connection,
  type ConnectionHandler,
  type Network,
  type Platform,
  type Tls,
} from '@millrace/platform';
import { describe, expect, test } from 'vitest';
import { ConnectionWatch } from '../src/cli/connection-watch.js';

/** A fake network and clock, controlled by the test. */
function world(connect: (options) => Error | null, addressMap?: Record<string, string>) {
  const due = new Set<() => void>();
  const handlers: ConnectionHandler[] = [];
  const warnings: string[] = [];
  const notes: string[] = [];
  const network: Network = {
    listen: () => Promise.reject(new Error('not used')),
    connect: (options) => {
      const error = connect(options);
      if (error !== null) return Promise.reject(error);
      const start = (handler: ConnectionHandler) => void handlers.push(handler);
      return Promise.resolve({ start, destroy: () => handlers.at(-1)?.onClose(null) } as Partial<Connection> as Connection);
    },
  };
  const platform = {
    network,
    timers: { schedule: (_: number, run: () => void) => (due.add(run), { cancel: () => void due.delete(run) }) },
    logger: {},
  } as Partial<Platform> as Platform;
  const watch = new ConnectionWatch(platform, {
    servers: '[::1]:9092',
    origin: 'This is the default address.',
    limitMs: 5000,
    addressMap,
    io: { err: (line) => warnings.push(line), progress: (line) => notes.push(line) },
  });
  const outcome = { error: null as Error | null };
  watch.unreachable.catch((error: unknown) => (outcome.error = error as Error));
  return {
    watch,
    warnings,
    notes,
    handlers,
    logger: watch.platform.logger,
    /** The message of the failure so far, if any. */
    failure: async () => (await Promise.resolve(), outcome.error?.message ?? null),
    passLimit: () => [...due].forEach((run) => (due.delete(run), run())),
    connect: async (tls?: Tls) => {
      const connection = await watch.platform.network
        .connect({ host: '::1', port: 9092, ...(tls !== undefined && { tls }) })
        .catch(() => null);
      connection?.start({ onBytes: () => {}, onDrain: () => {}, onClose: () => {} });
      return connection;
    },
  };
}

const refused = new NetworkError('ECONNREFUSED', 'connect ECONNREFUSED');

describe('the watch over first connections', () => {
  test('warns once, and fails when the time is up', async () => {
    const { connect, warnings, failure, passLimit } = world(() => refused);
    await connect();
    await connect();
    expect(warnings).toEqual(['Cannot connect to [::1]:9092: connection refused. Retrying.']);
    expect(await failure()).toBeNull();
    passLimit();
    expect(await failure()).toMatch(/^Cannot connect to \[::1\]:9092 \(connection refused\)\. This is the default address\. Check that/);
  });

  test('names the entry of the map that has led to the failure', async () => {
    const { connect, failure, passLimit } = world(() => refused, { '[::1]:9092': 'kafka-0:19092' });
    await connect();
    passLimit();
    expect(await failure()).toContain('if the sides are swapped, use --map-address kafka-0:19092=[::1]:9092');
  });

  test('lets a tool retry for ever once a broker has responded', async () => {
    let error: Error | null = null;
    const { connect, handlers, warnings, failure, passLimit } = world(() => error);
    await connect();
    handlers[0]?.onBytes(Uint8Array.of(0, 0, 1, 0));
    handlers[0]?.onClose(null);
    error = refused;
    await connect();
    passLimit();
    expect([await failure(), warnings]).toEqual([null, []]);
  });

  test('waits for a broker that is slow to respond, and fails when it closes the connection', async () => {
    const { connect, handlers, notes, failure, passLimit } = world(() => null);
    await connect();
    passLimit();
    expect([await failure(), notes]).toEqual([null, ['Waiting for [::1]:9092, which has accepted the connection but does not respond.']]);
    handlers[0]?.onClose(null);
    expect(await failure()).toContain('(the connection was closed without a response: if the listener uses TLS,');
  });

  test('does not advise TLS if the client itself gives up on a frozen broker', async () => {
    const { connect, warnings } = world(() => null);
    const connection = await connect();
    connection?.destroy();
    expect(warnings).toEqual(['Cannot connect to [::1]:9092: no response. Retrying.']);
  });

  test('names a slow call once, and no call that has ended', async () => {
    const { watch, connect, handlers, notes, passLimit } = world(() => null);
    const admin = watch.reportingSlowCalls({
      listTopics: () => Promise.resolve(['t']),
      deleteTopics: () => Promise.reject(new Error('refused')),
      createTopic: () => new Promise(() => {}),
    });
    await connect();
    handlers[0]?.onBytes(Uint8Array.of(0, 0, 1, 0));
    expect(await admin.listTopics()).toEqual(['t']);
    await expect(admin.deleteTopics()).rejects.toThrow('refused');
    for (let count = 0; count < 2; count++) void admin.createTopic();
    passLimit();
    expect(notes).toEqual(['Waiting for the cluster to respond to: create topic.']);
  });

  test('fails at the start if the listener needs a login, but not later', async () => {
    const warning = 'a:1 closes each connection at the first request. If its listener requires authentication, use SASL_SSL';
    const [early, late] = [world(() => null), world(() => null)];
    await late.connect();
    late.passLimit();
    for (const { logger } of [early, late]) logger.warn(warning);
    expect([await early.failure(), await late.failure()]).toEqual([expect.stringContaining('sasl.jaas.config in the file'), null]);
  });

  test.each([
    ['the certificate of the peer has expired', 'Renew the certificate of the node'],
    ['our certificate has expired', 'Check the ssl.* settings'],
  ])('names the side that must act if %s', async (reason, advice) => {
    const { connect, failure, passLimit } = world(() => new NetworkError(TLS_FAILED, reason));
    await connect();
    passLimit();
    expect(await failure()).toContain(advice);
  });

  test('does not advise TLS to a client that uses it', async () => {
    const { connect, handlers, warnings } = world(() => null);
    await connect({ clientCertificates: 'none', verifiesHostName: true });
    handlers[0]?.onClose(null);
    expect(warnings.join()).toContain('the listener does not use TLS, or does not trust the certificate of this client');
  });

  test.each([
    ['HTTP/1.1 400 Bad Request', 'is not a Kafka broker'],
    ['\u0015\u0003\u0003', 'expects TLS'],
  ])('fails at once when %j comes back', async (text, message) => {
    const { connect, handlers, failure } = world(() => null);
    await connect();
    handlers[0]?.onBytes(new TextEncoder().encode(text));
    expect(await failure()).toContain(message);
  });
});

test('the first attempt at an address leaves time for the next address', async () => {
  const timeouts = [];
  const { connect } = world(({ timeoutMs }) => {
    timeouts.push(timeoutMs);
    return new NetworkError('ETIMEDOUT', 'no connection');
  });
  await connect();
  await connect();
  expect(timeouts).toEqual([2_000, undefined]);
});
