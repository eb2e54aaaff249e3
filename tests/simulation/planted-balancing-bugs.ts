/** Bugs of a controller that balances by itself, which `balancing.ts` must find. */
import type { MetadataRecord } from '@millrace/metadata';
import { changeDecisions } from './move-watch.js';
import type { StoryOptions } from './one-broker.js';
import type { PlantedBug } from './planted-bugs.js';

const inRecords = (change: (record: MetadataRecord) => MetadataRecord[]): StoryOptions => ({
  onStarted: (running) => changeDecisions(running, (records) => records.flatMap(change)),
});

export const plantedBalancingBugs: readonly PlantedBug[] = [
  {
    name: 'the end of a move takes replicas out of the in-sync set',
    found: /a move leaves \d+ in sync/,
    plant: () =>
      inRecords((one) => {
        if (one.type !== 'PartitionChangeRecord' || one.record.replicas == null || one.record.isr == null) return [one];
        return [{ ...one, record: { ...one.record, isr: one.record.isr.slice(0, 1) } }];
      }),
  },
  {
    name: 'the balancer leaves a rate behind',
    found: /throttles remain/,
    plant: () =>
      inRecords((one) => (one.type === 'ConfigRecord' && one.record.value === null && one.record.name.endsWith('.rate') ? [] : [one])),
  },
];
