import { isIPv4 } from 'node:net';
import { withoutBrackets } from '@millrace/text/address';

/** Chooses the proxy for a URL. The variables and the switch NODE_USE_ENV_PROXY are those of Node.js 24, and work here in every version. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** @throws TypeError that never has the text, because it can contain a password */
export function proxyUrl(name: string, text: string): URL {
  const whole = typeof text === 'string' && !text.includes('://') ? `http://${text}` : text;
  if (typeof whole !== 'string' || !URL.canParse(whole) || !/^https?:/i.test(whole))
    throw new TypeError(`${name}: expected a URL such as http://proxy.example:3128`);
  return new URL(whole);
}

/** The name of the variable that has a proxy for this URL, or null. */
export function proxyVariable(url: URL, environment: Environment): string | null {
  const lowerCase = url.protocol === 'https:' ? 'https_proxy' : 'http_proxy';
  const name = [lowerCase, lowerCase.toUpperCase()].find((candidate) => (environment[candidate] ?? '') !== '');
  const exceptions = (environment['no_proxy'] ?? environment['NO_PROXY'] ?? '').toLowerCase().split(/[\s,]+/);
  return name === undefined || exceptions.some((entry) => matches(url, entry)) ? null : name;
}

export function credentialsOf({ username, password }: URL): Record<string, string> {
  if (username === '' && password === '') return {};
  const pair = `${decodeURIComponent(username)}:${decodeURIComponent(password)}`;
  return { 'proxy-authorization': `Basic ${Buffer.from(pair).toString('base64')}` };
}

function portOf(url: URL): number {
  if (url.port !== '') return Number(url.port);
  return url.protocol === 'https:' ? 443 : 80;
}

/** An entry is `*`, a range of IPv4 addresses, or a host with an optional port. A name also stands for its subdomains. */
function matches(url: URL, entry: string): boolean {
  if (entry === '*' || isInRange(url.hostname, entry)) return true;
  const name = entry.replace(/^\*?\./, '');
  const forms = [withoutBrackets(url.hostname), url.hostname, `${url.hostname}:${portOf(url)}`];
  return name !== '' && forms.some((form) => form === name || form.endsWith(`.${name}`));
}

/** A range is written as `10.0.0.1-10.0.0.99`. */
function isInRange(host: string, range: string): boolean {
  const ends = range.split('-');
  if (ends.length !== 2 || ![host, ...ends].every(isIPv4)) return false;
  const numberOf = (address: string): number => address.split('.').reduce((sum, byte) => sum * 256 + Number(byte), 0);
  return numberOf(ends[0]!) <= numberOf(host) && numberOf(host) <= numberOf(ends[1]!);
}
