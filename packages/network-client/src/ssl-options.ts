/** TLS of a client: Kafka's `ssl.*` settings as options, and connections that use them. */
import { checkOptionNames, refuseKafkajsOptions, valueText } from '@millrace/config/options';
import { NetworkError, TLS_FAILED, type Network, type Platform, type Tls } from '@millrace/platform';
import { runtime } from '#runtime';

/** Named as Kafka's settings: `truststoreLocation` is `ssl.truststore.location`. See docs/security.md. */
export interface SslOptions {
  /** The keystore's format: `'JKS'`, `'PKCS12'` or `'PEM'`. Default: detected from the file. */
  keystoreType?: string | undefined;
  /** The file with this client's private key and certificate, for mutual TLS. Default: none. */
  keystoreLocation?: string | undefined;
  /** The password of the keystore file. Default: none. */
  keystorePassword?: string | undefined;
  /** The private key as PEM text, in place of a file. Default: none. */
  keystoreKey?: string | undefined;
  /** The certificates of `keystoreKey`, as PEM text. Default: none. */
  keystoreCertificateChain?: string | undefined;
  /** The password of the private key, if it has its own. Default: none. */
  keyPassword?: string | undefined;
  /** The truststore's format: `'JKS'`, `'PKCS12'` or `'PEM'`. Default: detected from the file. */
  truststoreType?: string | undefined;
  /** The file with the trusted certificates. Default: the certificate authorities that Node.js trusts. */
  truststoreLocation?: string | undefined;
  /** The password of the truststore file. Default: none. */
  truststorePassword?: string | undefined;
  /** The trusted certificates as PEM text, in place of a file. Default: none. */
  truststoreCertificates?: string | undefined;
  /** The allowed versions of TLS. Default: TLSv1.2 and TLSv1.3. */
  enabledProtocols?: string | readonly string[] | undefined;
  /** The allowed cipher suites. Default: those of Node.js. */
  cipherSuites?: string | readonly string[] | undefined;
  /** `''` accepts a certificate for any host name. Default: `'https'` (the name must match). */
  endpointIdentificationAlgorithm?: string | undefined;
}

const names: { readonly [Name in keyof SslOptions]-?: { readonly kafka: string } } = {
  keystoreType: { kafka: 'ssl.keystore.type' },
  keystoreLocation: { kafka: 'ssl.keystore.location' },
  keystorePassword: { kafka: 'ssl.keystore.password' },
  keystoreKey: { kafka: 'ssl.keystore.key' },
  keystoreCertificateChain: { kafka: 'ssl.keystore.certificate.chain' },
  keyPassword: { kafka: 'ssl.key.password' },
  truststoreType: { kafka: 'ssl.truststore.type' },
  truststoreLocation: { kafka: 'ssl.truststore.location' },
  truststorePassword: { kafka: 'ssl.truststore.password' },
  truststoreCertificates: { kafka: 'ssl.truststore.certificates' },
  enabledProtocols: { kafka: 'ssl.enabled.protocols' },
  cipherSuites: { kafka: 'ssl.cipher.suites' },
  endpointIdentificationAlgorithm: { kafka: 'ssl.endpoint.identification.algorithm' },
};

/** kafkajs takes the options of `node:tls`. */
const kafkajsOptions = {
  ca: 'truststoreCertificates (PEM text) or truststoreLocation',
  cert: 'keystoreCertificateChain (PEM text)',
  key: 'keystoreKey (PEM text)',
  pfx: 'keystoreLocation',
  passphrase: 'keyPassword or keystorePassword',
  rejectUnauthorized: "truststoreCertificates with the broker's certificate, because certificates are always checked",
  checkServerIdentity: "endpointIdentificationAlgorithm: '' to accept any host name",
};

const BUNDLE_ADVICE = `Bundle as CommonJS, or pass this to esbuild: --banner:js="const require = process.getBuiltinModule('module').createRequire(import.meta.url);"`;

/** Options from Kafka's settings. `textOf` returns null for a setting that is not given. */
export function sslOptionsOf(textOf: (setting: string) => string | null): SslOptions {
  return Object.fromEntries(Object.entries(names).flatMap(([name, { kafka }]) => (textOf(kafka) === null ? [] : [[name, textOf(kafka)]])));
}

/** @throws TypeError naming the option */
export function checkSslOptions(ssl: unknown, option: string = 'ssl'): void {
  refuseKafkajsOptions(option, ssl, kafkajsOptions);
  checkOptionNames(option, ssl, names, "{ truststoreLocation: 'ca.pem' }");
  for (const [name, value] of Object.entries(ssl as object)) {
    const isText = typeof value === 'string' || (Array.isArray(value) && value.every((entry) => typeof entry === 'string'));
    if (value === undefined || isText) continue;
    throw new TypeError(`${option}.${name}=${name.endsWith('Password') ? '[hidden]' : valueText(value)}: expected a string`);
  }
}

/** The platform with a network that connects with TLS. The stores are read for the first connection. */
export function withTls(platform: Platform, ssl: SslOptions): Platform {
  const { network } = platform;
  let reading: Promise<Tls> | null = null;
  const secure: Network = {
    listen: (options, accept) => network.listen(options, accept),
    async connect(options) {
      reading ??= readStores(platform, ssl);
      return network.connect({ ...options, tls: await reading });
    },
  };
  return { ...platform, network: secure };
}

/** @throws NetworkError that names the setting at fault */
export async function readStores({ files, clock }: Pick<Platform, 'files' | 'clock'>, ssl: SslOptions): Promise<Tls> {
  const { readTls } = await runtime.loadKeyStores().catch((error: Error) => {
    // Any other code would be retried like a broker that is down.
    const advice = error.message.includes('require') ? `. ${BUNDLE_ADVICE}` : '';
    throw new NetworkError(TLS_FAILED, `the code that reads certificates could not be loaded: ${error.message}${advice}`, error);
  });
  const texts = new Map(Object.entries(names).map(([name, { kafka }]) => [kafka, ssl[name as keyof SslOptions]?.toString() ?? null]));
  try {
    return readTls(
      (setting) => texts.get(setting) ?? null,
      (path) => files.readAll(path),
      clock.now(),
    );
  } catch (error) {
    throw new NetworkError(TLS_FAILED, (error as Error).message, error);
  }
}
