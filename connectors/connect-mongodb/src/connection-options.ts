/** The options for the connection, which source and sink share. */
import { ConfigError, type OptionsOf, type UnsupportedOption } from '@millrace/connect';

export const connectionOptions = {
  'connection.uri': {
    type: 'PASSWORD',
    importance: 'HIGH',
    doc: 'The connection string, such as `mongodb://user:password@host:27017/?replicaSet=rs0`.',
  },
  'connection.ssl.truststore': { type: 'STRING', default: '', doc: 'A JKS, PKCS12 or PEM file with the trusted certificates.' },
  'connection.ssl.truststorePassword': { type: 'PASSWORD', default: '', doc: 'The password of the trust store.' },
  'connection.ssl.keystore': { type: 'STRING', default: '', doc: 'A JKS, PKCS12 or PEM file with the key and certificate of the client.' },
  'connection.ssl.keystorePassword': { type: 'PASSWORD', default: '', doc: 'The password of the key store.' },
  'server.api.version': { type: 'STRING', default: '', doc: '`1` selects the Stable API.' },
  'server.api.strict': { type: 'BOOLEAN', default: false, doc: 'Whether the server refuses commands outside the Stable API.' },
  'server.api.deprecation.errors': {
    type: 'BOOLEAN',
    default: false,
    doc: 'Whether the server refuses commands that the Stable API has deprecated.',
  },
} as const;

export type ConnectionOptions = OptionsOf<typeof connectionOptions>;

const LOGIN_ADVICE = 'Authenticate with SCRAM, PLAIN or MONGODB-X509.';

export const unsupportedForConnection: readonly UnsupportedOption[] = [
  { names: ['mongo.custom.auth.*', 'mongodbaws.*'], refused: LOGIN_ADVICE, accepted: ['false'] },
  { names: ['provider'], noEffect: 'It only names the vendor in the log of the server.' },
];

/** The driver accepts more, such as `raw` and `ignoreUndefined`, which would change the data. */
const knownParameters = new Set(
  `appname authmechanism authsource compressors connecttimeoutms directconnection heartbeatfrequencyms journal loadbalanced localthresholdms
  maxconnecting maxidletimems maxpoolsize maxstalenessseconds minpoolsize readconcernlevel readpreference readpreferencetags replicaset
  retryreads retrywrites servermonitoringmode serverselectiontimeoutms sockettimeoutms srvmaxhosts srvservicename ssl tls
  tlsallowinvalidcertificates tlsallowinvalidhostnames tlscafile tlscertificatekeyfile tlscertificatekeyfilepassword tlsinsecure w
  waitqueuetimeoutms wtimeoutms zlibcompressionlevel`.split(/\s+/),
);

export interface Uri {
  readonly scheme: string;
  readonly hosts: readonly string[];
  /** Names and values are in lower case. */
  readonly parameters: URLSearchParams;
}

/** The message does not quote the URI, which may have a password. @throws ConfigError */
export function uriOf(options: ConnectionOptions): Uri {
  const [, scheme, hosts, query = ''] =
    /^(mongodb(?:\+srv)?):\/\/(?:[^@/?]*@)?([^@/?]+)(?:\/[^@?]*)?(?:\?(.*))?$/.exec(options['connection.uri']) ?? [];
  if (scheme === undefined || hosts === undefined)
    throw new ConfigError('connection.uri: expected mongodb://host:port or mongodb+srv://host. Percent-encode @, / and ? in a password');
  return { scheme, hosts: hosts.split(','), parameters: new URLSearchParams(query.toLowerCase()) };
}

/** @throws ConfigError */
export function checkConnection(options: ConnectionOptions): void {
  const { scheme, parameters } = uriOf(options);
  for (const [name, value] of parameters) {
    const problem = problemOf(name, value);
    if (problem !== null) throw new ConfigError(`connection.uri: ${problem}`);
  }
  const usesTls = (parameters.get('tls') ?? parameters.get('ssl') ?? String(scheme === 'mongodb+srv')) === 'true';
  for (const name of ['connection.ssl.truststore', 'connection.ssl.keystore'] as const)
    if (options[name] !== '' && !usesTls) throw new ConfigError(`${name} needs tls=true in connection.uri`);
  if (!['', '1'].includes(options['server.api.version']))
    throw new ConfigError(`server.api.version=${options['server.api.version']}: expected 1, or nothing`);
}

function problemOf(name: string, value: string): string | null {
  // The driver would look for the credentials of the worker's machine, which belong to its operator.
  if (name === 'authmechanism' && !/^(?:default|scram-sha-(?:1|256)|plain|mongodb-x509)$/.test(value))
    return `authMechanism=${value.toUpperCase()} is not supported. ${LOGIN_ADVICE}`;
  if (name === 'compressors' && value !== 'zlib') return 'the only supported compressor is zlib';
  if (name === 'w' && Number(value) === 0) return 'w=0 hides failed writes. Use w=majority';
  if (knownParameters.has(name)) return null;
  return `${/^\w+$/.test(name) ? `the parameter ${name}` : 'a parameter'} is not supported. Remove it`;
}
