/** The headers that the operator wants on responses: `response.http.headers.config` (KIP-577), and those for other origins. */
import { validateHeaderName, validateHeaderValue, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Platform } from '@millrace/platform';
import { ConfigError } from '../errors.js';
import { matchesWildcards } from '../options/option-rules.js';
import type { WorkerConfig } from '../settings/worker-settings.js';

export type SetHeaders = (request: IncomingMessage, response: ServerResponse) => void;

export const ALLOW_ORIGIN = 'access-control-allow-origin';
const SETTING = 'response.http.headers.config';

/** @throws ConfigError */
export function responseHeaders(settings: WorkerConfig, platform: Platform): SetHeaders {
  const items = settings.string(SETTING).match(/\s*"(?:\\.|[^"\\])*"|[^,]+/g) ?? [];
  const rules = [...items.flatMap((item) => (item.trim() === '' ? [] : [headerRule(item.trim(), platform)])), crossOrigin(settings)];
  return (request, response) => rules.forEach((rule) => rule(request, response));
}

function headerRule(item: string, { clock }: Platform): SetHeaders {
  const text = /^"(.*)"$/.exec(item)?.[1]?.replaceAll(/\\(.)/g, '$1').trim() ?? item;
  const [, action = '', date, name = '', value = ''] = /^(set|add)(date)?\s+([^\s:]+)\s*:\s*(.+)$/i.exec(text) ?? [];
  try {
    validateHeaderName(name);
    validateHeaderValue(name, value);
  } catch (error) {
    throw new ConfigError(
      `${SETTING}: '${text}': expected set, add, setDate or addDate, and then 'name: value'. Put a rule with commas in double quotes`,
      { cause: error },
    );
  }
  if (date !== undefined && !/^-?\d{1,14}$/.test(value)) throw new ConfigError(`${SETTING}: '${text}': expected milliseconds from now`);
  return (_request, response) => {
    const shown = date === undefined ? value : new Date(clock.now() + Number(value)).toUTCString();
    if (action.toLowerCase() === 'set') response.setHeader(name, shown);
    else response.appendHeader(name, shown);
  };
}

function crossOrigin(settings: WorkerConfig): SetHeaders {
  const origins = settings.list('access.control.allow.origin');
  const given = settings.list('access.control.allow.methods').map((method) => method.toUpperCase());
  const methods = given.length === 0 ? ['GET', 'POST', 'HEAD'] : given;
  return ({ method, headers }, response) => {
    if (origins.length === 0) return;
    const { origin } = headers;
    const wanted = (method === 'OPTIONS' ? headers['access-control-request-method'] : method) ?? '';
    response.appendHeader('vary', 'Origin');
    if (origin === undefined || !methods.includes(wanted) || !origins.some((pattern) => matchesWildcards(pattern, origin))) return;
    response.setHeader(ALLOW_ORIGIN, origin);
    // Otherwise every site could use a login that the browser remembers.
    if (!origins.includes('*')) response.setHeader('access-control-allow-credentials', 'true');
    if (method !== 'OPTIONS') return;
    response.setHeader('access-control-allow-methods', wanted);
    response.setHeader('access-control-allow-headers', 'Accept,Authorization,Content-Type,Origin,X-Requested-With');
  };
}
