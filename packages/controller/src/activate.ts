/**
 * The first decision of a new leader: aborts a metadata transaction that its predecessor left open, and writes the bootstrap
 * records to an empty log.
 */
import { metadataRecord, type MetadataRecord, METADATA_VERSION_FEATURE, supportsMetadataTransactions } from '@millrace/metadata';
import type { ControllerState } from './controller-state.js';
import type { Decision, FormerLeader } from './decision.js';
import { minIsrOfNewCluster } from './initial-min-isr.js';

export function activate(
  state: ControllerState,
  bootstrap: readonly MetadataRecord[],
  inTransaction: boolean,
  formerLeader: FormerLeader | null,
): Decision<null> {
  const records: MetadataRecord[] = [];
  if (inTransaction) {
    records.push(metadataRecord('AbortTransactionRecord', 0, { reason: 'the controller that began it is gone' }));
  }
  if (state.image.features.size === 0) records.push(...bootstrapBatch(state, bootstrap));
  return { records, events: [{ type: 'activated', formerLeader }], response: null };
}

function bootstrapBatch(state: ControllerState, bootstrap: readonly MetadataRecord[]): MetadataRecord[] {
  const level = (feature: string): number => {
    const record = bootstrap.find((one) => one.type === 'FeatureLevelRecord' && one.record.name === feature);
    return record?.type === 'FeatureLevelRecord' ? record.record.featureLevel : 0;
  };
  const content = [...bootstrap, ...minIsrOfNewCluster(state, level('eligible.leader.replicas.version') > 0)];
  if (!supportsMetadataTransactions(level(METADATA_VERSION_FEATURE))) return content;
  return [
    metadataRecord('BeginTransactionRecord', 0, { name: 'Bootstrap records' }),
    ...content,
    metadataRecord('EndTransactionRecord', 0, {}),
  ];
}
