/** The cookies of the console. Scripts cannot read them. */
import { parse, serialize } from 'cookie';
import type { FastifyReply, FastifyRequest } from 'fastify';

type Purpose = 'session' | 'openid' | 'problem';

interface CookieOptions {
  readonly isSecure: boolean;
  /** 0 removes the cookie. Default: until the browser ends. */
  readonly maxAgeS?: number;
  /** The browser sends it also when another site leads to the console, as a provider does after the login. */
  readonly isSentFromOtherSites?: boolean;
}

export function setCookie(reply: FastifyReply, purpose: Purpose, text: string, options: CookieOptions): void {
  const cookie = serialize(nameOf(reply.request, purpose), Buffer.from(text).toString('base64url'), {
    ...(options.maxAgeS !== undefined && { maxAge: options.maxAgeS }),
    path: '/',
    httpOnly: true,
    sameSite: options.isSentFromOtherSites === true ? 'lax' : 'strict',
    secure: options.isSecure,
  });
  reply.header('set-cookie', cookie);
}

/** Empty if there is none. */
export function cookieOf(request: FastifyRequest, purpose: Purpose): string {
  return Buffer.from(parse(request.headers.cookie ?? '')[nameOf(request, purpose)] ?? '', 'base64url').toString();
}

/** Browsers share cookies between all ports of a host. */
function nameOf({ socket }: FastifyRequest, purpose: Purpose): string {
  return `millrace_console_${socket.localPort}${purpose === 'session' ? '' : `_${purpose}`}`;
}
