import fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import {
  OAuthBearerClient,
  OAuthBearerServer,
  PlainClient,
  PlainServer,
  saltedPassword,
  type SaslClient,
  SaslError,
  type SaslIdentity,
  type SaslServer,
  type ScramAccount,
  ScramClient,
  scramCredentialKeys,
  type ScramMechanism,
  ScramServer,
  TokenRefused,
} from '../../src/sasl/index.js';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const text = (message: Uint8Array | null): string => new TextDecoder().decode(message ?? undefined);

/** Passes the messages of one login between both sides. */
async function logIn(client: SaslClient, server: SaslServer): Promise<SaslIdentity> {
  let message: Uint8Array | null = client.start();
  for (let round = 0; round < 5; round++) {
    const { challenge, identity } = await server.respond(message);
    message = await client.respond(challenge);
    if (identity !== null && message === null) return identity;
    if (message === null) throw new Error('the client has finished, but the server has not');
  }
  throw new Error('the login does not end');
}

async function account(mechanism: ScramMechanism, password: string, iterations = 4096): Promise<ScramAccount> {
  const salt = bytes('salt');
  const keys = scramCredentialKeys(mechanism, await saltedPassword(mechanism, password, salt, iterations), salt, iterations);
  return { keys, user: 'alice', expiresAtMs: null };
}

describe('PLAIN', () => {
  const server = (): PlainServer => new PlainServer((name) => (name === 'alice' ? 'sécret' : null));

  test('accepts the password of a user', async () => {
    expect(await logIn(new PlainClient('alice', 'sécret'), server())).toEqual({ user: 'alice', expiresAtMs: null, isToken: false });
  });

  test.each([
    ['\0alice\0wrong', 'Authentication failed: Invalid username or password'],
    ['\0bob\0sécret', 'Authentication failed: Invalid username or password'],
    ['\0bob\0', 'Authentication failed: password not specified'],
    ['\0\0secret', 'Authentication failed: username not specified'],
    ['bob\0alice\0sécret', 'Authentication failed: Client requested an authorization id that is different from username'],
    ['alice', 'Invalid SASL/PLAIN response: expected 3 tokens, got 1'],
    ['\0alice\0sécret\0\0\0', 'Invalid SASL/PLAIN response: expected 3 tokens, got 4'],
  ])('refuses %j', (message, reason) => {
    expect(() => server().respond(bytes(message))).toThrow(new SaslError(reason, { isPublic: true }));
  });
});

describe('SCRAM', () => {
  test.each(['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const)('%s accepts the password of a user', async (mechanism) => {
    const alice = await account(mechanism, 'sécret');
    const names: [string, boolean][] = [];
    const accountOf = (name: string, isToken: boolean): ScramAccount => (names.push([name, isToken]), alice);
    const server = new ScramServer({ mechanism, accountOf, nonce: 'server' });
    const client = new ScramClient({ mechanism, username: 'CN=alice,O=x', password: 'sécret', nonce: 'client' });
    expect(await logIn(client, server)).toEqual({ user: 'alice', expiresAtMs: null, isToken: false });
    const token = new ScramClient({ mechanism, username: 'id', password: 'sécret', isToken: true, nonce: 'client' });
    expect(await logIn(token, server)).toMatchObject({ isToken: true });
    expect(names).toEqual([
      ['CN=alice,O=x', false],
      ['id', true],
    ]);
  });

  test('sends the messages of RFC 7677', async () => {
    const mechanism = 'SCRAM-SHA-256';
    const client = new ScramClient({ mechanism, username: 'user', password: 'pencil', nonce: 'rOprNGfwEbeRWgbNEkqO' });
    expect(text(client.start())).toBe('n,,n=user,r=rOprNGfwEbeRWgbNEkqO');
    const nonce = 'rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0';
    const final = await client.respond(bytes(`r=${nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`));
    expect(text(final)).toBe(`c=biws,r=${nonce},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`);
    expect(await client.respond(bytes('v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4='))).toBeNull();
  });

  test('refuses a wrong password, an unknown user, and a proof that was seen before', async () => {
    const mechanism = 'SCRAM-SHA-256';
    const alice = await account(mechanism, 'secret');
    const server = (): ScramServer =>
      new ScramServer({ mechanism, accountOf: (name) => (name === 'alice' ? alice : null), nonce: 'server' });
    const client = (username: string, password: string) => new ScramClient({ mechanism, username, password, nonce: 'client' });
    await expect(logIn(client('alice', 'Secret'), server())).rejects.toThrow('Invalid client credentials');
    await expect(logIn(client('bob', 'secret'), server())).rejects.toThrow('Invalid user credentials');
    const [reused, honest] = [server(), client('alice', 'secret')];
    const proof = (await honest.respond((await reused.respond(honest.start())).challenge))!;
    expect((await reused.respond(proof)).identity).not.toBeNull();
    await expect(reused.respond(proof)).rejects.toThrow(SaslError);
    const other = new ScramServer({ mechanism, accountOf: () => alice, nonce: 'other' });
    await other.respond(honest.start());
    await expect(other.respond(proof)).rejects.toThrow('Invalid client nonce');
  });

  test('does not trust a server that does not know the password, or wants too little or too much work', async () => {
    const mechanism = 'SCRAM-SHA-512';
    const client = (): ScramClient => new ScramClient({ mechanism, username: 'alice', password: 'secret', nonce: 'client' });
    const cheated = client();
    await cheated.respond(bytes('r=clientx,s=c2FsdA==,i=4096'));
    await expect(cheated.respond(bytes('v=c2FsdA=='))).rejects.toThrow('Invalid server signature');
    await expect(client().respond(bytes('r=clientx,s=c2FsdA==,i=1'))).rejects.toThrow('less than the minimum 4096');
    await expect(client().respond(bytes('r=clientx,s=c2FsdA==,i=2000000000'))).rejects.toThrow('more than the maximum');
    await expect(client().respond(bytes('r=other,s=c2FsdA==,i=4096'))).rejects.toThrow('Invalid server nonce');
  });
});

