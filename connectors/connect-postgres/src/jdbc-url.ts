/** The URLs of PostgreSQL's JDBC driver. */
import { parseServerUrl, type DriverParameters, type ServerUrl } from '@millrace/connect-sql/internal';
import type { ClientConfig } from 'pg';
import type { Setting } from './session-settings.js';

const text = /[^\0]*/;
const seconds = /\d{1,6}/;
/** The server splits `options` at spaces that have no backslash. A setting is `-c name=value` or `--name=value`. */
const option = /(?:-c\s*|--)([^\s=]+)=((?:\\.|[^\s\\])*)|(?:\\.|\S)+/gs;
const driver: DriverParameters = {
  used: {
    currentSchema: text,
    options: text,
    ApplicationName: text,
    ssl: /true|false|/,
    sslfactory: /org.postgresql.ssl.(NonValidating|LibPQ)Factory/,
    sslcert: text,
    sslkey: text,
    sslpassword: /.*/,
    connectTimeout: seconds,
    loginTimeout: seconds,
    socketTimeout: seconds,
    gssEncMode: /disable|allow/,
    targetServerType: /any/,
  },
  unused: [
    'assumeMinServerVersion',
    'autosave',
    'binaryTransfer',
    'charSet',
    'characterEncoding',
    'defaultRowFetchSize',
    'loggerLevel',
    'logUnclosedConnections',
    'preferQueryMode',
    'preparedStatementCacheQueries',
    'preparedStatementCacheSizeMiB',
    'prepareThreshold',
    'reWriteBatchedInserts',
    'stringtype',
    'tcpKeepAlive',
    'tcpNoDelay',
    'useUnicode',
  ],
};

export function serverOf(url: string): ServerUrl {
  const server = parseServerUrl(url, ['postgresql', 'postgres'], 5432, driver);
  const { parameters } = server;
  // A pooler could drop another switch of the server, such as -S, without a sign.
  const [unknown] = optionsOf(parameters).find(([word, name]) => name === undefined && word.startsWith('-')) ?? [];
  if (unknown !== undefined) throw new Error(`options has ${unknown}: expected -c name=value`);
  if (parameters.has('sslmode') || (parameters.get('ssl') ?? 'false').toLowerCase() === 'false') return server;
  return { ...server, sslMode: /NonValidating/i.test(parameters.get('sslfactory') ?? '') ? 'require' : 'verify-full' };
}

/** The settings of the session that the URL has. */
export function settingsOf({ parameters }: ServerUrl): Setting[] {
  const settings = optionsOf(parameters).flatMap(([, name, value]): Setting[] =>
    name === undefined ? [] : [[name.replaceAll('-', '_'), value!.replace(/\\(.)/gs, '$1')]],
  );
  const path = parameters.get('currentschema');
  return path === undefined ? settings : [...settings, ['search_path', path]];
}

function optionsOf(parameters: ServerUrl['parameters']): RegExpExecArray[] {
  return [...(parameters.get('options') ?? '').matchAll(option)];
}

export function clientConfigOf({ parameters }: ServerUrl): ClientConfig {
  // Hosted services take other words in `options`, such as the name of an endpoint.
  const words = optionsOf(parameters).filter(([, name]) => name === undefined);
  const connectSeconds = parameters.get('logintimeout') ?? parameters.get('connecttimeout');
  return {
    options: words.map(([word]) => word).join(' '),
    query_timeout: Number(parameters.get('sockettimeout') ?? 0) * 1_000,
    ...(parameters.has('applicationname') && { application_name: parameters.get('applicationname') }),
    ...(connectSeconds !== undefined && { connectionTimeoutMillis: Number(connectSeconds) * 1_000 }),
  };
}
