/** Derives the settings of each process from those of the file. The first process is the node of the file, and the others are only brokers. */
import { extname } from 'node:path';
import { type BrokerConfig, type Endpoint, loadBrokerConfig, problemText } from '@millrace/config';
import { directoryOfProcess } from '@millrace/config/processes-folder';
import { addressText } from '@millrace/text/address';
import type { GivenSettings } from '../given-settings.js';

/** Process n adds n times these to the node ID and to each port. */
export interface Steps {
  readonly idStep: number;
  readonly portStep: number;
}

export const DEFAULT_STEPS: Steps = { idStep: 1000, portStep: 100 };

/** @throws Error if the file does not allow this many processes */
export function processConfigs(config: BrokerConfig, count: number, steps: Steps): BrokerConfig[] {
  if (!config.isBroker) throw new Error('--processes needs the role broker in process.roles. A controller runs as one process.');
  const floating = [...config.listeners, ...config.advertisedListeners].find(({ port }) => port === 0);
  if (count > 1 && floating !== undefined)
    throw new Error(`Listener ${floating.listenerName} has the port 0. Several processes need fixed ports, to derive their own.`);
  return Array.from({ length: count }, (_, index) => {
    const given = new Map(config.layers.static);
    // The supervisor has this port.
    given.delete('metrics.port');
    if (index > 0) derive(given, config, config.nodeId + index * steps.idStep, index * steps.portStep);
    // The variables of config providers are replaced already, and `complete` comes after that step.
    const loaded = loadBrokerConfig({ complete: (settings) => given.forEach((value, name) => settings.set(name, value)) });
    if (loaded.errors.length > 0)
      throw new Error(`Cannot derive the settings of process ${index + 1} of ${count}: ${loaded.errors.map(problemText).join('; ')}`);
    return loaded.config;
  });
}

function derive(given: GivenSettings, config: BrokerConfig, nodeId: number, portOffset: number): void {
  const set = (name: string, text: string, origin = '--processes'): void => void given.set(name, { text, origin });
  const shifted = (endpoints: readonly Endpoint[]): string =>
    endpoints.map(({ listenerName, host, port }) => `${listenerName}://${addressText({ host, port: port + portOffset })}`).join(',');
  const inside = (paths: readonly string[]): string => paths.map((path) => directoryOfProcess(path, nodeId)).join(',');
  for (const name of ['broker.id', 'log.dir']) given.delete(name);
  set('process.roles', 'broker');
  set('node.id', String(nodeId), '--process-id-step');
  set('listeners', shifted(config.brokerListeners), '--process-port-step');
  // Otherwise a listener that is added at run time advertises itself, as in the first process.
  if (config.listOrNull('advertised.listeners') !== null)
    set('advertised.listeners', shifted(config.advertisedListeners), '--process-port-step');
  set('millrace.machine.node.id', String(config.nodeId));
  set('millrace.machine.port.offset', String(portOffset));
  set('log.dirs', inside(config.logDirs));
  if (given.has('metadata.log.dir')) set('metadata.log.dir', inside([config.metadataLogDir]));
  const cordoned = config.list('cordoned.log.dirs');
  if (cordoned.length > 0 && !cordoned.includes('*')) set('cordoned.log.dirs', inside(cordoned));
  const audit = config.stringOrNull('millrace.audit.log.file');
  // Each process rotates its file, so they cannot share one.
  if (audit !== null) set('millrace.audit.log.file', `${audit.slice(0, audit.length - extname(audit).length)}-${nodeId}${extname(audit)}`);
  if (config.isController && config.voters.length === 0) set('controller.quorum.bootstrap.servers', controllersOf(config));
}

/** A single node never connects to the address in its file, so that one may be wrong. */
function controllersOf({ advertisedControllerListeners, controllerListenerNames, bootstrapServers }: BrokerConfig): string {
  const own = advertisedControllerListeners.filter(({ listenerName }) => listenerName === controllerListenerNames[0]);
  const addresses = [...own, ...bootstrapServers].map(({ host, port }) => addressText({ host: host || 'localhost', port }));
  return [...new Set(addresses)].join(',');
}
