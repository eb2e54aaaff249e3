/** Loads the settings, and does with the environment what the start scripts of Apache's, Confluent's and Bitnami's images do. */
import { loadBrokerConfig, type LoadedBrokerConfig } from '@millrace/config';
import { isOfBitnami } from '@millrace/config';
import type { BrokerArguments } from './arguments.js';
import { addBitnamiSettings } from './bitnami.js';
import type { GivenSettings } from './given-settings.js';
import { addImageDefaults, advertiseHostName, deriveListeners, volumeWarnings } from './image-defaults.js';
import { addJaasFile } from './jaas-file.js';
import { KubernetesValues } from './kubernetes-values.js';
import type { Machine } from './machine.js';
import { addSecretFiles } from './secret-files.js';

/** @throws Error that names the variable or file at fault */
export async function loadSettings({ file, overrides, imageFile }: BrokerArguments, machine: Machine): Promise<LoadedBrokerConfig> {
  const { environment } = machine;
  const text = file === null ? '' : machine.readText(file);
  const isBitnami = isOfBitnami(environment);
  const complete = (given: GivenSettings): void => {
    if (imageFile !== undefined) addImageDefaults(given, imageFile, file !== null, machine);
    deriveListeners(given);
    if (imageFile !== undefined || isBitnami) advertiseHostName(given, machine);
    addSecretFiles(given, machine);
    addJaasFile(given, machine);
    if (isBitnami) addBitnamiSettings(given, machine);
  };
  const kubernetes = new KubernetesValues(machine);
  const load = (): LoadedBrokerConfig =>
    loadBrokerConfig({
      text,
      file: file ?? 'properties',
      environment,
      overrides,
      providers: { readText: (path, kind) => machine.readText(path, kind), environment, providerOf: (name) => kubernetes.providerOf(name) },
      complete,
    });
  let loaded = load();
  // Providers cannot wait, so each pass finds the objects that the next one needs.
  while (await kubernetes.fetchWanted()) loaded = load();
  if (imageFile !== undefined && loaded.errors.length === 0) loaded.warnings.push(...volumeWarnings(loaded.config, machine));
  loaded.warnings.push(...heapWarnings(environment));
  return loaded;
}

/** Compose files that were written for Apache Kafka set Java's heap, and their owners expect that size. */
function heapWarnings({ KAFKA_HEAP_OPTS: java = '', NODE_OPTIONS: node = '' }: Machine['environment']): string[] {
  if (java.trim() === '' || /--max[-_]old[-_]space[-_]size/.test(node)) return [];
  return [
    'KAFKA_HEAP_OPTS has no effect. To set the heap limit, use NODE_OPTIONS=--max-old-space-size=<MiB> with at most half of the memory',
  ];
}
