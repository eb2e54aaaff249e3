/** The options that the source and the sink share. */
import { ConfigError, type OptionsOf, type UnsupportedOption } from '@millrace/connect';
import { addressText } from '@millrace/text/address';

export const connectionOptions = {
  'redis.uri': {
    type: 'STRING',
    default: '',
    validate: (value: unknown): string | null =>
      value === '' || (/^rediss?:\/\/[^/?]+(?:\/\d*)?$/.test(String(value)) && URL.canParse(String(value)))
        ? null
        : 'expected redis://host:port or rediss://host:port, with an optional /database and no parameters',
    importance: 'HIGH',
    doc: 'The server: `redis://host:port/database`, or `rediss://` for TLS. Default: `redis.host` and `redis.port`.',
  },
  'redis.host': { type: 'STRING', default: 'localhost', doc: 'The host, if `redis.uri` is not set.' },
  'redis.port': { type: 'INT', default: 6_379, check: '[1,...,65535]', doc: 'The port, if `redis.uri` is not set.' },
  'redis.username': { type: 'STRING', default: null, doc: 'The user name for authentication. Default: the user `default`.' },
  'redis.password': { type: 'PASSWORD', default: null, doc: 'The password of this user.' },
  'redis.timeout': {
    type: 'LONG',
    default: 30,
    check: '[1,...,86400]',
    importance: 'LOW',
    doc: 'After this many seconds without a reply, the connection is replaced.',
  },
  'redis.tls': { type: 'BOOLEAN', default: false, doc: 'Whether to use TLS, also with `redis://`.' },
  'redis.insecure': { type: 'BOOLEAN', default: false, doc: 'Whether TLS accepts any certificate of the server.' },
  'redis.cacert': { type: 'STRING', default: '', doc: 'The PEM file with the trusted certificates.' },
  'redis.key.cert': { type: 'STRING', default: '', doc: 'The PEM file with the certificate of the client.' },
  'redis.key.file': { type: 'STRING', default: '', doc: 'The PEM file with its private key.' },
  'redis.key.password': { type: 'PASSWORD', default: '', doc: 'The password of this key.' },
} as const;

export type ConnectionOptions = OptionsOf<typeof connectionOptions>;

export const unsupportedForConnection: readonly UnsupportedOption[] = [
  { names: ['redis.cluster'], accepted: ['false'], refused: 'Connect to a single server, or to a proxy in front of the cluster.' },
  { names: ['redis.hosts', 'redis.database', 'redis.ssl.*'], refused: 'Use redis.uri, such as rediss://host:6379/2.' },
  { names: ['redis.pool'], noEffect: 'A task has one connection, which keeps the order of its commands.' },
];

export function urlOf({ 'redis.uri': uri, 'redis.host': host, 'redis.port': port, 'redis.tls': usesTls }: ConnectionOptions): string {
  const url = uri || `redis://${addressText({ host, port })}`;
  return usesTls ? url.replace(/^redis:/, 'rediss:') : url;
}

/** @throws ConfigError */
export function checkConnection(given: ConnectionOptions): void {
  if (!URL.canParse(urlOf(given)) || /[/@?#]/.test(given['redis.host']))
    throw new ConfigError('redis.host: expected a name or an address without a port');
  if ((given['redis.key.cert'] === '') !== (given['redis.key.file'] === ''))
    throw new ConfigError('Set both redis.key.cert and redis.key.file, or neither');
  if (given['redis.cacert'] + given['redis.key.cert'] !== '' && !urlOf(given).startsWith('rediss:'))
    throw new ConfigError('redis.cacert and redis.key.cert need redis.tls=true');
}
