/** The login of the REST API, with the files of Apache's `BasicAuthSecurityRestExtension`. */
import { createHash, timingSafeEqual } from 'node:crypto';
import { parseProperties } from '@millrace/config';
import { parseJaasFile } from '@millrace/config/internal';
import { decodeText } from '@millrace/text/decode-text';
import { ConfigError } from '../errors.js';
import { systemProperty } from '../settings/java-options.js';
import type { Surroundings, WorkerConfig } from '../settings/worker-settings.js';

const PACKAGE = 'org.apache.kafka.connect.rest.basic.auth.extension.';
const EXTENSION = 'BasicAuthSecurityRestExtension';
const JAAS_PROPERTY = 'java.security.auth.login.config';

/** Whether the header `Authorization` has the password of a user. */
export type Login = (authorization: string | undefined) => boolean;

/** Returns null if the settings demand no login. @throws ConfigError */
export function readLogin(settings: WorkerConfig, surroundings: Surroundings): Login | null {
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
    return loginOf(path, decodeText(surroundings.files.readAll(path), path, 'properties'));
  } catch (error) {
    throw new ConfigError(`${ownFile === null ? 'rest.extension.classes' : 'rest.basic.auth.file'}: ${(error as Error).message}`, {
      cause: error,
    });
  }
}

function fileOfJaas({ files, environment }: Surroundings): string {
  const path = systemProperty(environment, JAAS_PROPERTY)?.replace(/^=?(?:file:(?:\/\/)?)?/, '');
  if (path === undefined) throw new Error(`the login needs users. Set rest.basic.auth.file, or KAFKA_OPTS=-D${JAAS_PROPERTY}=<JAAS file>`);
  const [module, ...others] = parseJaasFile(decodeText(files.readAll(path), path)).get('KafkaConnect') ?? [];
  const file = module?.options.get('file');
  if (file === undefined || others.length > 0 || module?.loginModule !== `${PACKAGE}PropertyFileLoginModule`)
    throw new Error(`${path}: expected KafkaConnect { ${PACKAGE}PropertyFileLoginModule required file="…"; }; and no other module there`);
  return file;
}

function loginOf(path: string, text: string): Login {
  const users = new Map<string, Buffer>();
  for (const { key, value, line } of parseProperties(text)) {
    if (value === '') throw new Error(`${path}:${line}: expected user=password`);
    users.set(key, digestOf(`${key}:${value}`));
  }
  // Apache's worker lets everybody in then.
  if (users.size === 0) throw new Error(`${path} has no users: expected lines user=password`);
  return (authorization) => {
    const given = digestOf(Buffer.from(/^Basic +(\S+)$/i.exec(authorization ?? '')?.[1] ?? '', 'base64'));
    // Digests have one length, so the time of a refusal says nothing about names or passwords.
    return [...users.values()].some((expected) => timingSafeEqual(given, expected));
  };
}

function digestOf(login: string | Buffer): Buffer {
  return createHash('sha256').update(login).digest();
}