describe('OAUTHBEARER', () => {
  const server = (): OAuthBearerServer =>
    new OAuthBearerServer(async (token) => {
      if (token === 'good') return { principal: 'alice', expiresAtMs: 5 };
      throw new TokenRefused('too old', token === 'narrow' ? { requiredScope: ['read', 'write'] } : {});
    });

  test('accepts a valid token', async () => {
    const client = new OAuthBearerClient({ token: 'good', extensions: { tenant: 'a b' } });
    expect(text(client.start())).toBe('n,,\x01auth=Bearer good\x01tenant=a b\x01\x01');
    expect(await logIn(client, server())).toEqual({ user: 'alice', expiresAtMs: 5, isToken: false });
  });

  test('checks only one token in a login', async () => {
    const once = server();
    await once.respond(new OAuthBearerClient({ token: 'bad' }).start());
    await expect(once.respond(new OAuthBearerClient({ token: 'good' }).start())).rejects.toThrow('invalid_token');
  });

  test('describes why a token is refused, and then fails', async () => {
    await expect(logIn(new OAuthBearerClient({ token: 'bad' }), server())).rejects.toThrow(
      new SaslError('{"status":"invalid_token"}', { isPublic: true }),
    );
    await expect(logIn(new OAuthBearerClient({ token: 'narrow' }), server())).rejects.toThrow(
      new SaslError('{"status":"insufficient_scope", "scope":"[read, write]"}', { isPublic: true }),
    );
  });

  test.each([
    'n,,\x01auth=Bearer good\x01',
    'n,,\x01\x01',
    'n,,\x01auth=Basic good\x01\x01',
    'n,,\x01auth=Bearer good good\x01\x01',
    'n,a=bob,\x01auth=Bearer good\x01\x01',
    'p,,\x01auth=Bearer good\x01\x01',
    '\x01',
  ])('refuses %j', async (message) => {
    await expect(server().respond(bytes(message))).rejects.toThrow(SaslError);
  });
});

test('no server lets in, or fails otherwise than with a SaslError, for whatever bytes come', async () => {
  const mechanism = 'SCRAM-SHA-256';
  const alice = await account(mechanism, 'secret');
  const servers: (() => SaslServer)[] = [
    () => new PlainServer(() => 'secret'),
    () => new ScramServer({ mechanism, accountOf: () => alice, nonce: 'server' }),
    () => new OAuthBearerServer(() => Promise.reject(new TokenRefused('too old'))),
  ];
  const piece = fc.constantFrom(
    'n',
    'a=x',
    'n=alice',
    'r=client',
    'r=clientserver',
    'c=biws',
    'p=AAAA',
    ',',
    ',',
    '\0',
    '\x01',
    'auth=Bearer x',
    '=',
    'é',
  );
  const message = fc.oneof(
    fc.uint8Array({ maxLength: 60 }),
    fc.array(piece, { maxLength: 12 }).map((parts) => bytes(parts.join(''))),
    piece.map((part) => bytes(part.repeat(50_000))),
  );
  await fc.assert(
    fc.asyncProperty(fc.constantFrom(...servers), fc.array(message, { minLength: 1, maxLength: 3 }), async (create, messages) => {
      const server = create();
      for (const one of messages) {
        try {
          expect((await server.respond(one)).identity).toBeNull();
        } catch (error) {
          expect(error).toBeInstanceOf(SaslError);
        }
      }
    }),
    { numRuns: 500 },
  );
});

test('SCRAM says that it needs HTTPS in a browser without Web Crypto', async () => {
  vi.stubGlobal('crypto', {});
  onTestFinished(() => void vi.unstubAllGlobals());
  await expect(saltedPassword('SCRAM-SHA-256', 'secret', new Uint8Array(16), 4096)).rejects.toThrow(
    'only on pages from HTTPS or localhost',
  );
});
