/** A worker of any release whose two connectors can leave notes about missing data. */
import { join } from 'node:path';
import { damagingConfigs, damagingConnectors } from '../connect/damaging-connectors.js';
import { workerProperties } from '../connect/worker-properties.js';
import { call, type Packages } from './installation.js';

export const workerModes = ['standalone', 'distributed', 'exactly-once'] as const;
export const notingConnectors = Object.keys(damagingConfigs);

/** With `damage`, each connector reports that reason at its first record. */
export function startNotingWorker(
  { connect }: Pick<Packages, 'connect'>,
  mode: (typeof workerModes)[number],
  { servers, directory }: { servers: string; directory: string },
  damage?: string,
) {
  const distributed = { ...workerProperties(servers), 'scheduled.rebalance.max.delay.ms': '0' };
  const common = Object.entries(distributed).filter(([name]) => !/storage|group|rebalance/.test(name));
  return connect!.startWorker({
    properties: {
      standalone: { ...Object.fromEntries(common), 'offset.storage.file.filename': join(directory, 'offsets') },
      distributed,
      'exactly-once': { ...distributed, 'exactly.once.source.support': 'enabled' },
    }[mode],
    connectors: damagingConnectors,
    start: Object.entries(damagingConfigs).map(([name, config]) => ({ name, ...config, ...(damage !== undefined && { damage }) })),
  });
}

/** The notes and the offsets of each connector. */
export function notesAndOffsets(url: string) {
  const partOf = (name: string, part: string) => call(`${url}/connectors/${name}/${part}`, 'GET');
  return Promise.all(notingConnectors.map(async (name) => ({ ...(await partOf(name, 'notes')), ...(await partOf(name, 'offsets')) })));
}
