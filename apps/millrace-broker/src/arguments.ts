/** Parses the arguments of `millrace-broker`: those of `kafka-server-start`, and `--format-if-new`. */
import { parseArgs } from 'node:util';

export interface BrokerArguments {
  /** The properties file. Null if all settings come from the environment and overrides. */
  file: string | null;
  overrides: string[];
  /** Whether to format new directories. */
  formatIfNew: boolean;
  /** The file of the container image. */
  imageFile?: string;
}

export type ParsedArguments =
  | { kind: 'run'; arguments: BrokerArguments }
  | { kind: 'help' }
  | { kind: 'version' }
  | { kind: 'wrong'; message: string };

const options = {
  override: { type: 'string', multiple: true },
  'image-defaults': { type: 'string' },
  'format-if-new': { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
  version: { type: 'boolean' },
} as const;

export function parseArguments(args: readonly string[]): ParsedArguments {
  try {
    const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
    if (values.help === true) return { kind: 'help' };
    if (values.version === true) return { kind: 'version' };
    const { override: overrides = [], 'format-if-new': formatIfNew = false, 'image-defaults': imageFile } = values;
    const [file = null, other] = positionals;
    if (other !== undefined) return { kind: 'wrong', message: `Expected one properties file, got ${file} and ${other}` };
    const wrong = overrides.find((text) => !/^[^=\s]+=/.test(text));
    if (wrong !== undefined) return { kind: 'wrong', message: `--override ${wrong}: expected key=value` };
    return { kind: 'run', arguments: { file, overrides, formatIfNew, ...(imageFile !== undefined && { imageFile }) } };
  } catch (error) {
    // The further sentences of Node.js are advice for arguments that start with a dash.
    const [cause] = (error as Error).message.split(/\.\s/);
    return { kind: 'wrong', message: `${cause}. Set settings with --override key=value.` };
  }
}

export const usage: string = [
  'Usage: millrace-broker [server.properties] [--override key=value …]',
  '',
  '  --override key=value   override a setting of the file; may be given several times',
  '  --format-if-new        format new directories, for the cluster in CLUSTER_ID',
  '  --image-defaults=file  run as in a container: the file has the data directory, and the settings of a single node',
  '  --processes auto|N     run several brokers, to use all cores; the variable MILLRACE_PROCESSES does the same',
  '  --process-id-step N    the distance between their node IDs; default 1000',
  '  --process-port-step N  the distance between their ports; default 100',
  '  --version              print the version',
  '  --help                 print this help',
  '',
  'Environment variables set settings too: KAFKA_NUM_PARTITIONS means num.partitions.',
].join('\n');
