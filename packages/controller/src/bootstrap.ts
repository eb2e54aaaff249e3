/** The first records of a cluster, which `kafka-storage format` writes to the bootstrap snapshot. */
import { bootstrapLevel, LATEST_METADATA_VERSION, METADATA_VERSION_FEATURE, metadataRecord, type MetadataRecord } from '@millrace/metadata';

export interface BootstrapOptions {
  /** Default: the latest. */
  readonly metadataVersion?: number;
  /** Finalized levels of other features. Default: Kafka's for {@link SUPPORTED_FEATURES}, otherwise 0. */
  readonly features?: ReadonlyMap<string, number>;
}

/** The highest levels that are finalized by default. A finalized level promises that every node supports it. */
const supportedFeatures: Readonly<Record<string, number>> = {
  'group.version': 1,
  'share.version': 2,
  'streams.version': 1,
  'transaction.version': 2,
};

export function bootstrapRecords(options: BootstrapOptions = {}): MetadataRecord[] {
  const { metadataVersion = LATEST_METADATA_VERSION } = options;
  const defaults = Object.entries(supportedFeatures).map(
    ([name, level]) => [name, Math.min(level, bootstrapLevel(name, metadataVersion))] as const,
  );
  const features = new Map([...defaults, ...(options.features ?? [])]);
  const records = [metadataRecord('FeatureLevelRecord', 0, { name: METADATA_VERSION_FEATURE, featureLevel: metadataVersion })];
  for (const name of [...features.keys()].sort()) {
    const featureLevel = features.get(name) ?? 0;
    if (featureLevel > 0) records.push(metadataRecord('FeatureLevelRecord', 0, { name, featureLevel }));
  }
  return records;
}
