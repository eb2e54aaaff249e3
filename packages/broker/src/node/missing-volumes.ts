/** A volume that is not mounted looks like a new one. These checks keep a node from giving up records for that reason. */
import type { BrokerConfig } from '@millrace/config';
import type { MetadataImage } from '@millrace/metadata';
import type { Files, Platform } from '@millrace/platform';
import type { Log, LogDirectory, LogManager } from '@millrace/storage';
import { CLUSTER_METADATA_TOPIC } from '../internal-topics.js';
import { StartError } from '../start-error.js';
import { isUnwritten } from './unwritten-logs.js';

/** In a directory that a start has added to a node by itself, until the metadata shows that it does not hide the only copy of a partition. */
export const UNCONFIRMED_FILE = 'formatted-automatically';
/** The IDs of the directories whose place such a directory has taken. If one is mounted again, it hides what was written meanwhile. */
const REPLACED_FILE = 'replaced-directories';
const MAX_REPLACED = 100;

/**
 * For a controller that would begin a quorum alone. An automatic format begins with the metadata, so any other formatted directory proves
 * that there was some. If all volumes are missing, only the operator can know that.
 * @throws StartError if a cluster exists
 */
export function refuseNewQuorum(config: BrokerConfig, unformatted: readonly string[]): void {
  const { logDirs, metadataLogDir } = config;
  const formatted = logDirs.find((path) => !unformatted.includes(path));
  if (formatted !== undefined)
    throw new StartError(
      `${metadataLogDir}/meta.properties is missing, but ${formatted} belongs to an existing cluster. Mount or restore the volume ` +
        `of ${metadataLogDir}, or correct metadata.log.dir and the order of log.dirs. To begin a new cluster, empty ${formatted}.`,
    );
  if (!config.boolean('millrace.auto.create.cluster.enable'))
    throw new StartError(
      `${metadataLogDir} is empty, and millrace.auto.create.cluster.enable=false. Mount or restore its volume. ` +
        "To begin a new cluster, start once without that setting, or run 'millrace storage format'.",
    );
}

/**
 * Call it before the broker registers, because the next start would take its registration for proof.
 * @throws StartError if the broker has records, and the quorum knows neither their topics nor their directories
 */
export function refuseUnrelatedQuorum({ nodeId, metadataLogDir }: BrokerConfig, logs: LogManager, image: MetadataImage): void {
  const registered = image.brokers.get(nodeId)?.directories;
  // Before metadata.version 3.7-IV2, a registration has no directories.
  if (registered?.length === 0 || logs.directories.some(({ directoryId }) => registered?.includes(directoryId ?? ''))) return;
  const used = logs.logs().find(({ logEndOffset }) => logEndOffset > 0);
  if (used === undefined || logs.logs().some(({ topicId }) => image.topicById(topicId) !== undefined)) return;
  throw new StartError(
    `${used.directory} has records, but the metadata quorum knows none of this broker's topics and log directories: it is empty, or belongs ` +
      `to another cluster. The partitions are unchanged. Restore the controllers' metadata, or correct the controller.quorum settings, and ` +
      `move the copy of the wrong metadata in ${metadataLogDir}/${CLUSTER_METADATA_TOPIC}-0 away. To join without the records, empty log.dirs.`,
  );
}

/** @throws StartError if a partition without other replicas would begin again, because a volume has gone or has come back */
export function confirmDirectories(
  { files, logger }: Platform,
  { nodeId, metadataLogDir }: BrokerConfig,
  logs: LogManager,
  image: MetadataImage,
): void {
  const refuseLoss = (cause: string, remedy: string, file: string): void => {
    const lost = lostPartition(nodeId, logs, image);
    if (lost === null) return;
    throw new StartError(
      `${cause}, and the only replica of ${lost} is missing. ${remedy}. If it is lost, delete ${file}: such partitions then start without records.`,
    );
  };
  const online = logs.directories.filter(({ error }) => error === null);
  const listPath = `${metadataLogDir}/${REPLACED_FILE}`;
  const replaced = files.exists(listPath) ? new TextDecoder().decode(files.readAll(listPath)).split('\n') : [];
  const returned = online.find(({ directoryId }) => directoryId !== null && replaced.includes(directoryId));
  if (returned !== undefined)
    refuseLoss(`The node has run without the volume of ${returned.path}`, 'Look for it under the mount point', listPath);
  // A new directory that has failed since can hide a volume just as well.
  const added = logs.directories.filter((directory) => isUnconfirmed(files, directory));
  for (const { path } of added) refuseLoss(`${path} was empty`, 'Mount or restore its volume', `${path}/${UNCONFIRMED_FILE}`);
  const unconfirmed = added.filter(({ error }) => error === null);
  const lost = online.length === logs.directories.length ? lostPartition(nodeId, logs, image, isUnwritten) : null;
  if (lost !== null)
    logger.warn(
      `the only replica of ${lost} is in no log directory. Such partitions start without records: restore their disk to get them back`,
    );
  if (returned === undefined && unconfirmed.length === 0) return;
  const known = new Set([...replaced, ...(image.brokers.get(nodeId)?.directories ?? [])]);
  const gone = [...known].filter((id) => logs.directories.every(({ directoryId }) => directoryId !== id)).slice(-MAX_REPLACED);
  if (gone.length === 0) files.removeSync(listPath);
  else files.replace(listPath, new TextEncoder().encode(gone.join('\n')));
  for (const { path } of unconfirmed) {
    if (gone.length > 0) logger.warn(`${path} was empty, and an earlier log directory is missing. Check that all volumes are mounted`);
    files.removeSync(`${path}/${UNCONFIRMED_FILE}`);
  }
}

function isUnconfirmed(files: Files, { path, error }: LogDirectory): boolean {
  try {
    return files.exists(`${path}/${UNCONFIRMED_FILE}`);
  } catch (cause) {
    if (error === null) throw cause;
    return false;
  }
}

/** The directory in the metadata would prove nothing, because the controller learns late of new and moved logs. */
function lostPartition(nodeId: number, logs: LogManager, image: MetadataImage, standsIn?: (namesake: Log) => boolean): string | null {
  for (const { id, name, partitions } of image.topics.byId.values())
    for (const [index, { replicas }] of partitions.entries()) {
      if (replicas.length !== 1 || replicas[0] !== nodeId || logs.find(name, index, id).state === 'online') continue;
      const namesake = logs.get(name, index);
      if (namesake === undefined || standsIn?.(namesake) !== true) return `${name}-${index}`;
    }
  return null;
}
