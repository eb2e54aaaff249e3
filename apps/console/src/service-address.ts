/** What the calls of other services have in common: the registry, Connect, and the metrics of brokers. */
import { unescape } from 'node:querystring';

/** @throws TypeError that names the service, if the text is not a URL of HTTP or HTTPS */
export function serviceUrl(service: string, text: string): URL {
  if (/^https?:\/\//i.test(text) && URL.canParse(text)) return new URL(text);
  const withoutLogin = text.replace(/^(\w+:\/\/)?.*@/s, '$1').replace(/\?.*/s, '');
  throw new TypeError(`the address '${withoutLogin}' of ${service}: expected a URL such as http://host:port`);
}

/** The address as pages and errors may show it: the login and the parameters can be secret. */
export function shownUrl({ origin, pathname }: URL): string {
  return `${origin}${pathname}`;
}

/** `fetch` refuses a URL with a login, and quotes it in its error. So the login goes into a header. */
export function loginHeaders({ username, password }: URL): Record<string, string> {
  if (username + password === '') return {};
  return { authorization: `Basic ${Buffer.from(`${unescape(username)}:${unescape(password)}`).toString('base64')}` };
}

export function isThisMachine(host: string): boolean {
  return /^(localhost|127\.\d+\.\d+\.\d+|::1|\[::1\])$/.test(host);
}

/** The message of `fetch` is always "fetch failed". The reason is in its cause. */
export function fetchFailure(error: unknown): string {
  const { cause, message } = error as Error;
  if (!(cause instanceof Error)) return message;
  // For a name with several addresses, such as localhost, there is an error for each.
  return cause instanceof AggregateError ? fetchFailure(cause.errors.at(-1)) : cause.message;
}
