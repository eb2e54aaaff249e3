/** Checks the flags of `kafka-storage format`: cluster ID, features, initial voters. */
import type { BrokerConfig } from '@millrace/config';
import { type InitialVoter, parseInitialVoters } from '@millrace/config';
import {
  ELIGIBLE_LEADER_REPLICAS_FEATURE,
  KRAFT_VERSION_FEATURE,
  LATEST_METADATA_VERSION,
  METADATA_VERSION_FEATURE,
  metadataVersionFromName,
  neededMetadataVersion,
  metadataVersionNames,
  supportedFeature,
  supportedFeatures,
} from '@millrace/metadata';
import { ToolError } from '../../cli/tool.js';

export interface FormatFlags {
  config: string;
  clusterId: string;
  standalone?: true;
  /** False for `--no-initial-controllers`, otherwise the voters. */
  initialControllers?: string | boolean;
  ignoreFormatted?: true;
  releaseVersion?: string;
  feature?: string[];
  addScram?: string[];
}

export type InitialVoters = 'standalone' | 'none' | InitialVoter[];

/** Kafka's tool accepts any text, not only UUIDs. */
export function checkClusterId(text: string): string {
  if (!/^\S+$/.test(text)) throw new ToolError(`--cluster-id '${text}': expected text without spaces`);
  return text;
}

/** The levels of metadata.version and of the named features. The others get their default levels. */
export function featureLevels(flags: FormatFlags): { metadataVersion: number; features: Map<string, number> } {
  const features = new Map((flags.feature ?? []).map(featureLevel));
  const named = features.get(METADATA_VERSION_FEATURE);
  features.delete(METADATA_VERSION_FEATURE);
  if (flags.releaseVersion !== undefined && named !== undefined)
    throw new ToolError('metadata.version cannot be given by both --release-version and --feature');
  const metadataVersion = named ?? releaseLevel(flags.releaseVersion);
  // Kafka declares dependencies for this feature only.
  const level = features.get(ELIGIBLE_LEADER_REPLICAS_FEATURE) ?? 0;
  const needed = neededMetadataVersion(ELIGIBLE_LEADER_REPLICAS_FEATURE, level);
  if (level > 0 && needed > metadataVersion)
    throw new ToolError(
      `${ELIGIBLE_LEADER_REPLICAS_FEATURE}=${level} requires metadata.version ${needed} or higher, but it is ${metadataVersion}`,
    );
  return { metadataVersion, features };
}

function releaseLevel(release: string | undefined): number {
  if (release === undefined) return LATEST_METADATA_VERSION;
  // 4.4.0 means the release 4.4.
  const level = metadataVersionFromName(release.replace(/^(\d+\.\d+)\.\d+$/, '$1'));
  if (level === undefined)
    throw new ToolError(`Unknown metadata.version '${release}'. Supported metadata.version are: ${metadataVersionNames.join(', ')}`);
  return level;
}

function featureLevel(text: string): [string, number] {
  const [, name = '', digits = ''] = /^\s*([^=\s]+)\s*=\s*(\d{1,5})\s*$/.exec(text) ?? [];
  const known = supportedFeature(name);
  if (digits === '') throw new ToolError(`--feature ${text} is not of the form name=level`);
  if (known === undefined) {
    const others = supportedFeatures.filter((feature) => feature.name !== METADATA_VERSION_FEATURE).map((feature) => feature.name);
    throw new ToolError(`Unsupported feature: ${name}. Supported features are: ${others.toSorted().join(', ')}`);
  }
  const level = Number(digits);
  if (level < known.minSupportedVersion || level > known.maxSupportedVersion)
    throw new ToolError(`Feature ${name} has levels ${known.minSupportedVersion} to ${known.maxSupportedVersion}, not ${level}`);
  return [name, level];
}

/** The voters of a new quorum, by Apache Kafka's rules. */
export function initialVoters(flags: FormatFlags, config: BrokerConfig): InitialVoters {
  const isStatic = config.voters.length > 0;
  const explicit = [
    flags.standalone && '--standalone',
    flags.initialControllers === false && '--no-initial-controllers',
    typeof flags.initialControllers === 'string' && '--initial-controllers',
  ].filter((flag) => typeof flag === 'string');
  if (explicit.length > 1) throw new ToolError(`Only one of ${explicit.join(' and ')} can be given`);
  const [flag] = explicit;
  if (isStatic && flag !== undefined && flag !== '--no-initial-controllers')
    throw new ToolError(`You cannot use ${flag} while controller.quorum.voters is set: its voters are fixed`);
  if (flag !== undefined && flag !== '--no-initial-controllers' && !config.isController)
    throw new ToolError(`You cannot use ${flag} on a node that is not a controller`);
  if (!isStatic && flag === undefined && config.isController) {
    throw new ToolError(
      'Because controller.quorum.voters is not set on this controller, you must specify one of the following: --standalone, --initial-controllers, or --no-initial-controllers.',
    );
  }
  if (flags.standalone) return 'standalone';
  return typeof flags.initialControllers === 'string' ? parseVoters(flags.initialControllers) : 'none';
}

/** With kraft.version=0 the voters are fixed by controller.quorum.voters. With 1 they can change, and flags name the first ones. */
export function checkKraftVersion(features: ReadonlyMap<string, number>, flags: FormatFlags, config: BrokerConfig): void {
  const level = features.get(KRAFT_VERSION_FEATURE);
  const isDynamic = config.voters.length === 0 && (flags.standalone === true || flags.initialControllers !== undefined);
  if (level === 0 && isDynamic)
    throw new ToolError(
      'kraft.version=0 is for fixed voters: leave it out together with --standalone, --initial-controllers or --no-initial-controllers',
    );
  if (level === 1 && !isDynamic)
    throw new ToolError(
      'kraft.version=1 requires --standalone, --initial-controllers or --no-initial-controllers, and no controller.quorum.voters',
    );
}

/** Parses `id@host:port:directory`, separated by commas. This node may be missing: it can join the quorum later. */
export function parseVoters(text: string): InitialVoter[] {
  try {
    return parseInitialVoters(text, '--initial-controllers');
  } catch (error) {
    throw new ToolError((error as Error).message);
  }
}
