/** The URLs of PostgreSQL's JDBC driver. */
import { parseServerUrl, type DriverParameters, type ServerUrl } from '@millrace/connect-sql/internal';
import type { ClientConfig } from 'pg';

const text = /[^\0]*/;
const seconds = /\d{1,6}/;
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
  if (parameters.has('sslmode') || (parameters.get('ssl') ?? 'false').toLowerCase() === 'false') return server;
  return { ...server, sslMode: /NonValidating/i.test(parameters.get('sslfactory') ?? '') ? 'require' : 'verify-full' };
}

export function clientConfigOf({ parameters }: ServerUrl): ClientConfig {
  // The server splits the options at spaces that have no backslash.
  const path = parameters.get('currentschema')?.replace(/[\s\\]/g, '\\$&');
  const connectSeconds = parameters.get('logintimeout') ?? parameters.get('connecttimeout');
  return {
    options: `${parameters.get('options') ?? ''}${path === undefined ? '' : ` -c search_path=${path}`}`,
    query_timeout: Number(parameters.get('sockettimeout') ?? 0) * 1_000,
    ...(parameters.has('applicationname') && { application_name: parameters.get('applicationname') }),
    ...(connectSeconds !== undefined && { connectionTimeoutMillis: Number(connectSeconds) * 1_000 }),
  };
}
