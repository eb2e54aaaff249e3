/** What the start learns about the machine or container that it runs in. */
import { lookup } from 'node:dns/promises';
import { hostname, networkInterfaces } from 'node:os';
import { nodeFiles } from '@millrace/platform';
import { decodeText, type TextKind } from '@millrace/text/decode-text';

export interface Machine {
  readonly environment: Readonly<Record<string, string | undefined>>;
  exists(path: string): boolean;
  readText(path: string, kind?: TextKind): string;
  hostName(): string;
  /** Null if the system does not list them. */
  mountPoints(): readonly string[] | null;
  /** Empty if the name is unknown. */
  addressesOf(host: string): Promise<readonly string[]>;
  ownAddresses(): readonly string[];
}

const MOUNTS = '/proc/self/mounts';

export function thisMachine(environment: Machine['environment']): Machine {
  const files = nodeFiles();
  return {
    environment,
    exists: (path) => files.exists(path),
    readText: (path, kind = 'properties') => decodeText(files.readAll(path), path, kind),
    hostName: hostname,
    mountPoints: () => {
      if (!files.exists(MOUNTS)) return null;
      const lines = new TextDecoder().decode(files.readAll(MOUNTS)).split('\n');
      return lines.flatMap((line) => line.split(' ')[1]?.replaceAll('\\040', ' ') ?? []);
    },
    addressesOf: async (host) => (await lookup(host, { all: true }).catch(() => [])).map(({ address }) => address),
    ownAddresses: () => Object.values(networkInterfaces()).flatMap((entries = []) => entries.map(({ address }) => address)),
  };
}

/** The text of a file that a variable names, without the line ends that an editor appends. @throws Error that names the variable */
export function secretText(machine: Machine, variable: string, path: string): string {
  try {
    return machine.readText(path, 'verbatim').replace(/[\r\n]+$/, '');
  } catch (error) {
    throw new Error(`${variable}: ${(error as Error).message}`, { cause: error });
  }
}

/** The value of a variable, or the content of the file in `<name>_FILE`. Undefined if it is empty. */
export function variableOf(machine: Machine, name: string): string | undefined {
  const path = machine.environment[`${name}_FILE`];
  return (path ? secretText(machine, `${name}_FILE`, path) : machine.environment[name]) || undefined;
}
