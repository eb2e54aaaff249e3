/** Parses the arguments of `millrace-broker`: those of `kafka-server-start`, and `--format-if-new`. */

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

const IMAGE_FLAG = '--image-defaults=';

export function parseArguments(args: readonly string[]): ParsedArguments {
  const parsed: BrokerArguments = { file: null, overrides: [], formatIfNew: false };
  for (let at = 0; at < args.length; at++) {
    const argument = args[at] ?? '';
    if (argument === '--help' || argument === '-h') return { kind: 'help' };
    if (argument === '--version') return { kind: 'version' };
    const override = overrideOf(argument, args[at + 1]);
    if (override !== null) {
      if (!/^[^=\s]+=/.test(override.text)) return { kind: 'wrong', message: `--override ${override.text}: expected key=value` };
      parsed.overrides.push(override.text);
      at += override.extra;
    } else if (argument === '--format-if-new') parsed.formatIfNew = true;
    else if (argument.startsWith(IMAGE_FLAG)) parsed.imageFile = argument.slice(IMAGE_FLAG.length);
    else if (argument.startsWith('-'))
      return { kind: 'wrong', message: `Unknown option ${argument}. Set settings with --override key=value.` };
    else if (parsed.file === null) parsed.file = argument;
    else return { kind: 'wrong', message: `Expected one properties file, got ${parsed.file} and ${argument}` };
  }
  return { kind: 'run', arguments: parsed };
}

function overrideOf(argument: string, next: string | undefined): { text: string; extra: number } | null {
  if (argument === '--override') return { text: next ?? '', extra: 1 };
  return argument.startsWith('--override=') ? { text: argument.slice('--override='.length), extra: 0 } : null;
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
