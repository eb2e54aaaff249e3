/** An OpenID provider on this machine. Its login page asks only for a name. */
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import Provider from 'oidc-provider';

export interface RunningProvider {
  /** For the option `openId` of a console on any port. */
  readonly settings: string;
  /** The Authorization header of each request for a token. */
  readonly authorizations: (string | undefined)[];
  stop(): Promise<void>;
}

const groups: Record<string, string[]> = { ada: ['developers', 'operators'], edith: ['developers'] };

export async function startProvider(): Promise<RunningProvider> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  // For a browser this is another site than the console on 127.0.0.1, as a real provider is.
  const issuer = `http://localhost:${(server.address() as { port: number }).port}`;
  const provider = new Provider(issuer, {
    // A native client may use any port of the loopback address.
    clients: [
      {
        client_id: 'console',
        client_secret: 's-e_c.r~e+t',
        application_type: 'native',
        redirect_uris: ['http://127.0.0.1/api/login/openid/callback'],
      },
    ],
    jwks: { keys: [generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' })] },
    cookies: { keys: ['only for tests'] },
    claims: { profile: ['preferred_username', 'groups', 'realm_access'], email: ['email', 'email_verified'] },
    features: { devInteractions: { enabled: false } },
    pkce: { required: () => true },
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    findAccount: (_: unknown, name: string) => ({
      accountId: name,
      claims: () => ({
        sub: name,
        preferred_username: name,
        groups: name === 'in-many-groups' ? undefined : (groups[name] ?? []),
        realm_access: { roles: ['nested'] },
        email: `${name}@shop.example`,
        email_verified: false,
      }),
    }),
  });
  async function logIn(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (request.method === 'GET') {
      response.setHeader('content-type', 'text/html').end('<form method="post"><input name="name"><button>Continue</button></form>');
      return;
    }
    const accountId = new URLSearchParams(await text(request)).get('name');
    const grant = new provider.Grant({ accountId, clientId: 'console' });
    grant.addOIDCScope('openid profile email');
    await provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } });
  }
  const handle = provider.callback();
  server.on('request', (request, response) => void (request.url?.startsWith('/interaction/') ? logIn : handle)(request, response));
  const authorizations: (string | undefined)[] = [];
  server.on('request', ({ url, headers }) => {
    if (url === '/token') authorizations.push(headers.authorization);
  });
  return {
    authorizations,
    settings: `issuer=${issuer}\nclient.id=console\nclient.secret=s-e_c.r~e+t\nrole.admin=operators\nrole.editor=developers`,
    stop: async () => {
      server.close().closeAllConnections();
      await once(server, 'close');
    },
  };
}
