/** The `min.insync.replicas` that a new cluster stores for all its brokers. */
import { type BrokerRegistration, ConfigResourceType, type FeatureRange, metadataRecord, type MetadataRecord } from '@millrace/metadata';
import type { ControllerState } from './controller-state.js';

const MIN_ISR = 'min.insync.replicas';
const FEATURE_PREFIX = `millrace.${MIN_ISR}.`;

/** A broker without a controller registers the value that its own file asks for. Level 0 is never finalized. */
export function initialMinIsrFeature(value: number): FeatureRange {
  return { name: `${FEATURE_PREFIX}${value}`, minSupportedVersion: 0, maxSupportedVersion: 0 };
}

/** With eligible leader replicas all nodes must use the same minimum, so it is stored for the whole cluster (KIP-966). */
export function minIsrRecord({ options }: ControllerState, value: number | null = null): MetadataRecord {
  const text = value?.toString() ?? options.configs.defaultValue(ConfigResourceType.BROKER, MIN_ISR) ?? '1';
  return metadataRecord('ConfigRecord', 0, { resourceType: ConfigResourceType.BROKER, resourceName: '', name: MIN_ISR, value: text });
}

/** The default is stored, and not applied at each start, so that an upgrade does not change the topics of an existing cluster. */
export function minIsrOfNewCluster(state: ControllerState, hasElr: boolean): MetadataRecord[] {
  const { initialMinIsr } = state.options;
  return hasElr || (initialMinIsr ?? 1) > 1 ? [minIsrRecord(state, initialMinIsr)] : [];
}

/**
 * The file of a dedicated controller often says nothing about replication. The first broker then corrects the stored default, which would
 * otherwise override the files of the brokers.
 */
export function minIsrOfFirstBroker(state: ControllerState, { features }: BrokerRegistration): MetadataRecord[] {
  const { image, options } = state;
  if (image.brokers.size > 0 || image.topics.byId.size > 0) return [];
  const stored = Number(image.configValues(ConfigResourceType.BROKER, '').get(MIN_ISR) ?? 1);
  const wanted = Number(features.find(({ name }) => name.startsWith(FEATURE_PREFIX))?.name.slice(FEATURE_PREFIX.length));
  return stored === options.initialMinIsr && Number.isInteger(wanted) && wanted > 0 && wanted !== stored
    ? [minIsrRecord(state, wanted)]
    : [];
}
