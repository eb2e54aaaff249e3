/** Reads the settings of tiered storage that are not in Kafka's table: `rsm.config.*` of the store, and `rlmm.config.*` of the metadata. */
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type BrokerConfig, brokerTable } from '@millrace/config';
import type { Files, Logger } from '@millrace/platform';
import { type CreateRemoteStore, fileSystemStore, type RemoteStore, StoreSettings } from '@millrace/remote-storage';
import { StartError } from '../start-error.js';
import type { MetadataTopicSettings } from './metadata-topic.js';

const STORE = 'remote.log.storage.manager.class.name';
const METADATA_MANAGER = 'remote.log.metadata.manager.class.name';
const S3_PACKAGE = '@millrace/remote-storage-s3';

/** @throws StartError that names the setting at fault */
export async function openRemoteSettings(
  config: BrokerConfig,
  files: Files,
  logger: Logger,
): Promise<{ store: RemoteStore; metadataTopic: MetadataTopicSettings }> {
  const ofStore = new StoreSettings(config.originals, config.string('remote.log.storage.manager.impl.prefix'));
  const ofMetadata = new StoreSettings(config.originals, config.string('remote.log.metadata.manager.impl.prefix'));
  try {
    const metadataTopic = metadataTopicSettings(config, ofMetadata);
    const name = config.stringOrNull(STORE);
    if (name === null) throw new Error(`remote.log.storage.system.enable=true needs ${STORE}: file-system, s3, or the name of a module`);
    const store = name === 'file-system' ? fileSystemStore(files, ofStore) : await (await loadStore(name))(ofStore);
    const unused = [...ofStore.unused, ...ofMetadata.unused];
    if (unused.length > 0) logger.warn(`Ignored unknown settings: ${unused.join(', ')}`);
    return { store, metadataTopic };
  } catch (error) {
    throw new StartError((error as Error).message, { cause: error });
  }
}

function metadataTopicSettings(config: BrokerConfig, settings: StoreSettings): MetadataTopicSettings {
  const topicBased = brokerTable.get(METADATA_MANAGER)?.default;
  if (config.string(METADATA_MANAGER) !== topicBased)
    throw new Error(`${METADATA_MANAGER}=${config.string(METADATA_MANAGER)}: expected ${topicBased}`);
  // Both are 3 in Kafka. This default also fits a single node.
  const replicationFactor = settings.integer(
    'remote.log.metadata.topic.replication.factor',
    config.int('offsets.topic.replication.factor'),
    1,
  );
  return {
    partitions: settings.integer('remote.log.metadata.topic.num.partitions', 50, 1),
    replicationFactor,
    minInSyncReplicas: settings.integer('remote.log.metadata.topic.min.isr', Math.min(2, replicationFactor), 1),
    retentionMs: settings.integer('remote.log.metadata.topic.retention.ms', -1, -1),
  };
}

/** The broker does not depend on the package for S3, because its driver is larger than the whole broker. */
async function loadStore(name: string): Promise<CreateRemoteStore> {
  // `import` would take the drive of a path on Windows for the scheme of a URL.
  const module = isAbsolute(name) ? pathToFileURL(name).href : name;
  const specifier = name === 's3' ? S3_PACKAGE : module;
  const advice = name === 's3' ? `install ${S3_PACKAGE}` : 'expected file-system, s3, or a module. Java classes cannot be loaded';
  const loaded = (await import(specifier).catch((error: unknown) => {
    throw new Error(`${STORE}=${name}: ${advice} (${(error as Error).message})`);
  })) as { createRemoteStore?: CreateRemoteStore };
  if (typeof loaded.createRemoteStore !== 'function') throw new Error(`${STORE}=${name}: the module does not export createRemoteStore`);
  return loaded.createRemoteStore;
}
