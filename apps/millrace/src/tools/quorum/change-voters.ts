/** `kafka-metadata-quorum add-controller` and `remove-controller`. */
import type { RaftVoterEndpoint } from '@millrace/admin';
import { propertiesRecord } from '@millrace/config/properties';
import { addressText, withoutBrackets } from '@millrace/text/address';
import { withAdmin } from '../../cli/cluster.js';
import { propertiesFile, type CommonOptions } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError } from '../../cli/tool.js';

export interface AddOptions extends CommonOptions {
  dryRun?: true;
}

export interface RemoveOptions extends CommonOptions {
  controllerId: number;
  controllerDirectoryId: string;
  unregister?: true;
  dryRun?: true;
}

type Properties = Readonly<Record<string, string>>;

export async function addController(options: AddOptions, io: ToolIo): Promise<number> {
  const { commandConfig: file, dryRun } = options;
  if (file === undefined) throw new ToolError('--command-config is missing: expected the properties file of the controller to add');
  const { id, directoryId, endpoints } = readController(file, io);
  if (!dryRun) await withAdmin(options, io, (admin) => admin.addRaftVoter(id, directoryId, endpoints));
  const addresses = endpoints.map(({ name, host, port }) => `${name}://${addressText({ host, port })}`);
  io.out(
    `${dryRun ? 'DRY RUN of adding' : 'Added'} controller ${id} with directory id ${directoryId} and endpoints: ${addresses.join(', ')}`,
  );
  return 0;
}

export async function removeController(options: RemoveOptions, io: ToolIo): Promise<number> {
  const { controllerId: id, controllerDirectoryId: directoryId, unregister, dryRun } = options;
  if (!/^[\w-]{22}$/.test(directoryId))
    throw new ToolError(
      `--controller-directory-id ${directoryId}: expected 22 letters, digits, - or _, as \`describe --replication\` shows them`,
    );
  if (!dryRun) await withAdmin(options, io, (admin) => admin.removeRaftVoter(id, directoryId));
  io.out(`${dryRun ? 'DRY RUN of removing' : 'Removed'} KRaft controller ${id} with directory id ${directoryId}`);
  if (!unregister) return 0;
  if (!dryRun) await withAdmin(options, io, (admin) => admin.unregisterController(id));
  io.out(`${dryRun ? 'DRY RUN of unregistering' : 'Unregistered'} KRaft controller ${id}`);
  return 0;
}

interface Controller {
  id: number;
  directoryId: string;
  endpoints: RaftVoterEndpoint[];
}

/** Reads what identifies a controller from its properties file and from the metadata directory that it names. */
export function readController(file: string, io: ToolIo): Controller {
  const properties = propertiesFile(io, file);
  const setting = (name: string): string => {
    const value = properties[name]?.trim() ?? '';
    if (value === '') throw new ToolError(`${file}: ${name} is missing. Is this the properties file of a controller?`);
    return value;
  };
  const id = setting('node.id');
  if (!/^\d{1,10}$/.test(id)) throw new ToolError(`${file}: node.id=${id}: expected a whole number ≥ 0`);
  const roles = setting('process.roles');
  if (!roles.split(',').some((role) => role.trim() === 'controller'))
    throw new ToolError(`${file}: process.roles=${roles}: expected controller, or broker,controller`);
  const directory = properties['metadata.log.dir']?.trim() || setting('log.dirs').split(',')[0]!.trim();
  return { id: Number(id), directoryId: readDirectoryId(directory, io), endpoints: controllerEndpoints(file, properties, setting) };
}

function readDirectoryId(directory: string, io: ToolIo): string {
  const path = `${directory}/meta.properties`;
  let text: string;
  try {
    text = io.readText(path);
  } catch (error) {
    throw new ToolError(`${oneLine(error)}. Run this on the machine of the controller, after it was formatted.`);
  }
  const id = propertiesRecord(text)['directory.id'];
  if (id === undefined) throw new ToolError(`${path}: directory.id is missing. Start the controller once with Kafka 3.7 or later.`);
  return id;
}

/** Advertised addresses win over those that the controller listens on. */
function controllerEndpoints(file: string, properties: Properties, setting: (name: string) => string): RaftVoterEndpoint[] {
  const known = new Map<string, RaftVoterEndpoint>();
  for (const text of [setting('listeners'), properties['advertised.listeners'] ?? ''].join(',').split(',')) {
    const [, name = '', host = '', port = ''] = /^\s*(\w+):\/\/(.*):(\d{1,5})\s*$/.exec(text) ?? [];
    if (name !== '')
      known.set(name.toUpperCase(), {
        name: name.toUpperCase(),
        host: withoutBrackets(host) || 'localhost',
        port: Number(port),
      });
  }
  return setting('controller.listener.names')
    .split(',')
    .map((name) => {
      const endpoint = known.get(name.trim().toUpperCase());
      if (endpoint === undefined)
        throw new ToolError(`${file}: listeners has no address for ${name.trim()}, which controller.listener.names lists`);
      return endpoint;
    });
}
