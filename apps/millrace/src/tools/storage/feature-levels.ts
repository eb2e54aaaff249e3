/** `kafka-storage version-mapping` and `feature-dependencies`. */
import {
  bootstrapLevel,
  ELIGIBLE_LEADER_REPLICAS_FEATURE,
  KRAFT_VERSION_FEATURE,
  LATEST_METADATA_VERSION,
  METADATA_VERSION_FEATURE,
  metadataVersionFromName,
  metadataVersionName,
  neededMetadataVersion,
  supportedFeature,
} from '@millrace/metadata';
import type { ToolIo } from '../../cli/io.js';
import { printJson } from '../../cli/output.js';
import { ToolError } from '../../cli/tool.js';

/** All features but metadata.version, in the order in which Kafka prints them. */
export const otherFeatures: readonly string[] = [
  KRAFT_VERSION_FEATURE,
  'transaction.version',
  'group.version',
  ELIGIBLE_LEADER_REPLICAS_FEATURE,
  'share.version',
  'streams.version',
];

/** The metadata.version of a release such as `4.4` or `4.4-IV2`. */
export function releaseLevel(name: string): number {
  const level = metadataVersionFromName(name);
  if (level !== undefined) return level;
  throw new ToolError(
    `Unknown metadata.version '${name}'. Supported metadata.version are 3.3-IV3 to ${metadataVersionName(LATEST_METADATA_VERSION)}`,
  );
}

/** Prints the feature levels that Apache Kafka gives a new cluster of this release. Default: the newest release. */
export function printVersionMapping(release: string | undefined, io: ToolIo, isJson: boolean = false): void {
  const name = release ?? metadataVersionName(LATEST_METADATA_VERSION) ?? '';
  const metadataVersion = releaseLevel(name);
  const levels = otherFeatures.map((feature) => [feature, bootstrapLevel(feature, metadataVersion)] as const);
  if (isJson)
    return printJson(io, { release: name, features: Object.fromEntries([[METADATA_VERSION_FEATURE, metadataVersion], ...levels]) });
  io.out(`${METADATA_VERSION_FEATURE}=${metadataVersion} (${name})`);
  for (const [feature, level] of levels) io.out(`${feature}=${level}`);
}

interface Dependencies {
  feature: string;
  level: number;
  /** The metadata.version that the level requires, if any. */
  metadataVersion: number | null;
}

/** Prints what each `name=level` requires. */
export function printFeatureDependencies(pairs: readonly string[], io: ToolIo, isJson: boolean = false): void {
  const all = pairs.map(dependenciesOf);
  if (isJson) return printJson(io, all);
  for (const { feature, level, metadataVersion } of all) {
    const name = feature === METADATA_VERSION_FEATURE ? ` (${metadataVersionName(level)})` : '';
    if (metadataVersion === null) io.out(`${feature}=${level}${name} has no dependencies.`);
    else
      io.out(`${feature}=${level} requires:\n    ${METADATA_VERSION_FEATURE}=${metadataVersion} (${metadataVersionName(metadataVersion)})`);
  }
}

function dependenciesOf(pair: string): Dependencies {
  const [, feature = '', digits = ''] = /^\s*([^=\s]+)\s*=\s*(\d{1,5})\s*$/.exec(pair) ?? [];
  if (digits === '') throw new ToolError(`Invalid feature format: ${pair}. Expected format: 'feature=version' (e.g. 'group.version=1')`);
  const range = supportedFeature(feature);
  if (range === undefined) throw new ToolError(`Unknown feature: ${feature}`);
  const level = Number(digits);
  if (feature === METADATA_VERSION_FEATURE) {
    if (metadataVersionName(level) === undefined) throw new ToolError(`Unknown metadata.version ${level}`);
    return { feature, level, metadataVersion: null };
  }
  if (level > range.maxSupportedVersion) throw new ToolError(`Feature level ${level} is not supported for feature ${feature}`);
  // Kafka declares dependencies for this feature only.
  const hasDependency = feature === ELIGIBLE_LEADER_REPLICAS_FEATURE && level > 0;
  return { feature, level, metadataVersion: hasDependency ? neededMetadataVersion(feature, level) : null };
}
