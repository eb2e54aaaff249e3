/** The grammars of RFC 4616, RFC 5802 and RFC 7628, with the messages that Kafka gives for each mistake. */
import { expect, test } from 'vitest';
import { OAuthBearerClient, OAuthBearerServer, PlainServer, ScramClient, scramCredentialKeys, ScramServer } from '../../src/sasl/index.js';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const MECHANISM = 'SCRAM-SHA-256';

async function outcome(step: () => unknown): Promise<string> {
  try {
    await step();
    return 'accepted';
  } catch (error) {
    return `${(error as Error).name}: ${(error as Error).message}`;
  }
}

function scramServer(iterations = 4096): ScramServer {
  const keys = scramCredentialKeys(MECHANISM, new Uint8Array(32), bytes('salt'), iterations);
  return new ScramServer({ mechanism: MECHANISM, accountOf: () => ({ keys, user: 'alice', expiresAtMs: null }), nonce: 'server' });
}

const scramClient = (): ScramClient => new ScramClient({ mechanism: MECHANISM, username: 'alice', password: 'secret', nonce: 'client' });

test('PLAIN accepts the user as its own authorization ID', () => {
  expect(new PlainServer(() => 'secret').respond(bytes('alice\0alice\0secret')).identity?.user).toBe('alice');
});

test.each([
  ['n,,n=alice,r=client', 'accepted'],
  ['n,a=alice,n=alice,r=client', 'accepted'],
  ['n,a=bob,n=alice,r=client', 'authorization id that is different from username'],
  ['y,,n=alice,r=client', 'Invalid SCRAM client first message format'],
  ['n,b=alice,n=alice,r=client', 'Invalid SCRAM client first message format'],
  ['n,,n=,r=client', 'Invalid SCRAM client first message format'],
  ['n,,n=a=b,r=client', 'Invalid SCRAM client first message format'],
  ['n,,n=älice,r=client', 'Invalid SCRAM client first message format'],
  ['n,,n=alice', 'Invalid SCRAM client first message format'],
  ['n,,n=alice,r=two words', 'Invalid SCRAM client first message format'],
])('a SCRAM server decides on the first message %j', async (message, expected) => {
  expect(await outcome(() => scramServer().respond(bytes(message)))).toContain(expected);
});

test('a SCRAM server refuses a stored credential with too few iterations', async () => {
  await expect(scramServer(4095).respond(bytes('n,,n=alice,r=client'))).rejects.toThrow('Iterations 4095 is less than the minimum');
});

test.each([
  ['c=biws,r=clientserver', 'Invalid SCRAM client final message format'],
  ['c=?,r=clientserver,p=AAAA', 'Invalid SCRAM client final message format'],
  ['c=biws,r=clientserver,p=A', 'Invalid SCRAM client final message format'],
  ['c=biws,r=client,p=AAAA', 'Invalid client nonce'],
  ['c=biws,r=clientserver,p=AAAA', 'Invalid client credentials for user alice'],
])('a SCRAM server refuses the final message %j', async (message, expected) => {
  const server = scramServer();
  await server.respond(bytes('n,,n=alice,r=client'));
  await expect(server.respond(bytes(message))).rejects.toThrow(expected);
});

test.each([
  ['x=clientx,s=c2FsdA==,i=4096', 'Invalid SCRAM server first message format'],
  ['r=clientx,s=,i=4096', 'Invalid SCRAM server first message format'],
  ['r=clientx,s=c2FsdA==', 'Invalid SCRAM server first message format'],
  ['r=clientx,s=?,i=4096', 'Invalid SCRAM server first message format'],
  ['r=clientx,s=c2FsdA==,i=many', 'Invalid SCRAM server first message format'],
  ['r=client x,s=c2FsdA==,i=4096', 'Invalid server nonce'],
])('a SCRAM client refuses the challenge %j', async (message, expected) => {
  await expect(scramClient().respond(bytes(message))).rejects.toThrow(expected);
});

test.each([
  ['e=unknown-user', 'using SCRAM-SHA-256 failed with error: unknown-user'],
  ['x=c2FsdA==', 'Invalid SCRAM server final message format'],
  ['v=?', 'Invalid SCRAM server final message format'],
])('a SCRAM client refuses the final message %j', async (message, expected) => {
  const client = scramClient();
  await client.respond(bytes('r=clientx,s=c2FsdA==,i=4096'));
  await expect(client.respond(bytes(message))).rejects.toThrow(expected);
});

/** A bar stands for the separator. */
test.each([
  ['n,,|auth=bearer token||', /^accepted$/],
  ['n,a=alice,|auth=Bearer token|tenant=a||', /^accepted$/],
  ['n,a=bob,|auth=Bearer token||', /authorization id \(bob\) that is different/],
  ['y,,|auth=Bearer token||', /^SaslError: .* first message$/],
  ['n,,|auth=Bearer token|x', /^SaslError: .* first message$/],
  ['n,,|auth=Bearer token|tenant||', /^SaslError: .* first message$/],
  ['n,,|auth=Bearer token|tenant1=a||', /^SaslError: .* first message$/],
  ['n,,|auth=Bearer token|tenant=||', /^SaslError: .* first message$/],
  ['n,,|tenant=a||', /'auth' not specified$/],
  ['n,,|auth=Bearer to?ken||', /invalid 'auth' format$/],
  ['n,,|auth=Bearer two tokens||', /invalid 'auth' format$/],
  ['n,,|auth=Basic token||', /Invalid scheme .*: Basic$/],
])('an OAUTHBEARER server decides on %j', async (message, expected) => {
  const server = new OAuthBearerServer(async () => ({ principal: 'alice', expiresAtMs: 5 }));
  expect(await outcome(() => server.respond(bytes(message.replaceAll('|', '\x01'))))).toMatch(expected);
});

test('an OAUTHBEARER server passes on an error of its validator that is no refusal', async () => {
  const server = new OAuthBearerServer(() => Promise.reject(new Error('no keys')));
  await expect(server.respond(new OAuthBearerClient({ token: 'token' }).start())).rejects.toThrow('no keys');
});

test.each([
  [{ token: 'two words' }, 'The token has characters that OAUTHBEARER does not allow'],
  [{ token: 'token', extensions: { auth: 'x' } }, 'Extension name auth is invalid'],
  [{ token: 'token', extensions: { a1: 'x' } }, 'Extension name a1 is invalid'],
  [{ token: 'token', extensions: { tenant: 'a\x01b' } }, 'for extension tenant is invalid'],
])('an OAUTHBEARER client refuses %j', (options, message) => {
  expect(() => new OAuthBearerClient(options)).toThrow(message);
});

test('an OAUTHBEARER client acknowledges an error, and then fails with it', async () => {
  const client = new OAuthBearerClient({ token: 'token' });
  expect(await client.respond(bytes('expired'))).toEqual(Uint8Array.of(1));
  await expect(client.respond(bytes(''))).rejects.toThrow('The broker refused the token: expired');
});
