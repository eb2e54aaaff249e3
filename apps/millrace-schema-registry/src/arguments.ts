/** Parses the arguments of `millrace-schema-registry`. */
import { parseArgs } from 'node:util';

export interface RegistryArguments {
  /** The properties file. Null if all settings come from the environment and from overrides. */
  file: string | null;
  overrides: string[];
}

export type ParsedArguments =
  | { kind: 'run'; arguments: RegistryArguments }
  | { kind: 'help' }
  | { kind: 'version' }
  | { kind: 'wrong'; message: string };

const options = {
  override: { type: 'string', multiple: true },
  help: { type: 'boolean', short: 'h' },
  version: { type: 'boolean' },
} as const;

export function parseArguments(args: readonly string[]): ParsedArguments {
  try {
    const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
    if (values.help === true) return { kind: 'help' };
    if (values.version === true) return { kind: 'version' };
    const [file = null, other] = positionals;
    if (other !== undefined) return { kind: 'wrong', message: `expected one properties file, but got ${file} and ${other}` };
    const wrong = values.override?.find((text) => !/^[^=\s]+=/.test(text));
    if (wrong !== undefined) return { kind: 'wrong', message: `--override ${wrong} must have the form key=value` };
    return { kind: 'run', arguments: { file, overrides: values.override ?? [] } };
  } catch (error) {
    // The further sentences of Node.js are advice for arguments that start with a dash.
    const [cause] = (error as Error).message.split(/\.\s/);
    return { kind: 'wrong', message: `${cause}; use --override key=value to change a setting` };
  }
}

export const usage: string = [
  'Usage: millrace-schema-registry [schema-registry.properties] [--override key=value …]',
  '',
  '  --override key=value   override a setting of the file; may be given several times',
  '  --version              print the version',
  '  --help                 print this help',
  '',
  'Environment variables set settings too: SCHEMA_REGISTRY_KAFKASTORE_TOPIC sets kafkastore.topic.',
].join('\n');
