/** How a broker asks a registry about the records that it validates. Only for Node.js. */
import { httpClient, type HttpOptions, type Platform } from '@millrace/platform';
import { fetchAfterLookup } from '@millrace/platform/node';
import { requestLimitMs } from '@millrace/platform/request-limit';
import { SchemaRegistryClient } from '../registry/registry-client.js';
import { SchemaValidator } from './schema-validator.js';

const REQUEST_TIMEOUT_MS = 10_000;

interface RegistryAccess {
  readonly urls: string;
  /** `name:password` */
  readonly userInfo: string | null;
  readonly http: HttpOptions;
}

/** @throws TypeError for an invalid URL */
export function brokerValidator(
  { urls, userInfo, http }: RegistryAccess,
  { clock, timers, random, logger }: Pick<Platform, 'clock' | 'timers' | 'random'> & Partial<Pick<Platform, 'logger'>>,
): SchemaValidator {
  const [username = '', ...password] = userInfo?.split(':') ?? [];
  const warnings = logger === undefined ? {} : { onWarning: (message: string): void => logger.warn(message) };
  const registry = new SchemaRegistryClient({
    urls,
    // Credentials in a URL take precedence.
    ...(username !== '' && !urls.includes('@') && { auth: { username, password: password.join(':') } }),
    clock,
    timers,
    random,
    // A slow name server must not occupy the threads that the broker needs for its disks.
    fetch: httpClient({ ...http, fetch: fetchAfterLookup, timeoutMs: Infinity }).fetch,
    // The next record tries again.
    maxRetries: 0,
    requestTimeoutMs: requestLimitMs(REQUEST_TIMEOUT_MS, http),
    ...warnings,
  });
  return new SchemaValidator({ registry, clock, ...warnings });
}
