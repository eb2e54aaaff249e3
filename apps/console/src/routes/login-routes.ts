/** Logging in and out, with a password or at an OpenID provider. These routes need no login themselves. */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { LoginChoices } from '../api.js';
import { cookieOf, setCookie } from '../cookies.js';
import { ConsoleError } from '../errors.js';
import type { Logins } from '../login.js';
import type { OpenIdProvider } from '../open-id.js';

export const OPENID_CALLBACK = '/api/login/openid/callback';

/** Everybody can try to log in, and the name of each attempt is kept. */
const MAX_LOGIN_BYTES = 4_096;
/** The time for typing a password at the provider. */
const LOGIN_TIME_S = 600;
/** Browsers drop a cookie of more than 4,096 bytes. */
const MAX_PAGE_CHARS = 2_000;
const MAX_PROBLEM_CHARS = 400;

export function addLoginRoutes(server: FastifyInstance, logins: Logins, provider: OpenIdProvider | null, hasCertificate: boolean): void {
  const isSecure = hasCertificate || provider?.settings.consoleUrl?.protocol === 'https:';
  const noteUser = (request: FastifyRequest, token: string): void => {
    const user = logins.userOfSession(token);
    if (user !== null) request.user = user;
  };
  const beginSession = (reply: FastifyReply, token: string): void => {
    noteUser(reply.request, token);
    setCookie(reply, 'session', token, { isSecure });
  };

  server.get('/api/login', (request, reply): LoginChoices => {
    const problem = cookieOf(request, 'problem');
    if (problem !== '') setCookie(reply, 'problem', '', { isSecure, maxAgeS: 0 });
    return { hasPasswords: logins.hasPasswords, hasOpenId: provider !== null, problem: problem === '' ? null : problem };
  });

  server.post<{ Body: { name: string; password: string } }>('/api/login', { bodyLimit: MAX_LOGIN_BYTES }, async (request, reply) => {
    const { name, password } = request.body;
    if (typeof name !== 'string' || typeof password !== 'string')
      throw new ConsoleError(400, 'WRONG_REQUEST', 'expected name and password');
    beginSession(reply, await logins.withPassword(name, password, request.ip));
    return {};
  });

  server.delete('/api/login', { bodyLimit: MAX_LOGIN_BYTES }, (request, reply) => {
    noteUser(request, cookieOf(request, 'session'));
    logins.end(cookieOf(request, 'session'));
    setCookie(reply, 'session', '', { isSecure, maxAgeS: 0 });
    return {};
  });

  if (provider === null) return;
  const callbackOf = ({ protocol, host }: FastifyRequest): URL =>
    new URL(OPENID_CALLBACK, provider.settings.consoleUrl ?? `${protocol}://${host}`);

  /** The browser navigates to both routes, so a failure leads back to the login page, which shows it. */
  const errorHandler: FastifyInstance['errorHandler'] = (error, _request, reply) => {
    setCookie(reply, 'problem', (error as Error).message.slice(0, MAX_PROBLEM_CHARS), { isSecure, maxAgeS: 60 });
    void reply.redirect('/', 303);
  };

  server.get<{ Querystring: { page?: unknown } }>('/api/login/openid', { errorHandler }, async (request, reply) => {
    const { address, started } = await provider.start(callbackOf(request));
    const kept = [started.state, started.nonce, started.verifier, ownPage(request.query.page)].join(' ');
    setCookie(reply, 'openid', kept, { isSecure, maxAgeS: LOGIN_TIME_S, isSentFromOtherSites: true });
    return reply.redirect(address.href, 303);
  });

  server.get(OPENID_CALLBACK, { errorHandler }, async (request, reply) => {
    const [state, nonce, verifier, page] = cookieOf(request, 'openid').split(' ');
    if (state === undefined || nonce === undefined || verifier === undefined)
      throw new ConsoleError(401, 'OPENID', 'The login took too long, or did not begin at this address. Try again.');
    setCookie(reply, 'openid', '', { isSecure, maxAgeS: 0 });
    const callback = callbackOf(request);
    callback.search = new URL(request.url, callback).search;
    beginSession(reply, logins.ofProvider(await provider.finish(callback, { state, nonce, verifier })));
    return reply.redirect(ownPage(page), 303);
  });
}

/** Otherwise a link to the login could lead to another site. */
function ownPage(page: unknown): string {
  return typeof page === 'string' && page.length <= MAX_PAGE_CHARS && /^\/(?![/\\])[!-~]*$/.test(page) ? page : '/';
}
