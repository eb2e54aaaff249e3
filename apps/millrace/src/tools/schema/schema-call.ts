/** One call of `millrace schema`: the registry client, the flags and arguments, and the terminal. */
import type { SchemaReference, SchemaType } from '@millrace/schema';
import { allSchemaTypes } from '@millrace/schema/internal';
import type { SchemaRegistryClient, SchemaToRegister } from '@millrace/serde/registry';
import type { ToolIo } from '../../cli/io.js';
import type { ProfileFlags } from '../../cli/profiles.js';
import { ToolError } from '../../cli/tool.js';
import type { HttpFlags } from './registry-http.js';
import { evidentSchemaType, readSchemaFile, schemaFileName } from './schema-type.js';

const INVALID_SCHEMA = 42_201;

export interface SchemaFlags extends HttpFlags, ProfileFlags {
  url?: string;
  user?: string;
  token?: string;
  type?: string;
  reference?: readonly string[];
  normalize?: true;
  moveKeys?: true;
  version?: string;
  id?: string;
  json?: true;
  prefix?: string;
  deleted?: true;
  permanent?: true;
  long?: 'number' | 'bigint' | 'auto';
  out?: string;
  record?: string;
  name?: string;
  subject?: string;
  against?: string;
  level?: 'BACKWARD' | 'FORWARD' | 'FULL';
  allowNew?: true;
  strict?: true;
  strictFormats?: true;
  dryRun?: true;
  replaceSettings?: true;
  exclude?: readonly string[];
  part?: 'key' | 'value';
  draft?: '7' | '2020-12';
  writes?: 'input' | 'output';
}

export interface SchemaCall {
  readonly client: SchemaRegistryClient;
  readonly flags: SchemaFlags;
  /** Arguments that belong to no flag. */
  readonly args: readonly string[];
  readonly io: ToolIo;
}

export function argument(call: SchemaCall, index: number, name: string): string {
  const value = call.args[index];
  if (value === undefined) throw new ToolError(`missing required argument '${name}'`);
  return value;
}

export function versionOf(text: string): number | 'latest' {
  if (text === 'latest') return text;
  if (!/^[1-9]\d{0,9}$/.test(text)) throw new ToolError(`${text} is not a version: expected a number or latest`);
  return Number(text);
}

/** Reads a schema from a file, with the references from the flags. */
export async function schemaOfFile({ flags, io }: SchemaCall, path: string): Promise<SchemaToRegister> {
  const schema = await readSchemaFile(io, path, flags.record);
  const schemaType = flags.type === undefined ? typeByName(path, schema) : allSchemaTypes.find((type) => type === flags.type);
  if (schemaType === undefined)
    throw new ToolError(`${path}: the file name does not show the type of the schema; give --type AVRO, JSON or PROTOBUF`);
  const references = (flags.reference ?? []).map(referenceOf);
  return { schema, schemaType, ...(references.length > 0 && { references }) };
}

/** The registry does not know from which file a schema comes that it cannot parse. */
export function naming(file: string | undefined): (error: unknown) => never {
  return (error) => {
    const isInvalid = file !== undefined && (error as { errorCode?: unknown }).errorCode === INVALID_SCHEMA;
    if (!isInvalid) throw error;
    // The registry repeats the whole schema before the cause.
    throw new ToolError(`${file}: ${(error as Error).message.replace(/^Invalid schema .*, details: /s, 'Invalid schema: ')}`);
  };
}

function typeByName(path: string, schema: string): SchemaType | undefined {
  return schemaFileName.test(path) ? (evidentSchemaType(path, schema) ?? 'JSON') : undefined;
}

function referenceOf(text: string): SchemaReference {
  const match = /^(.+)=(.+):(\d{1,9}|latest)$/.exec(text);
  if (match === null) throw new ToolError(`--reference ${text}: expected name=subject:version, as in acme/common.proto=common:1`);
  return { name: match[1] ?? '', subject: match[2] ?? '', version: match[3] === 'latest' ? -1 : Number(match[3]) };
}

/** Writes to the file of `--out`, or to standard output. */
export function writeOut({ flags, io }: SchemaCall, text: string): void {
  if (flags.out === undefined) io.write(text);
  else io.writeText(flags.out, text);
}
