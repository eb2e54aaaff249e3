/** `kafka-storage format`. */
import { format, type FormatOptions } from '@millrace/broker';
import { directoriesOf, formatRecords, formattedClusterId, unformattedDirectories } from '@millrace/broker/internal';
import type { BrokerConfig } from '@millrace/config';
import {
  bootstrapLevel,
  ELIGIBLE_LEADER_REPLICAS_FEATURE,
  type MetadataRecord,
  metadataVersionName,
  supportsScram,
} from '@millrace/metadata';
import type { Platform } from '@millrace/platform';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import { checkClusterId, checkKraftVersion, featureLevels, initialVoters, type FormatFlags, type InitialVoters } from './format-flags.js';
import { nodeConfig } from './storage-info.js';

/** Returns the exit code. `credentials` are the records of --add-scram. */
export function formatStorage(flags: FormatFlags, platform: Platform, io: ToolIo, credentials: readonly MetadataRecord[] = []): number {
  const clusterId = checkClusterId(flags.clusterId);
  const config = nodeConfig(flags.config, io);
  const { metadataVersion, features } = featureLevels(flags);
  if (credentials.length > 0 && !supportsScram(metadataVersion)) {
    throw new ToolError('SCRAM is only supported in metadata.version 3.5-IV2 or later.');
  }
  const voters = initialVoters(flags, config);
  checkKraftVersion(features, flags, config);
  checkFormatted(flags, clusterId, config, platform);
  const fresh = unformattedDirectories(platform, config);
  if (fresh.length === 0) {
    io.out('All of the log directories are already formatted.');
    return 0;
  }
  const listenerName = config.controllerListenerNames[0] ?? 'CONTROLLER';
  const options: FormatOptions = {
    clusterId,
    metadataVersion,
    credentials,
    // The cluster can grow, also if it starts with one node.
    features: new Map([[ELIGIBLE_LEADER_REPLICAS_FEATURE, bootstrapLevel(ELIGIBLE_LEADER_REPLICAS_FEATURE, metadataVersion)], ...features]),
    initialVoters:
      typeof voters === 'string'
        ? voters
        : voters.map(({ id, directoryId, host, port }) => ({
            id,
            directoryId,
            endpoints: [{ name: listenerName, host, port }],
            minKraftVersion: 0,
            maxKraftVersion: 1,
          })),
  };
  const records = formatRecords(config, options).map(inKafkasWords).join(', ');
  io.out(`Bootstrap metadata: BootstrapMetadata(records=[${records}], metadataVersionLevel=${metadataVersion}, source=format command)`);
  for (const path of fresh)
    io.out(`Formatting ${kindOf(path, config, voters)} ${path} with metadata.version ${metadataVersionName(metadataVersion)}.`);
  format(platform, config, options);
  return 0;
}

/** Prints a record as Kafka's tool does. */
function inKafkasWords({ type, version, record }: MetadataRecord): string {
  const known = Object.entries(record).filter(([name]) => name !== 'unknownTags');
  // Only credentials have bytes.
  const text = (value: unknown): string =>
    typeof value === 'string' ? `'${value}'` : value instanceof Uint8Array ? '[hidden]' : String(value);
  const fields = known.map(([name, value]) => `${name}=${text(value)}`);
  return `ApiMessageAndVersion(${type}(${fields.join(', ')}) at version ${version})`;
}

function checkFormatted(flags: FormatFlags, clusterId: string, config: BrokerConfig, platform: Platform): void {
  const fresh = new Set(unformattedDirectories(platform, config));
  const formatted = directoriesOf(config).find((path) => !fresh.has(path));
  if (formatted === undefined) return;
  if (!flags.ignoreFormatted)
    throw new ToolError(
      `Log directory ${formatted} is already formatted. Use --ignore-formatted to ignore this directory and format the others.`,
    );
  const existing = formattedClusterId(platform, config);
  if (existing !== clusterId) throw new ToolError(`Log directory ${formatted} belongs to cluster ${existing}, not to ${clusterId}`);
}

function kindOf(path: string, config: BrokerConfig, voters: InitialVoters): string {
  if (path !== config.metadataLogDir) return 'data directory';
  if (voters === 'none') return 'metadata directory';
  const isVoter = voters === 'standalone' || voters.some(({ id }) => id === config.nodeId);
  return isVoter ? 'dynamic metadata voter directory' : 'dynamic metadata directory';
}
