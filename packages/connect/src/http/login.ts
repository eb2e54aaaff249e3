/** The login of the REST API, with the files of Apache's `BasicAuthSecurityRestExtension`. */
import { parseProperties } from '@millrace/config';
import { parseJaasFile } from '@millrace/config';
import { BasicAuthentication, storedPassword, TooManyLoginsError, type StoredPassword } from '@millrace/key-stores/basic-authentication';
import type { Logger } from '@millrace/platform';
import { decodeText } from '@millrace/text/decode-text';
import { ConfigError, RequestError } from '../errors.js';
import { systemProperty } from '../settings/java-options.js';
import type { Surroundings, WorkerConfig } from '../settings/worker-settings.js';

const PACKAGE = 'org.apache.kafka.connect.rest.basic.auth.extension.';
const EXTENSION = 'BasicAuthSecurityRestExtension';
const JAAS_PROPERTY = 'java.security.auth.login.config';

/** Whether the header `Authorization` has the password of a user. @throws RequestError 503 */
export type Login = (authorization: string | undefined) => Promise<boolean>;

/** Returns null if the settings demand no login. @throws ConfigError */
export function readLogin(settings: WorkerConfig, surroundings: Surroundings, logger: Logger): Login | null {
  const extensions = settings.list('rest.extension.classes');
  const other = extensions.find((name) => name !== EXTENSION && name !== PACKAGE + EXTENSION);
  if (other !== undefined)
    throw new ConfigError(
      `rest.extension.classes=${other}: not supported, and the worker does not start without the protection that extensions may give. Only ${PACKAGE}${EXTENSION} is built in`,
    );
  const ownFile = settings.stringOrNull('rest.basic.auth.file');
  if (ownFile === null && extensions.length === 0) return null;
  try {
    const path = ownFile ?? fileOfJaas(surroundings);
    return loginOf(path, decodeText(surroundings.files.readAll(path), path, 'properties'), logger);
  } catch (error) {
    throw new ConfigError(`${ownFile === null ? 'rest.extension.classes' : 'rest.basic.auth.file'}: ${(error as Error).message}`, {
      cause: error,
    });
  }
}

function fileOfJaas({ files, environment }: Surroundings): string {
  const path = systemProperty(environment, JAAS_PROPERTY)?.replace(/^=?(?:file:(?:\/\/)?)?/, '');
  if (path === undefined)
    throw new Error(`authentication needs users. Set rest.basic.auth.file, or KAFKA_OPTS=-D${JAAS_PROPERTY}=<JAAS file>`);
  const [module, ...others] = parseJaasFile(decodeText(files.readAll(path), path)).get('KafkaConnect') ?? [];
  const file = module?.options.get('file');
  if (file === undefined || others.length > 0 || module?.loginModule !== `${PACKAGE}PropertyFileLoginModule`)
    throw new Error(`${path}: expected KafkaConnect { ${PACKAGE}PropertyFileLoginModule required file="…"; }; and no other module there`);
  return file;
}

function loginOf(path: string, text: string, logger: Logger): Login {
  const users = new Map<string, StoredPassword>();
  for (const { key, value, line } of parseProperties(text)) {
    if (value === '') throw new Error(`${path}:${line}: expected user=password`);
    // In Apache's file every password is plain text, so only a complete hash is taken for one.
    const isHash = /^SCRYPT:[\da-f]+:[\da-f]{64}$/.test(value);
    if (!isHash && storedPassword(value).kind !== 'plain')
      logger.warn(`${path}:${line}: this is no complete SCRYPT hash, so the text itself is the password of ${key}`);
    users.set(key, isHash ? storedPassword(value) : { kind: 'plain', text: value });
  }
  // Apache's worker lets everybody in then.
  if (users.size === 0) throw new Error(`${path} has no users: expected lines user=password`);
  const authentication = new BasicAuthentication(users);
  return async (authorization) => {
    try {
      return (await authentication.userOf(authorization)) !== null;
    } catch (error) {
      throw error instanceof TooManyLoginsError ? new RequestError(503, error.message) : error;
    }
  };
}
