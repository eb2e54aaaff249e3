/** The URLs of the JDBC drivers for MySQL and MariaDB. */
import { isIP } from 'node:net';
import { parseServerUrl, type DriverParameters, type ServerUrl } from '@millrace/connect-sql/internal';

const flag = /true|false/;
const utc = /UTC|GMT|Etc.UTC/;
const driver: DriverParameters = {
  used: {
    allowPublicKeyRetrieval: flag,
    useSSL: flag,
    requireSSL: flag,
    verifyServerCertificate: flag,
    trustServerCertificate: flag,
    serverSslCert: /.+/,
    connectTimeout: /\d{1,9}/,
    sessionVariables: /\w+=\w+(,\w+=\w+)*/,
    serverTimezone: utc,
    connectionTimeZone: utc,
    zeroDateTimeBehavior: /CONVERT_TO_NULL|convertToNull/,
  },
  unused: [
    'allowMultiQueries',
    'autoReconnect',
    'cachePrepStmts',
    'characterEncoding',
    'characterSetResults',
    'defaultFetchSize',
    'nullCatalogMeansCurrent',
    'nullDatabaseMeansCurrent',
    'permitMysqlScheme',
    'prepStmtCacheSize',
    'prepStmtCacheSqlLimit',
    'rewriteBatchedStatements',
    'tcpKeepAlive',
    'tinyInt1isBit',
    'useCompression',
    'useCursorFetch',
    'useJDBCCompliantTimezoneShift',
    'useLegacyDatetimeCode',
    'useServerPrepStmts',
    'useUnicode',
  ],
};

export function serverOf(url: string): ServerUrl {
  const server = parseServerUrl(url, ['mysql', 'mariadb'], 3306, driver);
  const sslMode = sslModeOf(server, /^(?:jdbc:)?mariadb/.test(url));
  // For an address, the driver would compare the certificate with the name localhost.
  if (sslMode === 'verify-full' && isIP(server.host) !== 0)
    throw new Error(`sslMode=VERIFY_IDENTITY needs a host name instead of the address ${server.host}`);
  return { ...server, sslMode, sslRootCert: server.sslRootCert ?? server.parameters.get('serversslcert') ?? null };
}

/** `sslMode` replaces the older flags. */
function sslModeOf({ parameters, sslMode }: ServerUrl, isMariadb: boolean): string {
  const has = (name: string, value = 'true'): boolean => parameters.get(name)?.toLowerCase() === value;
  if (parameters.has('sslmode')) return sslMode === 'allow' ? 'prefer' : sslMode;
  if (has('usessl', 'false')) return 'disable';
  if (isMariadb && has('usessl')) return has('trustservercertificate') ? 'require' : 'verify-full';
  if (has('verifyservercertificate')) return 'verify-ca';
  return has('requiressl') || has('usessl') ? 'require' : 'prefer';
}
