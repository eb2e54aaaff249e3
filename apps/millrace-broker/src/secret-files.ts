/** `KAFKA_SSL_*_FILENAME` and `KAFKA_SSL_*_CREDENTIALS` name files with stores and passwords, as in the images of Apache and Confluent. */
import { tlsListeners } from '@millrace/config';
import { configSoFar, type GivenSettings } from './given-settings.js';
import { type Machine, secretText } from './machine.js';

const SECRETS_DIRECTORY = '/etc/kafka/secrets';
const settingOf = {
  KAFKA_SSL_KEYSTORE_FILENAME: 'ssl.keystore.location',
  KAFKA_SSL_KEYSTORE_CREDENTIALS: 'ssl.keystore.password',
  KAFKA_SSL_KEY_CREDENTIALS: 'ssl.key.password',
  KAFKA_SSL_TRUSTSTORE_FILENAME: 'ssl.truststore.location',
  KAFKA_SSL_TRUSTSTORE_CREDENTIALS: 'ssl.truststore.password',
};

export function addSecretFiles(given: GivenSettings, machine: Machine): void {
  const { environment } = machine;
  const named = Object.entries(settingOf).filter(([variable]) => environment[variable]);
  if (named.length === 0 || tlsListeners(configSoFar(given)).length === 0) return;
  for (const [variable, setting] of named) {
    const path = `${environment['MILLRACE_SECRETS'] || SECRETS_DIRECTORY}/${environment[variable]}`;
    const present = given.get(setting);
    // Many compose files have both forms, and those images read the file only for some names of listeners.
    if (present !== undefined && (present.origin === '--override' || !machine.exists(path))) continue;
    given.set(setting, { text: variable.endsWith('_FILENAME') ? path : secretText(machine, variable, path), origin: variable });
  }
}
