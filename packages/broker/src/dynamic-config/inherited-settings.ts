/** The dynamic settings of a machine apply to all its processes, with the ports and directories of each. */
import { type BrokerConfig, listenerNameOf, parseList } from '@millrace/config';
import { directoryOfProcess } from '@millrace/config/processes-folder';
import { ConfigResourceType, type MetadataImage } from '@millrace/metadata';

/** Empty for the node of a file. */
export function inheritedSettings(config: BrokerConfig, image: MetadataImage): Map<string, string> {
  const machineId = config.intOrNull('millrace.machine.node.id');
  const settings = new Map(machineId === null ? [] : image.configValues(ConfigResourceType.BROKER, String(machineId)));
  const translate = (name: string, entryOf: (entry: string) => string | []): void => {
    if (settings.has(name)) settings.set(name, parseList(settings.get(name)!).flatMap(entryOf).join(','));
  };
  const shifted = (port: string): string => (Number(port) === 0 ? port : String(Number(port) + config.int('millrace.machine.port.offset')));
  translate('listeners', (entry) =>
    config.controllerListenerNames.includes(listenerNameOf(entry)) ? [] : entry.replace(/(?<=:)\d+$/, shifted),
  );
  translate('cordoned.log.dirs', (path) => (path === '*' ? path : directoryOfProcess(path, config.nodeId)));
  return settings;
}
